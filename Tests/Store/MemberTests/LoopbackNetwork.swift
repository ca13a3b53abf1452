import KeelsonMember
import KeelsonPrimitives
import KeelsonRaft
import KeelsonReplicaCore
import KeelsonTestSupport
import Synchronization

/// An in-process network of members, with connections that can be cut.
final class LoopbackNetwork: Sendable {
  private struct State {
    var inboxes: [MemberID: any PeerHandler] = [:]
    var isolated: Set<MemberID> = []
    var statesSent = 0
    var statesBegun = 0
    var holdsStates = false
    var loses: @Sendable (Message) -> Bool = { _ in false }
    var heldResponses: [MemberID: [@Sendable () -> Void]] = [:]
  }

  private let state = Mutex(State())

  /// The number of snapshots that were received completely.
  var statesSent: Int { state.withLock { $0.statesSent } }

  func connect(_ setup: PeerSetup) -> any PeerMessenger {
    state.withLock { $0.inboxes[setup.member] = setup.peerHandler }
    return LoopbackLink(network: self, member: setup.member)
  }

  /// Takes a member that stopped off the network.
  func remove(_ member: MemberID) { state.withLock { $0.inboxes[member] = nil } }

  /// Partitions a member from all others, or reconnects it.
  func isolate(_ member: MemberID, _ isCut: Bool = true) {
    state.withLock { state in
      if isCut { state.isolated.insert(member) } else { state.isolated.remove(member) }
    }
  }

  /// The number of snapshot transfers that were started.
  var statesBegun: Int { state.withLock { $0.statesBegun } }
  /// Whether snapshots are held before their last chunk.
  var holdsStates: Bool { state.withLock { $0.holdsStates } }

  /// Holds snapshots before their last chunk, or releases them.
  func holdStates(_ holds: Bool) { state.withLock { $0.holdsStates = holds } }

  /// Holds the responses to a member's requests for hashes from now on.
  func holdResponses(to member: MemberID) { state.withLock { $0.heldResponses[member] = [] } }

  func heldResponses(to member: MemberID) -> Int {
    state.withLock { $0.heldResponses[member]?.count ?? 0 }
  }

  func releaseResponses(to member: MemberID) {
    let held = state.withLock { $0.heldResponses.removeValue(forKey: member) }
    for deliver in held ?? [] { deliver() }
  }

  fileprivate func respond(to member: MemberID, _ deliver: @escaping @Sendable () -> Void) {
    let isHeld = state.withLock { $0.heldResponses[member]?.append(deliver) != nil }
    if !isHeld { deliver() }
  }

  /// Silently drops the matching messages from now on.
  func lose(_ loses: @escaping @Sendable (Message) -> Bool) { state.withLock { $0.loses = loses } }

  func isLost(_ message: Message) -> Bool { state.withLock { $0.loses }(message) }

  func noteStateBegun() { state.withLock { $0.statesBegun += 1 } }

  func noteState() { state.withLock { $0.statesSent += 1 } }

  func peerHandler(from: MemberID, to: MemberID) -> (any PeerHandler)? {
    state.withLock { state in
      state.isolated.isDisjoint(with: [from, to]) ? state.inboxes[to] : nil
    }
  }
}

/// One member's link to the others.
private final class LoopbackLink: PeerMessenger {
  private let network: LoopbackNetwork
  private let member: MemberID
  private let members = Mutex<[MemberID]>([])

  init(network: LoopbackNetwork, member: MemberID) {
    self.network = network
    self.member = member
  }

  func send(_ messages: [Message]) {
    for message in messages where !network.isLost(message) {
      let own = network.peerHandler(from: member, to: member)
      guard let peerHandler = network.peerHandler(from: member, to: message.to) else {
        own?.unreachable(message.to)
        continue
      }
      if peerHandler.verdict(on: PeerIntroduction(member: member)) == .removed {
        own?.refused(by: message.to, PeerRefusal(.removed, "the member was removed"))
      } else {
        peerHandler.receive([message])
      }
    }
  }

  func sendSnapshot(
    to receiver: MemberID, metadata: SnapshotMetadata,
    next: @escaping @Sendable () throws -> RaftSnapshotChunk?,
    completion: @escaping @Sendable (LogIndex?) -> Void
  ) {
    guard let peerHandler = network.peerHandler(from: member, to: receiver) else {
      return completion(nil)
    }
    Task.detached { [member, network] in
      do {
        let sink = try peerHandler.receiveSnapshot(from: member, metadata: metadata)
        network.noteStateBegun()
        try await waitUntil("the test to release the snapshot", seconds: 180) {
          !network.holdsStates
        }
        while let chunk = try next() { try sink.append(chunk) }
        try sink.finish()
        network.noteState()
        completion(metadata.last.index)
      } catch {
        completion(nil)
      }
    }
  }

  func call(
    _ receiver: MemberID, _ method: PeerMethod, _ payload: Bytes, timeout: Duration,
    completion: @escaping @Sendable (Result<Bytes, PeerCallError>) -> Void
  ) {
    guard let peerHandler = network.peerHandler(from: member, to: receiver) else {
      return completion(.failure(.unreachable))
    }
    peerHandler.serve(method, from: member, payload) { [member, network] result in
      guard network.peerHandler(from: receiver, to: member) != nil else {
        return completion(.failure(.lost))
      }
      let response = result.mapError { PeerCallError.refused($0) }
      guard method == .hash else { return completion(response) }
      network.respond(to: member) { completion(response) }
    }
  }

  func update(_ members: [ClusterMember]) { self.members.withLock { $0 = members.map(\.id) } }

  var peers: [PeerStatus] {
    members.withLock { $0 }.filter { $0 != member }.map {
      PeerStatus(member: $0, isConnected: network.peerHandler(from: member, to: $0) != nil)
    }
  }
}
