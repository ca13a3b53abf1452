public import KeelsonPrimitives

/// Why a value cannot be encrypted or decrypted, or a configuration cannot be used.
public struct EncryptionError: Error, Hashable, Sendable, ByteStringConvertible {
  public enum Kind: Hashable, Sendable {
    /// The configuration is invalid, or does not fit the value. Retrying does not help.
    case configuration
    /// The KMS plugin is down or unhealthy.
    case kmsUnavailable
    /// A KMS plugin that reports itself healthy does not decrypt the value's seed.
    case kmsRejected
    /// The KMS plugin must be called, and the caller may not block.
    case wouldBlock
  }

  public let kind: Kind
  public let description: ByteString

  public init(_ kind: Kind = .configuration, _ description: ByteString) {
    (self.kind, self.description) = (kind, description)
  }
}
