public struct LogEntry: Hashable, Sendable {
  public enum Kind: UInt8, Hashable, Sendable {
    /// A no-op that a new leader appends, so that entries of earlier terms can be committed.
    case empty = 0
    /// A command for the state machine.
    case command = 1
    case membership = 2
  }

  public var index: LogIndex
  /// The term of the leader that appended the entry.
  public var term: Term
  public var kind: Kind
  /// The encoded command or membership change.
  public var payload: Bytes

  public init(index: LogIndex, term: Term, kind: Kind, payload: Bytes) {
    self.index = index
    self.term = term
    self.kind = kind
    self.payload = payload
  }
}

/// A member's durable Raft state: "persistent state on all servers" in figure 2 of the Raft paper, plus the last known
/// commit index.
public struct HardState: Hashable, Sendable {
  public var term: Term
  /// The candidate that the member voted for in `term`.
  public var votedFor: MemberID
  /// The highest index known to be committed.
  public var commit: LogIndex

  public init(term: Term = .zero, votedFor: MemberID = .none, commit: LogIndex = .zero) {
    self.term = term
    self.votedFor = votedFor
    self.commit = commit
  }
}
