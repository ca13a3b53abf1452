/// The TLS options of a server or a client. The files are in PEM (CRLs may also be in DER), and are read on bind or
/// connect.
public struct TLSConfiguration: Sendable, Hashable {
  public enum Version: Sendable, Hashable {
    case tls12
    case tls13
  }

  public enum CertificateVerification: Sendable, Hashable {
    /// A server requests no client certificate, and a client accepts any server.
    case none
    /// A client certificate is optional, but must be valid if it is presented.
    case request
    /// A server accepts every client, and reports an invalid certificate in `PeerIdentity.refusal`.
    case report
    /// A valid certificate is required. A client also verifies the server's host name.
    case require
  }

  /// The certificate chain. A client needs it only if the server requests one.
  public var certificateFile: String?
  public var privateKeyFile: String?
  /// The CAs for the peer's certificate, or nil for the system's trust store.
  public var authorityFile: String?
  public var verification: CertificateVerification
  public var minimumVersion: Version
  /// The highest TLS version, or nil for the newest supported one.
  public var maximumVersion: Version?
  /// A server's TLS 1.2 cipher suites by IANA name, or empty for the secure defaults. TLS 1.3 suites are not
  /// configurable.
  public var cipherSuites: [String] = []
  /// The certificate revocation lists (CRLs). Each CA in a client's chain needs one. Servers only.
  public var crlFile: String?
  /// Additional client CAs. If set, `crlFile` applies only to them. Servers only.
  public var otherAuthorityFile: String?
  /// Whether the handshake names the client CAs, so that a client with several certificates can choose. Servers only.
  public var namesClientCAs = false
  /// Further CAs that the handshake names, but whose certificates only the request handler verifies.
  package var namedAuthorityFile: String?
  /// The allowed common names of client certificates. Empty allows any. Servers only.
  public var allowedCommonNames: [String] = []
  /// The allowed host names, one of which a client certificate must match. Empty allows any. Servers only.
  public var allowedHostNames: [String] = []
  /// The name that a client expects in the server's certificate, if it differs from the endpoint's host.
  public var serverName: String?

  public var files: [String] {
    [
      certificateFile, privateKeyFile, authorityFile, otherAuthorityFile, namedAuthorityFile,
      crlFile,
    ]
    .compactMap { $0 }
  }

  /// Whether client certificates must meet more conditions than a signature from `authorityFile`.
  var hasPeerRules: Bool {
    crlFile != nil || otherAuthorityFile != nil || !allowedCommonNames.isEmpty
      || !allowedHostNames.isEmpty
  }

  /// Creates a server configuration. `clientCertificates` selects how client certificates are verified against
  /// `clientCAFile`.
  public static func server(
    certificateFile: String, privateKeyFile: String, clientCAFile: String? = nil,
    clientCertificates: CertificateVerification = .none
  ) -> TLSConfiguration {
    TLSConfiguration(
      certificateFile: certificateFile, privateKeyFile: privateKeyFile,
      authorityFile: clientCAFile, verification: clientCertificates)
  }

  public static func client(
    authorityFile: String? = nil, certificateFile: String? = nil, privateKeyFile: String? = nil,
    serverName: String? = nil, verification: CertificateVerification = .require
  ) -> TLSConfiguration {
    TLSConfiguration(
      certificateFile: certificateFile, privateKeyFile: privateKeyFile,
      authorityFile: authorityFile, verification: verification, serverName: serverName)
  }

  private init(
    certificateFile: String?, privateKeyFile: String?, authorityFile: String?,
    verification: CertificateVerification, serverName: String? = nil
  ) {
    self.certificateFile = certificateFile
    self.privateKeyFile = privateKeyFile
    self.authorityFile = authorityFile
    self.verification = verification
    self.serverName = serverName
    minimumVersion = .tls12
  }
}
