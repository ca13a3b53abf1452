internal import Documents
public import Primitives

/// The keys that sign the tokens of service accounts, as the members keep them in the store.
public struct StoredTokenKeys: Hashable, Sendable {
  /// Where they lie: whoever may read that may make himself any service account.
  public static let key = Bytes("/keelson/kubernetes/token-keys".utf8)

  /// Private keys, PEM, the newest first: that one signs, and tokens of all of them count.
  public private(set) var privateKeys: [Bytes]

  /// Keys that there may be: each is looked at for tokens that do not name theirs.
  public static let countMax = 16

  /// Describes keys.
  public init(_ privateKeys: [Bytes]) { self.privateKeys = privateKeys }

  /// Reads what lies in the store; nil if it is something else.
  public init?(_ stored: Bytes) {
    guard let keys = (try? Value(json: stored))?["keys"]?.elements, !keys.isEmpty,
      keys.count <= Self.countMax
    else { return nil }
    privateKeys = keys.compactMap { $0.text.map { Bytes($0.utf8) } }
    if privateKeys.count < keys.count { return nil }
  }

  /// As they lie in the store.
  public var encoded: Bytes {
    Value.object([
      "keys": .array(privateKeys.map { .string(String(decoding: $0, as: UTF8.self)) })
    ]).json
  }
}
