internal import KeelsonAPIMachinery
internal import KeelsonAuthentication
internal import KeelsonCertificates
internal import KeelsonClient
internal import KeelsonDocuments
internal import KeelsonHTTPTransport
internal import KeelsonManifests
internal import KeelsonObjectSources
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonSourceClients

/// Adds a user through the etcd API, and signs the certificate with the cluster's CA.
struct StoreEnrollment: UserEnrollment {
  let servers: [String]
  var proxy: HTTPProxy? { nil }

  private let issuer: UserIssuer
  /// The CAs that verify the server.
  private let trusted: Bytes

  private static let defaultPort: Int64 = 6_443

  init(
    _ global: ConnectionOptions, _ encryption: EncryptionOptions, _ signing: SigningOptions,
    server: String?, for change: Change?
  ) async throws {
    let session = try Session(global)
    let store = try await KeelsonStore(session, encryption.keys(), for: change)
    issuer = try await signing.issuer(in: store)
    trusted =
      try signing.certificateAuthority.map(CABundle.certificates) ?? issuer.authorities.published

    if let server {
      servers = [server]
    } else {
      // The Kubernetes API may listen on another address than the etcd API, or on other members.
      let advertised = try? await store.advertisedServer()
      let own = await Self.server(of: session)
      servers = [own] + [advertised].compactMap(\.self).filter { $0 != own }
    }
  }

  /// Returns the URL of the Kubernetes API on the host of the first endpoint.
  private static func server(of session: Session) async -> String {
    let url = SplitURL(ByteString(session.settings.endpoints.first ?? ""))
    let reported = (try? await MetricsPage(of: session.client))?["kube_port"] ?? 0
    let port = reported > 0 ? reported : defaultPort
    let host = url.scheme?.hasPrefix("unix") == true ? "127.0.0.1" : url.host
    return "https://\(url.isBracketed ? "[\(host)]" : host):\(port)"
  }

  func source() async throws -> any ObjectSource {
    let source = try await StoreSource.etcd(issuer.store)
    source.planning = .local
    return source
  }

  func issue(_ request: UserRequest) async throws -> CertifiedKey {
    try await issuer.issue(request.name, groups: request.groups, seconds: request.seconds)
  }

  func kubeconfig(for user: String, _ pair: CertifiedKey, at server: String) -> Kubeconfig {
    Kubeconfig(
      server: ByteString(server), caCertificate: trusted, user: ByteString(user),
      certificate: pair.certificate, privateKey: pair.privateKey)
  }

  func create(binding: Value, isDryRun: Bool) async throws {
    var query = ["atomic": "true"]
    query["dryRun"] = isDryRun ? "All" : nil
    let file = LoadedFile(name: "", bytes: binding.json)
    let result = try await source().apply([file], query, concurrency: 1) { _ in }
    if let error = result.errors.first { throw Failure(.error, String(error.message)) }
    try result.summary.checkAtomic()
  }
}

extension KeelsonStore {
  /// Returns the URL that the Service `kubernetes` leads to; nil if members listen only on loopback.
  func advertisedServer() async throws(Failure) -> String? {
    let key = ResourceType.builtIn("endpoints").key(namespace: "default", name: "kubernetes")
    let endpoints = try await content(at: key) { StoredValue($0).object }?.value
    let subset = endpoints?.list("subsets").first
    guard let address = subset?.list("addresses").first, let port = subset?.list("ports").first
    else { return nil }

    let host = address.string("ip")
    return "https://\(host.contains(":") ? "[\(host)]" : host):\(port.number("port"))"
  }
}
