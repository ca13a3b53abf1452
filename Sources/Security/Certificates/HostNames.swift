public import KeelsonPrimitives

/// Checks the subject alternative names (SANs) of a certificate.
public enum HostNames {
  /// Returns whether a host name matches a SAN. The common name is ignored.
  /// - Parameter certificate: in DER.
  public static func include(_ host: String, in certificate: Bytes) -> Bool {
    // A fully qualified name may end with a dot, which SANs never have.
    let name = host.hasSuffix(".") ? String(host.dropLast()) : host
    return Certificate(der: certificate)?.names(name) ?? false
  }

  /// Returns whether an IP address matches a SAN. A DNS name that looks like the address does not.
  /// - Parameter certificate: in DER.
  package static func include(address: String, in certificate: Bytes) -> Bool {
    Certificate(der: certificate)?.hasAddress(address) ?? false
  }

  /// Returns whether a certificate has SANs of any type.
  /// - Parameter certificate: in DER.
  public static func hasSANs(in certificate: Bytes) -> Bool {
    Certificate(der: certificate)?.hasAlternativeNames ?? false
  }
}
