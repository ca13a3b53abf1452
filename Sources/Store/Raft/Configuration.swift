public import KeelsonPrimitives

/// The voters and learners of a Raft group: the "cluster configuration" of section 6 of the Raft paper.
public struct Configuration: Hashable, Sendable {
  /// The members whose votes and logs count, in ascending order.
  public let voters: [MemberID]
  /// The non-voting members, which only receive the log, in ascending order.
  public let learners: [MemberID]
  /// The recorded data directory ID of each member. Responses with another ID are ignored.
  public let instances: [MemberID: MemberInstance]

  /// The configuration of a joining member that has not yet received one.
  public static let unknown = Configuration(voters: [])

  public init(
    voters: [MemberID], learners: [MemberID] = [], instances: [MemberID: MemberInstance] = [:]
  ) {
    self.instances = instances
    self.voters = voters.sorted()
    self.learners = learners.sorted()
    invariant(
      Set(voters + learners).count == voters.count + learners.count,
      "a member appears twice in voters \(voters) and learners \(learners)")
  }

  public var quorum: Int { voters.count / 2 + 1 }

  public var members: [MemberID] { voters + learners }

  public func isVoter(_ member: MemberID) -> Bool { voters.contains(member) }

  /// Returns whether `instance` is the member's recorded data directory ID, or none is recorded.
  public func counts(_ instance: MemberInstance, of member: MemberID) -> Bool {
    if instances.isEmpty { return true }
    return instances[member].map { $0 == instance } ?? true
  }

  public func contains(_ member: MemberID) -> Bool {
    voters.contains(member) || learners.contains(member)
  }

  /// Returns the highest index that a quorum of voters has reached, or 0 if there are no voters.
  ///
  /// Cost: sorts one index per voter, unless there is only one voter.
  public func quorumIndex(_ reached: (MemberID) -> LogIndex) -> LogIndex {
    if voters.count == 1 { return reached(voters[0]) }
    if voters.isEmpty { return .zero }
    let descending = voters.map(reached).sorted(by: >)
    return descending[quorum - 1]
  }

  /// Returns whether a majority of the voters satisfies a condition.
  public func hasQuorum(_ condition: (MemberID) -> Bool) -> Bool {
    voters.count(where: condition) >= quorum
  }
}
