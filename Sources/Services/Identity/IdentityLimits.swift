/// The limits of password checks and tokens.
public enum IdentityLimits {
  /// Passwords that wait to be hashed or compared. At the limit, the newest request of the address with the most fails
  /// with ResourceExhausted.
  public static let queuedHashes = 256
  /// Simple tokens that a member stores. At the limit, the one that expires first is evicted.
  public static let simpleTokens = 100_000
  /// Signed tokens in the verification cache. At the limit, the cache is emptied.
  public static let verifiedTokens = 4_096
  /// The total size of those tokens. At the limit, the cache is emptied.
  public static let verifiedTokenBytes = 16 * 1024 * 1024
  /// The size of a signed token. A larger one is invalid.
  public static let signedTokenBytes = 8_192
}
