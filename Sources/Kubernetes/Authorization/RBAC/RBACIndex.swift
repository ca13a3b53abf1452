public import APIMachinery
internal import Documents
public import Primitives
internal import Requests
internal import Serialization

/// Who may do what, as stored roles and bindings say it.
///
/// Each subject leads to its bindings, and each binding to its role. So a decision looks at nothing else, and a change of one
/// object leaves the others as they are.
public struct RBACIndex: Authorizer, ObjectIndex {
  /// A role, or the place of one that bindings name and nobody has made.
  private struct Role: Sendable {
    var name: RoleName
    var exists = false
    /// The bindings that name it.
    var uses = 0
  }

  /// What a role is called; without a namespace it is a ClusterRole.
  struct RoleName: Hashable, Sendable {
    var namespace: ExactString
    var name: ExactString
  }

  /// What a role allows.
  private struct Permissions: Sendable {
    let rules: [PolicyRule]
    /// The usual verbs of the rules about objects, and of those about other paths. Most roles are passed over by them.
    let objectVerbs: VerbSet
    let pathVerbs: VerbSet

    static let none = Permissions([])

    init(_ rules: [PolicyRule]) {
      self.rules = rules
      func verbs(_ things: KeyPath<PolicyRule, [String]>) -> VerbSet {
        rules.reduce([]) { $1[keyPath: things].isEmpty ? $0 : $0.union($1.commonVerbs) }
      }
      objectVerbs = verbs(\.resources)
      pathVerbs = verbs(\.nonResourceURLs)
    }
  }

  /// The places of a binding and of its role.
  private struct Grant: Sendable {
    var binding: Int
    var role: Int
  }

  /// What a subject has.
  private struct Grants: Sendable {
    var everywhere: [Grant] = []
    var inNamespaces: [ExactString: [Grant]] = [:]

    var isEmpty: Bool { everywhere.isEmpty && inNamespaces.isEmpty }
  }

  private var roles = SlotList<Role>()
  private var roleSlots: [RoleName: Int] = [:]
  /// By the places of their roles.
  private var permissions: [Permissions] = []
  private var bindings = SlotList<RoleBinding>()
  private var bindingSlots: [Bytes: Int] = [:]
  private var users: [ExactString: Grants] = [:]
  private var groups: [ExactString: Grants] = [:]

  /// Nobody may do anything, but for administrators.
  public init() {}

  // MARK: What is stored

  private static let clusterRoles = ResourceType.builtIn("clusterroles")
  private static let clusterRoleBindings = ResourceType.builtIn("clusterrolebindings")
  private static let namespacedRoles = ResourceType.builtIn("roles")
  private static let namespacedBindings = ResourceType.builtIn("rolebindings")

  /// The types whose objects are followed.
  public static let types = [
    clusterRoles, namespacedRoles, clusterRoleBindings, namespacedBindings,
  ]

  /// Takes note of what lies at a key; nil: nothing does any more. Keys of other objects are passed over.
  public mutating func update(_ key: Bytes, _ value: Bytes?) {
    for type in Self.types {
      guard let identity = type.identity(ofKey: key) else { continue }
      // What cannot be read grants nothing.
      let object = value.flatMap { StoredValue($0).object }
      if type.plural.hasSuffix("bindings") {
        removeBinding(key)
        if let object { add(RoleBinding(object, identity), key) }
      } else {
        let name = RoleName(
          namespace: ExactString(identity.namespace ?? ""), name: ExactString(identity.name))
        set(name, object.map(PolicyRule.all))
      }
      return
    }
  }

  private mutating func set(_ name: RoleName, _ rules: [PolicyRule]?) {
    let slot = slot(of: name)
    roles[slot].exists = rules != nil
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

  /// Lets go of a role that is not there, and that nobody names.
  private mutating func removeIfUnused(_ slot: Int) {
    if roles[slot].uses > 0 || roles[slot].exists { return }
    roleSlots[roles[slot].name] = nil
    roles.remove(slot)
  }

  private mutating func add(_ new: RoleBinding, _ key: Bytes) {
    var binding = new
    binding.role = slot(of: binding.roleName)
    roles[binding.role].uses += 1
    let slot = bindings.insert(binding)
    bindingSlots[key] = slot
    let grant = Grant(binding: slot, role: binding.role)
    for subject in binding.distinctSubjects {
      func add(_ grants: inout Grants) {
        if binding.namespace.text.isEmpty {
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
    for subject in binding.distinctSubjects {
      func remove(_ all: inout [ExactString: Grants]) {
        if binding.namespace.text.isEmpty {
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

  // MARK: Decisions

  /// Goes through the bindings of a requester, those of the whole cluster first, until `body` answers false. One that names
  /// several of the requester's names comes as often.
  private func visit(
    _ user: UserInfo, in namespace: String, _ body: (Grant) -> Bool
  ) {
    let userName = ExactString(user.name)
    if !(users[userName]?.everywhere.allSatisfy(body) ?? true) { return }
    for group in user.groups {
      if !(groups[ExactString(group)]?.everywhere.allSatisfy(body) ?? true) { return }
    }
    if namespace.isEmpty { return }
    let scope = ExactString(namespace)
    if !(users[userName]?.inNamespaces[scope]?.allSatisfy(body) ?? true) { return }
    for group in user.groups {
      if !(groups[ExactString(group)]?.inNamespaces[scope]?.allSatisfy(body) ?? true) { return }
    }
  }

  /// Cost: some hundred nanoseconds for a requester with few bindings, and no allocation.
  public func allows(_ request: AuthorizationAttributes, to user: UserInfo) -> Bool {
    if user.isAdministrator { return true }
    // In any order, so that each name is looked up once.
    let namespace = request.namespace.isEmpty ? nil : ExactString(request.namespace)
    return allows(request, users[ExactString(user.name)], in: namespace)
      || user.groups.contains { allows(request, groups[ExactString($0)], in: namespace) }
  }

  /// - Parameter grants: what one of the requester's names has; nil: nothing.
  private func allows(
    _ request: AuthorizationAttributes, _ grants: Grants?, in namespace: ExactString?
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
  ) -> String {
    if user.isAdministrator { return "" }
    if let reason = reasons(for: request, of: user).first { return reason }
    let resolutionError = resolutionError(of: user, in: request.namespace)
    return resolutionError.isEmpty ? "" : "RBAC: \(resolutionError)"
  }

  /// Each binding that allows a request, in words.
  func reasons(for request: AuthorizationAttributes, of user: UserInfo) -> [String] {
    grants(of: user, in: request.namespace).filter { allows(request, role: $0.role) }.map {
      "RBAC: allowed by " + bindings[$0.binding].description(for: user)
    }
  }

  /// The bindings of a requester, in words, with the rules of their roles; nil where a role is not there.
  func grantedRules(
    for user: UserInfo, in namespace: String
  ) -> [(binding: String, rules: [PolicyRule]?)] {
    grants(of: user, in: namespace).map {
      (
        bindings[$0.binding].description(for: user),
        roles[$0.role].exists ? permissions[$0.role].rules : nil
      )
    }
  }

  /// The bindings of a requester, each once.
  private func grants(of user: UserInfo, in namespace: String) -> [Grant] {
    var grants: [Grant] = []
    var seen: Set<Int> = []
    visit(user, in: namespace) { grant in
      if seen.insert(grant.binding).inserted { grants.append(grant) }
      return true
    }
    return grants
  }

  /// Which roles bindings name that are not there; empty if all are.
  private func resolutionError(of user: UserInfo, in namespace: String) -> String {
    var missing: [String] = []
    for grant in grants(of: user, in: namespace) {
      let role = roles[grant.role]
      if role.exists { continue }
      let kind = role.name.namespace.text.isEmpty ? "clusterrole" : "role"
      let text =
        "\(kind).\(Self.clusterRoles.group) \(GoText.quoted(role.name.name.text)) not found"
      if !missing.contains(text) { missing.append(text) }
    }
    return missing.count > 1 ? "[\(missing.joined(separator: ", "))]" : missing.first ?? ""
  }

  public func rules(
    for user: UserInfo, in namespace: String
  ) -> (rules: [PolicyRule], resolutionError: String) {
    let grants = grants(of: user, in: namespace).sorted { $0.binding < $1.binding }
    return (grants.flatMap { permissions[$0.role].rules }, resolutionError(of: user, in: namespace))
  }

  public func rules(ofRole name: String, in namespace: String) -> [PolicyRule]? {
    let slot = roleSlots[RoleName(namespace: ExactString(namespace), name: ExactString(name))]
    return slot.flatMap { roles[$0].exists ? permissions[$0].rules : nil }
  }
}
