public import KeelsonPrimitives
internal import Synchronization

/// The identity of a connection's client, shared by all of its requests.
public final class PeerIdentity: Sendable {
  /// The remote address, such as `127.0.0.1:50312`. Empty for an unnamed Unix socket.
  public let remoteAddress: String
  public let isSecure: Bool
  /// The client's verified certificate chain in DER, leaf first. Empty if it sent none.
  public let certificates: [Bytes]
  /// Why the client's certificate failed verification. Set only with `CertificateVerification.report`, which admits
  /// such clients.
  public let refusal: String?
  /// The certificate that failed verification, in DER. The client has proved that it holds the key.
  package let refusedCertificate: Bytes?
  private let kept = Mutex<(any AnyObject & Sendable)?>(nil)

  public init(
    remoteAddress: String, isSecure: Bool = false, certificates: [Bytes] = [],
    refusal: String? = nil, refusedCertificate: Bytes? = nil
  ) {
    self.refusedCertificate = refusedCertificate
    self.remoteAddress = remoteAddress
    self.isSecure = isSecure
    self.certificates = certificates
    self.refusal = refusal
  }

  /// A per-connection cache in which request handlers store what they have derived about the client. Thread-safe.
  public var findings: (any AnyObject & Sendable)? {
    get { kept.withLock { $0 } }
    set { kept.withLock { $0 = newValue } }
  }
}
