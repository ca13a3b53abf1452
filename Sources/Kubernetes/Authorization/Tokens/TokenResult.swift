public import APIMachinery

/// The result of authenticating a bearer token.
public enum TokenResult: Sendable {
  /// The token is valid for these of the requested audiences.
  case user(UserInfo, audiences: [String])
  /// The token is invalid, with an optional reason.
  case unauthenticated(String?)

  /// Creates the result for a token without audiences of its own, which is valid for the API audiences only.
  public init(
    _ user: UserInfo?, for audiences: [String], _ rules: TokenRules
  ) {
    let shared = rules.audiences.filter(audiences.contains)
    if let user, !shared.isEmpty {
      self = .user(user, audiences: shared)
    } else {
      self = .unauthenticated(nil)
    }
  }
}
