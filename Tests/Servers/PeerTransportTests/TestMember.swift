import Glibc
import KeelsonHTTPServer
import KeelsonHTTPTransport
import KeelsonMember
import KeelsonPrimitives
import KeelsonProcessHarness
import KeelsonRaft
import KeelsonReplicaCore
import KeelsonTestSupport
import Synchronization

@testable import KeelsonPeerTransport

/// Records incoming messages, and responds to every request with its payload reversed.
final class RecordingInbox: PeerHandler {
  struct State {
    var messages: [Message] = []
    var unreachable: [MemberID] = []
    var down: [MemberID] = []
    var refusals: [PeerRefusal] = []
    var removed: Set<MemberID> = []
    var members: [ClusterMember] = []
    var introduction = PeerIntroduction(member: .none, recordedInstances: [])
    var sinks: [RecordingSink] = []
    var refusesStates = false
    /// How long a proposal blocks the listener, as in a paused process.
    var pauseSeconds: UInt32 = 0
  }

  let state = Mutex(State())

  func receive(_ messages: [Message]) { state.withLock { $0.messages += messages } }

  func unreachable(_ member: MemberID) { state.withLock { $0.unreachable.append(member) } }

  func down(_ member: MemberID) { state.withLock { $0.down.append(member) } }

  func refused(by member: MemberID, _ refusal: PeerRefusal) {
    state.withLock { $0.refusals.append(refusal) }
  }

  var members: [ClusterMember] { state.withLock { $0.members } }
  var introduction: PeerIntroduction { state.withLock { $0.introduction } }

  func admit(_ peer: PeerIntroduction) -> PeerVerdict { verdict(on: peer) }

  func noteMisaddressed(_ peer: PeerIntroduction) {}

  func verdict(on peer: PeerIntroduction) -> PeerVerdict {
    state.withLock { state in
      if state.removed.contains(peer.member) { return .removed }
      guard let timeline = state.introduction.timeline else { return .accepted }
      return peer.timeline.map { $0 == timeline ? .accepted : .otherHistory } ?? .unverified
    }
  }

  func counts(_ instance: MemberInstance, of member: MemberID) -> Bool { true }
  func certificateURLs(of peer: PeerIntroduction) -> [String] { [] }

  func receiveSnapshot(
    from member: MemberID, metadata: SnapshotMetadata
  ) throws(PeerRefusal) -> any RaftSnapshotSink {
    let sink = state.withLock { state -> RecordingSink? in
      if state.refusesStates { return nil }
      let sink = RecordingSink()
      state.sinks.append(sink)
      return sink
    }
    guard let sink else { throw PeerRefusal(.unavailable, "busy") }
    return sink
  }

  func serve(
    _ method: PeerMethod, from member: MemberID, _ payload: Bytes,
    reply: @escaping @Sendable (Result<Bytes, PeerRefusal>) -> Void
  ) {
    switch method {
    case .proposeInTerm:
      let seconds = state.withLock { $0.pauseSeconds }
      if seconds > 0 { sleep(seconds) }
      reply(.success(payload.reversed()))
    case .leases: break
    case .memberList: reply(.success([member == .none ? 1 : 0]))
    default: reply(.failure(PeerRefusal(.unknownMethod, "the method is not known")))
    }
  }
}

/// Keeps chunks in memory.
final class RecordingSink: RaftSnapshotSink {
  struct State {
    var chunks: [RaftSnapshotChunk] = []
    var isFinished = false
    var isAbandoned = false
  }

  let state = Mutex(State())

  func append(_ chunk: RaftSnapshotChunk) throws(PeerRefusal) {
    state.withLock { $0.chunks.append(chunk) }
  }

  func finish() throws(PeerRefusal) { state.withLock { $0.isFinished = true } }

  func abandon() { state.withLock { $0.isAbandoned = true } }
}

/// A transport with its listener.
final class TestMember: Sendable {
  let id: MemberID
  let peerHandler = RecordingInbox()
  let transport: PeerTransport
  let metrics = TransportMetrics()
  private let server = Mutex<HTTPServer?>(nil)
  private let port = LoopbackPorts.next()

  init(
    _ id: UInt64, cluster: UInt64 = 7, _ adjust: (inout PeerConfiguration) -> Void = { _ in }
  ) {
    self.id = MemberID(id)
    var configuration = PeerConfiguration(cluster: ClusterID(cluster), member: self.id)
    adjust(&configuration)
    transport = PeerTransport(configuration, peerHandler: peerHandler)
  }

  /// Listens, each time on the same port.
  func listen(tls: TLSConfiguration? = nil) async throws {
    let server = HTTPServer(eventLoops: 1)
    var configuration = transport.serverConfiguration
    configuration.tls = tls
    configuration.metrics = metrics
    // A child process that another test is starting holds a copy of the closed listener until it calls exec.
    _ = try await eventually("the port \(port) to be free") {
      try? await server.bind(to: .tcp(host: "127.0.0.1", port: port), configuration: configuration)
    }
    self.server.withLock { $0 = server }
  }

  /// Closes the listener and all connections to it.
  func stopReading() async { await server.withLock { $0.take() }?.shutdown(graceSeconds: 0) }

  func description(isSecure: Bool = false) -> ClusterMember {
    let scheme = isSecure ? "https" : "http"
    return ClusterMember(
      id: id, name: "m\(id)", peerURLs: ["\(scheme)://127.0.0.1:\(port)"],
      clientURLs: [], isLearner: false)
  }

  func stop() async {
    await transport.stop()
    await stopReading()
  }

  /// Sends a request to another member, and waits for the result.
  func sendRequest(
    _ member: MemberID, _ method: PeerMethod, _ payload: Bytes, timeout: Duration = .seconds(30)
  ) async -> Result<Bytes, PeerCallError> {
    await withCheckedContinuation { continuation in
      transport.call(member, method, payload, timeout: timeout) {
        continuation.resume(returning: $0)
      }
    }
  }

  /// Sends a snapshot with this many chunks.
  func sendSnapshot(
    to member: MemberID, chunks: UInt32,
    beforeChunk: @escaping @Sendable (UInt32) -> Void = { _ in }
  ) async -> LogIndex? {
    let metadata = SnapshotMetadata(
      last: EntryID(index: LogIndex(99), term: Term(3)),
      configuration: Configuration(voters: [id, member]))
    let number = Atomic<UInt32>(0)
    let counter = Box(number)
    return await withCheckedContinuation { continuation in
      transport.sendSnapshot(to: member, metadata: metadata) {
        let next = counter.next()
        if next >= chunks { return nil }
        beforeChunk(next)
        return RaftSnapshotChunk(
          number: next, isLast: next == chunks - 1, content: Bytes(repeating: 7, count: 10_000))
      } completion: {
        continuation.resume(returning: $0)
      }
    }
  }

  func message(to member: MemberID, term: UInt64) -> Message {
    Message(
      from: id, to: member, term: Term(term),
      content: .heartbeat(commit: .zero, round: HeartbeatRound(rawValue: term), acknowledged: .zero)
    )
  }
}

private final class Box: Sendable {
  private let number: Atomic<UInt32>

  init(_ number: consuming Atomic<UInt32>) { self.number = number }

  func next() -> UInt32 { number.wrappingAdd(1, ordering: .relaxed).oldValue }
}
