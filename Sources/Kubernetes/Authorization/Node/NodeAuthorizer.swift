public import APIMachinery
public import Primitives

/// Knows what belongs to nodes, and what the pods on them need.
public protocol NodeGraph: Sendable {
  /// Whether an object is a node's own, or a pod on it needs the object.
  /// - Parameter key: that of the object.
  func isReferenced(_ key: Bytes, by node: String) -> Bool
}

/// Lets everybody do what roles allow, and kubelets what their nodes need besides.
public struct NodeAuthorizer<Roles: Authorizer, Nodes: NodeGraph>: Authorizer {
  private let roles: Roles
  private let nodes: Nodes

  /// - Parameter roles: knows what they allow.
  /// - Parameter nodes: knows what is on them.
  public init(_ roles: Roles, _ nodes: Nodes) {
    self.roles = roles
    self.nodes = nodes
  }

  public func allows(_ request: AuthorizationAttributes, to user: UserInfo) -> Bool {
    roles.allows(request, to: user) || verdict(request, user) == .allowed
  }

  public func reason(for request: AuthorizationAttributes, of user: UserInfo) -> String {
    let reason = roles.reason(for: request, of: user)
    switch verdict(request, user) {
    case nil: return reason
    case .allowed: return ""
    case .denied(let denialReason):
      if denialReason.isEmpty || roles.allows(request, to: user) { return reason }
      return reason.isEmpty ? denialReason : "\(denialReason)\n\(reason)"
    }
  }

  /// Nil for everybody who is no kubelet.
  func verdict(
    _ request: AuthorizationAttributes, _ user: UserInfo
  ) -> NodeRules.Verdict? {
    guard let node = user.node else { return nil }
    return NodeRules(request, of: node).verdict(
      isRelated: request.key.map { nodes.isReferenced($0, by: node) } ?? false)
  }

  public func rules(
    for user: UserInfo, in namespace: String
  ) -> (rules: [PolicyRule], resolutionError: String) {
    roles.rules(for: user, in: namespace)
  }

  public func rules(ofRole name: String, in namespace: String) -> [PolicyRule]? {
    roles.rules(ofRole: name, in: namespace)
  }

  public func incompletenessReason(for user: UserInfo) -> String? {
    user.node == nil ? nil : "node authorizer does not support user rule resolution"
  }
}

extension AuthorizationAttributes {
  /// The key of the object that is meant; nil if it is none of Kubernetes' own kinds, or there are several.
  fileprivate var key: Bytes? {
    guard !name.isEmpty, let type = ResourceTable.kubernetes.type(named: baseResource),
      type.group == apiGroup
    else { return nil }
    return type.key(namespace: type.isNamespaced ? namespace : nil, name: name)
  }
}
