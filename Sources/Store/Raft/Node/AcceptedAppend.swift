internal import KeelsonPrimitives

/// What a follower's response to an append has told the leader.
struct AcceptedAppend: Equatable, Sendable {
  let term: Term
  /// The leader's start of replication to this follower.
  let attempt: UInt32
  let last: LogIndex
}
