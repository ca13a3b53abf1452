import KeelsonTestSupport
import Testing

@testable import KeelsonReplicaCore

@Suite("All sequences of events around joining a cluster")
struct JoinExplorationTests {
  @Test(
    "keep the invariants", arguments: 1...JoinModel.machinesMax, JoinModel.Installation.allCases)
  func invariants(founders: Int, installation: JoinModel.Installation) {
    // Four events take minutes with more than three founders.
    let depth = TestSettings.size(
      founders <= 3 ? 3 : 2, long: founders <= 3 || TestSettings.scale > 1 ? 4 : 3)
    let result = JoinExploration(from: JoinModel(founders: founders, installation), depth: depth)
    if TestSettings.isLong {
      print("\(founders) founders, \(installation): \(result.states) states")
    }
    #expect(result.violation == nil, "\(result.trace)")
  }

  /// All kinds of events together would take hours at this depth.
  private static let families: [[JoinModel.Event.Kind]] = [
    [.restore, .restoreOne, .force, .add, .remove, .readd, .damage],
    [.restoreWithoutFlags, .restoreInTurn, .restoreOne, .restartWithForceFlag, .add],
  ]

  /// A seed chooses one search, and 30 consecutive seeds cover all.
  @Test(
    "keep them for five events around membership, or around restores", .long,
    arguments: TestSettings.seeds(1, long: 3))
  func deeper(seed: UInt64) {
    let searches = JoinModel.Installation.allCases.flatMap { installation in
      (1...JoinModel.machinesMax).flatMap { founders in
        Self.families.map { (JoinModel(founders: founders, installation), $0) }
      }
    }
    let (model, kinds) = searches[Int(seed % UInt64(searches.count))]
    let result = JoinExploration(
      from: model, depth: 5,
      kinds: kinds + [.start, .stop, .wipe, .partition, .heal, .followAdvice])
    let replay = TestSettings.replay(seed: seed, filter: "JoinExplorationTests/deeper")
    #expect(result.violation == nil, "\(result.trace); \(replay)")
  }

  /// Machine 2 never ran in the first cluster, so it accepts machine 3 as a peer and calls it.
  @Test(
    "keep a restored member that the cluster of an earlier restore has removed",
    arguments: [JoinModel.Event.Kind.restore, .restoreWithoutFlags],
    [JoinModel.Event.Kind.force, .restartWithForceFlag])
  func removalByEarlierRestore(restore: JoinModel.Event.Kind, force: JoinModel.Event.Kind) throws {
    for installation in JoinModel.Installation.allCases {
      var model = JoinModel(founders: 3, installation)
      try model.perform(JoinModel.Event(kind: .restoreOne, machines: [0]))
      try model.perform(JoinModel.Event(kind: .restoreOne, machines: [1]))
      try model.perform(JoinModel.Event(kind: .add, machines: [3]))
      try model.perform(JoinModel.Event(kind: restore, machines: [0, 1, 2]))
      try model.perform(JoinModel.Event(kind: force, machines: [3]))

      let expected: [[Int]] = [[0, 1, 2], [3]]
      #expect(model.groups == expected, "\(installation)")
    }
  }

  /// It searches only among the kinds of events that the bug needs.
  @Test(
    "reveal each planted bug",
    arguments: [
      (.ignoredClusterID, 2, [.restore, .restoreOne, .add, .wipe, .start]),
      (.keptProposal, 3, [.restore, .restoreOne, .stop, .wipe, .start]),
      (.flushedMemberList, 2, [.start, .add, .damage]),
      (.foreignRemoval, 3, [.start, .stop, .force]),
      (.unforcedRestore, 3, [.restoreOne, .force]),
      (.restoreIgnoresFlags, 3, [.restoreWithoutFlags]),
      (.replacedRestore, 3, [.restore, .restoreInTurn]),
      (.withdrawnRestore, 3, [.restore, .restoreOne]),
      (.restoreBesideLiveCluster, 1, [.start, .add, .restoreOne]),
      (.forceBesideMajority, 3, [.start, .restartWithForceFlag]),
      (.repeatedForce, 3, [.start, .stop, .restartWithForceFlag]),
      (.needlessRestoreAdvice, 3, [.start, .damage]),
    ] as [(JoinBug, Int, [JoinModel.Event.Kind])])
  func planted(bug: JoinBug, founders: Int, kinds: [JoinModel.Event.Kind]) throws {
    let result = JoinExploration(
      from: JoinModel(founders: founders, .flags, bug: bug), depth: 5, kinds: kinds)
    try #require(result.violation != nil)

    var correct = JoinModel(founders: founders, .flags)
    for event in result.trace { try correct.perform(event) }
  }
}
