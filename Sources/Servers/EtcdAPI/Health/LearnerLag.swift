internal import KeelsonMember
internal import KeelsonPrimitives

/// Finds the learners that do not catch up, in successive samples of the leader's state.
struct LearnerLag {
  private struct Goal {
    /// The commit index when the learner last reached a goal. A busy learner always lacks the
    /// newest entries, so it is not compared with the present one.
    var index: LogIndex
    var missedSamples = 0
  }

  /// A minute, in which a snapshot of a gigabyte arrives.
  static let missedSamplesMax = 60 / EtcdLimits.recentSampleSeconds

  private var goals: [MemberID: Goal] = [:]

  /// - Parameter progress: the last entry that each learner has acknowledged.
  mutating func problem(with progress: [MemberID: LogIndex], committed: LogIndex) -> Problem? {
    goals = goals.filter { (progress[$0.key] ?? $0.value.index) < $0.value.index }
    for learner in progress.keys {
      goals[learner, default: Goal(index: committed)].missedSamples += 1
    }

    let behind = goals.filter { $0.value.missedSamples > Self.missedSamplesMax }.keys.sorted()
    if behind.isEmpty { return nil }
    return Problem(
      .learnerBehind, .warning, "a learner does not catch up",
      advice: "It does not count towards the quorum. Check that it runs, and read its log.",
      details: [.init("members", behind.map(\.description).joined(separator: ","))])
  }
}
