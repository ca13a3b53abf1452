internal import Authorization
internal import Certificates
internal import Descriptors
internal import Documents
internal import Glibc
internal import HTTPTransport
internal import Primitives

/// The serving certificate of the Kubernetes API, and the administrator's kubeconfig.
struct KubernetesFiles: Sendable {
  /// The directory of the files: `DATA/kube`.
  let folder: String

  private static let usualSeconds: Int64 = 365 * 86_400
  /// The remaining validity below which a certificate is reissued, unless the CA's expiry prevents a longer one.
  private static let renewBeforeSeconds: Int64 = 30 * 86_400
  /// The minimum time by which a certificate expires before its CA.
  private static let marginSeconds: Int64 = 60
  /// The in-cluster names of the server, and the ClusterIP of the `kubernetes` Service, which is the first of the
  /// service CIDR.
  private static let defaultNames = [
    "localhost", "127.0.0.1", "::1", "kubernetes", "kubernetes.default", "kubernetes.default.svc",
    "kubernetes.default.svc.cluster.local", "10.96.0.1",
  ]

  var administratorFile: String { folder + "/admin.kubeconfig" }

  var tls: TLSConfiguration {
    .server(
      certificateFile: folder + "/server.crt", privateKeyFile: folder + "/server.key",
      clientCAFile: folder + "/ca.crt", clientCertificates: .report)
  }

  /// Whether the folder has a serving certificate from this CA, valid or not.
  func hasServingCertificate(from authority: ClusterCA) -> Bool {
    stored("ca.crt") == authority.pair.certificate && stored("server.crt") != nil
      && stored("server.key") != nil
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
    guard let validity = CertificateIssuer.validity(of: authority.pair.certificate) else {
      throw KubernetesError("the certificate of the CA cannot be read")
    }
    let now = Int64(time(nil))
    let seconds = min(Self.usualSeconds, validity.upperBound - now - Self.marginSeconds)
    guard validity.contains(now), seconds > 0 else {
      throw InvalidAuthorityError(validity: validity)
    }
    // Use at most half of a new certificate's lifetime, to avoid reissuing constantly in the CA's last month.
    let least = min(Self.renewBeforeSeconds, seconds / 2)
    var isAnyMade = false
    let isNew = stored("ca.crt") != authority.pair.certificate
    var names: [String] = []
    for name in hosts + Self.defaultNames where !names.contains(name) { names.append(name) }
    if isNew || !isGood(stored("server.crt"), least, for: names) || stored("server.key") == nil {
      let serving = try CertificateIssuer.issue(
        CertificateDescription(
          commonName: "keelson", alternativeNames: names, usage: [.server],
          validSeconds: seconds), by: authority.pair)
      try CertificateDirectory(folder).replace(serving, "server.crt", "server.key")
      isAnyMade = true
    }
    if isNew || !isAdministratorGood(authority, least, url: url) {
      try writeAdministrator(authority, seconds, url: url)
      isAnyMade = true
    }
    if isAnyMade, seconds < Self.usualSeconds { onShortLife(seconds / 86_400) }
    // Write the CA last: after an earlier failure, the next start regenerates all files.
    if isNew { try write(authority.pair.certificate, "ca.crt", mode: 0o644) }
  }

  /// Reads a file in the directory; nil if it cannot be read.
  private func stored(_ name: String) -> Bytes? {
    try? CertificateDirectory(folder).read(name, name).certificate
  }

  /// Whether a certificate covers `names` and stays valid for at least `least` seconds.
  /// - Parameter earliest: certificates that start before this time are revoked. It may be in the future.
  private func isGood(
    _ certificate: Bytes?, _ least: Int64, for names: [String] = [], earliest: Int64 = 0
  ) -> Bool {
    guard let certificate, let validity = CertificateIssuer.validity(of: certificate),
      let isForAll = try? CertificateIssuer.isCertificate(certificate, for: names)
    else { return false }
    let now = Int64(time(nil))
    return (earliest...max(now, earliest)).contains(validity.lowerBound)
      && validity.upperBound - now >= least && isForAll
  }

  /// Returns whether the administrator's kubeconfig has the right server URL, certificate and token. Users may add to
  /// the file with `kubectl config`, so other content is ignored.
  private func isAdministratorGood(
    _ authority: ClusterCA, _ least: Int64, url: String
  ) -> Bool {
    let lines = String(decoding: stored("admin.kubeconfig") ?? [], as: UTF8.self)
      .split(separator: "\n").map { $0.drop { $0 == " " } }
    let label = "client-certificate-data: "
    guard lines.contains("server: \(url)"), lines.contains("token: \(authority.token)"),
      let text = lines.first(where: { $0.hasPrefix(label) })?.dropFirst(label.count),
      let certificate = Base64.decoded(String(text))
    else { return false }
    return isGood(certificate, least, earliest: authority.administratorNotBefore)
  }

  private func writeAdministrator(
    _ authority: ClusterCA, _ seconds: Int64, url: String
  ) throws {
    var description = CertificateDescription(
      commonName: StoredCA.administrator, organization: "system:masters", usage: [.client],
      validSeconds: seconds)
    description.minNotBefore = authority.administratorNotBefore
    let client = try CertificateIssuer.issue(description, by: authority.pair)
    let file = Kubeconfig(
      server: url, caCertificate: authority.pair.certificate, user: StoredCA.administrator,
      certificate: client.certificate, privateKey: client.privateKey, token: authority.token)
    try write(Bytes(file.text.utf8), "admin.kubeconfig", mode: 0o600)
  }

  /// Replaces a file atomically, by renaming a temporary file.
  private func write(_ bytes: Bytes, _ name: String, mode: mode_t) throws {
    let path = folder + "/" + name
    let new = path + ".new"
    _ = unsafe unlink(new)
    let descriptor = unsafe open(new, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC | O_NOFOLLOW, mode)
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
