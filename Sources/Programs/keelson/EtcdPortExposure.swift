internal import Glibc
internal import KeelsonEtcdAPI
internal import KeelsonHTTPTransport
internal import KeelsonMember
internal import KeelsonReplicaCore
internal import KeelsonTelemetry
internal import Logging
internal import Synchronization

/// Reports when clients without credentials can read the Kubernetes API's CA key and tokens through the etcd API.
final class EtcdPortExposure: Sendable {
  /// The clients that can connect to a listener, from narrowest to widest.
  enum Reach: Comparable {
    case socket, loopback, network

    init(_ address: ListenAddress) {
      guard case .tcp(let host, _) = address else {
        self = .socket
        return
      }
      self = Self.isLoopback(host) ? .loopback : .network
    }

    /// Whether a host is a loopback address. Names other than `localhost` count as remote, to err towards a warning.
    private static func isLoopback(_ host: String) -> Bool {
      var (version4, version6) = (in_addr(), in6_addr())
      if unsafe inet_pton(AF_INET, host, &version4) == 1 {
        return UInt32(bigEndian: version4.s_addr) >> 24 == 127
      }
      guard unsafe inet_pton(AF_INET6, host, &version6) == 1 else { return host == "localhost" }
      return unsafe withUnsafeBytes(of: version6) {
        unsafe Array($0) == Array(repeating: 0, count: 15) + [1]
      }
    }

    fileprivate var users: String {
      switch self {
      case .socket: "every local user who can open its socket"
      case .loopback: "every local user"
      case .network: "every client that can reach its port"
      }
    }
  }

  /// The most exposed address scope (such as loopback) of the listeners that require no client certificate; nil without
  /// any, or without the Kubernetes API.
  private let reach: Reach?
  private let urls: [ListenURL]
  private let access: AccessStore
  private let logger: Logger
  private let health: MemberHealth
  /// Whether the log last said that authentication is off; nil until the member has joined its cluster.
  private let hasWarned = Mutex<Bool?>(nil)

  init(_ settings: ServerSettings, access: AccessStore, _ logger: Logger) {
    urls = Self.openURLs(settings)
    reach = urls.map { Reach($0.address) }.max()
    self.access = access
    self.logger = logger
    health = settings.api.health
  }

  /// The URLs that serve the etcd API without a client certificate while the Kubernetes API is on.
  static func openURLs(_ settings: ServerSettings) -> [ListenURL] {
    if settings.kubernetesURLs.isEmpty { return [] }
    let needsCertificate = settings.tls?.verification == .require
    return (settings.clientURLs + (settings.api.servesGateway ? settings.httpURLs : []))
      .filter { !($0.isSecure && needsCertificate) }
  }

  func register(in metrics: MetricRegistry) {
    metrics.computed(
      "keelson_etcd_port_unauthenticated",
      help:
        "1 if the Kubernetes API is on and the etcd API is served beyond loopback without authentication."
    ) { self.reach == .network && !self.access.isEnabled ? 1 : 0 }
  }

  /// Enables the warning. Call this after the member has joined, because `auth enable` may not be applied earlier.
  func start() {
    hasWarned.withLock { $0 = $0 ?? false }
    update()
  }

  /// Reports if authentication was switched on or off since the last call.
  func update() {
    guard let reach else { return }
    hasWarned.withLock { hasWarned in
      let isOpen = !access.isEnabled
      guard hasWarned == !isOpen else { return }
      hasWarned = isOpen
      guard isOpen else { return health.report([], from: .etcdPort) }
      let message =
        "the etcd API has no authentication: \(reach.users) can read all Secrets and become"
        + " administrator of the Kubernetes API"
      let remedy = "keelsonctl auth enable, or https URLs with --client-cert-auth"
      let list = urls.map(\.text).joined(separator: ",")
      // Loopback is the default, which deserves a warning but no alert.
      guard reach == .network else {
        return logger.warning("\(message)", metadata: ["urls": "\(list)", "try": "\(remedy)"])
      }
      let remedies = remedy + ", or --listen-client-urls on loopback"
      let problem = Problem(
        .etcdUnauthenticated, .error, message,
        advice: "Use \(remedies). See docs/access/add-etcd-users.md.",
        details: [.init("urls", list), .init("try", remedies)])
      health.report([problem], from: .etcdPort)
    }
  }
}
