internal import KeelsonPrimitives

/// Decides when a leader that cannot run the controllers or the backups hands over, and to whom.
///
/// Each member is tried once, the registered ones first. It is tried again only if it
/// reconnects, keeps the leadership for a while, or evidently renews its registration. So transfers
/// end if no member can do the work.
struct LeaderHandover {
  /// A connected voting member.
  struct Peer {
    var id: MemberID
    /// Whether it claims to be able, such as by being an endpoint of the `kubernetes` Service.
    var isRegistered: Bool
  }

  let member: MemberID
  private var tried: Set<MemberID> = []
  private var leader = MemberID.none
  private var secondsOfLeader = 0

  /// The time before each attempt, in which a short problem can end.
  private static let patienceSeconds = 3
  /// The time after which a leader is evidently not going to hand over.
  private static let settledSeconds = 10
  /// The time after which the registration of a killed process has expired. Each new leader extends
  /// all leases, so trusting a registration sooner could keep both it and the transfers going.
  private static let expirySeconds = 30

  init(member: MemberID) { self.member = member }

  /// Returns the member that should lead instead, if any. Call it every second while this member
  /// cannot do the work.
  mutating func successor(leader current: MemberID, peers: [Peer]) -> MemberID? {
    secondsOfLeader = current == leader ? secondsOfLeader + 1 : 1
    leader = current
    tried.formIntersection(peers.map(\.id))
    if secondsOfLeader >= Self.settledSeconds { tried.remove(leader) }
    guard leader == member, secondsOfLeader.isMultiple(of: Self.patienceSeconds) else { return nil }

    let untried = peers.filter { !tried.contains($0.id) }
    let registered = (secondsOfLeader < Self.expirySeconds ? untried : peers).filter(\.isRegistered)
    let candidates = registered.isEmpty ? untried : registered
    if candidates.isEmpty { return nil }
    // A transfer to a lagging member fails, so the next attempt chooses another.
    return candidates[secondsOfLeader / Self.patienceSeconds % candidates.count].id
  }

  mutating func noteTransfer(to successor: MemberID) { tried.insert(successor) }
}
