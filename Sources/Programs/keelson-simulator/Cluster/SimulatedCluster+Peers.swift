import KeelsonClientHistory
import KeelsonEnvironment
import KeelsonMVCC
import KeelsonPrimitives
import KeelsonRaft
import KeelsonReplicaCore
import KeelsonSimulation

/// A running member's peer state. It uses the server's own logic, without sockets.
struct SimulatedPeers {
  var directory: PeerDirectory
  private var joining: JoinStateMachine
  /// The routes of the `PeerDirectory`, cached because every message needs them.
  private(set) var routes: [ClusterMember]
  /// The handshake that each other member sent on its open connection.
  private(set) var connections: [MemberID: PeerIntroduction] = [:]

  init(_ directory: PeerDirectory, joining: JoinStateMachine) {
    self.directory = directory
    self.joining = joining
    routes = directory.routes
  }

  mutating func update(_ replica: Replica) {
    directory.update(replica.cluster, timeline: replica.history.timeline)
    routes = directory.routes
  }

  /// Decides whether to accept a peer's traffic. A changed handshake is treated as a new connection.
  mutating func decide(on peer: PeerIntroduction, hasLeader: Bool) -> (PeerVerdict, veto: [Message])
  {
    let isNew = connections[peer.member] != peer
    let verdict = isNew ? directory.admit(peer, hasLeader: hasLeader) : directory.verdict(on: peer)
    if verdict.isRefusal {
      connections[peer.member] = nil
    } else if isNew {
      connections[peer.member] = peer
      routes = directory.routes
      return (verdict, step(.handshake(peer, isMisaddressed: false)))
    }
    return (verdict, [])
  }

  /// Returns the messages for Raft. All simulated members have the same cluster ID.
  mutating func step(_ event: JoinStateMachine.Event) -> [Message] {
    joining.step(event).flatMap {
      if case .deliver(let messages) = $0 { messages } else { [Message]() }
    }
  }
}

/// Traffic between members: it reaches a member only at its current address, and only if the member accepts the sender.
extension SimulatedCluster {
  func openPeers(of member: SimulatedMember, _ replica: Replica) {
    var directory = PeerDirectory(
      member: member.id, instance: member.instance, advertisedURLs: [member.address],
      cluster: replica.cluster, timeline: replica.history.timeline,
      contacts: (try? ClusterTable.contacts(replica.store.engine)) ?? [])
    #if DEBUG || PLANTED_BUGS
      directory.plantedBug = plantedBug
    #endif
    let timeout = settings.electionMilliseconds
    var flags = JoinSettings()
    flags.delay = .milliseconds(2 * timeout)
    flags.missingMemberTimeout = .milliseconds(5 * timeout)
    var joining = JoinStateMachine(flags)
    _ = try? joining.open(
      .init(cluster: Self.id, member: member.id), in: .init(of: replica), holding: .nothing)
    member.peers = SimulatedPeers(directory, joining: joining)
  }

  /// Returns the arrival times of a message sent now: none if it is lost, two if it is duplicated.
  func arrivals(from sender: MemberID, to receiver: MemberID) -> [MonotonicTime] {
    guard Int(receiver.rawValue) <= members.count,
      let route = member(sender).peers?.routes.first(where: { $0.id == receiver }),
      route.peerURLs.contains(member(receiver).address)
    else { return [] }
    let link = SimulatedNetwork.Link(from: sender, to: receiver)
    return network.arrivals(on: link, now: now + scenario.delay(to: receiver))
  }

  func send(_ messages: [Message], from member: SimulatedMember) {
    guard let introduction = member.peers?.directory.introduction else { return }
    for message in messages {
      invariant(message.to != .none, "\(member.id) sends to no member: \(message)")
      for time in arrivals(from: member.id, to: message.to) {
        queue.plan(.message(withholdingNewEntries(message), introduction), at: time)
      }
    }
  }

  /// Connects to the peers that have no current connection from this member. The real transport also dials while idle.
  func dial(from sender: SimulatedMember) {
    guard let peers = sender.peers else { return }
    let introduction = peers.directory.introduction
    for route in peers.routes where route.id != sender.id && Int(route.id.rawValue) <= members.count
    {
      guard let other = member(route.id).peers, other.connections[sender.id] != introduction
      else { continue }
      for time in arrivals(from: sender.id, to: route.id) {
        queue.plan(.greeting(introduction, to: route.id), at: time)
      }
    }
  }

  /// Delivers a message, or only a connection's handshake if `message` is nil.
  func receive(_ message: Message?, from peer: PeerIntroduction, at member: SimulatedMember) {
    guard let replica = member.replica,
      let (verdict, veto) = member.peers?.decide(on: peer, hasLeader: replica.leader != .none)
    else { return }
    note(verdict, of: peer, at: replica)
    var messages = veto
    if let message, verdict.allows(message), fits(message, member) { messages.append(message) }
    messages = member.peers?.step(.messages(messages, at: now)) ?? []
    if !messages.isEmpty { step(member, .messages(messages, member.time(now))) }
  }

  private func note(_ verdict: PeerVerdict, of peer: PeerIntroduction, at replica: Replica) {
    let id = replica.configuration.member
    switch verdict {
    case .removed:
      let back = SimulatedNetwork.Link(from: id, to: peer.member)
      for time in network.arrivals(on: back, now: now) {
        queue.plan(.refusedAsRemoved(peer.member, by: id), at: time)
      }
    case .otherHistory: fail(.committedEntries, "\(id) and \(peer.member) have different histories")
    case .accepted where replica.leader == .none && !replica.cluster.members.isEmpty:
      guard let listed = replica.cluster.member(peer.member) else {
        return mark(replica.isRecovering ? .newcomerStoppedBootstrap : .acceptedNewcomer)
      }
      if !listed.peerURLs.contains(member(peer.member).address) { mark(.acceptedNewAddress) }
    default: break
    }
  }

  private func fits(_ message: Message, _ member: SimulatedMember) -> Bool {
    guard case .append(let request) = message.content else { return true }
    let bytes = request.entries.reduce(0) { $0 + $1.payload.count }
    let clientLimit = member.requestBytes + settings.raft.appendBytes
    if bytes > clientLimit { mark(.entryAboveClientLimit) }
    return bytes
      <= (plantedBug == .clientLimitForPeers ? clientLimit : PeerDirectory.messageBytesMax)
  }
}
