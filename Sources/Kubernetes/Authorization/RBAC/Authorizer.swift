internal import APITypes
public import APIMachinery
public import Documents
public import Primitives

/// Decides whether a user may perform a request. It is called on any thread and must not block.
public protocol Authorizer: Sendable {
  func allows(_ request: AuthorizationAttributes, to user: UserInfo) -> Bool

  /// Explains why the request is allowed or denied. May be empty.
  func reason(for request: AuthorizationAttributes, of user: UserInfo) -> ByteString

  /// Returns the status of a SubjectAccessReview.
  func status(of request: AuthorizationAttributes, by user: UserInfo) -> Value

  /// Returns the user's rules in a namespace, including cluster-wide ones, and a message naming any missing roles.
  func rules(
    for user: UserInfo, in namespace: ByteString
  ) -> (rules: [PolicyRule], resolutionError: ByteString)

  /// Returns the rules of a role, or nil if it does not exist. `namespace` is empty for a ClusterRole.
  func rules(ofRole name: ByteString, in namespace: ByteString) -> [PolicyRule]?

  /// Returns why `rules(for:in:)` is incomplete for the user, or nil if it is complete.
  func incompletenessReason(for user: UserInfo) -> ByteString?
}

extension Authorizer {
  public func incompletenessReason(for user: UserInfo) -> ByteString? { nil }

  public func status(of request: AuthorizationAttributes, by user: UserInfo) -> Value {
    let reason = reason(for: request, of: user)
    let isAllowed = allows(request, to: user)
    return SubjectAccessReviewStatus { ($0.allowed, $0.reason) = (isAllowed, reason) }.raw
  }

  /// Throws a 403 error unless the request is allowed.
  public func check(
    _ request: AuthorizationAttributes, for user: UserInfo
  ) throws(APIError) {
    if allows(request, to: user) { return }
    throw request.forbidden(for: user.name, because: reason(for: request, of: user))
  }
}
