import KeelsonEnvironment
import KeelsonPrimitives
import KeelsonSimulation
import Testing

@testable import KeelsonWriteAheadLog

@Suite("The sync mark of a log")
struct SyncMarkTests {
  private static func append(_ count: Int, to log: WriteAheadLog) throws {
    for _ in 0..<count {
      try log.append(entry(log.lastIndex.rawValue + 1, bytes: 100))
      try log.sync()
    }
  }

  /// A log of several segments whose end is marked.
  private static func marked(_ fixture: LogFixture = LogFixture()) throws -> (
    fixture: LogFixture, log: WriteAheadLog
  ) {
    let (log, _) = try fixture.open()
    try append(100, to: log)
    try #require(log.beginMark()).run()
    #expect(log.beginMark() == nil && !log.hasUnmarkedSync)
    return (fixture, log)
  }

  @Test("a corrupted vote is damage, from the sync that made it durable on")
  func vote() throws {
    let fixture = LogFixture()
    let (log, _) = try fixture.open()
    try Self.append(2, to: log)
    for term in 1...3 as ClosedRange<UInt64> {
      let begin = log.segments[0].end
      try log.setHardState(HardState(term: Term(term), votedFor: MemberID(term)))
      try log.sync()
      let path = fixture.segment(1)
      var bytes = try #require(fixture.disk.content(of: path))
      bytes[begin + 44] ^= 1
      let error = logError {
        _ = try fixture.copy(replacing: path, with: bytes, marked: true).open()
      }
      #expect(error?.isDamage(in: path) == true)
      let unmarked = try fixture.copy(replacing: path, with: bytes).open()
      #expect(unmarked.recovery.hardState.term == Term(term - 1))
    }
  }

  @Test("a last segment that is gone, or empty, is damage if it was marked")
  func lostSegments() throws {
    let (fixture, log) = try Self.marked()
    let last = log.segments[log.segments.count - 1].header.sequence
    #expect(last > 3)
    for lost in 1...3 as ClosedRange<UInt64> {
      let copy = try fixture.copy(marked: true)
      for sequence in (last - lost + 1)...last { try copy.disk.remove(copy.segment(sequence)) }
      #expect(logError { _ = try copy.open() }?.isDamage(in: copy.segment(last - lost + 1)) == true)
    }
    let zeroes = [UInt8](repeating: 0, count: 4_096)
    let empty = try fixture.copy(replacing: fixture.segment(last), with: zeroes, marked: true)
    #expect(logError { _ = try empty.open() }?.isDamage(in: empty.segment(last)) == true)
    let all = try fixture.copy(marked: true)
    for sequence in 1...last { try all.disk.remove(all.segment(sequence)) }
    #expect(logError { _ = try all.open() }?.isDamage(in: LogFixture.directory) == true)
  }

  @Test("a log that an earlier release has continued is intact, whatever that release did")
  func earlierRelease() throws {
    for work in 0..<4 {
      let (fixture, _) = try Self.marked()
      fixture.disk.detach()
      var earlier = fixture
      earlier.configuration.keepsMarks = false
      earlier.configuration.salt = 8
      let (log, _) = try earlier.open()
      try Self.append(work == 0 ? 1 : 100, to: log)
      if work == 2 { try log.truncatePrefix(through: log.lastIndex) }
      if work == 3 { try log.reset(to: LogIndex(1_000), term: Term(9)) }
      fixture.disk.detach()
      let (again, recovery) = try fixture.open()
      #expect(recovery.lastIndex == log.lastIndex && recovery.tornTail == nil)
      // The log is marked from now on.
      #expect(again.hasUnmarkedSync)
      try #require(again.beginMark()).run()
      fixture.disk.detach()
      #expect(try !fixture.open().log.hasUnmarkedSync)
    }
  }

  @Test("a log that starts over is not checked against the previous log's mark")
  func newLog() throws {
    for isOfEarlierRelease in [false, true] {
      let (fixture, log) = try Self.marked()
      for segment in log.segments { try fixture.disk.remove(segment.file.path) }
      fixture.disk.detach()
      var maker = fixture
      maker.configuration.salt = isOfEarlierRelease ? 0 : 9
      let marks = fixture.disk.content(of: LogFixture.directory + "/" + SyncMarkFile.name)
      _ = try maker.create(after: 0, term: 0, hardState: HardState())
      fixture.disk.detach()
      // Earlier releases leave the file.
      if isOfEarlierRelease {
        fixture.disk.setContent(marks ?? [], of: LogFixture.directory + "/" + SyncMarkFile.name)
      }
      let (new, recovery) = try fixture.open()
      #expect(recovery.lastIndex == .zero)
      try Self.append(3, to: new)
      new.beginMark()?.run()
      fixture.disk.detach()
      #expect(try fixture.open().recovery.lastIndex == LogIndex(3))
    }
  }

  @Test("after a power loss while a mark is written, either that mark or the previous one remains")
  func tornMark() throws {
    var left: Set<UInt64> = []
    for seed in 0..<60 as Range<UInt64> {
      let (fixture, log) = try Self.marked()
      let before = try #require(log.lastMark).number
      try Self.append(1, to: log)
      fixture.disk.inject(
        DiskFault(call: 1 + Int(seed % 2), duration: .permanent, kind: .powerLoss))
      log.beginMark()?.run()
      fixture.disk.inject(nil)
      fixture.disk.crash(seed: seed)
      let number = try #require(try fixture.open().log.lastMark).number
      #expect((before...before + 1).contains(number))
      left.insert(number - before)
    }
    #expect(left == [0, 1])
  }

  @Test("a mark that a later one has superseded is not written")
  func overtaken() throws {
    let (fixture, log) = try Self.marked()
    try Self.append(1, to: log)
    let late = try #require(log.beginMark())
    try log.setHardState(HardState(term: Term(4), votedFor: MemberID(1)))
    try log.sync()
    late.run()
    let latest = log.lastMark
    fixture.disk.detach()
    #expect(try fixture.open().log.lastMark == latest && latest?.hardState.term == Term(4))
  }

  @Test("a full disk accepts votes without a mark, and gets one when there is space")
  func fullDisk() throws {
    let fixture = LogFixture()
    let (log, _) = try fixture.open()
    fixture.disk.setCapacity(4_096)
    try log.setHardState(HardState(term: Term(1), votedFor: MemberID(1)))
    try log.sync()
    #expect(log.hasUnmarkedSync)
    fixture.disk.setCapacity(.max)
    try #require(log.beginMark()).run()
    fixture.disk.detach()
    #expect(try fixture.open().log.lastMark?.hardState.term == Term(1))
  }

  @Test("no mark is written if syncs guarantee nothing")
  func withoutSyncs() throws {
    var fixture = LogFixture()
    fixture.configuration.keepsMarks = false
    let (log, _) = try fixture.open()
    try log.setHardState(HardState(term: Term(1), votedFor: MemberID(1)))
    try Self.append(3, to: log)
    #expect(log.beginMark() == nil && !log.hasUnmarkedSync)
    #expect(try !fixture.disk.list(LogFixture.directory).contains(SyncMarkFile.name))
  }

  @Test("a mark round-trips, and no other bytes are read as one")
  func codec() throws {
    let (_, log) = try Self.marked()
    let mark = try #require(log.lastMark)
    let bytes = mark.encoded()
    #expect(bytes.count == SyncMark.byteCount && SyncMark(bytes) == mark)
    for place in bytes.indices {
      var changed = bytes
      changed[place] ^= 1 << UInt8(place % 8)
      #expect(SyncMark(changed) == nil, "byte \(place)")
    }
    #expect(SyncMark([]) == nil && SyncMark(Array(repeating: 0, count: 256)) == nil)
  }
}
