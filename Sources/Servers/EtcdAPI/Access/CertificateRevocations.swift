public import KeelsonPrimitives

/// The client certificates that were revoked in the store. It is asked on event loops, for every call.
public protocol CertificateRevocations: Sendable {
  var isEmpty: Bool { get }
  /// A number that grows whenever the revocations may have changed.
  var generation: UInt64 { get }
  /// Returns whether a certificate in DER is revoked.
  func contains(certificate: Bytes) -> Bool
}
