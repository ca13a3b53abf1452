import KeelsonMember
import KeelsonPrimitives
import KeelsonProcessHarness
import KeelsonRaft
import KeelsonReplicaCore
import KeelsonTestSupport
import Synchronization

/// Three members in one process. One can be made to lag by holding back its incoming messages.
final class LaggingCluster {
  private let network = HeldNetwork()
  private let folder: TemporaryDirectory
  private let members: [Member]
  let leader: Member
  let follower: Member

  init() async throws {
    folder = try TemporaryDirectory()
    let names = ["a", "b", "c"]
    var members: [Member] = []
    for name in names {
      var configuration = MemberConfiguration(dataDirectory: folder.path + "/" + name)
      configuration.name = name
      configuration.peerURLs = ["http://\(name):2380"]
      configuration.heartbeatMilliseconds = 50
      configuration.electionTimeoutMilliseconds = 1_000
      configuration.bootstrapDelay = .zero
      configuration.initialMembers = names.map {
        InitialMember(name: $0, peerURLs: ["http://\($0):2380"])
      }
      configuration.connect = { [network] in network.connect($0) }
      members.append(try Member.start(configuration: configuration))
    }
    // A member that misses the first election would need a snapshot, which this network does not carry.
    network.open()
    try await waitUntil("a leader") {
      members.allSatisfy(\.isReady) && members.contains(where: \.isLeader)
    }
    guard let leader = members.first(where: \.isLeader),
      let follower = members.first(where: { !$0.isLeader })
    else { throw HarnessError("no member leads") }
    (self.members, self.leader, self.follower) = (members, leader, follower)
  }

  /// Holds back the follower's messages, or lets it catch up.
  func hold(_ isHeld: Bool) {
    if isHeld { network.hold(follower.id) } else { network.release() }
  }

  /// Drops all messages to and from the follower, or delivers them again.
  func isolate(_ isIsolated: Bool) { network.isolate(isIsolated ? follower.id : nil) }

  /// Waits until the follower has sent the leader a read or a proposal since it was held.
  func waitForRequestOfFollower() async throws {
    try await waitUntil("a request from the follower") { network.hasRequest }
  }

  func stop() { for member in members { member.stop() } }
}

/// An in-process network of members, which can hold back the messages to one of them.
private final class HeldNetwork: Sendable {
  private struct State {
    var handlers: [MemberID: any PeerHandler] = [:]
    var isOpen = false
    var held: MemberID?
    var isolated: MemberID?
    var waiting: [Message] = []
    /// Whether the held member has sent a read request or a proposal.
    var hasRequest = false
  }

  private let state = Mutex(State())

  func connect(_ setup: PeerSetup) -> any PeerMessenger {
    state.withLock { $0.handlers[setup.member] = setup.peerHandler }
    return HeldLink(network: self, member: setup.member)
  }

  /// Begins to deliver messages.
  func open() { state.withLock { $0.isOpen = true } }

  func hold(_ member: MemberID) { state.withLock { ($0.held, $0.hasRequest) = (member, false) } }

  func isolate(_ member: MemberID?) { state.withLock { $0.isolated = member } }

  var hasRequest: Bool { state.withLock { $0.hasRequest } }

  func noteRequest(from member: MemberID) {
    state.withLock { if $0.held == member { $0.hasRequest = true } }
  }

  /// Delivers the held messages, and stops holding new ones.
  func release() {
    while true {
      let (messages, handler) = state.withLock { state in
        let handler = state.held.flatMap { state.handlers[$0] }
        if state.waiting.isEmpty { state.held = nil }
        defer { state.waiting = [] }
        return (state.waiting, handler)
      }
      if messages.isEmpty { return }
      for message in messages { handler?.receive([message]) }
    }
  }

  func handler(of member: MemberID) -> (any PeerHandler)? {
    state.withLock { $0.handlers[member] }
  }

  func send(_ message: Message) {
    if case .readRequest = message.content { noteRequest(from: message.from) }
    let handler = state.withLock { state -> (any PeerHandler)? in
      guard state.isOpen else { return nil }
      if state.isolated == message.to || state.isolated == message.from { return nil }
      if state.held != message.to { return state.handlers[message.to] }
      // Heartbeats pass, so that the member keeps its leader however long it is held.
      if case .heartbeat = message.content { return state.handlers[message.to] }
      state.waiting.append(message)
      return nil
    }
    handler?.receive([message])
  }
}

/// One member's link to the others.
private final class HeldLink: PeerMessenger {
  private let network: HeldNetwork
  private let member: MemberID

  init(network: HeldNetwork, member: MemberID) {
    self.network = network
    self.member = member
  }

  func send(_ messages: [Message]) { for message in messages { network.send(message) } }

  func sendSnapshot(
    to receiver: MemberID, metadata: SnapshotMetadata,
    next: @escaping @Sendable () throws -> RaftSnapshotChunk?,
    completion: @escaping @Sendable (LogIndex?) -> Void
  ) { completion(nil) }

  func call(
    _ receiver: MemberID, _ method: PeerMethod, _ payload: Bytes, timeout: Duration,
    completion: @escaping @Sendable (Result<Bytes, PeerCallError>) -> Void
  ) {
    guard let handler = network.handler(of: receiver) else {
      return completion(.failure(.unreachable))
    }
    if method == .proposeInTerm { network.noteRequest(from: member) }
    handler.serve(method, from: member, payload) { result in
      completion(result.mapError { .refused($0) })
    }
  }

  func update(_ members: [ClusterMember]) {}

  var peers: [PeerStatus] { [] }
}
