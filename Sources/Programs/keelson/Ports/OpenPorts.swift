internal import KeelsonEtcdAPI
internal import KeelsonHTTPTransport

/// The TCP ports of a member that ask for no certificate, and the rule for serving them (ADR 46).
///
/// A client of the etcd API, or a peer, can read the CA's key and become an administrator of the
/// Kubernetes API. A Unix socket is not open, because its file mode selects the clients.
struct OpenPorts: Sendable {
  let clientURLs: [ListenURL]
  let peerURLs: [ListenURL]
  /// Whether the rule applies. If not, the ports are served as etcd serves them.
  private let areGuarded: Bool

  init(_ settings: ServerSettings) {
    func open(_ urls: [ListenURL], _ tls: TLSConfiguration?) -> [ListenURL] {
      let needsCertificate = tls?.verification == .require
      return urls.filter { $0.isTCP && !($0.isSecure && needsCertificate) }
    }
    let gatewayURLs = settings.api.servesGateway ? settings.httpURLs : []
    clientURLs = open(settings.clientURLs + gatewayURLs, settings.tls)
    peerURLs =
      settings.standalone == nil ? open(settings.peers.listenURLs, settings.peers.serverTLS) : []
    areGuarded = !settings.kubernetesURLs.isEmpty && !settings.allowsUnauthenticatedEtcd
  }

  /// The client URLs that serve requests only while etcd's authentication is enabled.
  var needingLogin: [ListenURL] { areGuarded ? clientURLs : [] }

  /// The peer URLs on which the member does not listen. It can then have no peers.
  var closedToPeers: [ListenURL] { areGuarded ? peerURLs : [] }

  /// Throws if a client port would serve no request.
  func checkClients(isAuthenticationEnabled: Bool) throws(FlagError) {
    guard let url = needingLogin.first, !isAuthenticationEnabled else { return }

    throw FlagError(
      description: """
        the etcd API at \(url.text) has no authentication, so every client that reaches it could read all Secrets. Do one of these:
          - Remove --listen-client-urls, --listen-client-http-urls and --advertise-client-urls, or their KEELSON_…_URLS lines. \
        keelsonctl then finds the member's socket.
          - Require client certificates or passwords: see docs/access/add-etcd-users.md.
          - \(Self.keepingOpen)
        """)
  }

  /// Throws if the member has peers that could not connect to it.
  func checkPeers(isAlone: Bool) throws(FlagError) {
    guard let url = closedToPeers.first, !isAlone else { return }

    throw FlagError(
      description: """
        the peer port \(url.text) has no authentication, so every client that reaches it could read all Secrets. Do one of these:
          - Use https peer URLs with --peer-trusted-ca-file: see docs/reference/clusters.md.
          - \(Self.keepingOpen)
        """)
  }

  private static let keepingOpen =
    "To keep the port open, add --allow-unauthenticated-etcd, or the line"
    + " KEELSON_ALLOW_UNAUTHENTICATED_ETCD=true"
}
