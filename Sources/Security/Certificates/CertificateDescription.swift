public import KeelsonPrimitives

/// The template for a new certificate.
public struct CertificateDescription: Sendable, Hashable {
  public struct Usage: OptionSet, Sendable, Hashable {
    public let rawValue: UInt8

    public init(rawValue: UInt8) { self.rawValue = rawValue }

    /// TLS server authentication.
    public static let server = Usage(rawValue: 1)
    /// TLS client authentication.
    public static let client = Usage(rawValue: 2)
  }

  /// The subject's common name, which is the user name with `--client-cert-auth`.
  public var commonName: String
  /// The subject's organizations, which Kubernetes treats as the user's groups.
  public var organizations: [String]
  /// DNS names, with an optional leading wildcard, and IP addresses.
  public var alternativeNames: [String]
  public var usage: Usage
  /// The number of seconds from now until the certificate expires.
  public var validSeconds: Int64
  /// The lower bound of notBefore, in Unix time. Otherwise notBefore is backdated a few minutes, for clock skew.
  public var minNotBefore: Int64 = 0

  /// Creates a template. An empty `organization` means none.
  public init(
    commonName: String, organization: String = "", alternativeNames: [String] = [],
    usage: Usage, validSeconds: Int64
  ) {
    self.commonName = commonName
    organizations = organization.isEmpty ? [] : [organization]
    self.alternativeNames = alternativeNames
    self.usage = usage
    self.validSeconds = validSeconds
  }
}

/// A certificate with its private key, both in PEM.
public struct CertifiedKey: Sendable, Hashable {
  public var certificate: Bytes
  /// The private key, as unencrypted PKCS #8.
  public var privateKey: Bytes

  public init(certificate: Bytes, privateKey: Bytes) {
    self.certificate = certificate
    self.privateKey = privateKey
  }
}

/// An error issuing, reading or verifying a certificate, with a description for the operator.
public struct CertificateError: Error, Hashable, CustomStringConvertible {
  public let description: String
  /// Whether the certificate was not signed by a trusted CA.
  let isForeign: Bool

  init(_ description: String, isForeign: Bool = false) {
    self.description = description
    self.isForeign = isForeign
  }
}
