import Foundation
import KeelsonPrimitives
import KeelsonRaft
import KeelsonTestSupport
import Testing

@Suite("Random clusters")
struct RandomTests {
  #if DEBUG
    private static let seeds = TestSettings.seeds(20, long: 500)
  #else
    private static let seeds = TestSettings.seeds(60, long: 500)
  #endif

  @Test("keep every invariant under faults, and make progress when the faults end")
  func properties() throws {
    var elections = 0
    var reads = 0
    var crashes = 0
    var snapshots = 0
    var changes = 0
    for seed in Self.seeds {
      let cluster = RandomCluster(seed: seed)
      cluster.run()
      let failures = cluster.checker.failures
      let replay = TestSettings.replay(seed: seed, filter: "RaftTests.RandomTests/properties")
      try #require(failures.isEmpty, "\(failures.prefix(5)); \(replay)")
      elections += cluster.checker.elections
      reads += cluster.checker.servedReads
      crashes += cluster.crashes
      snapshots += cluster.snapshots
      changes += cluster.changes
    }
    // The rare paths were reached.
    let lives = Self.seeds.count
    #expect(elections > 2 * lives && reads > 5 * lives && crashes > lives)
    #expect(snapshots > lives / 4 && changes > lives / 4)
  }

  @Test("behave the same for the same seed")
  func determinism() {
    for seed in 1...3 as ClosedRange<UInt64> {
      let (one, other) = (RandomCluster(seed: seed), RandomCluster(seed: seed))
      one.run()
      other.run()
      #expect(one.steps == other.steps && one.steps > 1_000)
      #expect(one.checker.commitIndex == other.checker.commitIndex)
    }
  }

  @Test(
    "find a planted bug",
    arguments: [
      (.forgottenVote, 751), (.unconfirmedRead, 178), (.earlyOwnCount, 370), (.uncheckedAppend, 33),
    ] as [(PlantedBug, UInt64)])
  func plantedBug(bug: PlantedBug, first: UInt64) async throws {
    // The first seed finds the bug. If a protocol change makes it miss, the search continues. A check, or one of the
    // node's own invariants, terminates the process.
    let result = await #expect(processExitsWith: .failure, observing: [\.standardErrorContent]) {
      [bug = bug.rawValue as String, first = first as UInt64] in
      for seed in first..<first + 600 {
        FileHandle.standardError.write(Data("running \(seed)\n".utf8))
        let cluster = RandomCluster(seed: seed, plantedBug: PlantedBug(rawValue: bug))
        cluster.run()
        invariant(cluster.checker.failures.isEmpty, "seed \(seed): \(cluster.checker.failures)")
      }
    }
    let errors = String(decoding: result?.standardErrorContent ?? [], as: UTF8.self)
    try #require(errors.contains("invariant violated: "), "\(errors.suffix(2_000))")
    let seed = first + UInt64(errors.split(separator: "\n").count { $0.hasPrefix("running ") }) - 1
    if seed != first { print("note: set the first seed of .\(bug) to \(seed)") }
    let control = RandomCluster(seed: seed)
    control.run()
    #expect(control.checker.failures == [], "seed \(seed) fails without the bug")
  }
}
