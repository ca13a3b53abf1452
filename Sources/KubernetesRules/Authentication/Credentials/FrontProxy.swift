package import KeelsonCertificates
package import KeelsonPrimitives

/// How a front proxy names users in request headers: the values of the `--requestheader-*` flags.
package struct FrontProxy: Hashable, Sendable {
  /// The common names that its certificate may have. Empty allows any.
  package var allowedNames: [ByteString] = []
  package var usernameHeaders: [ByteString] = []
  package var uidHeaders: [ByteString] = []
  package var groupHeaders: [ByteString] = []
  package var extraPrefixes: [ByteString] = []

  /// The common name of the certificate with which members call extension API servers.
  package static let clientName = "front-proxy-client"
  /// The start of the common name of its CA.
  package static let authorityName = "keelson-front-proxy"

  package init() {}

  /// Returns the members' own front-proxy CA. It needs no storage, and is replaced with `parent`.
  package static func authority(from parent: CertifiedKey) throws(CertificateError) -> CertifiedKey
  {
    try CertificateIssuer.deriveCA(named: String(authorityName), from: parent)
  }

  /// Returns the CAs that extensions must trust: during a rotation, also the next one.
  package static func certificates(of bundle: CABundle) -> Bytes {
    let next = bundle.clientSigner == bundle.serverSigner ? [] : [bundle.clientSigner]
    return ([bundle.serverSigner] + next).flatMap { (try? authority(from: $0))?.certificate ?? [] }
      + bundle.frontProxyCAs
  }
}
