public enum IdentityLimits {
  /// The maximum number of queued password hashing requests. At the limit, the newest request of the client address
  /// with the longest queue fails with ResourceExhausted.
  public static let queuedHashes = 256
  /// The maximum number of simple tokens on a member. At the limit, the one that expires first is evicted.
  public static let simpleTokens = 100_000
  /// The maximum number of signed tokens in the verification cache. At the limit, the cache is emptied.
  public static let verifiedTokens = 4_096
  /// The maximum total size of the tokens in the verification cache. At the limit, the cache is emptied.
  public static let verifiedTokenBytes = 16 * 1024 * 1024
  /// The maximum size of a signed token. A larger one is invalid.
  public static let signedTokenBytes = 8_192
}
