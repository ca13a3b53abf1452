internal import Environment
public import Primitives
internal import Raft

/// A client's proposal that a follower forwards to the leader.
public struct ForwardedProposal: Hashable, Sendable {
  /// The number that identifies the proposal in `ReplicaEvent.forwardRefused`.
  public var number: UInt64
  /// The log entry's payload: the encoded command, prefixed with this member's ID and the request number.
  public var payload: Bytes

  public init(number: UInt64, payload: Bytes) {
    self.number = number
    self.payload = payload
  }
}

/// The proposals that this member has forwarded and not yet applied.
struct ForwardedRequests {
  struct Request {
    var id: RequestID
    var leader: MemberID
    var deadline: MonotonicTime
  }

  private var requests: [UInt64: Request] = [:]
  private var next: UInt64

  /// `seed` differs between restarts, so request numbers are not reused.
  init(seed: UInt64) { next = seed }

  var count: Int { requests.count }

  mutating func add(_ request: Request) -> UInt64 {
    next &+= 1
    requests[next] = request
    return next
  }

  /// Removes a request. Returns nil if it was already completed.
  mutating func remove(_ number: UInt64) -> RequestID? {
    requests.removeValue(forKey: number)?.id
  }

  /// Removes the requests that satisfy a predicate, and returns them in arrival order.
  mutating func remove(where isGone: (Request) -> Bool) -> [RequestID] {
    if requests.isEmpty { return [] }
    let numbers = requests.filter { isGone($0.value) }.keys
    return numbers.sorted { $0 &- next < $1 &- next }.compactMap { remove($0) }
  }
}

/// Forwarding proposals to the leader. The follower responds once it has applied the entry itself, so that its client
/// can read its own write there.
extension Replica {
  /// The leader to forward to, if forwarding is enabled and another member is the leader.
  private var otherLeader: MemberID? {
    guard configuration.forwardTimeout != nil, node.leader != .none,
      node.leader != configuration.member
    else { return nil }
    return node.leader
  }

  /// Queues a proposal for forwarding, or fails it.
  func forward(
    _ proposal: Proposal, _ proposals: inout [ForwardedProposal],
    into effects: inout [ReplicaEffect]
  ) {
    // Never forward a proposal twice. The origin member will learn of the new leader itself.
    guard let leader = otherLeader, let timeout = configuration.forwardTimeout,
      Envelope.of(proposal.payload) == nil
    else { return effects.append(.respond(proposal.id, .failure(.noLeader))) }
    guard forwarded.count < ReplicaLimits.queuedProposals else {
      return effects.append(.respond(proposal.id, .failure(.tooManyRequests)))
    }
    let number = forwarded.add(
      ForwardedRequests.Request(id: proposal.id, leader: leader, deadline: now + timeout))
    let envelope = Envelope(origin: configuration.member, number: number)
    proposals.append(
      ForwardedProposal(number: number, payload: envelope.around(proposal.payload)))
  }

  func send(_ proposals: [ForwardedProposal], into effects: inout [ReplicaEffect]) {
    if !proposals.isEmpty { effects.append(.forward(to: node.leader, proposals)) }
  }

  /// Fails forwarded proposals that the leader rejected, or whose outcome is unknown.
  func refuse(
    _ refusals: [(number: UInt64, error: ProposalError)], into effects: inout [ReplicaEffect]
  ) {
    for (number, error) in refusals {
      if let id = forwarded.remove(number) { effects.append(.respond(id, .failure(error))) }
    }
  }

  /// Responds to the client if an applied entry was forwarded by this member.
  func respond(
    _ payload: Bytes, _ result: Result<CommandResult, ProposalError>,
    into effects: inout [ReplicaEffect]
  ) {
    guard let envelope = Envelope.of(payload), envelope.origin == configuration.member,
      let id = forwarded.remove(envelope.number)
    else { return }
    effects.append(.respond(id, result.map(ReplicaResponse.command)))
  }

  /// Fails the proposals that were forwarded to a previous leader. The new leader may still commit them.
  func forgetForwarded(into effects: inout [ReplicaEffect]) {
    for id in forwarded.remove(where: { $0.leader != node.leader }) {
      effects.append(.respond(id, .failure(has(.deniedForward) ? .noLeader : .leaderChanged)))
    }
  }

  func expireForwarded(into effects: inout [ReplicaEffect]) {
    for id in forwarded.remove(where: { $0.deadline <= now }) {
      effects.append(.respond(id, .failure(.timeout)))
    }
  }
}
