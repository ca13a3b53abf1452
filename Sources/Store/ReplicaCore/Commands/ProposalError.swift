public import KeelsonAccess
public import KeelsonMVCC

/// Why a proposal, lease renewal or query failed. The API layer maps each case to a gRPC status and message.
public enum ProposalError: Error, Hashable, Sendable {
  /// The member is stopping or has stopped; nothing was done.
  case stopped
  /// The member is not the leader, and knows of no leader; nothing was done.
  case noLeader
  /// Too many proposals are pending; nothing was done.
  case tooManyRequests
  /// The encoded command exceeds the request size limit; nothing was done.
  case requestTooLarge
  /// The quota is exhausted, or the NOSPACE alarm is active; nothing was done.
  case noSpace
  /// The write would exceed the budget of the group that the text describes; nothing was done.
  case overBudget(String)
  /// The store has reached its quota, and the text describes a group that filled it; nothing was done.
  case overShare(String)
  /// The group that the text describes has too much history, and must write more slowly; nothing was done.
  case throttled(String)
  /// The CORRUPT alarm is active; nothing was done.
  case corrupt
  /// The proposal timed out. If it was still queued, nothing was done. If it had been forwarded, the outcome is
  /// unknown.
  case timeout
  /// The leader changed while the proposal was in flight. It may have been applied, or may still be.
  case leaderChanged
  /// The connection to the leader was lost while the proposal was in flight. It may have been applied, or may still be.
  case connectionLost
  /// The operation requires the leader, and this member is not the leader; nothing was done.
  case notLeader
  /// The target of a leadership transfer is not a voter, or did not take over in time.
  case badTransferee
  case memberNotFound
  /// The caller lacks permission, or the change to users or roles is invalid.
  case access(AccessError)
  case memberExists
  /// The change would leave no voter, promote a voter, or reuse the ID of a removed member.
  case invalidMembership
  case peerURLExists
  case notLearner
  /// The learner has not caught up with the leader yet.
  case learnerNotReady
  case tooManyLearners
  /// Too few of the voting members have started for the change to be safe.
  case notEnoughStarted
  /// Too few of the voting members can be reached for the change to be safe.
  case unhealthy
  case store(StoreError)
}

extension ProposalError {
  /// Whether the store, or a group of its keys, has no space for the write.
  package var isLackOfSpace: Bool {
    switch self {
    case .noSpace, .overBudget, .overShare, .throttled: true
    default: false
    }
  }
}
