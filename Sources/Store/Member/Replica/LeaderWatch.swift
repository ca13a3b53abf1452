internal import KeelsonEnvironment
internal import KeelsonPrimitives

/// Detects the loss and the return of a leader, and reports each change once.
struct LeaderWatch {
  enum Change: Equatable {
    /// The leader was lost, but the remaining members can elect another.
    case lostLeader(MemberID)
    /// There is no leader, and too few members are reachable to elect one.
    case lostMajority
    /// There is a leader again after the given time.
    case found(MemberID, after: Duration)
    /// The leader changed with no observed leaderless period.
    case replaced(by: MemberID)
  }

  /// The details of the last debug lines about the role and the members, which are repeated only if they change.
  var loggedRole: [MemberNotice.Detail] = []
  var loggedMembers: [MemberNotice.Detail] = []

  private var last = MemberID.none
  private var lostAt: MonotonicTime?
  private var hasReportedQuorumLoss = false

  /// Returns the change since the last call, if any. A member that never had a leader is still joining, which is
  /// reported elsewhere.
  mutating func look(
    _ leader: MemberID, hasMajority: @autoclosure () -> Bool, at now: MonotonicTime
  ) -> Change? {
    guard leader == .none else {
      defer { (last, lostAt, hasReportedQuorumLoss) = (leader, nil, false) }
      if let lostAt { return .found(leader, after: now - lostAt) }
      return last == .none || last == leader ? nil : .replaced(by: leader)
    }
    if last == .none { return nil }
    let isNew = lostAt == nil
    if isNew { lostAt = now }
    if !hasReportedQuorumLoss, !hasMajority() {
      hasReportedQuorumLoss = true
      return .lostMajority
    }
    return isNew ? .lostLeader(last) : nil
  }
}
