internal import Certificates
internal import Descriptors
internal import Glibc
internal import HTTPTransport
internal import Primitives
internal import Registry

/// The files that a member needs to serve the Kubernetes API, and the one that an administrator needs to use it.
struct KubernetesFiles: Sendable {
  /// Where they lie: `DATA/kube`.
  let folder: String

  private static let usualSeconds: Int64 = 365 * 86_400
  /// Certificates that end sooner are replaced, unless new ones would too.
  private static let leastSecondsLeft: Int64 = 30 * 86_400
  /// By how much certificates end before their authority, at least.
  private static let marginSeconds: Int64 = 60
  /// Names by which clients inside a cluster know the server, and the address of the service `kubernetes`: the first one
  /// of the services' range.
  private static let usualNames = [
    "localhost", "127.0.0.1", "::1", "kubernetes", "kubernetes.default", "kubernetes.default.svc",
    "kubernetes.default.svc.cluster.local", "10.96.0.1",
  ]

  /// Where the administrator's file lies.
  var administratorFile: String { folder + "/admin.kubeconfig" }

  /// TLS for the server, with the files of this folder.
  var tls: TLSConfiguration {
    .server(
      certificateFile: folder + "/server.crt", privateKeyFile: folder + "/server.key",
      clientAuthorityFile: folder + "/ca.crt", clientCertificates: .report)
  }

  /// Whether the folder has a serving certificate from this CA, valid or not.
  func hasServingCertificate(from authority: KubernetesAuthority) -> Bool {
    stored("ca.crt") == authority.pair.certificate && stored("server.crt") != nil
      && stored("server.key") != nil
  }

  /// Writes the files that are missing, from another CA, for other names, revoked, not yet valid, or about to expire.
  /// - Parameters:
  ///   - hosts: what the server is called besides its usual names.
  ///   - url: where the administrator reaches it.
  ///   - onShortLife: hears how many days new certificates last that end with their authority, before their usual time.
  /// - Throws: `InvalidAuthorityError` if the CA is not valid now. The files are then unchanged.
  func prepare(
    _ authority: KubernetesAuthority, hosts: [String], url: String,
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
    // Half of what a new one has: certificates are not made again each day of their authority's last month.
    let least = min(Self.leastSecondsLeft, seconds / 2)
    var isAnyMade = false
    let isNew = stored("ca.crt") != authority.pair.certificate
    var names: [String] = []
    for name in hosts + Self.usualNames where !names.contains(name) { names.append(name) }
    if isNew || !isGood(stored("server.crt"), least, for: names) || stored("server.key") == nil {
      let serving = try CertificateIssuer.issue(
        CertificateDescription(
          commonName: "keelson", alternativeNames: names, usage: [.server],
          validSeconds: seconds), by: authority.pair)
      try CertificateFolder(folder).replace(serving, "server.crt", "server.key")
      isAnyMade = true
    }
    if isNew || !isAdministratorGood(authority, least, url: url) {
      try writeAdministrator(authority, seconds, url: url)
      isAnyMade = true
    }
    if isAnyMade, seconds < Self.usualSeconds { onShortLife(seconds / 86_400) }
    // At the end: if something fails before, the next start makes all of them again.
    if isNew { try write(authority.pair.certificate, "ca.crt", mode: 0o644) }
  }

  /// A file of the folder; nil if it cannot be read.
  private func stored(_ name: String) -> Bytes? {
    try? CertificateFolder(folder).read(name, name).certificate
  }

  /// - Parameter least: how many seconds it must have left.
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

  /// Whether the administrator's file leads to the server with a certificate and a token that count. People add to it, with
  /// `kubectl config`: what they add stays.
  private func isAdministratorGood(
    _ authority: KubernetesAuthority, _ least: Int64, url: String
  ) -> Bool {
    let lines = String(decoding: stored("admin.kubeconfig") ?? [], as: UTF8.self)
      .split(separator: "\n").map { $0.drop { $0 == " " } }
    let label = "client-certificate-data: "
    guard lines.contains("server: \(url)"), lines.contains("token: \(authority.token)"),
      let text = lines.first(where: { $0.hasPrefix(label) })?.dropFirst(label.count),
      let certificate = Base64.decoded(String(text))
    else { return false }
    return isGood(certificate, least, earliest: authority.administratorBegin)
  }

  private func writeAdministrator(
    _ authority: KubernetesAuthority, _ seconds: Int64, url: String
  ) throws {
    var description = CertificateDescription(
      commonName: StoredAuthority.administrator, organization: "system:masters", usage: [.client],
      validSeconds: seconds)
    description.earliestBegin = authority.administratorBegin
    let client = try CertificateIssuer.issue(description, by: authority.pair)
    let file = Kubeconfig(
      server: url, authority: authority.pair.certificate, user: StoredAuthority.administrator,
      certificate: client.certificate, privateKey: client.privateKey, token: authority.token)
    try write(Bytes(file.text.utf8), "admin.kubeconfig", mode: 0o600)
  }

  /// Writes a file beside the one that is there, and puts it in its place.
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
