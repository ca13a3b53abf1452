public import APIMachinery
public import Primitives

/// Knows what belongs to nodes, and what the pods on them need.
public protocol NodeRelations: Sendable {
  /// Whether an object is a node's own, or a pod on it needs the object.
  /// - Parameter key: that of the object.
  func isNeeded(_ key: Bytes, by node: String) -> Bool
}

/// Lets everybody do what roles allow, and kubelets what their nodes need besides.
public struct NodeAuthorizer<Roles: Authorizer, Nodes: NodeRelations>: Authorizer {
  private let roles: Roles
  private let nodes: Nodes

  /// - Parameter roles: knows what they allow.
  /// - Parameter nodes: knows what is on them.
  public init(_ roles: Roles, _ nodes: Nodes) {
    self.roles = roles
    self.nodes = nodes
  }

  public func allows(_ request: AuthorizationAttributes, to requester: UserInfo) -> Bool {
    roles.allows(request, to: requester) || verdict(request, requester) == .allowed
  }

  public func reason(for request: AuthorizationAttributes, of requester: UserInfo) -> String {
    let reason = roles.reason(for: request, of: requester)
    switch verdict(request, requester) {
    case nil: return reason
    case .allowed: return ""
    case .refused(let obstacle):
      if obstacle.isEmpty || roles.allows(request, to: requester) { return reason }
      return reason.isEmpty ? obstacle : "\(obstacle)\n\(reason)"
    }
  }

  /// Nil for everybody who is no kubelet.
  func verdict(
    _ request: AuthorizationAttributes, _ requester: UserInfo
  ) -> NodeRules.Verdict? {
    guard let node = requester.node else { return nil }
    return NodeRules(request, of: node).verdict(
      isRelated: request.key.map { nodes.isNeeded($0, by: node) } ?? false)
  }

  public func rules(
    for requester: UserInfo, in namespace: String
  ) -> (rules: [PolicyRule], problem: String) {
    roles.rules(for: requester, in: namespace)
  }

  public func rules(ofRole name: String, in namespace: String) -> [PolicyRule]? {
    roles.rules(ofRole: name, in: namespace)
  }

  public func gap(inRulesFor requester: UserInfo) -> String? {
    requester.node == nil ? nil : "node authorizer does not support user rule resolution"
  }
}

extension AuthorizationAttributes {
  /// The key of the object that is meant; nil if it is none of Kubernetes' own kinds, or there are several.
  fileprivate var key: Bytes? {
    guard !name.isEmpty, let type = ResourceTable.kubernetes.type(named: wholeResource),
      type.group == apiGroup
    else { return nil }
    return type.key(namespace: type.isNamespaced ? namespace : nil, name: name)
  }
}
