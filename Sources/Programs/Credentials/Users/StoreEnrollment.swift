internal import KeelsonAPIMachinery
package import KeelsonAuthentication
package import KeelsonCertificates
internal import KeelsonClient
package import KeelsonCommandRuntime
internal import KeelsonDiagnosis
package import KeelsonDocuments
package import KeelsonHTTPTransport
internal import KeelsonManifests
package import KeelsonObjectSources
internal import KeelsonPrimitives
internal import KeelsonSerialization
package import KeelsonSourceClients

/// Adds a user through the etcd API, and signs the certificate with the cluster's CA.
package struct StoreEnrollment: UserEnrollment {
  package let servers: [String]
  package var proxy: HTTPProxy? { nil }

  private let issuer: UserIssuer
  /// The CAs that verify the server.
  private let trusted: Bytes
  private let planning: StoreSource.Planning

  private static let defaultPort: Int64 = 6_443

  /// - Parameter endpoint: the first endpoint of the store's client.
  package init(
    _ store: KeelsonStore, at endpoint: String, _ signing: SigningFiles, server: String?,
    planning: StoreSource.Planning
  ) async throws {
    self.planning = planning
    issuer = try await signing.issuer(in: store)
    trusted =
      try signing.serverCA.map(CABundle.certificates) ?? issuer.authorities.published

    if let server {
      servers = [server]
    } else {
      // The Kubernetes API may listen on another address than the etcd API, or on other members.
      let advertised = try? await store.advertisedServer()
      let own = await Self.server(of: store.client, at: endpoint)
      servers = [own] + [advertised].compactMap(\.self).filter { $0 != own }
    }
  }

  /// Returns the URL of the Kubernetes API on the host of an endpoint.
  private static func server(of client: StoreClient, at endpoint: String) async -> String {
    let url = SplitURL(ByteString(endpoint))
    let reported = (try? await MetricsPage(of: client))?["kube_port"] ?? 0
    let port = reported > 0 ? reported : defaultPort
    let host = url.scheme?.hasPrefix("unix") == true ? "127.0.0.1" : url.host
    return "https://\(url.isBracketed ? "[\(host)]" : host):\(port)"
  }

  package func source() async throws -> any ObjectSource {
    let source = try await StoreSource.etcd(issuer.store)
    source.planning = planning
    return source
  }

  package func issue(_ request: UserRequest) async throws -> CertifiedKey {
    try await issuer.issue(request.name, groups: request.groups, seconds: request.seconds)
  }

  package func kubeconfig(for user: String, _ pair: CertifiedKey, at server: String) -> Kubeconfig {
    Kubeconfig(
      server: ByteString(server), caCertificate: trusted, user: ByteString(user),
      certificate: pair.certificate, privateKey: pair.privateKey)
  }

  package func create(binding: Value, isDryRun: Bool) async throws {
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
  package func advertisedServer() async throws(Failure) -> String? {
    let key = ResourceType.builtIn("endpoints").key(namespace: "default", name: "kubernetes")
    let endpoints = try await content(at: key) { StoredValue($0).object }?.value
    let subset = endpoints?.list("subsets").first
    guard let address = subset?.list("addresses").first, let port = subset?.list("ports").first
    else { return nil }

    let host = address.string("ip")
    return "https://\(host.contains(":") ? "[\(host)]" : host):\(port.number("port"))"
  }
}
