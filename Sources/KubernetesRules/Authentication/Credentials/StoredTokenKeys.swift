internal import KeelsonDocuments
public import KeelsonPrimitives

/// The signing keys for service account tokens, as kept in the store.
public struct StoredTokenKeys: Hashable, Sendable {
  /// The store key of the signing keys. A client that can read it can authenticate as any service account.
  public static let key = Bytes("/keelson/kubernetes/token-keys".utf8)

  /// PEM keys, newest first. The first one signs, and all of them verify.
  public private(set) var privateKeys: [Bytes]

  /// The maximum number of signing keys. A token without a key ID is verified against all of them.
  public static let countMax = 16

  public init(_ privateKeys: [Bytes]) { self.privateKeys = privateKeys }

  /// Decodes the stored value; nil if it is malformed.
  public init?(_ stored: Bytes) {
    guard let keys = (try? Value(json: stored))?["keys"]?.elements, !keys.isEmpty,
      keys.count <= Self.countMax
    else { return nil }
    privateKeys = keys.compactMap { $0.string.map { Bytes($0.utf8) } }
    if privateKeys.count < keys.count { return nil }
  }

  public var encoded: Bytes {
    Value.object([
      "keys": .array(privateKeys.map { .string(ByteString(decoding: $0)) })
    ]).json
  }
}
