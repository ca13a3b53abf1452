public import KeelsonPrimitives

/// An input to a Raft node.
public enum Event: Sendable {
  /// One tick of the logical clock, a fixed fraction of the election timeout.
  case tick
  /// Start an election now, without waiting for the timeout.
  case campaign
  case message(Message)
  /// Entries to append. Allowed only if `acceptsProposals`. The node assigns their indexes and term.
  case propose([ProposedEntry])
  /// All `persist` effects up to this number are durable.
  case persisted(PersistNumber)
  /// The state machine has applied every entry up to `through`.
  case applied(through: LogIndex)
  /// A membership change was applied, giving this configuration. Must precede `applied` for that entry.
  case reconfigured(Configuration)
  /// A linearizable read, which must see every write that any member has acknowledged before it.
  case read(ReadID)
  /// Transfer leadership to another voter, if this member is the leader. Naming this member aborts a transfer.
  case transfer(to: MemberID)
  /// The entries that a `load` effect requested, in order, or as many of them as fit.
  case loaded(for: MemberID, [LogEntry])
  /// The log was compacted: the entries up to and including this one, which must have been applied, were discarded.
  case truncated(through: LogIndex)
  /// A `sendSnapshot` finished. `last` is the snapshot's last index, or nil if it failed.
  case snapshotSent(to: MemberID, last: LogIndex?)
  /// The snapshot of an `install` effect is installed and durable, and the log starts after it.
  case installed(SnapshotMetadata)
  /// Recent messages to a member may have been lost.
  case unreachable(MemberID)
  /// A member's process seems to have ended. The report may be wrong, late or repeated.
  case down(MemberID)
  /// This member has no connections to a majority, so its reports of `down` prove nothing.
  case cutOff
  /// Another member rejects this member's messages, because it has applied this member's removal.
  case removalKnown(by: MemberID)
  /// The membership change that demotes a member with lost state (see `memberLostState`) has been applied.
  case demoted(MemberID, MemberInstance)
  /// A member reported by `memberLostState` is new, so it may vote: the entry that records its first data directory ID
  /// is applied. With two voters, it is enough that the member has never voted or acknowledged entries.
  case admitted(MemberID, MemberInstance)
}

/// An entry that has no index or term yet.
public struct ProposedEntry: Hashable, Sendable {
  public var kind: LogEntry.Kind
  public var payload: Bytes

  public init(kind: LogEntry.Kind = .command, payload: Bytes) {
    self.kind = kind
    self.payload = payload
  }
}

/// An action that the node's owner must perform, in the order given.
///
/// A message that depends on durable state (a vote, a vote request or an acknowledgement) is held in the node until
/// `persisted` reports that state, and only then appears in `send`. A crash loses the message together with the state.
public enum Effect: Hashable, Sendable {
  /// Send these messages immediately, in any order.
  case send([Message])
  /// Make this durable, after all earlier `persist` effects, and report it with `persisted`. Later effects need not
  /// wait.
  case persist(Persist)
  /// Apply the committed entries up to `through`, in order. Report each membership change with `reconfigured`, and
  /// completion with `applied`.
  ///
  /// Entries past `stableIndex` are durable on a quorum, but not here. The state machine must not save their changes
  /// until they are, because a crash takes them out of the log.
  case apply(through: LogIndex)
  /// Read log entries for a lagging follower, up to `through` or `maxBytes` of payload but at least one entry, and
  /// return them with `loaded`.
  case load(for: MemberID, from: LogIndex, through: LogIndex, maxBytes: Int)
  /// Send a snapshot to a member whose next entries are no longer in the log, and report completion with
  /// `snapshotSent`. The receiver passes the complete, verified snapshot to its node as a `snapshot` message with the
  /// sender's term.
  case sendSnapshot(to: MemberID)
  /// Replace the state machine and log with the received snapshot, and report it with `installed`.
  case install(SnapshotMetadata)
  /// These reads may run as soon as the state machine has applied `at`.
  case serveReads([ReadID], at: LogIndex)
  /// These reads cannot be confirmed, because there is no leader or the leader changed. They may be retried.
  case refuseReads([ReadID])
  /// A member may have lost its durable state. If it has voted or acknowledged entries, demote it to a learner and
  /// report `demoted`. Otherwise record its data directory ID and report `admitted`. The effect repeats until then.
  case memberLostState(MemberID, MemberInstance)
  /// A member runs on an outdated data directory, and has been notified. Each leader emits this once per directory.
  case superseded(MemberID, MemberInstance)
  /// This member has lost durable state. The node stops, and the member must be reinitialized and recover from a
  /// snapshot.
  case lostOwnState(StateLoss)
  /// Two members have committed different entries at an index, so more members lost their state than the group
  /// tolerates. Neither overwrites the other; an operator must intervene.
  case contradiction(with: MemberID, at: LogIndex)
}

/// How a member detected that it has lost durable state.
public enum StateLoss: Hashable, Sendable, CustomStringConvertible {
  /// The log lacks an entry that the member has acknowledged, so the data is an older copy.
  case lostEntry(EntryID, last: EntryID)
  /// The cluster has recorded a newer data directory for this member.
  case superseded

  /// The cause, as a clause for a log message.
  public var description: String {
    switch self {
    case .lostEntry(let entry, let last):
      "its log, which ends with \(last), lacks entry \(entry), which it has acknowledged: this is an older copy of its"
        + " data"
    case .superseded:
      "the cluster now uses another data directory of this member: this one is an older copy"
    }
  }
}

/// Changes that must become durable atomically.
public struct Persist: Hashable, Sendable {
  /// The sequence number to report with `persisted` once the changes are durable.
  public var number: PersistNumber
  /// If set, first drop the log's entries from this index on.
  public var truncateFrom: LogIndex?
  /// The range of the node's `entries` to append after the truncation.
  public var entries: ClosedRange<LogIndex>?
  /// The hard state, if it has changed.
  public var hardState: HardState?
}

/// The sequence number of a `persist` effect, starting at 1.
public struct PersistNumber: RawRepresentable, Hashable, Comparable, Sendable {
  public var rawValue: UInt64

  public init(rawValue: UInt64) { self.rawValue = rawValue }

  public static func < (left: PersistNumber, right: PersistNumber) -> Bool {
    left.rawValue < right.rawValue
  }
}

/// An ID for a read, chosen by the node's owner.
public struct ReadID: RawRepresentable, Hashable, Sendable {
  public var rawValue: UInt64

  public init(rawValue: UInt64) { self.rawValue = rawValue }
}
