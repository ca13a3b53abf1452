internal import KeelsonAuthorization
internal import KeelsonKubernetesCaches

/// The authorizers that decide without a webhook. They stay the same while a member runs.
struct BuiltInAuthorizers: Sendable {
  /// Allows what one of them allows.
  let union: any Authorizer
  private let byType: [AuthorizerType: any Authorizer]

  /// - Parameter entries: the configured chain. If it is empty, RBAC and the Node authorizer decide.
  init(_ entries: [AuthorizerEntry], _ roles: StoredRBACIndex, _ nodes: StoredNodeIndex) {
    let entries = entries.isEmpty ? [.rbac] : entries
    let hasNode = entries.contains { $0.type == .node }
    let standard = NodeAuthorizer(roles, nodes)

    var byType: [AuthorizerType: any Authorizer] = [:]
    for entry in entries {
      switch entry {
      case .node: byType[.node] = NodeAuthorizer(RBACIndex(), nodes)
      // RBAC implies the Node authorizer.
      case .rbac: byType[.rbac] = hasNode ? roles : standard
      case .abac(let policies): byType[.abac] = policies
      case .webhook: break
      }
    }
    self.byType = byType

    let isStandard = byType[.rbac] != nil && byType[.abac] == nil
    let members = entries.compactMap { byType[$0.type] }
    union = isStandard ? standard : UnionAuthorizer(members, roles: roles)
  }

  /// Nil if the type is not configured.
  subscript(type: AuthorizerType) -> (any Authorizer)? { byType[type] }
}
