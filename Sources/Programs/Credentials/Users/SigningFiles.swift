internal import KeelsonAuthentication
internal import KeelsonCertificates
internal import KeelsonCommandRuntime
package import KeelsonSourceClients

/// The files with the CAs for a new kubeconfig, as far as they are not in the store.
package struct SigningFiles {
  /// The members' own CA.
  let certificate: String?
  let key: String?
  /// The CA that verifies the server.
  package let serverCA: String?

  package init(certificate: String?, key: String?, serverCA: String?) {
    self.certificate = certificate
    self.key = key
    self.serverCA = serverCA
  }

  package func issuer(in store: KeelsonStore) async throws -> UserIssuer {
    UserIssuer(store: store, authorities: try await authorities(in: store))
  }

  private func authorities(in store: KeelsonStore) async throws -> CABundle {
    guard (certificate == nil) == (key == nil) else {
      throw Failure.badArguments("--kube-ca-file and --kube-ca-key-file must be given together")
    }
    if let certificate, let key {
      return try CABundle(certificateFile: certificate, keyFile: key)
    }
    guard let stored = try await store.content(at: StoredCA.key, StoredCA.init)?.value else {
      throw Failure(
        .error, "the cluster has no CA for users: no member serves the Kubernetes API yet")
    }
    guard stored.isInUse, let bundle = CABundle(stored) else {
      throw Failure.badArguments(
        "this cluster's CA is not in the store: give --kube-ca-file and --kube-ca-key-file")
    }
    return bundle
  }
}
