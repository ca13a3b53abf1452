public import KeelsonAPIMachinery
public import KeelsonPrimitives

/// The authorizer of `--authorization-mode=AlwaysAllow`.
public struct AlwaysAllowAuthorizer: Authorizer {
  public init() {}

  public func allows(_ request: AuthorizationAttributes, to user: UserInfo) -> Bool { true }

  public func reason(for request: AuthorizationAttributes, of user: UserInfo) -> ByteString { "" }

  public func rules(for user: UserInfo, in namespace: ByteString) -> (
    rules: [PolicyRule], resolutionError: ByteString
  ) {
    (EscalationGuard.everything, "")
  }

  public func rules(ofRole name: ByteString, in namespace: ByteString) -> [PolicyRule]? { nil }
}
