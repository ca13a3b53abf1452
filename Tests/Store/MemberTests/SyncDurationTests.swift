import KeelsonEnvironment
import KeelsonSimulation
import Synchronization
import Testing

@testable import KeelsonMember

@Suite("long syncs of the log")
struct SyncDurationTests {
  private func time(_ milliseconds: UInt64) -> MonotonicTime {
    MonotonicTime(nanoseconds: milliseconds * 1_000_000)
  }

  @Test("count for as much of a request's time as they overlap; short ones do not")
  func overlap() {
    let syncs = SyncDurations()
    for (begin, end) in [(100, 140), (150, 154), (200, 290)] as [(UInt64, UInt64)] {
      syncs.observe(from: time(begin), to: time(end))
    }
    func during(_ begin: UInt64, _ end: UInt64) -> Duration {
      syncs.longSyncs(during: time(begin)..<time(end))
    }
    #expect(during(0, 1_000) == .milliseconds(130))
    #expect(during(120, 210) == .milliseconds(30))
    #expect(during(141, 199) == .zero)
    #expect(during(150, 150) == .zero)
    #expect(during(210, 220) == .milliseconds(10))
  }

  @Test("are kept up to a limit, the latest ones first")
  func bound() {
    let syncs = SyncDurations()
    for number in 0..<1_000 as Range<UInt64> {
      syncs.observe(from: time(number * 10), to: time(number * 10 + 6))
    }
    #expect(syncs.longSyncs(during: time(9_990)..<time(20_000)) == .milliseconds(6))
    #expect(syncs.longSyncs(during: time(0)..<time(20_000)) == .milliseconds(128 * 6))
  }

  @Test("make the disk count as slow after a second, also while one of them still runs")
  func slowDisk() {
    let syncs = SyncDurations()
    for number in 0..<4 as Range<UInt64> {
      #expect(!syncs.isSlow(at: time(number * 1_000)))
      syncs.observe(from: time(number * 1_000), to: time(number * 1_000 + 300))
    }
    #expect(syncs.isSlow(at: time(4_000)))
    syncs.observe(from: time(4_000), to: time(4_002))
    #expect(!syncs.isSlow(at: time(5_000)))

    let clock = SimulatedClock()
    clock.advance(by: .seconds(10))
    syncs.noteBegin(by: clock)
    #expect(!syncs.isSlow(at: clock.now() + .milliseconds(900)))
    #expect(syncs.isSlow(at: clock.now() + .seconds(1)))
  }

  /// A file on a disk that takes 30 ms for a write and 10 ms for a sync.
  private final class SlowFile: File {
    let path: String
    private let clock: SimulatedClock

    init(_ path: String, _ clock: SimulatedClock) { (self.path, self.clock) = (path, clock) }

    func read(
      into buffer: UnsafeMutableRawBufferPointer, at offset: Int64
    ) throws(FileError) -> Int { 0 }
    func write(_ bytes: UnsafeRawBufferPointer, at offset: Int64) throws(FileError) {
      clock.advance(by: .milliseconds(30))
    }
    func preallocate(_ size: Int64) throws(FileError) {}
    func truncate(to size: Int64) throws(FileError) {}
    func size() throws(FileError) -> Int64 { 0 }
    func synchronizeData() throws(FileError) { clock.advance(by: .milliseconds(10)) }
  }

  @Test("are those of batches, with their writes, and are logged above a threshold")
  func batches() throws {
    let clock = SimulatedClock()
    let lines = Mutex<[MemberNotice]>([])
    let syncs = SyncDurations(slowNanoseconds: 40_000_000) { line in
      lines.withLock { $0.append(line) }
    }
    func sync(_ name: String, writes: Int) throws {
      let file = LogFile(SlowFile(name, clock), clock: clock, durations: syncs, syncs: true)
      for _ in 0..<2 {
        for _ in 0..<writes { try file.write([1], at: 0) }
        try file.synchronizeData()
        clock.advance(by: .seconds(1))
      }
    }
    try sync("log/0000000000000001.wal", writes: 1)
    #expect(syncs.nanoseconds.load(ordering: .relaxed) == 80_000_000)
    #expect(lines.withLock { $0.isEmpty })
    try sync("log/0000000000000001.wal", writes: 2)
    #expect(syncs.nanoseconds.load(ordering: .relaxed) == 220_000_000)
    try sync("log/next.tmp", writes: 2)
    #expect(syncs.nanoseconds.load(ordering: .relaxed) == 220_000_000)
    let told = lines.withLock { $0 }
    #expect(told.map(\.message) == Array(repeating: "a sync of the log took long", count: 2))
    #expect(told.allSatisfy { $0.details == [.init("took-ms", "70")] })
  }
}
