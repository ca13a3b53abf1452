public import KeelsonPrimitives

/// A message between members. A candidate also sends its own vote to itself, once the vote is durable.
public struct Message: Hashable, Sendable {
  public enum Content: Hashable, Sendable {
    /// RequestVote in figure 2 of the Raft paper.
    case voteRequest(VoteRequest)
    case voteResponse(VoteResponse)
    /// AppendEntries in figure 2 of the Raft paper.
    case append(AppendRequest)
    case appendResponse(AppendResponse)
    /// Asserts leadership, and asks the follower to confirm a round of reads. `acknowledged` is the last entry that the
    /// follower acknowledged in this term. A follower that lacks it has lost part of its log.
    case heartbeat(commit: LogIndex, round: HeartbeatRound, acknowledged: EntryID)
    /// Confirms the sender of the heartbeat as leader for that round.
    case heartbeatResponse(round: HeartbeatRound)
    /// InstallSnapshot, delivered once the leader's whole snapshot has been received and verified.
    case snapshot(SnapshotMetadata)
    /// A follower's ReadIndex request. With `confirms`, it also confirms the receiver's leadership at the time of
    /// sending. A member that may have lost its state does not set that.
    case readRequest(ReadContext, confirms: Bool)
    /// The response to `readRequest`: the reads may be served once `index` is applied.
    case readResponse(ReadContext, index: LogIndex)
    /// Tells the transferee to start an election now (TimeoutNow), which completes a leadership transfer.
    case campaignNow
    /// Notifies the leader of an earlier term that there is a newer term.
    case deposed
    /// The response of a member with a new data directory to any message from a leader. The member may have forgotten
    /// votes or acknowledged entries, so its vote must not count.
    case lostState(MemberInstance)
    /// Tells a member that has lost its state that it was demoted to a learner at that index, and can install a
    /// snapshot.
    case demoted(MemberInstance, at: LogIndex)
    /// Notifies a member with a new data directory that no earlier one is recorded for it, so it may vote and accept
    /// entries.
    case admitted(MemberInstance)
    /// Announces an initial member that has neither voted nor acknowledged entries. Unless `isNormal`, the sender is
    /// still waiting for the other members' responses.
    case bootstrap(isNormal: Bool)
    /// Tells a member without data that the cluster is already bootstrapped, so it must wait for a leader.
    case hasBegun
    /// Notifies a member that a newer data directory is recorded for it, as of the sender's applied index.
    case superseded(MemberInstance, at: LogIndex)
    /// Sent by a removed leader: the entry that removes it is committed.
    case removalNotice(EntryID)
    /// Acknowledges that a removal notice is durable.
    case removalNoticeAcknowledged(LogIndex)
    /// Reports that the sender has committed an entry at this index that conflicts with the receiver's log.
    case contradicts(LogIndex)
  }

  public var from: MemberID
  /// The recipient, which may be the sender itself.
  public var to: MemberID
  /// The sender's term. Pre-vote requests and granted pre-votes carry the term of the proposed election instead.
  public var term: Term
  public var content: Content
  /// The ID of the sender's data directory.
  public var instance: MemberInstance

  public init(
    from: MemberID, to: MemberID, term: Term, content: Content,
    instance: MemberInstance = .unknown
  ) {
    self.from = from
    self.to = to
    self.term = term
    self.content = content
    self.instance = instance
  }
}

public struct VoteRequest: Hashable, Sendable {
  /// The last entry of the candidate's log.
  public var last: EntryID
  /// Whether this is a pre-vote, which changes no state (section 9.6 of Ongaro's dissertation).
  public var isPreVote: Bool
  /// Whether the leader requested this election, so that voters must not reject it for having a live leader.
  public var isTransfer: Bool
  /// The last entry that the candidate knows to be committed.
  public var committed: EntryID

  public init(
    last: EntryID, isPreVote: Bool = false, isTransfer: Bool = false,
    committed: EntryID = .zero
  ) {
    self.last = last
    self.isPreVote = isPreVote
    self.isTransfer = isTransfer
    self.committed = committed
  }
}

public struct VoteResponse: Hashable, Sendable {
  public var isGranted: Bool
  public var isPreVote: Bool
  /// The last entry that the voter knows to be committed.
  public var committed: EntryID

  public init(isGranted: Bool, isPreVote: Bool = false, committed: EntryID = .zero) {
    self.isGranted = isGranted
    self.isPreVote = isPreVote
    self.committed = committed
  }
}

public struct AppendRequest: Hashable, Sendable {
  /// The entry before the first of `entries`.
  public var previous: EntryID
  /// The entries, in order. May be empty, to probe where the follower's log matches.
  public var entries: [LogEntry]
  /// The leader's commit index.
  public var commit: LogIndex
  /// The leader's count of replication restarts for this follower. A rejection echoes it, so that stale ones are
  /// ignored.
  public var attempt: UInt32

  public init(previous: EntryID, entries: [LogEntry], commit: LogIndex, attempt: UInt32 = 0) {
    self.previous = previous
    self.entries = entries
    self.commit = commit
    self.attempt = attempt
  }
}

public enum AppendResponse: Hashable, Sendable {
  /// The follower's log matches the leader's up to this index, and is durable.
  case accepted(LogIndex)
  /// The follower does not have the entry `previous`; `hint` is the last one of its log that the leader
  /// may have.
  case rejected(previous: LogIndex, hint: EntryID, attempt: UInt32)
}

/// The number of a heartbeat round that confirms reads. It increases within a term.
public struct HeartbeatRound: RawRepresentable, Hashable, Comparable, Sendable {
  /// The heartbeat round's number, starting at 1. Round 0 confirms no reads.
  public var rawValue: UInt64

  public init(rawValue: UInt64) { self.rawValue = rawValue }

  public static func < (left: HeartbeatRound, right: HeartbeatRound) -> Bool {
    left.rawValue < right.rawValue
  }
}

/// The random ID of a member's data directory, chosen when the directory is created or reinitialized. A changed ID
/// shows that the member has lost its votes and log (ADR 15).
public struct MemberInstance: RawRepresentable, Hashable, Sendable, CustomStringConvertible {
  /// The ID, or 0 if it is unknown.
  public var rawValue: UInt64

  public init(rawValue: UInt64) { self.rawValue = rawValue }

  /// The placeholder for a member that has not reported its data directory ID.
  public static let unknown = MemberInstance(rawValue: 0)

  /// Sixteen hexadecimal digits.
  public var description: String { hexadecimal(rawValue) }
}

/// The ID of a batch of reads that a follower forwarded. IDs are not reused across restarts.
public struct ReadContext: RawRepresentable, Hashable, Sendable {
  public var rawValue: UInt64

  public init(rawValue: UInt64) { self.rawValue = rawValue }
}
