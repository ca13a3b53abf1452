package import KeelsonAuthentication
public import KeelsonCertificates
public import KeelsonPrimitives
public import KeelsonRegistry

/// The cluster settings that controllers need and that are not in the store.
public struct ClusterDescription: Hashable, Sendable {
  /// The PEM CA bundle of the API servers. If empty, none is published.
  public var rootCertificates = ""
  /// The PEM CA bundle that verifies clients; nil if it is `rootCertificates`.
  public var clientCAs: ByteString?
  /// The CA that signs CSRs, if any.
  public var signer: CertifiedKey?
  /// The PEM front-proxy CA bundle (`requestheader-client-ca-file`). If empty, none is published.
  public var proxyCertificates = ""
  package var frontProxy = FrontProxy()
  public var serviceRanges = ServiceRanges.Flags()
  /// The addresses that the `kubernetes` Service lists besides those in `ServerRecord`s.
  public var serverAddresses: [ByteString] = []
  public var serverPort: Int64 = 6443

  public init() {}
}
