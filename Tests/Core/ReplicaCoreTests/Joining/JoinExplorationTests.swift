import TestSupport
import Testing

@testable import ReplicaCore

@Suite("All sequences of events around joining a cluster")
struct JoinExplorationTests {
  @Test(
    "keep the invariants", arguments: 1...JoinModel.machinesMax, JoinModel.Installation.allCases)
  func invariants(founders: Int, installation: JoinModel.Installation) {
    let depth = TestSettings.size(founders <= 3 ? 3 : 2, long: 5)
    let result = JoinExploration(from: JoinModel(founders: founders, installation), depth: depth)
    if TestSettings.isLong {
      print("\(founders) founders, \(installation): \(result.states) states")
    }
    #expect(result.violation == nil, "\(result.trace)")
  }

  /// A quick run searches only among the kinds of events that the bug needs.
  @Test(
    "reveal each planted bug",
    arguments: [
      (.ignoredClusterID, 2, [.restore, .add, .wipe, .start]),
      (.keptProposal, 3, [.restore, .stop, .wipe, .start]),
      (.flushedMemberList, 2, [.start, .add, .damage]),
      (.foreignRemoval, 3, [.start, .force]),
      (.unforcedRestore, 3, [.restore, .force]),
    ] as [(JoinBug, Int, [JoinModel.Event.Kind])])
  func planted(bug: JoinBug, founders: Int, kinds: [JoinModel.Event.Kind]) throws {
    let result = JoinExploration(
      from: JoinModel(founders: founders, .flags, bug: bug), depth: 5,
      kinds: TestSettings.size(kinds, long: JoinModel.Event.Kind.allCases))
    try #require(result.violation != nil)

    var correct = JoinModel(founders: founders, .flags)
    for event in result.trace { try correct.perform(event) }
  }
}
