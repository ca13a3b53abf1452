public import KeelsonAPIMachinery
package import KeelsonDocuments
public import KeelsonPrimitives
internal import KeelsonRequests
internal import KeelsonSerialization

/// The RBAC authorizer, over an index of the stored roles and bindings.
///
/// Subjects map to bindings and bindings to roles, so a decision visits only the user's own bindings, and a change to
/// one object updates only its own entries.
public struct RBACIndex: Authorizer, ObjectIndex {
  /// A role, or a placeholder for a missing role that bindings refer to.
  private struct Role: Sendable {
    var name: RoleName
    var exists = false
    /// The number of bindings that refer to the role.
    var uses = 0
    var change = Change()
  }

  /// Identifies an update of the index.
  package struct Change: Comparable, Sendable {
    package fileprivate(set) var revision = Revision.zero
    /// Tells apart the updates of one revision.
    fileprivate var number = 0

    package static func < (left: Change, right: Change) -> Bool {
      (left.revision, left.number) < (right.revision, right.number)
    }
  }

  /// Identifies a role. The namespace is empty for a ClusterRole.
  package struct RoleName: Hashable, Sendable {
    package var namespace: ByteString
    package var name: ByteString

    package init(namespace: ByteString = "", name: ByteString) {
      (self.namespace, self.name) = (namespace, name)
    }
  }

  private struct Permissions: Sendable {
    let rules: [PolicyRule]
    /// Bit sets of the standard verbs in the role's resource and non-resource rules, to skip most roles quickly.
    let objectVerbs: VerbSet
    let pathVerbs: VerbSet
    let namesListVisible: Bool

    static let none = Permissions([])

    init(_ rules: [PolicyRule]) {
      self.rules = rules
      func verbs(_ things: KeyPath<PolicyRule, [ByteString]>) -> VerbSet {
        rules.reduce([]) { $1[keyPath: things].isEmpty ? $0 : $0.union($1.commonVerbs) }
      }
      objectVerbs = verbs(\.resources)
      pathVerbs = verbs(\.nonResourceURLs)
      namesListVisible = rules.contains(where: \.namesListVisible)
    }
  }

  /// The indices of a binding and of its role in their `SlotList`s.
  private struct Grant: Sendable {
    var binding: Int
    var role: Int
  }

  /// The bindings of one subject.
  private struct Grants: Sendable {
    var everywhere: [Grant] = []
    var inNamespaces: [ByteString: [Grant]] = [:]

    var isEmpty: Bool { everywhere.isEmpty && inNamespaces.isEmpty }
  }

  private var roles = SlotList<Role>()
  private var roleSlots: [RoleName: Int] = [:]
  /// The permissions of each role, by the role's index in its `SlotList`.
  private var permissions: [Permissions] = []
  private var bindings = SlotList<RoleBinding>()
  private var bindingSlots: [Bytes: Int] = [:]
  private var users: [ByteString: Grants] = [:]
  private var groups: [ByteString: Grants] = [:]
  private var change = Change()
  /// When a binding of each user or group was last removed or replaced, if after `horizon`.
  private var removals: [ByteString: Change] = [:]
  private var horizon = Change()

  /// The number of subjects in `removals` at which `horizon` replaces them.
  private static let removalsMax = 100_000

  public init() {}

  // MARK: Updates

  public static let types: [ResourceType] = [
    .clusterRoles, .roles, .clusterRoleBindings, .roleBindings,
  ]

  public mutating func willUpdate(at revision: Revision) {
    change = Change(revision: revision, number: change.number + 1)
  }

  public mutating func didLoad(at revision: Revision) {
    horizon = Change(revision: revision, number: change.number + 1)
  }

  public mutating func update(_ key: Bytes, _ value: Bytes?) {
    // An object that cannot be decoded grants nothing.
    update(key, object: value.flatMap { StoredValue($0).object })
  }

  package mutating func update(_ key: Bytes, object: @autoclosure () -> Value?) {
    for type in Self.types {
      guard let identity = type.identity(ofKey: key) else { continue }
      let object = object()
      if type.plural.hasSuffix("bindings") {
        removeBinding(key)
        if let object { add(RoleBinding(object, identity), key) }
      } else {
        let name = RoleName(
          namespace: identity.namespace ?? "", name: identity.name)
        set(name, object.map(PolicyRule.all))
      }
      return
    }
  }

  private mutating func set(_ name: RoleName, _ rules: [PolicyRule]?) {
    let slot = slot(of: name)
    roles[slot].exists = rules != nil
    roles[slot].change = change
    permissions[slot] = rules.map(Permissions.init) ?? .none
    removeIfUnused(slot)
  }

  private mutating func slot(of name: RoleName) -> Int {
    if let slot = roleSlots[name] { return slot }
    let slot = roles.insert(Role(name: name))
    if slot == permissions.count { permissions.append(.none) }
    roleSlots[name] = slot
    return slot
  }

  /// Frees the slot of a role that neither exists nor is referenced by a binding.
  private mutating func removeIfUnused(_ slot: Int) {
    if roles[slot].uses > 0 || roles[slot].exists { return }
    roleSlots[roles[slot].name] = nil
    roles.remove(slot)
  }

  private mutating func add(_ new: RoleBinding, _ key: Bytes) {
    var binding = new
    binding.role = slot(of: binding.roleName)
    binding.change = change
    roles[binding.role].uses += 1
    let slot = bindings.insert(binding)
    bindingSlots[key] = slot
    let grant = Grant(binding: slot, role: binding.role)
    for subject in binding.distinctSubjects {
      func add(_ grants: inout Grants) {
        if binding.namespace.isEmpty {
          grants.everywhere.append(grant)
        } else {
          grants.inNamespaces[binding.namespace, default: []].append(grant)
        }
      }
      if subject.isGroup {
        add(&groups[subject.name, default: Grants()])
      } else {
        add(&users[subject.name, default: Grants()])
      }
    }
  }

  private mutating func removeBinding(_ key: Bytes) {
    guard let slot = bindingSlots.removeValue(forKey: key) else { return }
    let binding = bindings[slot]
    bindings.remove(slot)
    if removals.count >= Self.removalsMax { (removals, horizon) = ([:], change) }
    for subject in binding.distinctSubjects {
      removals[subject.name] = change
      func remove(_ all: inout [ByteString: Grants]) {
        if binding.namespace.isEmpty {
          all[subject.name]?.everywhere.removeAll { $0.binding == slot }
        } else {
          all[subject.name]?.inNamespaces[binding.namespace]?.removeAll { $0.binding == slot }
          if all[subject.name]?.inNamespaces[binding.namespace]?.isEmpty ?? false {
            all[subject.name]?.inNamespaces[binding.namespace] = nil
          }
        }
        if all[subject.name]?.isEmpty ?? false { all[subject.name] = nil }
      }
      if subject.isGroup { remove(&groups) } else { remove(&users) }
    }
    roles[binding.role].uses -= 1
    removeIfUnused(binding.role)
  }

  /// What each binding gives to each of its subjects, ordered by subject and binding.
  package var allGrants: [RoleGrant] {
    let grants = bindingSlots.values.flatMap { slot in
      let binding = bindings[slot]
      return binding.distinctSubjects.map {
        RoleGrant(
          subject: AccessSubject($0.name, isGroup: $0.isGroup), binding: binding.name,
          namespace: binding.namespace, role: binding.roleName.name,
          isClusterRole: binding.roleName.namespace.isEmpty,
          rules: roles[binding.role].exists ? permissions[binding.role].rules : nil)
      }
    }
    return grants.sorted {
      ($0.subject, $0.namespace, $0.binding) < ($1.subject, $1.namespace, $1.binding)
    }
  }

  // MARK: Filtered lists

  /// Whether a request can be filtered, and a ClusterRoleBinding gives the user the verb `list-visible` for it, by name.
  package func mayFilter(_ request: AuthorizationAttributes, for user: UserInfo) -> Bool {
    func optsIn(_ grants: Grants?) -> Bool {
      grants?.everywhere.contains { grant in
        let role = permissions[grant.role]
        return role.namesListVisible
          && role.rules.contains { $0.namesListVisible && $0.allows(request.listVisible) }
      } ?? false
    }
    let hasVerb =
      optsIn(users[user.name])
      || user.groups.contains { optsIn(groups[$0]) } && Visibility.followsGroups(of: user)
    return hasVerb && !request.selectsPodsByNode
  }

  /// Returns the last change of the user's bindings and their roles. Cost: linear in those bindings.
  package func lastChange(for user: UserInfo) -> Change {
    var last = ([user.name] + user.groups).reduce(horizon) { max($0, removals[$1] ?? $0) }
    for subject in subjects(of: user) {
      for grant in subject.everywhere + subject.inNamespaces.values.joined() {
        last = max(last, lastChange(of: grant))
      }
    }
    return last
  }

  /// Returns since when one of the user's bindings has allowed a request without a break.
  package func lastChange(allowing request: AuthorizationAttributes, for user: UserInfo) -> Change {
    grants(of: user, in: request.namespace).filter { allows(request, role: $0.role) }
      .map(lastChange(of:)).min() ?? Change()
  }

  private func lastChange(of grant: Grant) -> Change {
    max(bindings[grant.binding].change, roles[grant.role].change)
  }

  /// Returns the namespaces in which RBAC may allow a request that it denies cluster-wide.
  package func candidateNamespaces(
    for request: AuthorizationAttributes, of user: UserInfo
  ) -> Set<ByteString> {
    let subjects = subjects(of: user)
    let bound = Set(subjects.flatMap(\.inNamespaces.keys))
    guard request.isForNamespaces else { return bound }
    // A ClusterRole can name the Namespaces that the user may get.
    let rules = subjects.flatMap(\.everywhere).flatMap { permissions[$0.role].rules }
    return bound.union(
      rules.flatMap { rule in rule.resourceNames.filter { rule.allows(request.narrowed(to: $0)) } })
  }

  private func subjects(of user: UserInfo) -> [Grants] {
    ([users[user.name]] + user.groups.map { groups[$0] }).compactMap(\.self)
  }

  // MARK: Decisions

  /// Whether a role of the user allows the request. Cost: a few hundred nanoseconds for few bindings; no allocation.
  public func allows(_ request: AuthorizationAttributes, to user: UserInfo) -> Bool {
    if user.isAdministrator { return true }
    // Order does not matter here, so each subject is looked up only once.
    let namespace = request.namespace.isEmpty ? nil : request.namespace
    return allows(request, users[user.name], in: namespace)
      || user.groups.contains { allows(request, groups[$0], in: namespace) }
  }

  private func allows(
    _ request: AuthorizationAttributes, _ grants: Grants?, in namespace: ByteString?
  ) -> Bool {
    guard let grants else { return false }
    func isEnough(_ grant: Grant) -> Bool { allows(request, role: grant.role) }
    if grants.everywhere.contains(where: isEnough) { return true }
    guard let namespace, !grants.inNamespaces.isEmpty else { return false }
    return grants.inNamespaces[namespace]?.contains(where: isEnough) ?? false
  }

  private func allows(_ request: AuthorizationAttributes, role: Int) -> Bool {
    let verbs = request.path == nil ? permissions[role].objectVerbs : permissions[role].pathVerbs
    return verbs.isSuperset(of: request.commonVerb)
      && permissions[role].rules.contains { $0.allows(request) }
  }

  public func reason(
    for request: AuthorizationAttributes, of user: UserInfo
  ) -> ByteString {
    if user.isAdministrator { return "" }
    if let reason = reasons(for: request, of: user).first { return reason }
    let resolutionError = resolutionError(of: user, in: request.namespace)
    return resolutionError.isEmpty ? "" : "RBAC: \(resolutionError)"
  }

  /// Describes each binding that allows the request.
  func reasons(for request: AuthorizationAttributes, of user: UserInfo) -> [ByteString] {
    grants(of: user, in: request.namespace).filter { allows(request, role: $0.role) }.map {
      "RBAC: allowed by " + bindings[$0.binding].description(for: user)
    }
  }

  /// Returns a description of each of the user's bindings with its role's rules, which are nil if the role is missing.
  func grantedRules(
    for user: UserInfo, in namespace: ByteString
  ) -> [(binding: ByteString, rules: [PolicyRule]?)] {
    grants(of: user, in: namespace).map {
      (
        bindings[$0.binding].description(for: user),
        roles[$0.role].exists ? permissions[$0.role].rules : nil
      )
    }
  }

  /// Returns the user's bindings without duplicates, cluster-wide ones first.
  private func grants(of user: UserInfo, in namespace: ByteString) -> [Grant] {
    let subjects = subjects(of: user)
    let lists = subjects.map(\.everywhere) + subjects.compactMap { $0.inNamespaces[namespace] }
    var seen: Set<Int> = []
    return lists.joined().filter { seen.insert($0.binding).inserted }
  }

  /// Names the missing roles that the user's bindings refer to; empty if there are none.
  private func resolutionError(of user: UserInfo, in namespace: ByteString) -> ByteString {
    var missing: [ByteString] = []
    var seen: Set<Int> = []
    for grant in grants(of: user, in: namespace) {
      let role = roles[grant.role]
      if role.exists || !seen.insert(grant.role).inserted { continue }
      let kind = role.name.namespace.isEmpty ? "clusterrole" : "role"
      missing.append("\(kind).\(BootstrapPolicy.group) \(GoText.quoted(role.name.name)) not found")
    }
    return missing.aggregated
  }

  public func rules(
    for user: UserInfo, in namespace: ByteString
  ) -> (rules: [PolicyRule], resolutionError: ByteString) {
    let grants = grants(of: user, in: namespace).sorted { $0.binding < $1.binding }
    // Each role counts once, because many bindings would otherwise multiply its rules.
    var seen: Set<Int> = []
    let roles = grants.map(\.role).filter { seen.insert($0).inserted }
    return (roles.flatMap { permissions[$0].rules }, resolutionError(of: user, in: namespace))
  }

  public func rules(ofRole name: ByteString, in namespace: ByteString) -> [PolicyRule]? {
    let slot = roleSlots[RoleName(namespace: namespace, name: name)]
    return slot.flatMap { roles[$0].exists ? permissions[$0].rules : nil }
  }
}
