internal import KeelsonAuthentication
internal import KeelsonCertificates
internal import KeelsonDocuments
internal import KeelsonHTTPTransport
internal import KeelsonObjectSources

/// The user for whom `kube user` needs a certificate.
struct UserRequest {
  let name: String
  let groups: [String]
  /// The validity, or nil for the signer's default.
  let seconds: Int64?
}

/// The steps of `kube user` that differ between the etcd API and the Kubernetes API.
protocol UserEnrollment {
  /// The URLs at which a user may reach the Kubernetes API, in order of preference. It is not empty.
  var servers: [String] { get }

  /// The proxy through which the command reaches those servers, if its own kubeconfig has one.
  var proxy: HTTPProxy? { get }

  /// Opens the cluster's current objects.
  func source() async throws -> any ObjectSource

  func issue(_ request: UserRequest) async throws -> CertifiedKey

  func kubeconfig(for user: String, _ pair: CertifiedKey, at server: String) -> Kubeconfig

  func create(binding: Value, isDryRun: Bool) async throws
}
