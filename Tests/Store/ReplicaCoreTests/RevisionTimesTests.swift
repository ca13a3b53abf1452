import KeelsonEngine
import KeelsonEnvironment
import KeelsonPrimitives
import KeelsonSimulation
import Synchronization
import Testing

@testable import KeelsonReplicaCore

@Suite("The times of revisions")
struct RevisionTimesTests {
  private static func time(_ milliseconds: Int64) -> WallTime {
    WallTime(nanoseconds: (1_800_000_000_000 + milliseconds) * 1_000_000)
  }

  /// Marks at these times, each after the given revision.
  private func table(_ marks: [(milliseconds: Int64, after: Int64)]) -> RevisionTimes {
    var (times, batch) = (RevisionTimes(), EngineBatch())
    for mark in marks {
      times.mark(Self.time(mark.milliseconds), after: Revision(mark.after), into: &batch)
    }
    return times
  }

  @Test("never name a revision that may be younger than the requested time")
  func lookup() {
    let times = table([(0, 10), (5_000, 20), (5_100, 30)])
    let found = [-1, 0, 99, 100, 5_099, 5_100, 5_199, 5_200].map {
      times.revision(at: Self.time($0), current: Revision(40))?.rawValue
    }
    #expect(found == [nil, 10, 10, 20, 20, 30, 30, 40])
    #expect(times.time(of: Revision(10)) == nil)
    #expect(times.time(of: Revision(11)) == Self.time(100))
    #expect(times.time(of: Revision(30)) == Self.time(5_100))
  }

  @Test("outlive compactions for the archive, which may lag behind them")
  func compactedTimes() {
    let history = StoreHistory()
    history.times.withLock { $0 = table([(0, 10), (5_000, 20), (6_000, 30), (7_000, 40)]) }
    for floor in [Revision(25), Revision(45)] { _ = history.compactTimes(floor, isArchived: true) }

    let spans = [5, 11, 25, 40, 41].map { history.span(of: Revision($0)) }
    #expect(spans.map(\.time) == [0, 100, 5_100, 6_100, 7_100].map { Self.time($0) })
    #expect(spans.map(\.last?.rawValue) == [10, 20, 30, 40, nil])
    #expect(history.time(of: Revision(40)) == nil)
  }

  @Test("let old history age although only failed transactions follow")
  func marksWithoutRevisions() {
    let times = table((0..<100).map { ($0 * 1_000, 10) })
    #expect(times.revision(at: Self.time(1), current: Revision(10)) == Revision(10))
    #expect(times.spans.count == 2)
  }

  @Test("are corrected an hour after the clock was ahead, so that revisions expire again")
  func clockWasAhead() {
    let marks: [(Int64, Int64)] = [(0, 1), (900_000_000, 5), (900_000_500, 7), (2_000, 9)]
    #expect(table(marks).revision(at: Self.time(3_602_000), current: Revision(12)) == Revision(5))
    let times = table(marks + [(3_602_000, 11)])
    #expect(times.revision(at: Self.time(1_000), current: Revision(12)) == Revision(5))
    #expect(times.revision(at: Self.time(3_602_000), current: Revision(12)) == Revision(11))
  }

  @Test("do not change when a member whose clock is behind leads for a while")
  func clockIsBehind() {
    let times = table([(0, 1), (1_000, 5), (-7_200_000, 7), (-7_100_000, 9), (120_000, 11)])
    let found = [-1, 100, 1_100].map { times.revision(at: Self.time($0), current: Revision(12)) }
    #expect(found == [nil, Revision(5), Revision(11)])
  }

  @Test("stay ordered, and equal to what the engine has, with any clock", arguments: 0..<20)
  func anyClock(seed: Int) throws {
    let entropy = SeededEntropy(seed: UInt64(seed))
    let engine = MemoryEngine()
    var times = RevisionTimes()
    var (milliseconds, revision): (Int64, Int64) = (0, 1)
    for _ in 0..<300 {
      var batch = EngineBatch()
      milliseconds += Int64(entropy.next() % 1_000) - (entropy.next() % 10 == 0 ? 3_000 : 0)
      let time = [WallTime(nanoseconds: .min), WallTime(nanoseconds: .max)][Int(entropy.next() % 2)]
      times.mark(
        entropy.next() % 100 == 0 ? time : Self.time(milliseconds), after: Revision(revision),
        into: &batch)
      revision += Int64(entropy.next() % 3)
      if entropy.next() % 40 == 0 { times.compact(Revision(revision - 5), into: &batch) }
      try engine.apply(batch)
      #expect(
        zip(times.spans, times.spans.dropFirst()).allSatisfy {
          $0.first < $1.first && $0.end <= $1.end
        })
    }
    #expect(try RevisionTimes(engine) == times)
  }

  @Test("are bounded without compaction, and lose precision only in proportion to their age")
  func bounded() throws {
    let engine = MemoryEngine()
    var (times, batch) = (RevisionTimes(), EngineBatch())
    let count = Int64(RevisionTimes.spansMax) + 100
    for number in 0..<count {
      times.mark(Self.time(number * 100), after: Revision(number + 1), into: &batch)
    }
    #expect(times.spans.count < RevisionTimes.spansMax / 4)
    for age in [1, 1_000, 36_000, 60_000] as [Int64] {
      let found = try #require(
        times.revision(at: Self.time((count - age) * 100), current: Revision(count + 1)))
      #expect((0...age / 1_000).contains(count - age + 1 - found.rawValue))
    }
    try engine.apply(batch)
    #expect(try RevisionTimes(engine) == times)
  }
}
