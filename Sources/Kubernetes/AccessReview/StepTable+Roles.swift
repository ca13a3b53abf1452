internal import APIMachinery
internal import Access
internal import Authorization
internal import Documents
internal import Primitives

/// The rows that change roles and bindings, or that bypass them.
extension StepTable {
  private var bindings: ResourceType { scope.isEmpty ? .clusterRoleBindings : .roleBindings }
  private var place: ByteString { scope.isEmpty ? "" : " in \(scope)" }

  /// The roles that a rule can single out. One without a name stands for a new role.
  private var listedRoles: [RoleName] {
    let local =
      scope.isEmpty ? [] : (roleNames[scope] ?? []) + [RoleName(namespace: scope, name: "")]
    return (names(of: "clusterroles") + ["cluster-admin"]).map { RoleName(name: $0) } + local
  }

  private var listedOrBoundRoles: [RoleName] {
    var seen: Set<RoleName> = []
    return ((grants[scope] ?? []).map(\.roleName) + listedRoles).filter { seen.insert($0).inserted }
  }

  mutating func holdAllRights(in namespace: ByteString) {
    scope = namespace
    let everything = Permission(
      verbs: ["*"], target: .init(namespace: scope, group: "*", resource: "*"))
    for grant in holders(of: everything).map(\.grant) {
      add(
        scope.isEmpty ? "admin" : "", "has all rights", .actor(grant.subject),
        by: [Evidence(grant: grant)])
    }
    if scope.isEmpty { bypassRoles() } else { implied(by: .clusterAdmin) }
    bindRoles(allowing: everything)
    useKeys(of: bindings)

    let listed = listedRoles
    for role in listedOrBoundRoles {
      let holds = Capability.role(role, in: scope)
      add("escalate", "puts all rights into \(role.title)", .rewrite(role), holds)
      guard access.roles[role]?["aggregationRule"] != nil else { continue }
      for source in listed where source.namespace.isEmpty {
        let text = "feeds all rights into \(role.title) from \(source.title)"
        add("aggregate", text, .rewrite(source), holds)
      }
    }
    for role in listed {
      // A new ClusterRole can be filled by aggregation, but a new Role must be replaced.
      let deletion = role.name.isEmpty && role.type.isNamespaced ? may(["delete"], .roles) : nil
      let text = "binds \(role.title)\(place) while it is empty, and then puts all rights into it"
      add("escalate", text, .rewrite(role), may(["create"], bindings), deletion)
    }
  }

  private mutating func bypassRoles() {
    let text = "adds itself to the next binding that an administrator writes, with a mutating"
    let policyBinding = may(["create"], .mutatingAdmissionPolicyBindings)
    add("admission", "\(text) webhook", may(["create"], .mutatingWebhookConfigurations))
    add("admission", "\(text) webhook", mayChangeExisting(.mutatingWebhookConfigurations))
    add("admission", "\(text) policy", may(["create"], .mutatingAdmissionPolicies), policyBinding)
    add("admission", "\(text) policy", mayChangeExisting(.mutatingAdmissionPolicies))

    let recover = Permission(
      verbs: ["recover"], target: .init(group: "keelson.dev", resource: "history"))
    add("recover", "brings back any past binding or token Secret", .permission(recover))
    if inventory.hasControlPlaneNode {
      add("node", "reads the cluster's keys on a control plane node", .kubelet)
    }
    for user in access.snapshotUsers where !user.isRoot {
      add("etcd", "saves a snapshot, which has the key of the cluster's CA", .etcdUser(user.name))
    }
  }

  mutating func hold(_ role: RoleName, in namespace: ByteString) {
    scope = namespace
    for grant in roleGrants[.role(role, in: scope)] ?? [] {
      implied(by: .actor(grant.subject), evidence: [Evidence(grant: grant)])
    }
    if hasBinders { bind(role) }
  }

  mutating func rewrite(_ role: RoleName) {
    scope = role.namespace
    let (type, named) = (role.type, [role.name])
    let creation = Capability.both(permission(["create"], type), permission(["escalate"], type))
    useKeys(of: type, named: role.name)
    guard hasBinders || scope.isEmpty else { return }
    if rules(of: role) == nil { return implied(by: creation) }
    implied(
      by: .both(
        permission(Self.changes, type, named: named), permission(["escalate"], type, named: named)))
    implied(by: creation, may(["delete"], type, named: named))
  }

  /// Adds the ways to give a permission to any identity by means of other rights.
  mutating func grant(_ permission: Permission) {
    implied(by: .allRights(in: scope))
    bindRoles(allowing: permission)
  }

  /// A subject that writes bindings or ClusterRoles may also pass on the rights that it holds.
  mutating func delegate(_ wanted: Permission) {
    scope = wanted.target.namespace
    grant(wanted)
    if !scope.isEmpty { implied(by: .delegation(wanted.scoped(to: ""))) }
    for held in holders(of: wanted, orClusterWide: true) {
      var writes = [permission(["create"], bindings)]
      if held.grant.namespace == scope {
        writes.append(permission(Self.changes, bindings, named: [held.grant.binding]))
      }
      if scope.isEmpty { writes.append(permission(Self.changes, .clusterRoles)) }
      let subject = held.grant.subject
      if writes.flatMap(\.rights).contains(where: {
        access.index.allows($0.request, to: subject.user())
      }) {
        add("delegate", "passes a right on to another identity", .actor(subject), by: [held])
      }
    }
  }

  static func mayBind(_ grant: RoleGrant) -> Bool {
    let rules = grant.rules ?? []
    let binds = rules.contains { rule in
      let escalates = rule.verbs.contains("escalate") && rule.resources != ["clusterroles"]
      return (escalates || rule.verbs.contains { $0 == "bind" || $0 == "*" })
        && rule.apiGroups.contains { $0 == BootstrapPolicy.group || $0 == "*" }
    }
    return binds && !rules.contains { $0.allows(AuthorizationAttributes("*", "*", apiGroup: "*")) }
  }

  /// Most namespaces have no such subject, and so need no rows that bind or escalate a Role.
  private var hasBinders: Bool { binderScopes.contains(scope) || binderScopes.contains("") }

  private mutating func bindRoles(allowing permission: Permission) {
    guard hasBinders else { return }
    let requests = permission.rights.map(\.request)
    for role in listedOrBoundRoles {
      if (rules(of: role) ?? []).contains(where: { requests.contains(where: $0.allows) }) {
        bind(role)
      }
    }
  }

  private mutating func bind(_ role: RoleName) {
    let text = "binds itself to \(role.title)\(place)"
    let bind = permission(["bind"], role.type, named: [role.name]).scoped(to: scope)
    add("bind", text, .both(bind, permission(["create"], bindings)))
    // The role of an existing binding cannot change, but its subjects can.
    let existing = (roleGrants[.role(role, in: scope)] ?? []).map(\.binding)
    add("bind", text, .both(bind, permission(Self.changes, bindings, named: existing)))
  }
}
