internal import CKeelsonOpenSSL
internal import Glibc
public import KeelsonPrimitives

/// The fields of a certificate, for log and error messages.
public struct CertificateDetails: Hashable, Sendable {
  /// The common name, or the first host if there is none.
  public let subject: String
  /// The full subject in DER. CAs with the same subject are interchangeable.
  public let name: Bytes
  public let issuer: String
  /// The DNS names and IP addresses among the SANs.
  public let hosts: [String]
  /// notBefore, in Unix time.
  public let begin: Int64
  /// notAfter, in Unix time.
  public let end: Int64
  /// Whether the basic constraints mark it as a CA.
  public let isCA: Bool
  public let publicKey: PublicKey

  init(_ certificate: Certificate) {
    hosts = certificate.hosts.map(Self.printable)
    subject = Self.printable(certificate.commonName ?? hosts.first ?? "(unnamed)")
    name = certificate.subjectName
    issuer = Self.printable(certificate.issuerName ?? "(unnamed)")
    begin = certificate.begin ?? 0
    end = certificate.end ?? 0
    (isCA, publicKey) = (certificate.isCA, certificate.publicKey)
  }

  /// Parses a DER certificate; nil if it is invalid.
  public init?(der: Bytes) {
    guard let certificate = Certificate(der: der) else { return nil }
    self.init(certificate)
  }

  /// Reads the certificates in a PEM file, in order. Throws if there is none.
  public static func file(_ path: String) throws(CertificateError) -> [CertificateDetails] {
    let found = Certificate.all(pem: try BinaryFile.contents(of: path))
    if found.isEmpty { throw CertificateError("there is no certificate in \(path)") }
    return found.map { CertificateDetails($0) }
  }

  /// Why the certificate is expired or not yet valid, as a phrase to follow "the certificate"; nil if it is valid now.
  public var lapse: String? {
    let now = Int64(time(nil))
    if now > end { return "expired on \(Self.formatted(end)): renew it" }
    if now < begin {
      return "is not valid before \(Self.formatted(begin)), and here it is \(Self.formatted(now)):"
        + " check the clocks"
    }
    return nil
  }

  /// Explains why a client rejects a server's certificate, as a phrase to follow "the certificate".
  /// - Parameter host: the name or address that the client connected to.
  /// - Parameter authorityFile: the client's CA bundle; nil for the system's root CAs.
  public static func refusal(ofServer der: Bytes, host: String?, authorityFile: String?) -> String {
    guard let certificate = Certificate(der: der) else { return "is none" }
    let details = CertificateDetails(certificate)
    if let lapse = details.lapse { return lapse }
    if let host, !certificate.names(host) {
      let names = details.hosts.prefix(5).joined(separator: ", ")
      return "is for \(names.isEmpty ? "no host" : names), and not for \(host)"
    }
    let verifier = authorityFile.flatMap { file in
      try? PeerCertificateVerifier(PeerCertificateRules(authorityFile: file, role: .server))
    }
    return verifier?.reason(against: der)
      ?? "is not trusted: \(details.distrust(authorityFile: authorityFile))"
  }

  /// Explains that the certificate's issuer is not trusted.
  /// - Parameter authorityFile: the CA bundle; nil for the system's root CAs.
  func distrust(authorityFile: String?) -> String {
    let until = "(the certificate expires on \(Self.formatted(end)))"
    guard let authorityFile else {
      return "it was signed by \"\(issuer)\", which this system does not know; name the file with"
        + " that CA \(until)"
    }
    let known = ((try? Self.file(authorityFile)) ?? []).map(\.subject)
    return known.contains(issuer)
      ? "it was signed by another \"\(issuer)\" than the one in \(authorityFile) \(until)"
      : "it was signed by \"\(issuer)\", which is not in \(authorityFile) \(until)"
  }

  /// Formats a Unix time as `2026-12-01 14:05 UTC`.
  public static func formatted(_ seconds: Int64) -> String {
    let time = CivilTime(seconds: seconds)
    return "\(time.date()) \(time.timeOfDay().prefix(5)) UTC"
  }

  /// Replaces control characters, because a certificate's names are untrusted and are printed to terminals.
  private static func printable(_ name: String) -> String {
    var text = ""
    // 253 is the maximum length of a DNS name.
    for scalar in name.unicodeScalars.prefix(253) {
      let isControl =
        scalar.properties.generalCategory == .control || scalar.properties.isBidiControl
      text.unicodeScalars.append(isControl ? "?" : scalar)
    }
    return text
  }
}
