internal import HTTPTransport
internal import Logging
internal import Member
internal import PeerTransport
internal import Primitives
internal import Synchronization
internal import Telemetry

/// What connects a member with the others: made by the member when it knows who it is, opened by the server.
final class PeerServer: Sendable {
  private let settings: PeerSettings
  private let log: @Sendable (MemberNotice) -> Void
  private let transport = Mutex<PeerTransport?>(nil)
  private let server = HTTPServer(on: PeerTransport.group)

  init(_ settings: PeerSettings, log: @escaping @Sendable (MemberNotice) -> Void) {
    self.settings = settings
    self.log = log
  }

  /// Makes the way to the other members, once.
  func connect(_ setup: PeerSetup) -> any PeerMessenger {
    var configuration = PeerConfiguration(cluster: setup.cluster, member: setup.member)
    configuration.instance = setup.instance
    configuration.clientTLS = settings.clientTLS
    configuration.log = log
    if settings.checksNames {
      let checksMember = settings.checksMember
      configuration.refusal = { PeerCertificateCheck.refusal($0, peerURLs: checksMember ? $1 : []) }
    }
    let made = PeerTransport(configuration, peerHandler: setup.peerHandler)
    transport.withLock { $0 = made }
    return made
  }

  /// Listens to the other members.
  /// - Parameter isAlone: whether there are none: the address that nobody chose may then be another server's.
  func open(_ logger: Logger, _ metrics: MetricRegistry, isAlone: Bool) async throws {
    guard let transport = transport.withLock({ $0 }) else { return }
    transport.register(in: metrics)
    let tls = try settings.automaticTLS?.prepare() ?? settings.serverTLS
    for point in Listening.all(settings.listenURLs) {
      var configuration = transport.serverConfiguration
      // The other members come in when clients do not any more.
      configuration.reservedDescriptors = TransportLimits.reservedDescriptors / 2
      if point.isSecure {
        configuration.tls = tls
        configuration.acceptsPlainText = point.isPlain
        let files = TLSFileTimes(tls)
        configuration.tlsGeneration = { files.generation }
        configuration.onTLSProblem = { problem in
          logger.warning("a TLS connection with a member failed", metadata: ["error": "\(problem)"])
        }
      }
      do {
        let address = try await server.bind(to: point.address, configuration: configuration)
        for url in point.urls {
          logger.info(
            "serving peer traffic", metadata: ["url": "\(url.text)", "address": "\(address)"])
        }
      } catch {
        guard isAlone, !settings.isListenGiven else { throw error }
        logger.warning(
          "no other member can join, because the default port of --listen-peer-urls is in use",
          metadata: ["error": "\(error)"])
      }
    }
  }

  /// Ends all connections with other members.
  func close() async {
    await transport.withLock { $0 }?.stop()
    await server.shutdown(graceSeconds: 0.2)
  }
}
