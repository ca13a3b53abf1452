public import APIMachinery

/// Knows who may do what. It is asked while a request is worked on, on any thread, and answers at once.
public protocol Authorizer: Sendable {
  /// Whether a requester may do something.
  func allows(_ request: AuthorizationAttributes, to user: UserInfo) -> Bool

  /// What allows it, or what is missing besides; empty if there is nothing to say.
  func reason(for request: AuthorizationAttributes, of user: UserInfo) -> String

  /// All rules that count for a requester in a namespace, with those of the whole cluster.
  /// - Returns: the rules, and which roles could not be found.
  func rules(
    for user: UserInfo, in namespace: String
  ) -> (rules: [PolicyRule], resolutionError: String)

  /// The rules of a role that a binding names; nil if there is no such role.
  /// - Parameter namespace: that of a `Role`; empty for a `ClusterRole`.
  func rules(ofRole name: String, in namespace: String) -> [PolicyRule]?

  /// Why a requester may do more than `rules` tells; nil: those are all.
  func incompletenessReason(for user: UserInfo) -> String?
}

extension Authorizer {
  public func incompletenessReason(for user: UserInfo) -> String? { nil }

  /// Refuses what a requester may not do.
  public func check(
    _ request: AuthorizationAttributes, for user: UserInfo
  ) throws(APIError) {
    if allows(request, to: user) { return }
    throw request.forbidden(for: user.name, because: reason(for: request, of: user))
  }
}
