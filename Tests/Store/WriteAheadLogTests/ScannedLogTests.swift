import KeelsonEnvironment
import KeelsonPrimitives
import KeelsonSimulation
import Testing

@testable import KeelsonWriteAheadLog

@Suite("A log that is read before it is opened")
struct ScannedLogTests {
  @Test("scanning changes no file; the durable mark is checked when the log is opened")
  func readsOnly() throws {
    let fixture = LogFixture()
    do {
      let (log, _) = try fixture.open()
      for index in 1...20 as ClosedRange<UInt64> { try log.append(entry(index)) }
      try log.sync()
    }
    // A process killed during a write leaves a torn tail. Opening truncates it, but a scan does not.
    let path = fixture.segment(1)
    let whole = try #require(fixture.disk.content(of: path))
    let torn = try fixture.copy(replacing: path, with: Self.tearing(whole))
    let before = torn.disk.content(of: path)
    let reading = try ScannedLog(
      directory: LogFixture.directory, fileSystem: torn.disk, configuration: torn.configuration)
    #expect(torn.disk.content(of: path) == before)
    #expect(throws: LogError.self) {
      _ = try WriteAheadLog.open(reading, durableMark: LogIndex(21))
    }
    #expect(torn.disk.content(of: path) == before)
    let (log, recovery) = try WriteAheadLog.open(reading, durableMark: LogIndex(20))
    #expect(recovery.lastIndex == LogIndex(20))
    #expect(recovery.tornTail != nil)
    #expect(torn.disk.content(of: path) != before)
    #expect(try allEntries(log).count == 20)
  }

  @Test("a scan locks others out until it is released")
  func locks() throws {
    let fixture = LogFixture()
    _ = try fixture.open()
    var reading: ScannedLog? = try ScannedLog(
      directory: LogFixture.directory, fileSystem: fixture.disk,
      configuration: fixture.configuration)
    #expect(reading != nil)
    #expect(throws: LogError.locked(directory: LogFixture.directory)) { _ = try fixture.open() }
    reading = nil
    _ = try fixture.open()
  }

  @Test("reads up to the last data, in a segment that is mostly zeroes")
  func longSegment() throws {
    var fixture = LogFixture()
    fixture.configuration = LogConfiguration(segmentBytes: 4 << 20, salt: 7)
    // A record whose zeroes look like the segment's own.
    let payload = Bytes(repeating: 0, count: 3 << 19)
    let zeroes = LogEntry(index: LogIndex(2), term: Term(1), kind: .command, payload: payload)
    do {
      let (log, _) = try fixture.open()
      for entry in [entry(1), zeroes] {
        try log.append(entry)
        try log.sync()
      }
    }
    let (log, recovery) = try fixture.copy().open()
    #expect(recovery.tornTail == nil && recovery.lastIndex == LogIndex(2))
    #expect(try allEntries(log, maxBytes: .max) == [entry(1), zeroes])
    // Data at the far end makes what precedes it either damage or an unfinished write.
    let path = fixture.segment(1)
    var bytes = try #require(fixture.disk.content(of: path))
    bytes[bytes.count - 8] = 1
    let torn = try fixture.copy(replacing: path, with: bytes).open().recovery
    #expect(torn.lastIndex == LogIndex(2) && torn.tornTail?.bytes ?? 0 > 1 << 20)
    bytes[bytes.count - 8] = 0
    bytes[SegmentHeader.byteCount + RecordHeader.byteCount] ^= 1
    let damaged = try fixture.copy(replacing: path, with: bytes)
    #expect(throws: LogError.self) { _ = try damaged.open() }
  }

  /// Returns the bytes with garbage after the last record.
  private static func tearing(_ bytes: [UInt8]) -> [UInt8] {
    var bytes = bytes
    guard let last = bytes.lastIndex(where: { $0 != 0 }) else { return bytes }
    let place = (last / 8 + 2) * 8
    for offset in place..<min(place + 8, bytes.count) { bytes[offset] = 0xA5 }
    return bytes
  }
}
