internal import Glibc
internal import KeelsonAuthentication
internal import KeelsonCertificates
internal import KeelsonDescriptors
internal import KeelsonDocuments
internal import KeelsonHTTPTransport
internal import KeelsonPrimitives

/// The serving certificate of the Kubernetes API, and the administrator's kubeconfig.
struct KubernetesFiles: Sendable {
  /// The directory of the files: `DATA/kube`.
  let folder: String
  /// Whether the CA comes from files.
  var hasOwnCA = false
  /// The certificate that is served in place of the one in the folder, if any.
  var serving: ServingCertificate?
  /// The name of the kubeconfig's cluster, context and user, if not the default ones.
  var clusterName: ByteString?
  /// Receives each new certificate, in PEM. Returns false if it must not be handed out, because it could not be audited.
  var onIssue: @Sendable (Bytes) -> Bool = { _ in true }

  private static let usualSeconds: Int64 = 365 * 86_400
  /// The remaining validity below which a certificate is reissued, unless the CA's expiry prevents a longer one.
  private static let renewBeforeSeconds: Int64 = 30 * 86_400
  /// The minimum time by which a certificate expires before its CA.
  private static let marginSeconds: Int64 = 60
  /// The in-cluster names of the server, and the ClusterIP of the `kubernetes` Service in the default range.
  static let defaultNames = [
    "localhost", "127.0.0.1", "::1", "kubernetes", "kubernetes.default", "kubernetes.default.svc",
    "kubernetes.default.svc.cluster.local", "10.96.0.1",
  ]

  var administratorFile: String { folder + "/admin.kubeconfig" }

  /// Whether clients are verified with fewer CAs than the server is.
  private var hasClientCAFile: Bool { hasOwnCA || serving != nil }

  var tls: TLSConfiguration {
    .server(
      certificateFile: serving?.certificateFile ?? folder + "/server.crt",
      privateKeyFile: serving?.keyFile ?? folder + "/server.key",
      clientCAFile: folder + (hasClientCAFile ? "/client-ca.crt" : "/ca.crt"),
      clientCertificates: .report)
  }

  /// Whether the folder has a serving certificate from this CA, valid or not.
  func hasServingCertificate(from authority: ClusterCA) -> Bool {
    hasTrustFiles(of: authority.bundle) && stored("server.crt") != nil
      && stored("server.key") != nil
  }

  private func hasTrustFiles(of bundle: CABundle) -> Bool {
    stored("ca.crt") == bundle.published
      && (!hasClientCAFile || stored("client-ca.crt") == bundle.clientCAs)
  }

  /// Writes the files that are missing, from another CA, for other names, revoked, not yet valid, or about to expire.
  /// - Parameters:
  ///   - hosts: SANs in addition to the default names.
  ///   - url: the server URL for the administrator's kubeconfig.
  ///   - onShortLife: called with the days of validity if the CA's expiry shortens that of new certificates.
  /// - Throws: `InvalidAuthorityError` if the CA is not valid now. The files are then unchanged.
  func prepare(
    _ authority: ClusterCA, hosts: [String], url: String,
    onShortLife: (_ days: Int64) -> Void = { _ in }
  ) throws {
    let bundle = authority.bundle
    let seconds = min(
      try Self.validSeconds(under: bundle.serverSigner),
      try Self.validSeconds(under: bundle.clientSigner))
    // Use at most half of a new certificate's lifetime, to avoid reissuing constantly in the CA's last month.
    let least = min(Self.renewBeforeSeconds, seconds / 2)
    var isAnyMade = false
    var names: [String] = []
    for name in hosts + Self.defaultNames where !names.contains(name) { names.append(name) }
    let current = stored("server.crt")
    if !isGood(current, by: bundle.serverSigner, least, for: names) || stored("server.key") == nil
      || current?.suffix(bundle.chain.count).elementsEqual(bundle.chain) != true
    {
      var serving = try CertificateIssuer.issue(
        CertificateDescription(
          commonName: "keelson", alternativeNames: names, usage: [.server],
          validSeconds: seconds), by: bundle.serverSigner)
      // It authenticates no client, and must not expire because of a full disk.
      _ = onIssue(serving.certificate)
      serving.certificate += bundle.chain
      // A listener may load the files at any time.
      let directory = CertificateDirectory(folder)
      try (current == nil ? directory.replace : directory.exchange)(
        serving, "server.crt", "server.key")
      isAnyMade = true
    }
    if !hasTrustFiles(of: bundle) {
      if hasClientCAFile { try write(bundle.clientCAs, "client-ca.crt", mode: 0o644) }
      try write(bundle.published, "ca.crt", mode: 0o644)
    }
    if !isAdministratorGood(authority, least, url: url) {
      try writeAdministrator(authority, seconds, url: url)
      isAnyMade = true
    }
    if isAnyMade, seconds < Self.usualSeconds { onShortLife(seconds / 86_400) }
  }

  /// Returns the lifetime of a new certificate from a CA.
  private static func validSeconds(under signer: CertifiedKey) throws -> Int64 {
    guard let validity = CertificateIssuer.validity(of: signer.certificate) else {
      throw KubernetesError("the certificate of the CA cannot be read")
    }
    let now = Int64(time(nil))
    let seconds = min(usualSeconds, validity.upperBound - now - marginSeconds)
    guard validity.contains(now), seconds > 0 else {
      throw InvalidAuthorityError(validity: validity)
    }
    return seconds
  }

  /// Reads a file in the directory; nil if it cannot be read.
  private func stored(_ name: String) -> Bytes? {
    try? CertificateDirectory(folder).read(name, name).certificate
  }

  /// Whether a certificate is from a CA, covers `names`, and stays valid for at least `least` seconds.
  /// - Parameter earliest: certificates that start before this time are revoked. It may be in the future.
  private func isGood(
    _ certificate: Bytes?, by signer: CertifiedKey, _ least: Int64, for names: [String] = [],
    earliest: Int64 = 0
  ) -> Bool {
    guard let certificate, CertificateIssuer.hasSigned(signer.certificate, certificate),
      let validity = CertificateIssuer.validity(of: certificate),
      let isForAll = try? CertificateIssuer.isCertificate(certificate, for: names)
    else { return false }
    let now = Int64(time(nil))
    return (earliest...max(now, earliest)).contains(validity.lowerBound)
      && validity.upperBound - now >= least && isForAll
  }

  /// Returns whether the administrator's kubeconfig has the right server URL, CAs, certificate and token. Users may add to
  /// the file with `kubectl config`, so other content is ignored.
  private func isAdministratorGood(
    _ authority: ClusterCA, _ least: Int64, url: String
  ) -> Bool {
    guard
      let file = Kubeconfig(
        stored("admin.kubeconfig") ?? [], user: StoredCA.administrator, name: clusterName),
      file.server == ByteString(url), file.token == ByteString(authority.token),
      file.caCertificate == authority.bundle.published,
      serverName(for: url).map({ file.serverName == ByteString($0) }) ?? true,
      file.privateKey == traditionalForm(ofKey: file.privateKey)
    else { return false }
    return isGood(
      file.certificate, by: authority.bundle.clientSigner, least,
      earliest: authority.administratorNotBefore)
  }

  private func writeAdministrator(
    _ authority: ClusterCA, _ seconds: Int64, url: String
  ) throws {
    var description = CertificateDescription(
      commonName: String(StoredCA.administrator), organization: "system:masters", usage: [.client],
      validSeconds: seconds)
    description.minNotBefore = authority.administratorNotBefore
    let client = try CertificateIssuer.issue(description, by: authority.bundle.clientSigner)
    guard onIssue(client.certificate) else { throw UnloggedCertificateError() }
    var file = Kubeconfig(
      server: ByteString(url), caCertificate: authority.bundle.published,
      user: StoredCA.administrator,
      certificate: client.certificate, privateKey: client.privateKey,
      token: ByteString(authority.token))
    file.serverName = serverName(for: url).map(ByteString.init)
    file.name = clusterName
    let text = file.text(updating: stored("admin.kubeconfig") ?? [])
    try write(Bytes(text.utf8), "admin.kubeconfig", mode: 0o600)
  }

  private func serverName(for url: String) -> String? {
    serving?.serverName(insteadOf: String(HTTPSAddress(ByteString(url)).host))
  }

  /// Replaces a file atomically, by renaming a temporary file.
  private func write(_ bytes: Bytes, _ name: String, mode: mode_t) throws {
    let path = folder + "/" + name
    let new = path + ".new"
    _ = unsafe unlink(new)
    let descriptor = FileModes.open(new, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC | O_NOFOLLOW, mode)
    guard descriptor >= 0 else { throw failure(new) }
    defer { close(descriptor) }
    guard Descriptor.write(bytes, to: descriptor), fsync(descriptor) == 0,
      unsafe rename(new, path) == 0
    else { throw failure(path) }
  }

  private func failure(_ path: String) -> KubernetesError {
    KubernetesError("cannot write \(path): \(unsafe String(cString: strerror(errno)))")
  }
}
