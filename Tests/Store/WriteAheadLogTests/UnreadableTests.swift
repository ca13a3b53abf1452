import KeelsonEnvironment
import KeelsonPrimitives
import KeelsonSimulation
import Testing

@testable import KeelsonWriteAheadLog

@Suite("An unreadable log")
struct UnreadableTests {
  /// A log of several segments, each longer than a block.
  private static func segments() throws -> LogFixture {
    let fixture = LogFixture(configuration: LogConfiguration(segmentBytes: 32_768, salt: 7))
    let (log, _) = try fixture.open()
    while log.segmentCount < 3 {
      try log.append(entry(log.lastIndex.rawValue + 1, bytes: 900))
      try log.sync()
    }
    fixture.disk.detach()
    return fixture
  }

  @Test("an unreadable sector is damage, and its position is reported", arguments: [1, 2, 3])
  func lostSector(sequence: UInt64) throws {
    let fixture = try Self.segments()
    let path = fixture.segment(sequence)
    for sector in [0, 100, 4_096, 20_480, 32_704] {
      fixture.disk.setUnreadable(sector..<sector + 64, of: path)
      let error = logError { _ = try fixture.open() }
      guard case .damaged(path, let offset, _) = error else {
        Issue.record("sector \(sector): \(String(describing: error))")
        continue
      }
      #expect(Int(offset) <= sector && sector - Int(offset) < FileAccess.directBlockBytes)
    }
    fixture.disk.setUnreadable(nil, of: path)
    _ = try fixture.open()
  }

  @Test("a sector that is lost while the log is open is damage, too")
  func lostLater() throws {
    let fixture = try Self.segments()
    let (log, _) = try fixture.open()
    fixture.disk.setUnreadable(4_096..<4_160, of: fixture.segment(1))
    #expect(logError { _ = try allEntries(log) }?.isDamage(in: fixture.segment(1)) == true)
  }

  @Test("a transient error, at whichever call, is not damage of the log")
  func passingError() throws {
    let fixture = try Self.segments()
    var call = 1
    while true {
      fixture.disk.inject(DiskFault(call: call, duration: .once, kind: .inputOutput))
      let error = logError { _ = try fixture.open() }
      if fixture.disk.calls < call { break }
      if let error {
        guard case .file = error else {
          Issue.record("call \(call): \(error)")
          break
        }
      }
      fixture.disk.inject(nil)
      fixture.disk.detach()
      call += 1
    }
    #expect(call > 15)
  }

  @Test("errors that do not concern the medium do not count as lost data")
  func otherErrors() {
    let attempt = FileAttempt(.read, "/log")
    let others: [FileError] = [
      .notFound(attempt), .permissionDenied(attempt), .tooManyOpenFiles(attempt),
      .readOnly(attempt), .noSpace(attempt), .inputOutput(attempt, errno: 12),
      .inputOutput(attempt, errno: 22),
    ]
    for error in others { #expect(!error.isLostContent, "\(error)") }
    for number in [5, 61, 74, 84, 117] as [Int32] {
      #expect(FileError.inputOutput(attempt, errno: number).isLostContent)
    }
  }
}
