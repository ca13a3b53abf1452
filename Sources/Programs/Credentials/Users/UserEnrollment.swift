package import KeelsonAuthentication
package import KeelsonCertificates
internal import KeelsonCommandRuntime
package import KeelsonDocuments
package import KeelsonHTTPTransport
package import KeelsonObjectSources

/// The user for whom `kube user` needs a certificate.
package struct UserRequest {
  let name: String
  let groups: [String]
  /// The validity, or nil for the signer's default.
  let seconds: Int64?

  package init(name: String, groups: [String], seconds: Int64?) {
    self.name = name
    self.groups = groups
    self.seconds = seconds
  }
}

/// The steps of `kube user` that differ between the etcd API and the Kubernetes API.
package protocol UserEnrollment {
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
