internal import KeelsonDocuments
internal import KeelsonEtcdAPI
internal import KeelsonHTTPTransport
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import KeelsonTelemetry

/// Reports a problem while clients without credentials can read the store's Kubernetes objects.
final class EtcdPortExposure: Sendable {
  /// The open ports that the member serves whether or not authentication is enabled.
  private let clientURLs: [ListenURL]
  private let peerURLs: [ListenURL]
  private let servesKubernetes: Bool
  private let member: Member
  private let health: MemberHealth

  private static let interval = Duration.milliseconds(500)

  init(_ settings: ServerSettings, of member: Member) {
    let ports = OpenPorts(settings)
    clientURLs = ports.needingLogin.isEmpty ? ports.clientURLs : []
    peerURLs = ports.closedToPeers.isEmpty ? ports.peerURLs : []
    servesKubernetes = !settings.kubernetesURLs.isEmpty
    self.member = member
    health = settings.api.health
  }

  func register(in metrics: MetricRegistry) {
    metrics.computed(
      "keelson_etcd_port_unauthenticated",
      help:
        "1 if the store has Kubernetes objects, and its etcd or peer port has no authentication."
    ) { self.health.isReported(.etcdUnauthenticated) ? 1 : 0 }
  }

  /// Starts following the store, in which objects and members can appear at any time. Call this after the member has
  /// joined, because `auth enable` may not be applied earlier.
  func start() {
    if clientURLs.isEmpty, peerURLs.isEmpty { return }

    Task {
      repeat {
        if member.isReady { update() }
      } while (try? await Task.sleep(for: Self.interval)) != nil
    }
  }

  private func update() {
    guard servesKubernetes || member.store.holdsObjects else {
      return health.report([], from: .etcdPort)
    }

    let hasLogin = member.access.isEnabled
    // With authentication enabled, a sole member tells callers of its peer port nothing.
    let answersPeers = !hasLogin || member.members.count > 1
    let problem = Self.problem(
      clientURLs: hasLogin ? [] : clientURLs, peerURLs: answersPeers ? peerURLs : [])
    health.report([problem], from: .etcdPort)
  }

  /// Returns nil if no URL is open.
  static func problem(clientURLs: [ListenURL], peerURLs: [ListenURL]) -> Problem? {
    let urls = clientURLs + peerURLs
    if urls.isEmpty { return nil }

    let isLocal = urls.allSatisfy { $0.host.map(isLoopback) ?? false }
    let users = isLocal ? "every local user" : "every client that can reach it"
    let port = clientURLs.isEmpty ? "the peer port" : "the etcd API"
    let advice =
      clientURLs.isEmpty
      ? "Use https peer URLs with --peer-trusted-ca-file, or a Unix socket in --listen-peer-urls"
        + " for a sole member. See docs/reference/clusters.md."
      : "Require client certificates or passwords. See docs/access/add-etcd-users.md."
    return Problem(
      .etcdUnauthenticated, isLocal ? .warning : .error,
      "\(port) has no authentication: \(users) can read all Secrets and become an administrator",
      advice: advice, details: [.init("urls", urls.map(\.text).joined(separator: ","))])
  }

  /// Whether a host is a loopback address. Names other than `localhost` count as remote.
  private static func isLoopback(_ host: String) -> Bool {
    IPAddress(ByteString(host))?.isLoopback ?? (host == "localhost")
  }
}
