import Glibc
import KeelsonEnvironment
import Testing

@testable import KeelsonMember

@Suite("Memory that a store no longer needs")
struct HeapTrimmingTests {
  private static let start = MonotonicTime(nanoseconds: 1_000_000_000)

  /// Checks the schedule for a store of this many mebibytes, this many milliseconds after its start.
  private func look(
    _ schedule: inout TrimmingSchedule, _ size: Int, at time: Int, isMemoryShort: Bool = false
  ) -> TrimmingSchedule.Decision {
    schedule.decide(
      size << 20, now: Self.start + .milliseconds(time), isMemoryShort: isMemoryShort)
  }

  private func note(
    _ schedule: inout TrimmingSchedule, _ duration: Int, freed: Int = 100, at time: Int
  ) {
    schedule.note(
      .milliseconds(duration), freedBytes: freed << 20, at: Self.start + .milliseconds(time))
  }

  @Test("is released once after a start, and in portions while the store shrinks")
  func portions() {
    var schedule = TrimmingSchedule(now: Self.start)
    #expect(look(&schedule, 400, at: 9_000) == .nothing)
    #expect(look(&schedule, 400, at: 10_000) == .trim)
    note(&schedule, 5, at: 10_005)
    #expect(look(&schedule, 900, at: 20_000) == .nothing)
    #expect(look(&schedule, 890, at: 20_000) == .nothing)
    // The decrease is measured from the peak, not from the last check.
    #expect(look(&schedule, 884, at: 20_000) == .trim)
    note(&schedule, 5, at: 20_005)
    #expect(look(&schedule, 850, at: 20_400) == .wait)
    #expect(look(&schedule, 850, at: 20_505) == .trim)
    // The longer a trim takes, the later the next one comes.
    note(&schedule, 50, at: 20_600)
    #expect(look(&schedule, 800, at: 22_500) == .wait)
    #expect(look(&schedule, 800, at: 22_600) == .trim)
  }

  @Test("is left alone in a small store, and released at once if memory is short")
  func small() {
    var schedule = TrimmingSchedule(now: Self.start)
    #expect(look(&schedule, 15, at: 10_000) == .nothing)
    #expect(look(&schedule, 0, at: 20_000) == .nothing)
    #expect(look(&schedule, 0, at: 30_000, isMemoryShort: true) == .trim)
    note(&schedule, 100, at: 30_100)
    #expect(look(&schedule, 0, at: 35_000, isMemoryShort: true) == .nothing)
    #expect(look(&schedule, 100, at: 35_000, isMemoryShort: true) == .nothing)
    #expect(look(&schedule, 50, at: 31_000, isMemoryShort: true) == .trim)
    #expect(look(&schedule, 50, at: 35_200, isMemoryShort: true) == .trim)
    note(&schedule, 5, at: 35_205)
    #expect(look(&schedule, 50, at: 36_100, isMemoryShort: true) == .nothing)
    #expect(look(&schedule, 50, at: 36_200, isMemoryShort: true) == .trim)
  }

  @Test("is checked less and less often while all of it is in use")
  func inUse() {
    var schedule = TrimmingSchedule(now: Self.start)
    var time = 1_000
    for pause in [2, 4, 8, 16, 16] {
      #expect(look(&schedule, 100, at: time, isMemoryShort: true) == .trim)
      note(&schedule, 1, freed: 0, at: time)
      #expect(look(&schedule, 100, at: time + pause * 1_000 - 1, isMemoryShort: true) == .nothing)
      time += pause * 1_000
    }
    #expect(look(&schedule, 100, at: time, isMemoryShort: true) == .trim)
    note(&schedule, 1, at: time)
    #expect(look(&schedule, 100, at: time + 1_000, isMemoryShort: true) == .trim)
  }

  @Test("leaves no free blocks for the next large allocation to consolidate")
  func looseBlocks() {
    HeapPreallocation.prepare()
    // Some loose blocks may remain from earlier frees on other threads.
    let before = HeapPreallocation.looseBytes
    // Frees every second block, so that none can coalesce. There are more than a thread's cache holds.
    var blocks = (0..<20_000).map { _ in malloc(64) }
    for place in stride(from: 0, to: blocks.count, by: 2) { free(blocks[place]) }
    #expect(HeapPreallocation.looseBytes <= before)
    for place in stride(from: 1, to: blocks.count, by: 2) { free(blocks[place]) }
    blocks = []
  }
}
