public import KeelsonAPIMachinery
internal import KeelsonAPITypes
public import KeelsonDocuments
public import KeelsonPrimitives

/// Decides whether a user may perform a request. It is called on any thread and must not block.
public protocol Authorizer: Sendable {
  /// Returns false for a denial and for a failure. Use `decision` if the user learns of the outcome.
  func allows(_ request: AuthorizationAttributes, to user: UserInfo) -> Bool

  /// An authorizer that can fail, or that wraps one that can, must implement this.
  func decision(on request: AuthorizationAttributes, by user: UserInfo) -> AuthorizationDecision

  /// Explains why the request is allowed or denied. May be empty.
  func reason(for request: AuthorizationAttributes, of user: UserInfo) -> ByteString

  /// Returns the status of a SubjectAccessReview.
  func status(of request: AuthorizationAttributes, by user: UserInfo) -> Value

  /// Returns the user's rules in a namespace, including cluster-wide ones, and a message naming any missing roles.
  func rules(
    for user: UserInfo, in namespace: ByteString
  ) -> (rules: [PolicyRule], resolutionError: ByteString)

  /// Like `rules(for:in:)`, which escalation checks use, but with the rules of all authorizers in force.
  func effectiveRules(
    for user: UserInfo, in namespace: ByteString
  ) -> (rules: [PolicyRule], resolutionError: ByteString)

  /// Returns the rules of a role, or nil if it does not exist. `namespace` is empty for a ClusterRole.
  func rules(ofRole name: ByteString, in namespace: ByteString) -> [PolicyRule]?

  /// Returns why `effectiveRules(for:in:)` is incomplete for the user, or nil if it is complete.
  func incompletenessReason(for user: UserInfo) -> ByteString?
}

extension Authorizer {
  public func incompletenessReason(for user: UserInfo) -> ByteString? { nil }

  public func effectiveRules(
    for user: UserInfo, in namespace: ByteString
  ) -> (rules: [PolicyRule], resolutionError: ByteString) {
    rules(for: user, in: namespace)
  }

  public func status(of request: AuthorizationAttributes, by user: UserInfo) -> Value {
    let reason = reason(for: request, of: user)
    let isAllowed = allows(request, to: user)
    return SubjectAccessReviewStatus { ($0.allowed, $0.reason) = (isAllowed, reason) }.raw
  }

  public func decision(on request: AuthorizationAttributes, by user: UserInfo)
    -> AuthorizationDecision
  {
    allows(request, to: user) ? .allowed : .denied(isVeto: false)
  }

  /// Returns whether the user has one of some permissions that an authorized request depends on.
  /// - Throws: if none is allowed, and a failure has blocked the decision on one of them.
  package func allows(anyOf requests: [AuthorizationAttributes], to user: UserInfo)
    throws(APIError) -> Bool
  {
    var failure: APIError?
    for request in requests {
      let decision = decision(on: request, by: user)
      if decision == .allowed { return true }
      failure = failure ?? decision.blockingFailure
    }
    if let failure { throw failure }
    return false
  }

  /// Throws 403 if the request is denied, and the authorizer's error if it has failed.
  public func check(
    _ request: AuthorizationAttributes, for user: UserInfo
  ) throws(APIError) {
    if allows(request, to: user) { return }
    if case .failed(let error, _) = decision(on: request, by: user) { throw error }
    throw request.forbidden(for: user.name, because: reason(for: request, of: user))
  }
}
