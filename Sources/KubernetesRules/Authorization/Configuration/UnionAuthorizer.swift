package import KeelsonAPIMachinery
package import KeelsonPrimitives

/// Several built-in authorizers. None of them can veto a request, so their order does not matter.
package struct UnionAuthorizer: Authorizer {
  private let members: [any Authorizer]
  private let roles: any Authorizer

  /// - Parameter roles: the stored roles. Escalation checks use them even if RBAC is no member.
  package init(_ members: [any Authorizer], roles: any Authorizer) {
    self.members = members
    self.roles = roles
  }

  package func allows(_ request: AuthorizationAttributes, to user: UserInfo) -> Bool {
    user.isAdministrator || members.contains { $0.allows(request, to: user) }
  }

  package func reason(for request: AuthorizationAttributes, of user: UserInfo) -> ByteString {
    if user.isAdministrator { return "" }
    if let granting = members.first(where: { $0.allows(request, to: user) }) {
      return granting.reason(for: request, of: user)
    }
    let reasons = members.map { $0.reason(for: request, of: user) }
    return reasons.filter { !$0.isEmpty }.joined(separator: "\n")
  }

  package func rules(for user: UserInfo, in namespace: ByteString) -> (
    rules: [PolicyRule], resolutionError: ByteString
  ) {
    roles.rules(for: user, in: namespace)
  }

  package func effectiveRules(for user: UserInfo, in namespace: ByteString) -> (
    rules: [PolicyRule], resolutionError: ByteString
  ) {
    let results = members.map { $0.effectiveRules(for: user, in: namespace) }
    let errors = results.map(\.resolutionError).filter { !$0.isEmpty }
    return (results.flatMap(\.rules), errors.aggregated)
  }

  package func rules(ofRole name: ByteString, in namespace: ByteString) -> [PolicyRule]? {
    roles.rules(ofRole: name, in: namespace)
  }

  package func incompletenessReason(for user: UserInfo) -> ByteString? {
    members.compactMap { $0.incompletenessReason(for: user) }.first
  }
}
