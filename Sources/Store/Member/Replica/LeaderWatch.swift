internal import KeelsonEnvironment
internal import KeelsonPrimitives
internal import KeelsonRaft

/// Detects the loss and the return of a leader, and reports each change once.
struct LeaderWatch {
  enum Change: Equatable {
    /// The leader was lost, but the remaining members can elect another.
    case lostLeader(MemberID)
    /// There is no leader, and too few members are reachable to elect one.
    case lostMajority
    /// There is still no leader, and the durable log has another end than was last reported.
    case logChanged
    /// There is a leader again after the given time.
    case found(MemberID, after: Duration)
    /// The leader changed with no observed leaderless period.
    case replaced(by: MemberID)
  }

  /// The details of the last debug lines about the role and the members, which are repeated only if they change.
  var loggedRole: [MemberNotice.Detail] = []
  var loggedMembers: [MemberNotice.Detail] = []

  /// What has been reported since the leader was lost.
  private struct Outage {
    let since: MonotonicTime
    var lastEntry: EntryID
    var lacksMajority = false
  }

  private var last = MemberID.none
  private var outage: Outage?

  /// Returns the change since the last call, if any. A member that never had a leader is still joining, which is
  /// reported elsewhere.
  mutating func look(
    _ leader: MemberID, hasMajority: @autoclosure () -> Bool, lastEntry: EntryID,
    at now: MonotonicTime
  ) -> Change? {
    guard leader == .none else {
      defer { last = leader }
      if let ended = outage.take() { return .found(leader, after: now - ended.since) }
      return last == .none || last == leader ? nil : .replaced(by: leader)
    }
    if last == .none { return nil }

    let earlier = outage
    var current = earlier ?? Outage(since: now, lastEntry: lastEntry)
    defer { outage = current }
    current.lastEntry = lastEntry
    if !current.lacksMajority, !hasMajority() {
      current.lacksMajority = true
      return .lostMajority
    }
    guard let earlier else { return .lostLeader(last) }
    return earlier.lastEntry == lastEntry ? nil : .logChanged
  }
}
