public import APIMachinery

/// The authorizer of `--authorization-mode=AlwaysAllow`.
public struct AlwaysAllowAuthorizer: Authorizer {
  public init() {}

  public func allows(_ request: AuthorizationAttributes, to user: UserInfo) -> Bool { true }

  public func reason(for request: AuthorizationAttributes, of user: UserInfo) -> String { "" }

  public func rules(for user: UserInfo, in namespace: String) -> (
    rules: [PolicyRule], resolutionError: String
  ) {
    (EscalationGuard.everything, "")
  }

  public func rules(ofRole name: String, in namespace: String) -> [PolicyRule]? { nil }
}
