internal import KeelsonHTTPTransport
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import NIOCore
internal import NIOPosix
internal import Synchronization

/// Connects to peers, and performs the handshake.
final class PeerDialer: Sendable {
  enum Failure: Error {
    /// The address is unreachable, or the server there is not a member.
    case unreachable(String)
    /// The peer has rejected this member.
    case refused(PeerRefusal)

    var reason: String {
      switch self {
      case .unreachable(let reason): reason
      case .refused(let refusal): "it refuses: \(refusal.message)"
      }
    }
  }

  let configuration: PeerConfiguration
  /// The event loop of all peer connections.
  let group: MultiThreadedEventLoopGroup
  private let peerHandler: any PeerHandler

  init(
    _ configuration: PeerConfiguration, peerHandler: any PeerHandler,
    group: MultiThreadedEventLoopGroup
  ) {
    self.peerHandler = peerHandler
    self.configuration = configuration
    self.group = group
  }

  var loop: any EventLoop { group.next() }

  /// Connects to a peer and performs the handshake, which fails if the two members are incompatible.
  func connect(
    to member: MemberID, at url: PeerURL, keepsAlive: Bool = false
  ) async throws(Failure) -> (ClientConnection, PeerWelcome) {
    let connection = try await Self.connect(
      at: url, tls: configuration.clientTLS, group: group, keepsAlive: keepsAlive)
    let hello = PeerHello(
      cluster: configuration.cluster, from: configuration.member, to: member,
      protocols: PeerProtocol.supported, version: configuration.version,
      introduction: peerHandler.introduction)
    do {
      let response = try await connection.unary(
        PeerPath.hello, message: hello.encoded(),
        deadline: .now() + .milliseconds(Int64(PeerTimes.connectSeconds * 1_000)))
      switch try PeerWelcome.decode(response) {
      case .success(let welcome):
        let number = welcome.protocolNumber
        if let refusal = PeerProtocol.refusal(of: welcome.version, speaking: number...number) {
          throw Failure.refused(refusal)
        }
        return (connection, welcome)
      case .failure(let refusal): throw Failure.refused(refusal)
      }
    } catch {
      await connection.close()
      if let failure = error as? Failure { throw failure }
      throw .unreachable("\(error)")
    }
  }

  /// Connects without the peer handshake.
  /// - Parameter keepsAlive: whether to send HTTP/2 keepalive pings.
  static func connect(
    at url: PeerURL, tls: TLSConfiguration?, group: MultiThreadedEventLoopGroup?,
    keepsAlive: Bool = false
  ) async throws(Failure) -> ClientConnection {
    var options = ClientConfiguration()
    options.connectSeconds = PeerTimes.connectSeconds
    options.userAgent = "keelson-peer/\(Version.keelson)"
    if keepsAlive {
      options.keepaliveIntervalSeconds = Double(PeerTimes.pingTimeout.milliseconds) / 1_000
      options.keepaliveTimeoutSeconds = Double(PeerTimes.pingTimeout.milliseconds) / 1_000
      // Peer listeners allow frequent pings.
      options.minimumPingIntervalSeconds = 1
    }
    options.tls = url.clientTLS(tls)
    do throws(TransportError) {
      return try await ClientConnection.connect(
        to: url.endpoint, configuration: options, group: group)
    } catch {
      throw .unreachable("cannot connect to \(url.endpoint): \(error.message)")
    }
  }

  /// Returns the header that identifies the sender of a stream.
  func headers(to member: MemberID, _ welcome: PeerWelcome) -> Headers {
    let identity = StreamIdentity(
      cluster: configuration.cluster, from: configuration.member, to: member,
      protocolNumber: welcome.protocolNumber, instance: configuration.instance)
    return [(ByteString(StreamIdentity.header), ByteString(identity.text))]
  }
}

enum PeerPath {
  static let hello = "/keelson.peer.v1.Peer/Hello"
  static let messages = "/keelson.peer.v1.Peer/Messages"
  static let state = "/keelson.peer.v1.Peer/State"
  static let members = "/keelson.peer.v1.Peer/Members"
}
