public import APIMachinery

/// What is known of a bearer token.
public enum TokenResult: Sendable {
  /// It is somebody's, and counts for some of those for whom it was asked.
  case user(UserInfo, audiences: [String])
  /// It is nobody's; with the reason, where there is more to say.
  case unauthenticated(String?)

  /// A token that counts wherever the API's own do: what is known of it says nothing of audiences.
  /// - Parameter audiences: for whom it was asked.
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
