internal import KeelsonAPIMachinery
internal import KeelsonAccess
internal import KeelsonAuthorization
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The rows that change roles and bindings, or that bypass them.
extension StepTable {
  private var bindings: ResourceType { scope.isEmpty ? .clusterRoleBindings : .roleBindings }
  private var emptyBindings: [ByteString: RoleName] { access.emptyBindings[scope] ?? [:] }
  var place: ByteString { scope.isEmpty ? "" : " in \(scope)" }

  /// The roles that a rule can single out. One without a name stands for a new role.
  private var listedRoles: [RoleName] {
    let wide = (names(of: "clusterroles") + ["cluster-admin"]).map { RoleName(name: $0) }
    if scope.isEmpty { return wide }
    let named = names(of: "roles").map { RoleName(namespace: scope, name: $0) }
    return wide + (roleNames[scope] ?? []) + named.filter { rules(of: $0) == nil }
  }

  private var listedOrBoundRoles: [RoleName] {
    var seen: Set<RoleName> = []
    let held = (grants[scope] ?? []).map(\.roleName)
    let vacant = emptyBindings.sorted { $0.key < $1.key }.map(\.value)
    return (held + listedRoles + vacant).filter { seen.insert($0).inserted }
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

    for role in listedOrBoundRoles { fill(role, with: nil, .role(role, in: scope)) }
    for role in listedRoles { bindEmpty(role, toGive: nil) }
  }

  /// - Parameter right: one that the writer holds, or nil for all rights.
  mutating func fill(_ role: RoleName, with right: Right?, _ binding: Capability? = nil) {
    let all = role.namespace.isEmpty ? "all rights" : "all rights in \(role.namespace)"
    let text = "\(right.map { "the right to \($0.title)" } ?? all) into \(role.title)"
    add(right == nil ? "escalate" : "delegate", "puts \(text)", .rewrite(role, right), binding)
    for source in isAggregated(role) ? listedRoles : [] where source.namespace.isEmpty {
      add(
        right == nil ? "aggregate" : "delegate", "feeds \(text) from \(source.title)",
        .rewrite(source, right), binding)
    }
  }

  /// Binding a role without rules takes no rights beyond those to write the binding.
  mutating func bindEmpty(_ role: RoleName, toGive right: Right?) {
    let rights = right.map { "the right to \($0.title)" } ?? "all rights"
    let text = "binds \(role.title)\(place) while it is empty, and then fills it to give \(rights)"
    // With `escalate`, aggregation can fill a new ClusterRole. Other new roles must be replaced.
    let isReplaced = rules(of: role) == nil && (right != nil || role.type.isNamespaced)
    let deletion = isReplaced ? may(Self.deletions, role.type, named: [role.name]) : nil
    // An identity that may create bindings can pass that right to the writer instead.
    for write in bindingWrites(for: role).dropFirst(right == nil ? 0 : 1) {
      add(
        right == nil ? "escalate" : "delegate", text, .rewrite(role, right), .permission(write),
        deletion, gives: right, isBinding: true)
    }
    for old in bindingReplacements where right == nil {
      add(
        "escalate", text, .rewrite(role, nil), .permission(old.creation), deletion, old.deletion,
        isBinding: true)
    }
  }

  private mutating func bypassRoles() {
    let text = "adds itself to the next binding that an administrator writes, with a mutating"
    let policyBinding = may(["create"], .mutatingAdmissionPolicyBindings, named: nil)
    add("admission", "\(text) webhook", mayCreateNew(.mutatingWebhookConfigurations))
    add("admission", "\(text) webhook", mayChangeExisting(.mutatingWebhookConfigurations))
    add("admission", "\(text) policy", mayCreateNew(.mutatingAdmissionPolicies), policyBinding)
    add("admission", "\(text) policy", mayChangeExisting(.mutatingAdmissionPolicies))

    let recover = Permission(
      verbs: ["recover"], target: .init(group: "keelson.dev", resource: "history"))
    add("recover", "brings back any past binding or token Secret", .permission(recover))
    if inventory.hasControlPlaneNode {
      add("node", "reads the cluster's keys on a control plane node", .host)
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

  mutating func rewrite(_ role: RoleName, with right: Right?) {
    scope = role.namespace
    let (type, named) = (role.type, [role.name])
    useKeys(of: type, named: role.name)
    guard right != nil || hasBinders || scope.isEmpty else { return }
    let create = permission(["create"], type, named: named)
    let content = right?.permission ?? permission(["escalate"], type)
    if rules(of: role) == nil {
      implied(by: .both(content, create))
      // A right to escalate one name applies only once that role exists.
      let escalate = permission(["escalate"], type, named: named)
      guard right == nil, escalate != content else { return }
      let change = permission(Self.changes, type, named: named)
      return implied(by: .both(escalate, change), .permission(create))
    }
    if right == nil || !isAggregated(role) {
      let content = right?.permission ?? permission(["escalate"], type, named: named)
      implied(by: .both(content, permission(Self.changes, type, named: named)))
    }
    // A deleted role no longer gives the rights to create it again.
    implied(by: .both(content, create, without: role), may(Self.deletions, type, named: named))
  }

  static func mayBind(_ grant: RoleGrant) -> Bool {
    let binds = grant.rules?.contains { rule in
      let escalates = rule.verbs.contains("escalate") && rule.resources != ["clusterroles"]
      return (escalates || rule.verbs.contains { $0 == "bind" || $0 == "*" })
        && rule.apiGroups.contains { $0 == BootstrapPolicy.group || $0 == "*" }
    }
    return binds == true && !grant.hasAllRights
  }

  /// Most namespaces have no such subject, and so need no rows that bind or escalate a Role.
  private var hasBinders: Bool { binderScopes.contains(scope) || binderScopes.contains("") }

  mutating func bindRoles(allowing permission: Permission) {
    guard hasBinders else { return }
    let rights = permission.rights
    let requests = rights.map(\.request)
    for role in listedOrBoundRoles {
      let rules = rules(of: role) ?? []
      let match = rights.indices.first { index in
        guard rules.contains(where: { $0.allows(requests[index]) }) else { return false }
        guard rights[index].isNamedCreation else { return true }
        return Self.writes(creating: rights[index].target).contains { write in
          rules.contains { $0.allows(write.request) }
        }
      }
      if let match { bind(role, for: permission.verbs == ["*"] ? nil : rights[match]) }
    }
  }

  private mutating func bind(_ role: RoleName, for right: Right? = nil) {
    let bind = permission(["bind"], role.type, named: [role.name]).scoped(to: scope)
    for write in bindingWrites(for: role) {
      add("bind", "binds \(role.title)\(place)", .both(bind, write), gives: right, isBinding: true)
    }
    for old in bindingReplacements {
      add(
        "bind", "binds \(role.title)\(place)", .both(bind, old.creation, without: old.role),
        old.deletion, gives: right, isBinding: true)
    }
  }

  /// The permissions to replace each binding that a rule names, and the role that is then unbound.
  private var bindingReplacements: [(creation: Permission, deletion: Capability, role: RoleName?)] {
    names(of: bindings.plural).dropFirst().compactMap { name in
      let role = grants[scope]?.first { $0.binding == name }?.roleName
      guard role != nil || emptyBindings[name] != nil else { return nil }
      let creation = permission(["create"], bindings, named: [name])
      let others = role.flatMap { roleGrants[.role($0, in: scope)] }?.filter { $0.binding != name }
      let lost = others?.isEmpty == true ? role : nil
      return (creation, may(Self.deletions, bindings, named: [name]), lost)
    }
  }

  /// The role of an existing binding cannot change, but its subjects can.
  func bindingWrites(for role: RoleName) -> [Permission] {
    var existing = roleGrants[.role(role, in: scope)]?.map(\.binding) ?? []
    existing += emptyBindings.filter { $0.value == role }.keys.sorted()
    let change = existing.isEmpty ? [] : [permission(Self.changes, bindings, named: existing)]
    let free = names(of: bindings.plural).filter { name in
      if emptyBindings[name] != nil { return false }
      return name.isEmpty || grants[scope]?.contains { $0.binding == name } != true
    }
    return [permission(["create"], bindings, named: free)] + change
  }
}
