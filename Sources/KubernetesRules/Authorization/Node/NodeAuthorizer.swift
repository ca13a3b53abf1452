public import KeelsonAPIMachinery
public import KeelsonPrimitives

/// The relationships between nodes and objects that the Node authorizer checks.
public protocol NodeGraph: Sendable {
  /// Whether the object at `key` is bound to the node or referenced by a pod on it.
  func isReferenced(_ key: Bytes, by node: ByteString) -> Bool
}

/// The union of RBAC and the Node authorizer, which grants kubelets access to the objects that their pods need.
public struct NodeAuthorizer<Roles: Authorizer, Nodes: NodeGraph>: Authorizer {
  private let roles: Roles
  private let nodes: Nodes

  public init(_ roles: Roles, _ nodes: Nodes) {
    self.roles = roles
    self.nodes = nodes
  }

  public func allows(_ request: AuthorizationAttributes, to user: UserInfo) -> Bool {
    roles.allows(request, to: user) || verdict(request, user) == .allowed
  }

  public func reason(for request: AuthorizationAttributes, of user: UserInfo) -> ByteString {
    let reason = roles.reason(for: request, of: user)
    switch verdict(request, user) {
    case nil: return reason
    case .allowed: return ""
    case .denied(let denialReason):
      if denialReason.isEmpty || roles.allows(request, to: user) { return reason }
      return reason.isEmpty ? denialReason : "\(denialReason)\n\(reason)"
    }
  }

  /// Returns the Node authorizer's decision, or nil if it has no rule for the user.
  func verdict(
    _ request: AuthorizationAttributes, _ user: UserInfo
  ) -> NodeRules.Verdict? {
    guard let node = user.node else {
      return KubeletClient.allows(request, to: user) ? .allowed : nil
    }
    return NodeRules(request, of: node).verdict(
      isRelated: request.key.map { nodes.isReferenced($0, by: node) } ?? false)
  }

  public func rules(
    for user: UserInfo, in namespace: ByteString
  ) -> (rules: [PolicyRule], resolutionError: ByteString) {
    roles.rules(for: user, in: namespace)
  }

  public func rules(ofRole name: ByteString, in namespace: ByteString) -> [PolicyRule]? {
    roles.rules(ofRole: name, in: namespace)
  }

  public func incompletenessReason(for user: UserInfo) -> ByteString? {
    user.node == nil ? nil : "node authorizer does not support user rule resolution"
  }
}

extension AuthorizationAttributes {
  /// The storage key of the requested object; nil for collections and custom resources.
  fileprivate var key: Bytes? {
    guard !name.isEmpty, let type = ResourceTable.kubernetes.type(named: baseResource),
      type.group == apiGroup
    else { return nil }
    return type.key(namespace: type.isNamespaced ? namespace : nil, name: name)
  }
}
