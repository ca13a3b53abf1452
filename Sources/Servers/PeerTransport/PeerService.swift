internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import NIOPosix
internal import Synchronization

/// The gRPC service of the peer port: the handshake, and the streams of accepted peers.
final class PeerService: Sendable {
  /// A certificate and host that were accepted for a member.
  private struct AcceptedCertificate: Hashable {
    let certificate: Bytes
    let host: String
    let member: MemberID
  }

  private let configuration: PeerConfiguration
  private let peerHandler: any PeerHandler
  private let counters: PeerCounterTable
  private let receiver: SnapshotReceiver
  private let acceptedCertificates = Mutex<Set<AcceptedCertificate>>([])
  private static let maxAcceptedCertificates = 1_024
  private let refusalNotices = NoticeThrottle()
  private let handshakeObserver = Mutex<(@Sendable (MemberID) -> Void)?>(nil)

  init(
    _ configuration: PeerConfiguration, peerHandler: any PeerHandler, counters: PeerCounterTable,
    receiver: SnapshotReceiver
  ) {
    self.configuration = configuration
    self.peerHandler = peerHandler
    self.counters = counters
    self.receiver = receiver
  }

  /// Registers an observer of accepted handshakes. It runs on the call's event loop.
  func observeHandshakes(_ observer: @escaping @Sendable (MemberID) -> Void) {
    handshakeObserver.withLock { $0 = observer }
  }

  var calls: CallRouter {
    var calls = CallRouter()
    calls.registerUnary(PeerPath.hello) { call, message in self.handshake(call, message) }
    calls.register(PeerPath.messages) { call in self.beginMessages(call) }
    calls.register(PeerPath.state) { call in self.beginSnapshot(call) }
    calls.registerUnary(PeerPath.members) { call, message in self.listMembers(call) }
    return calls
  }

  // MARK: Handshake

  private func handshake(_ call: ServerCall, _ message: Bytes) {
    guard let hello = try? PeerHello.decode(message) else {
      call.finish(CallStatus(.invalidArgument, "the handshake cannot be decoded"))
      return
    }
    checkCertificate(call, of: hello.introduction) { refusal in
      let response: Result<PeerWelcome, PeerRefusal> =
        if let refusal = refusal ?? self.refusal(of: hello) {
          .failure(refusal)
        } else {
          .success(
            PeerWelcome(
              protocolNumber: PeerProtocol.common(hello.protocols) ?? 0,
              version: self.configuration.version))
        }
      switch response {
      case .success:
        self.remember(call.peer, as: hello.from)
        self.handshakeObserver.withLock { $0 }?(hello.from)
      case .failure(let refusal): self.note(refusal, hello, call)
      }
      call.finish(PeerWelcome.encode(response))
    }
  }

  private func refusal(of hello: PeerHello) -> PeerRefusal? {
    let identity = StreamIdentity(
      cluster: hello.cluster, from: hello.from, to: hello.to,
      protocolNumber: PeerProtocol.common(hello.protocols) ?? 0)
    if let refusal = mismatch(of: identity) {
      peerHandler.noteMisaddressed(hello.introduction)
      return refusal
    }
    return PeerProtocol.refusal(of: hello.version, speaking: hello.protocols)
      ?? PeerRefusal(peerHandler.admit(hello.introduction), of: hello.from)
  }

  /// Returns the error if a connection has reached the wrong cluster or member, and otherwise nil.
  private func mismatch(of identity: StreamIdentity) -> PeerRefusal? {
    if identity.cluster != configuration.cluster {
      return PeerRefusal(
        .clusterMismatch,
        "cluster ID mismatch: this member belongs to cluster \(configuration.cluster), the other to"
          + " \(identity.cluster); check --initial-cluster and --initial-cluster-token, and that the"
          + " data directories are of one cluster. Members restored from a snapshot must all be restored from the"
          + " same file with the same options; one without data joins them with --initial-cluster-state=existing"
          + " and an empty data directory")
    }
    if identity.to != configuration.member {
      return PeerRefusal(
        .memberMismatch,
        "member ID mismatch: this is member \(configuration.member), not \(identity.to); check the"
          + " peer URLs in the member list")
    }
    if identity.from == configuration.member {
      return PeerRefusal(
        .memberMismatch,
        "a member with the identifier \(identity.from) calls itself; two members have the same data,"
          + " or a peer URL of another leads here")
    }
    return nil
  }

  private func note(_ refusal: PeerRefusal, _ hello: PeerHello, _ call: ServerCall) {
    // A refused peer calls again every second, on each of its connections.
    guard refusalNotices.isDue("\(hello.from) \(refusal.message)") else { return }
    configuration.log(
      MemberNotice(
        .warning, "a member that connected was refused",
        [
          .init("member", "\(hello.from)"), .init("address", call.peer.remoteAddress),
          .init("version", hello.version), .init("error", refusal.message),
        ]))
  }

  /// Checks whether the caller's certificate is valid for a member; `body` runs on the call's event loop.
  private func checkCertificate(
    _ call: ServerCall, of member: PeerIntroduction,
    _ body: @escaping @Sendable (PeerRefusal?) -> Void
  ) {
    guard let check = configuration.refusal, let cacheKey = cacheKey(call.peer, member.member),
      !acceptedCertificates.withLock({ $0.contains(cacheKey) })
    else { return body(nil) }
    let (peer, peerURLs) = (call.peer, peerHandler.certificateURLs(of: member))
    NIOThreadPool.singleton.submit { _ in
      let refusal = check(peer, peerURLs)
      call.execute { body(refusal) }
    }
  }

  /// Caches a certificate as valid for a member's streams. Call it only after an accepted handshake, because an unknown
  /// member's certificate is not checked against any peer URLs.
  private func remember(_ peer: PeerIdentity, as member: MemberID) {
    guard let cacheKey = cacheKey(peer, member) else { return }
    acceptedCertificates.withLock { acceptedCertificates in
      if acceptedCertificates.count >= Self.maxAcceptedCertificates {
        acceptedCertificates.removeAll()
      }
      acceptedCertificates.insert(cacheKey)
    }
  }

  private func cacheKey(_ peer: PeerIdentity, _ member: MemberID) -> AcceptedCertificate? {
    guard peer.isSecure else { return nil }
    let host = peer.remoteAddress.lastIndex(of: ":").map { peer.remoteAddress[..<$0] } ?? ""
    return AcceptedCertificate(
      certificate: peer.certificates.first ?? [], host: String(host), member: member)
  }

  // MARK: Streams

  /// Returns the verified sender of a stream, or fails the call and returns nil.
  private func identify(_ call: ServerCall) -> StreamIdentity? {
    guard let text = call.headers.first(named: ByteString(StreamIdentity.header)),
      let identity = StreamIdentity(String(text))
    else {
      call.finish(CallStatus(.invalidArgument, "the stream does not identify its sender"))
      return nil
    }
    let verdict = peerHandler.verdict(on: identity.introduction)
    if let refusal = mismatch(of: identity) ?? PeerRefusal(verdict, of: identity.from) {
      call.finish(CallStatus(.failedPrecondition, refusal.message))
      return nil
    }
    guard PeerProtocol.supported.contains(identity.protocolNumber) else {
      call.finish(CallStatus(.failedPrecondition, "the protocol was not agreed on"))
      return nil
    }
    if configuration.refusal != nil, let cacheKey = cacheKey(call.peer, identity.from),
      !acceptedCertificates.withLock({ $0.contains(cacheKey) })
    {
      call.finish(CallStatus(.permissionDenied, "the connection did not begin with a greeting"))
      return nil
    }
    return identity
  }

  private func beginMessages(_ call: ServerCall) {
    guard let identity = identify(call) else { return }
    if let debugLog = configuration.debugLog {
      let details: [MemberNotice.Detail] = [
        .init("member", "\(identity.from)"), .init("address", call.peer.remoteAddress),
      ]
      debugLog.write("accepted a connection from a member", details)
      call.onOutcome = { status in
        debugLog.write(
          "a connection from a member was closed", details + [.init("reason", status.closeReason)])
      }
    }

    IncomingMessageStream(
      call, from: identity.introduction, to: configuration.member, peerHandler: peerHandler,
      counters: counters.counters(of: identity.from)
    ).begin()
  }

  private func beginSnapshot(_ call: ServerCall) {
    guard let identity = identify(call) else { return }
    SnapshotStream(
      call, from: identity.from, receiver: receiver, counters: counters.counters(of: identity.from)
    ).begin()
  }

  private func listMembers(_ call: ServerCall) {
    checkCertificate(call, of: PeerIntroduction(member: .none)) { refusal in
      if let refusal {
        return call.finish(CallStatus(.permissionDenied, refusal.message))
      }
      self.peerHandler.serve(.memberList, from: .none, []) { result in
        call.execute {
          switch result {
          case .success(let bytes): call.finish(bytes)
          case .failure(let refusal): call.finish(CallStatus(.unavailable, refusal.message))
          }
        }
      }
    }
  }
}

extension PeerRefusal {
  static let removed = PeerRefusal(.removed, JoinAdvice.removed.description)

  /// Creates the rejection for a handshake verdict, or returns nil if the member is accepted.
  init?(_ verdict: PeerVerdict, of member: MemberID) {
    switch verdict {
    case .accepted, .unverified: return nil
    case .removed: self = .removed
    case .otherHistory: self = .otherHistory
    case .unknownMember:
      self.init(
        .forbidden,
        "member \(member) does not belong to the cluster, as far as this member knows; if it was added a"
          + " moment ago, it is let in when this one has heard of it")
    }
  }
}
