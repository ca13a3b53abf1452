public import KeelsonPrimitives
public import KeelsonRaft

/// A member's entry in the replicated member list.
public struct ClusterMember: Hashable, Sendable {
  public var id: MemberID
  /// The member's name. Empty until its first start.
  public var name: String
  public var peerURLs: [String]
  /// The member's client URLs. Empty until its first start.
  public var clientURLs: [String]
  public var isLearner: Bool
  /// The newest data format version that the member's release supports. Unknown until it has started for the first
  /// time.
  public internal(set) var level = FeatureLevel.unknown
  /// The ID of the member's data directory. Responses with another ID are ignored. Unknown until the member
  /// participates, and below feature level `instances`.
  public internal(set) var instance = MemberInstance.unknown
  /// Whether the member may have voted or acknowledged entries, which a new data directory would lack.
  public internal(set) var isParticipating = false
  /// The ID of the data directory with which the member recovers from lost state. Nil once it is promoted again.
  public internal(set) var recoveringInstance: MemberInstance?
  /// Whether this learner is promoted automatically once it has caught up, because it was added that way or was
  /// demoted.
  public internal(set) var isAutoPromoted: Bool

  public init(
    id: MemberID, name: String, peerURLs: [String], clientURLs: [String], isLearner: Bool,
    isAutoPromoted: Bool = false
  ) {
    self.isAutoPromoted = isLearner && isAutoPromoted
    self.id = id
    self.name = name
    self.peerURLs = peerURLs
    self.clientURLs = clientURLs
    self.isLearner = isLearner
  }
}

/// The replicated state besides keys and leases: members, alarms and the feature level.
public struct ClusterState: Hashable, Sendable {
  public var cluster: ClusterID
  /// The members, sorted by ID.
  public private(set) var members: [ClusterMember]
  /// The active alarms, sorted.
  public private(set) var alarms: [Alarm]
  /// The highest data format version that all members have supported at some time. It never decreases, because written
  /// data stays.
  public private(set) var level: FeatureLevel
  /// The last `ReplicaLimits.removedMembers` removed members, in order of removal. One that restarts with its old data
  /// is notified of its removal.
  public private(set) var removed: [MemberID]

  public init(
    cluster: ClusterID, members: [ClusterMember], alarms: [Alarm] = [],
    level: FeatureLevel = .first, removed: [MemberID] = []
  ) {
    self.removed = removed
    self.cluster = cluster
    self.level = level
    self.members = members.sorted { $0.id < $1.id }
    self.alarms = alarms.sorted()
  }

  /// A copy without data directory IDs, safe to expose to clients. Members use those IDs to prove their membership.
  public var withoutInstances: ClusterState {
    var state = self
    for position in state.members.indices { state.members[position].instance = .unknown }
    return state
  }

  public func member(_ id: MemberID) -> ClusterMember? { members.first { $0.id == id } }

  public func hasAlarm(_ kind: AlarmKind) -> Bool { alarms.contains { $0.kind == kind } }

  public func hasAlarm(_ kind: AlarmKind, of member: MemberID) -> Bool {
    alarms.contains(Alarm(member: member, kind: kind))
  }

  /// Raises an alarm and returns it. Idempotent.
  mutating func activate(_ alarm: Alarm) -> [Alarm] {
    if !alarms.contains(alarm) { alarms = (alarms + [alarm]).sorted() }
    return [alarm]
  }

  /// Clears an alarm and returns it. Returns nothing if it was not active.
  mutating func deactivate(_ alarm: Alarm) -> [Alarm] {
    guard let position = alarms.firstIndex(of: alarm) else { return [] }
    alarms.remove(at: position)
    return [alarm]
  }

  /// Sets a member's name, client URLs and feature level. Returns false if the member does not exist.
  mutating func setAttributes(
    _ id: MemberID, name: String, clientURLs: [String], level: FeatureLevel
  ) -> Bool {
    guard let position = members.firstIndex(where: { $0.id == id }) else { return false }
    members[position].name = name
    members[position].clientURLs = clientURLs
    members[position].level = level
    raiseLevel()
    return true
  }

  /// Records a member's data directory ID. Returns false if the member does not exist.
  /// - Parameter isParticipating: whether the member may have voted or acknowledged entries. Once true, the stored flag stays
  ///   true.
  mutating func setInstance(
    _ id: MemberID, _ instance: MemberInstance, isParticipating: Bool
  ) -> Bool {
    guard let position = members.firstIndex(where: { $0.id == id }) else { return false }
    members[position].instance = instance
    members[position].isParticipating = members[position].isParticipating || isParticipating
    return true
  }

  /// Raises the cluster's data format version (`level`) to the highest one that all members support.
  private mutating func raiseLevel() {
    guard let common = members.map(\.level).min() else { return }
    level = max(level, common)
  }

  /// Applies a membership change, or returns why it is invalid. The result is the same on every member.
  mutating func change(_ change: MembershipChange) -> ProposalError? {
    switch change {
    case .add(let member):
      if self.member(member.id) != nil { return .memberExists }
      // The removed member may have cast votes that a new member with its ID would not know of.
      if removed.contains(member.id) { return .invalidMembership }
      members = (members + [member]).sorted { $0.id < $1.id }
    case .remove(let id):
      guard let position = members.firstIndex(where: { $0.id == id }) else {
        return .memberNotFound
      }
      if !members[position].isLearner, voters.count == 1 { return .invalidMembership }
      members.remove(at: position)
      noteRemoved([id])
      raiseLevel()
    case .promote(let id):
      guard let position = members.firstIndex(where: { $0.id == id }) else {
        return .memberNotFound
      }
      if !members[position].isLearner { return .invalidMembership }
      members[position].isLearner = false
      members[position].recoveringInstance = nil
      members[position].isAutoPromoted = false
    case .demote(let id, let instance):
      guard let position = members.firstIndex(where: { $0.id == id }) else {
        return .memberNotFound
      }
      if voters == [id] { return .invalidMembership }
      members[position].isAutoPromoted =
        members[position].isAutoPromoted || !members[position].isLearner
      members[position].isLearner = true
      members[position].recoveringInstance = instance
      if level >= .instances {
        members[position].instance = instance
        members[position].isParticipating = true
      }
    }
    return nil
  }

  /// Returns the state in which a member is the only one, or nil if it is not listed.
  func reduced(to id: MemberID, instance: MemberInstance) -> ClusterState? {
    guard var only = member(id) else { return nil }
    (only.isLearner, only.isAutoPromoted, only.recoveringInstance) = (false, false, nil)
    // The member's own vote must count, even if another data directory is recorded for it.
    if only.instance != .unknown { only.instance = instance }
    var reduced = ClusterState(
      cluster: cluster, members: [only], alarms: alarms, level: level, removed: removed)
    reduced.noteRemoved(members.map(\.id).filter { $0 != id })
    return reduced
  }

  /// Adds member IDs to the list of removed members.
  mutating func noteRemoved(_ gone: [MemberID]) {
    removed = (removed + gone).suffix(ReplicaLimits.removedMembers)
  }

  var voters: [MemberID] { members.filter { !$0.isLearner }.map(\.id) }

  /// Sets a member's peer URLs. Returns false if the member does not exist.
  mutating func setPeerURLs(_ id: MemberID, _ peerURLs: [String]) -> Bool {
    guard let position = members.firstIndex(where: { $0.id == id }) else { return false }
    members[position].peerURLs = peerURLs
    return true
  }
}
