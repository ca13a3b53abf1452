internal import Glibc
internal import KeelsonCertificates
internal import KeelsonHTTPTransport
internal import Logging

/// The self-signed certificate of `--auto-tls`. It encrypts traffic, but does not authenticate the server.
struct AutomaticTLS: Sendable {
  /// The directory in which the certificate persists across restarts.
  var folder: String
  var years: Int64
  var hosts: [String]

  /// The TLS configuration from the flags, without the file paths.
  var options: TLSConfiguration

  /// The remaining validity below which the certificate is replaced at startup.
  private static let renewBeforeSeconds: Int64 = 30 * 86_400
  private static let names = ["localhost", "127.0.0.1", "::1"]

  var certificateFile: String { folder + "/cert.pem" }

  /// Issues the certificate, unless there is one that is valid now and does not expire soon.
  func prepare() throws(CertificateError) -> TLSConfiguration {
    try renew(unlessValidFor: Self.renewBeforeSeconds)
    return configuration
  }

  /// Keeps the certificate valid until the task is cancelled. The listeners reload it.
  ///
  /// Clients may have pinned the certificate, so a running member replaces it as late as possible.
  func follow(_ logger: Logger) async throws {
    var schedule = RenewalSchedule()
    while true {
      try await Task.sleep(for: .seconds(1))
      let now = Int64(time(nil))
      guard schedule.isDue(at: now) else { continue }
      defer { schedule.recordCheck(from: now, to: Int64(time(nil))) }
      do throws(CertificateError) {
        if try renew(unlessValidFor: 2 * RenewalSchedule.intervalSeconds) {
          logger.info(
            "reissued a self-signed certificate", metadata: ["file": "\(certificateFile)"])
        }
      } catch {
        logger.error("a self-signed certificate can't be reissued", metadata: ["error": "\(error)"])
      }
    }
  }

  /// Issues a certificate unless the current one stays valid for `seconds`. Returns whether it issued one.
  @discardableResult
  private func renew(unlessValidFor seconds: Int64) throws(CertificateError) -> Bool {
    let directory = CertificateDirectory(folder)
    let now = Int64(time(nil))
    if let stored = try? directory.read("cert.pem", "key.pem"),
      let validity = CertificateIssuer.validity(of: stored.certificate), validity.contains(now),
      validity.contains(now + seconds)
    {
      return false
    }
    let others = Self.names.filter { !hosts.contains($0) }
    let made = try CertificateIssuer.makeSelfSigned(
      CertificateDescription(
        commonName: hosts.first ?? "localhost", organization: "keelson",
        alternativeNames: hosts + others, usage: [.server, .client],
        validSeconds: max(1, years) * 365 * 86_400))
    try directory.replace(made, "cert.pem", "key.pem")
    return true
  }

  private var configuration: TLSConfiguration {
    var tls = options
    tls.certificateFile = certificateFile
    tls.privateKeyFile = folder + "/key.pem"
    return tls
  }
}
