internal import KeelsonPrimitives

/// The votes that a candidate or pre-candidate has received.
struct VoteCount: Sendable {
  enum Outcome {
    case won, lost, open
  }

  private var granting: [MemberID] = []
  private var refusing: [MemberID] = []

  /// Records a member's vote. Later votes from the same member are ignored.
  mutating func add(_ member: MemberID, isGranted: Bool) {
    if granting.contains(member) || refusing.contains(member) { return }
    if isGranted { granting.append(member) } else { refusing.append(member) }
  }

  /// Returns the outcome among the voters of a configuration.
  func outcome(_ configuration: Configuration) -> Outcome {
    if configuration.hasQuorum(granting.contains) { return .won }
    return configuration.hasQuorum(refusing.contains) ? .lost : .open
  }
}
