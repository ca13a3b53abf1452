public import KeelsonAPIMachinery
internal import KeelsonAPITypes
public import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives
public import KeelsonRequests

/// Prevents RBAC privilege escalation: users cannot grant permissions that they do not hold.
///
/// Source: "Privilege escalation prevention and bootstrapping" in
/// https://kubernetes.io/docs/reference/access-authn-authz/rbac.
public struct EscalationGuard: Sendable {
  public var authorizer: any Authorizer
  public var target: WriteTarget

  public init(authorizer: any Authorizer, target: WriteTarget) {
    self.authorizer = authorizer
    self.target = target
  }

  private static let group = "rbac.authorization.k8s.io"
  /// The rules of `cluster-admin`.
  static let everything = [
    PolicyRule(verbs: ["*"], apiGroups: ["*"], resources: ["*"]),
    PolicyRule(verbs: ["*"], nonResourceURLs: ["*"]),
  ]

  private var user: UserInfo { target.options.requester }
  private var namespace: ByteString { target.namespace ?? "" }

  /// Checks that the user may write a role or a binding. `old` is nil on create.
  public func check(_ new: Value, replacing old: Value?) throws(APIError) {
    switch target.type {
    case .roles, .clusterRoles: try checkRole(new, old)
    case .roleBindings, .clusterRoleBindings:
      try checkBinding(new, old)
    default: return
    }
  }

  /// Checks the `create` permission for an update or patch that creates the object.
  public func checkCreation() throws(APIError) {
    try authorizer.check(
      AuthorizationAttributes(
        "create", target.type.plural, apiGroup: target.type.group, version: target.version,
        name: target.name,
        namespace: namespace), for: user)
  }

  private func checkRole(_ new: Value, _ old: Value?) throws(APIError) {
    let escalation = AuthorizationAttributes(
      "escalate", target.type.plural, apiGroup: Self.group, name: old == nil ? "" : target.name,
      namespace: namespace)
    if changesOnlyGCFields(new, old) { return }
    try require(escalation) { () throws(APIError) in try confirm(role: new, old) }
  }

  /// Passes if the user has a permission, or else if `alternative` does not throw.
  private func require(
    _ permission: AuthorizationAttributes, or alternative: () throws(APIError) -> Void
  ) throws(APIError) {
    let decision = authorizer.decision(on: permission, by: user)
    if decision == .allowed { return }
    do throws(APIError) { try alternative() } catch { throw decision.blockingFailure ?? error }
  }

  private func confirm(role new: Value, _ old: Value?) throws(APIError) {
    try confirm(PolicyRule.all(of: new))
    // Aggregation can add any permission to a role, so it requires full permissions.
    let isAggregated =
      ClusterRole(new)[\.aggregationRule] != nil
      || ClusterRole(old ?? .null)[\.aggregationRule] != nil
    if isAggregated, !missing(Self.everything).isEmpty {
      throw forbidden("must have cluster-admin privileges to use the aggregationRule")
    }
  }

  private func checkBinding(_ new: Value, _ old: Value?) throws(APIError) {
    if changesOnlyGCFields(new, old) { return }
    let role = ClusterRoleBinding(new).roleRef
    let (kind, name) = (role.kind, role.text(\.name))
    let resources = ["ClusterRole": "clusterroles", "Role": "roles"]
    // Validation rejects a `roleRef` of any other kind.
    guard let resource = resources[kind] else { return }
    let binding = AuthorizationAttributes(
      "bind", resource, apiGroup: role.text(\.apiGroup, or: Self.group), name: name,
      namespace: namespace)
    try require(binding) { () throws(APIError) in
      let rules = authorizer.rules(ofRole: name, in: kind == "Role" ? namespace : "")
      guard let rules else { throw .notFound(target.type, name) }
      try confirm(rules)
    }
  }

  private func missing(_ rules: [PolicyRule]) -> [PolicyRule] {
    PolicyRule.missing(rules, in: authorizer.rules(for: user, in: namespace).rules)
  }

  private func confirm(_ rules: [PolicyRule]) throws(APIError) {
    let missing = missing(rules)
    if missing.isEmpty { return }
    // Beyond the budget, all rules count as missing, and their message would be discarded.
    try WorkBudget.require()
    let lines = Set(PolicyRule.compact(missing).map(\.description))
      .sorted()
    let resolutionError = authorizer.rules(for: user, in: namespace).resolutionError
    throw forbidden(
      "user \(GoText.quoted(user.name)) (groups=\(PolicyRule.quoted(user.groups))) is "
        + "attempting to grant RBAC permissions not currently held:\n"
        + lines.joined(separator: "\n")
        + (resolutionError.isEmpty ? "" : "; resolution errors: [\(resolutionError)]"))
  }

  private func forbidden(_ message: ByteString) -> APIError {
    .forbidden(target.type, target.name, message)
  }

  /// Whether only finalizers, owner references and managed fields change, as in the garbage collector's writes.
  private func changesOnlyGCFields(_ new: Value, _ old: Value?) -> Bool {
    guard let old else { return false }
    let same = new.changingMetadata { metadata in
      for field in [\.finalizers, \.managedFields, \.ownerReferences] as [ObjectMeta.Field] {
        metadata[field] = old.metadata[field]
      }
    }
    return same == old
  }
}
