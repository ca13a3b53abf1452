internal import KeelsonAPIMachinery
internal import KeelsonAccess
internal import KeelsonAuthorization
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The ways to obtain each capability. Each call of `add` is a row: a step with its preconditions.
///
/// Source: https://kubernetes.io/docs/concepts/security/rbac-good-practices. Applies and rollbacks
/// need no rows, because each of their objects is authorized as a request of its own.
struct StepTable {
  static let reads = ["get", "list", "watch"]
  /// A field selector narrows the deletion of a collection to one object.
  static let deletions: [ByteString] = ["delete", "deletecollection"]
  static let changes = ["update", "patch"]

  let access: ClusterAccess
  let inventory: ClusterInventory
  /// The grants, by the namespace of their binding.
  let grants: [ByteString: [RoleGrant]]
  let namespaces: [ByteString]
  /// The namespace that the current rows are about; empty for the cluster.
  var scope = ""
  /// Whether kubelets have chains of their own. In a check, those would hide the chains that start
  /// with a grant to their group, because only the shortest one is reported.
  var startsFromKubelets = false
  /// The names to which rules restrict a resource, by the role's namespace and the resource.
  private var ruleNames: [[ByteString]: Set<ByteString>] = [:]
  private(set) var roleNames: [ByteString: [RoleName]] = [:]
  /// The grants, by the capability to hold their role.
  let roleGrants: [Capability: [RoleGrant]]
  /// The namespaces in which a subject without all rights may bind roles, or escalate Roles.
  let binderScopes: Set<ByteString>
  /// The grants through whose role an identity might receive a right, by their namespace.
  private(set) var editableGrants: [ByteString: [RoleGrant]] = [:]
  private(set) var hasConstrainedImpersonation = false
  private var knownHolders: [Permission: [Evidence]] = [:]
  /// The index of the first right that each ClusterRole allows, which is alike in all namespaces.
  private var knownMatches: [Permission: [ByteString: Int]] = [:]
  var knownSources: [Permission: [Evidence]] = [:]
  private var steps: [Step] = []

  /// - Parameter all: the index's `allGrants`, if the caller has them.
  init(_ access: ClusterAccess, _ inventory: ClusterInventory, grants all: [RoleGrant]? = nil) {
    (self.access, self.inventory) = (access, inventory)
    let all = all ?? access.index.allGrants
    grants = Dictionary(grouping: all, by: \.namespace)
    roleGrants = Dictionary(grouping: all) { .role($0.roleName, in: $0.namespace) }
    namespaces = Set(inventory.levels.keys).union(grants.keys).subtracting([""]).sorted()
    binderScopes = Set(all.filter(Self.mayBind).map(\.namespace))
    for role in access.roleNames {
      roleNames[role.namespace, default: []].append(role)
      for rule in rules(of: role) ?? [] {
        for resource in rule.resources where !rule.resourceNames.isEmpty {
          let pattern = resource.hasPrefix("*") ? "*" : resource
          ruleNames[[role.namespace, pattern], default: []].formUnion(rule.resourceNames)
        }
        let isConstrained = rule.verbs.contains { $0.hasPrefix("impersonate-on:") }
        if isConstrained { hasConstrainedImpersonation = true }
      }
    }
    editableGrants = Dictionary(grouping: all.filter { isEditable($0) }, by: \.namespace)
  }

  mutating func steps(to capability: Capability) -> [Step] {
    (steps, scope) = ([], "")
    switch capability {
    case .subject(let subject): become(subject)
    case .actor(let subject): act(as: subject)
    case .member(let subject, let group): impersonate(subject, in: group)
    case .etcdUser: break
    case .permission(let permission): hold(permission)
    case .result(let permission): achieve(permission)
    case .both(let first, let second, let role, let lost):
      hold(first, through: role, and: second, without: lost)
    case .impersonation(let group): impersonate(group)
    case .delegation(let permission): delegate(permission)
    case .allRights(let namespace): holdAllRights(in: namespace)
    case .role(let role, let namespace): hold(role, in: namespace)
    case .rewrite(let role, let right): rewrite(role, with: right)
    case .rule(let right, let role): fill(role, with: right)
    case .pods(let namespace): startPods(in: namespace)
    case .secrets(let name, let namespace): readSecrets(named: name, in: namespace)
    case .certificates(let signer): obtainCertificate(from: signer)
    case .kubelet: becomeKubelet()
    case .host: escapeToNode()
    }
    return steps
  }

  mutating func add(
    _ technique: ByteString, _ text: ByteString, _ needs: Capability?...,
    by evidence: [Evidence] = [], gives: Right? = nil, isBinding: Bool = false
  ) {
    steps.append(
      Step(
        technique: technique, text: text, needs: needs.compactMap(\.self), evidence: evidence,
        gives: gives, isBinding: isBinding))
  }

  /// Adds a row that takes no action: the capability follows from the preconditions.
  mutating func implied(by needs: Capability?..., evidence: [Evidence] = []) {
    steps.append(Step(needs: needs.compactMap(\.self), evidence: evidence))
  }

  // MARK: Permissions

  private mutating func hold(_ permission: Permission) {
    if permission.names.isEmpty { return }
    scope = permission.target.namespace
    // An impersonated identity cannot impersonate, but it can pass that right on.
    let impersonates = permission.verbs == ["impersonate"]
    let edits = impersonates ? sources(of: permission).filter { $0.edit != nil } : []
    for held in holders(of: permission) + edits {
      let holder = held.grant.subject
      implied(by: impersonates ? .subject(holder) : .actor(holder), held.edit, evidence: [held])
    }
    if !scope.isEmpty { implied(by: .permission(permission.scoped(to: ""))) }
    if impersonates { return implied(by: .delegation(permission)) }
    implied(by: .allRights(in: scope))
    bindRoles(allowing: permission)

    // Constrained impersonation gives only those rights of its target that it names.
    for held in hasConstrainedImpersonation ? holders(of: permission, orClusterWide: true) : [] {
      let (target, verb) = (held.grant.subject, held.right?.verb ?? "")
      if verb.hasPrefix("impersonate") || target == .administrators { continue }
      let mode = target.account == nil ? "user-info" : "serviceaccount"
      var action = permission
      action.verbs = permission.verbs.map { "impersonate-on:\(mode):\($0)" }
      add(
        "impersonate", "impersonates \(target.title) for \(held.text)",
        .both(impersonation(of: target, mode), action), gives: held.right)
    }

    guard ["create", "update"].contains(permission.verbs[0]), let type = permission.type
    else { return }
    if permission.verbs == ["create"], type.isA(.certificateSigningRequests) {
      // NodeRestriction limits only the requests to the signers for kubelets.
      let right = Right(verb: "create", target: permission.target)
      add("node", "requests certificates as a kubelet", .kubelet, gives: right)
    }
    for name in permission.names { useKeys(of: type, named: name) }
  }

  /// Returns the grants in the permission's own namespace that allow it.
  mutating func holders(of permission: Permission, orClusterWide: Bool = false) -> [Evidence] {
    if orClusterWide, !permission.target.namespace.isEmpty {
      return holders(of: permission) + holders(of: permission.scoped(to: ""))
    }
    let candidates = grants[permission.target.namespace] ?? []
    // Most namespaces have so few grants that checking them again costs less than a cache entry.
    let isCached = candidates.count > 16
    if isCached, let known = knownHolders[permission] { return known }
    let (rights, shape) = (permission.rights, permission.scoped(to: ""))
    let requests = rights.map(\.request)
    var matches = knownMatches.removeValue(forKey: shape) ?? [:]
    let found = candidates.compactMap { grant -> Evidence? in
      let known = grant.isClusterRole ? matches[grant.role] : nil
      let match = known ?? requests.firstIndex { grant.rule(allowing: $0) != nil } ?? rights.count
      if grant.isClusterRole, known == nil { matches[grant.role] = match }
      return match < rights.count ? Evidence(grant: grant, right: rights[match]) : nil
    }.filter { held in
      guard let right = held.right, right.isNamedCreation else { return true }
      let user = held.grant.subject.user()
      return Self.writes(creating: right.target).contains {
        access.index.allows($0.request, to: user)
      }
    }
    knownMatches[shape] = matches
    if isCached { knownHolders[permission] = found }
    return found
  }

  /// Returns the writes that create a missing object. Unlike a POST, they name it.
  static func writes(creating target: Right.Target) -> [Right] {
    let verbs = target.group == BootstrapPolicy.group ? changes : ["patch"]
    return verbs.map { Right(verb: $0, target: target) }
  }

  /// Adds the etcd users who can read all selected objects, or write one, without RBAC or admission.
  mutating func useKeys(of type: ResourceType, named name: ByteString = "", isRead: Bool = false) {
    guard access.etcd?.isEnabled == true else { return }
    let needsAll = isRead || type.isNamespaced && scope.isEmpty
    let keys = access.keys(of: type, named: name, in: scope)
    for user in access.etcdUsers(of: keys, isRead: isRead, needsAll: needsAll) {
      add("etcd", "uses its etcd permission to \(user.rule)", .etcdUser(user.name))
    }
  }

  // MARK: Preconditions

  func isAggregated(_ role: RoleName) -> Bool { access.roles[role]?["aggregationRule"] != nil }

  func rules(of role: RoleName) -> [PolicyRule]? {
    access.index.rules(ofRole: role.name, in: role.namespace)
  }

  /// Returns the empty name, and those that rules list for a resource and that are `among` some.
  /// All other names are alike, so most objects share one permission.
  func names(
    of resource: ByteString, among candidates: [ByteString]? = nil, in namespace: ByteString? = nil
  ) -> [ByteString] {
    let scope = namespace ?? scope
    if candidates == [] || candidates == [""] { return candidates ?? [] }
    let listed = [["", resource], ["", "*"], [scope, resource], [scope, "*"]].compactMap {
      ruleNames[$0]
    }
    let names = candidates?.filter { name in listed.contains { $0.contains(name) } }
    return [""] + (names ?? Set(listed.joined()).sorted())
  }

  /// Returns the permission for one of the named objects. Nil stands for any name.
  func permission(
    _ verbs: [ByteString], _ type: ResourceType, _ subresource: ByteString = "",
    named: [ByteString]? = [""]
  ) -> Permission {
    let resource = subresource.isEmpty ? type.plural : "\(type.plural)/\(subresource)"
    let target = Right.Target(
      namespace: type.isNamespaced ? scope : "", group: type.group, resource: resource)
    return Permission(verbs: verbs, target: target, names: names(of: resource, among: named))
  }

  func may(
    _ verbs: [ByteString], _ type: ResourceType, _ subresource: ByteString = "",
    named: [ByteString]? = [""]
  ) -> Capability {
    .permission(permission(verbs, type, subresource, named: named))
  }

  func mayCreateNew(_ type: ResourceType) -> Capability {
    let taken = inventory.names(of: type, in: scope)
    let free = names(of: type.plural).filter { $0.isEmpty || !taken.contains($0) }
    return may(["create"], type, named: free)
  }

  func mayChangeExisting(_ type: ResourceType) -> Capability {
    let existing = inventory.names(of: type, in: scope)
    // An object that is only assumed may have any name.
    return may(Self.changes, type, named: existing.contains("") ? nil : existing)
  }
}
