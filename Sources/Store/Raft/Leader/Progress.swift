internal import KeelsonPrimitives

/// A leader's replication state for one follower: "volatile state on leaders" in figure 2 of the Raft paper.
struct Progress: Sendable {
  /// How the leader sends entries to the follower.
  enum State: Hashable, Sendable {
    /// The match index is unknown: send one append, and wait for its response.
    case probe
    /// The logs match: pipeline appends without waiting for responses.
    case replicate
    /// The entries that the follower needs were truncated: send a snapshot, and no entries meanwhile.
    case snapshot
  }

  /// The recovery of a member that has lost its durable state.
  struct Recovery: Sendable {
    /// The ID of the member's new, empty data directory.
    let instance: MemberInstance
    /// An index at or after the member's demotion, once the leader has applied that.
    var demotedAt: LogIndex?
    /// Whether the member may vote without being demoted first, because this is its first data directory.
    var isAdmitted = false
    /// Whether the member had acknowledged entries to this leader before it lost its state.
    var hasForgottenEntries = false
    /// Whether the member has since installed a snapshot, which completes the recovery.
    var isFinished = false
  }

  let member: MemberID
  /// The highest entry known to be durable on the follower and equal to the leader's.
  var matchIndex: LogIndex
  /// The next entry to send.
  var nextIndex: LogIndex
  var state = State.probe
  /// Counts the restarts of replication, so that rejections of earlier attempts can be ignored.
  var attempt: UInt32 = 0
  /// The unacknowledged appends.
  var inFlight = InFlight()
  /// Whether an append that probes for the match index awaits its response.
  var hasProbe = false
  /// The last entry for this follower that was larger than a message should be.
  var largeEntry: LogIndex?
  /// Whether entries for this follower are being read from the log.
  var isLoading = false
  /// Whether the follower has responded since the last quorum check.
  var isActive: Bool
  /// Whether the follower responded between the previous two quorum checks.
  private var wasActive = true
  /// The last heartbeat round that the follower confirmed, for linearizable reads.
  var round = HeartbeatRound(rawValue: 0)
  /// The data directory ID in the follower's last heartbeat response.
  var instance = MemberInstance.unknown
  /// The last outdated data directory ID that the follower was notified about.
  var superseded: MemberInstance?
  /// The follower's most recent recovery from lost state, if any.
  var recovery: Recovery?

  init(member: MemberID, nextIndex: LogIndex, isActive: Bool) {
    self.member = member
    self.nextIndex = nextIndex
    self.isActive = isActive
    matchIndex = .zero
  }

  /// Whether the follower has not responded for more than one quorum check interval.
  var isSilent: Bool { !isActive && !wasActive }

  /// Starts a new quorum check interval.
  mutating func startQuorumCheck() {
    wasActive = isActive
    isActive = false
  }

  /// Returns whether flow control blocks further appends until a response arrives.
  func isPaused(_ settings: RaftSettings) -> Bool {
    switch state {
    case .probe: hasProbe
    case .replicate:
      inFlight.count >= settings.inFlightMessages || inFlight.bytes >= settings.inFlightBytes
    case .snapshot: true
    }
  }

  /// A probe is repeated after every heartbeat, so a large entry waits until the logs are known to match. A recovering
  /// member is exempt, because it makes progress only through probes.
  var probesWithoutEntries: Bool { state == .probe && largeEntry == nextIndex && !isRecovering }

  /// Records that entries were sent.
  mutating func sent(through last: LogIndex, bytes: Int, isEmpty: Bool) {
    switch state {
    case .probe: hasProbe = true
    case .replicate:
      if isEmpty { return }
      nextIndex = last.next
      inFlight.add(through: last, bytes: bytes)
    case .snapshot: invariant(false, "entries for \(member), which gets a snapshot")
    }
  }

  /// Records that the follower's log is durable up to `index`. Returns false if that was already known.
  mutating func accepted(_ index: LogIndex) -> Bool {
    let hasAdvanced = index > matchIndex
    matchIndex = max(matchIndex, index)
    nextIndex = max(nextIndex, index.next)
    if hasAdvanced { hasProbe = false }
    return hasAdvanced
  }

  /// Handles a rejection, where `agreeing` is the last index at which the logs may match. Returns false if it is stale.
  mutating func rejected(_ previous: LogIndex, agreeing: LogIndex, attempt: UInt32) -> Bool {
    if attempt != self.attempt { return false }
    switch state {
    case .replicate:
      if previous <= matchIndex { return false }
      nextIndex = matchIndex.next
    case .probe, .snapshot:
      if previous.next != nextIndex { return false }
      nextIndex = max(min(previous, agreeing.next), matchIndex.next)
      hasProbe = false
    }
    return true
  }

  mutating func becomeProbe() {
    state = .probe
    attempt &+= 1
    nextIndex = matchIndex.next
    hasProbe = false
    inFlight.removeAll()
  }

  /// Whether the member has reported lost state, and has neither been confirmed as new nor installed a snapshot since.
  var isRecovering: Bool { recovery.map { !$0.isFinished && !$0.isAdmitted } ?? false }

  /// Returns whether this leader has confirmed that this data directory is the follower's first, so that it may vote.
  func hasAdmitted(_ instance: MemberInstance) -> Bool {
    recovery.map { $0.isAdmitted && $0.instance == instance } ?? false
  }

  /// Handles a report of lost state by discarding the member's earlier acknowledgements. Returns false if the member
  /// has since installed a snapshot: the report is stale, and a demotion could cost the cluster its quorum.
  mutating func beginRecovery(_ instance: MemberInstance) -> Bool {
    if let recovery, recovery.instance == instance {
      if recovery.isFinished { return false }
    } else {
      recovery = Recovery(instance: instance)
    }
    matchIndex = .zero
    round = HeartbeatRound(rawValue: 0)
    isActive = false
    if state != .snapshot { becomeProbe() }
    return true
  }

  /// Returns whether an acknowledgement is valid. For a recovering member, indexes before its demotion may come from
  /// the lost state, and only later ones prove that it has recovered.
  mutating func acknowledgementCounts(_ index: LogIndex) -> Bool {
    guard let recovery, !recovery.isFinished, !recovery.isAdmitted else { return true }
    guard let demotedAt = recovery.demotedAt, index >= demotedAt else { return false }
    self.recovery?.isFinished = true
    return true
  }

  /// Advances `nextIndex` for an acknowledgement that is not valid yet. A snapshot from an earlier leader may end
  /// before `demotedAt`, and the member then needs the entries in between, or it would never send a valid
  /// acknowledgement. Returns false if there is nothing new to send.
  mutating func advanceNextIndex(at index: LogIndex) -> Bool {
    guard state == .probe, index >= nextIndex else { return false }
    nextIndex = index.next
    hasProbe = false
    return true
  }

  mutating func becomeReplicate() {
    state = .replicate
    nextIndex = matchIndex.next
    hasProbe = false
    inFlight.removeAll()
  }

  mutating func becomeSnapshot() {
    state = .snapshot
    inFlight.removeAll()
  }
}
