internal import KeelsonCertificates
public import KeelsonPrimitives

/// The DNS names and IP addresses among the subject alternative names of an X.509 certificate (RFC 5280, section
/// 4.2.1.6).
public struct CertificateNames: Hashable, Sendable {
  /// Host names, lower-case; the first label may be `*`.
  public let hosts: [String]
  /// IP addresses in their usual notation.
  public let addresses: [String]

  /// Parses a DER certificate. The result is empty if it has no SANs or is malformed.
  public init(_ certificate: Bytes) {
    let names = AlternativeName.all(inCertificate: certificate)
    hosts = names.filter { $0.kind == .host }.map { $0.text.lowercased() }
    addresses = names.filter { $0.kind == .address }.map(\.text)
  }

  /// Returns whether a host matches a DNS name, exactly or by a wildcard in the first label.
  public func matches(host: String) -> Bool {
    let host = host.lowercased()
    if hosts.contains(host) { return true }
    guard let dot = host.firstIndex(of: ".") else { return false }
    return dot != host.startIndex && hosts.contains("*" + host[dot...])
  }
}
