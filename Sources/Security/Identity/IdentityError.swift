/// An error in the authentication configuration, with a description for the operator.
public enum IdentityError: Error, Hashable, Sendable, CustomStringConvertible {
  /// A key file cannot be read, or holds no key for the method.
  case key(file: String, reason: String)
  /// The options are invalid or inconsistent.
  case options(String)
  /// Tokens can be verified, but no private key is configured to sign them.
  case verifyOnly

  public var description: String {
    switch self {
    case .key(let file, let reason): "\(file): \(reason)"
    case .options(let reason): reason
    case .verifyOnly: "auth: token signing attempted with verify-only key"
    }
  }
}
