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
    var isThere = false
    /// The bindings that name it.
    var uses = 0
  }

  /// What a role is called; without a namespace it is a ClusterRole.
  struct RoleName: Hashable, Sendable {
    var namespace: ExactText
    var name: ExactText
  }

  /// What a role allows.
  private struct Rights: Sendable {
    let rules: [PolicyRule]
    /// The usual verbs of the rules about objects, and of those about other paths. Most roles are passed over by them.
    let objectVerbs: VerbSet
    let pathVerbs: VerbSet

    static let none = Rights([])

    init(_ rules: [PolicyRule]) {
      self.rules = rules
      func verbs(_ things: KeyPath<PolicyRule, [String]>) -> VerbSet {
        rules.reduce([]) { $1[keyPath: things].isEmpty ? $0 : $0.union($1.usualVerbs) }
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
    var inNamespaces: [ExactText: [Grant]] = [:]

    var isEmpty: Bool { everywhere.isEmpty && inNamespaces.isEmpty }
  }

  private var roles = SlotList<Role>()
  private var rolePlaces: [RoleName: Int] = [:]
  /// By the places of their roles.
  private var rights: [Rights] = []
  private var bindings = SlotList<RoleBinding>()
  private var bindingPlaces: [Bytes: Int] = [:]
  private var users: [ExactText: Grants] = [:]
  private var groups: [ExactText: Grants] = [:]

  /// Nobody may do anything, but for administrators.
  public init() {}

  // MARK: What is stored

  private static let clusterRoles = ResourceType.known("clusterroles")
  private static let clusterRoleBindings = ResourceType.known("clusterrolebindings")
  private static let namespacedRoles = ResourceType.known("roles")
  private static let namespacedBindings = ResourceType.known("rolebindings")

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
          namespace: ExactText(identity.namespace ?? ""), name: ExactText(identity.name))
        set(name, object.map(PolicyRule.all))
      }
      return
    }
  }

  private mutating func set(_ name: RoleName, _ rules: [PolicyRule]?) {
    let place = place(of: name)
    roles[place].isThere = rules != nil
    rights[place] = rules.map(Rights.init) ?? .none
    forget(place)
  }

  private mutating func place(of name: RoleName) -> Int {
    if let place = rolePlaces[name] { return place }
    let place = roles.insert(Role(name: name))
    if place == rights.count { rights.append(.none) }
    rolePlaces[name] = place
    return place
  }

  /// Lets go of a role that is not there, and that nobody names.
  private mutating func forget(_ place: Int) {
    if roles[place].uses > 0 || roles[place].isThere { return }
    rolePlaces[roles[place].name] = nil
    roles.remove(place)
  }

  private mutating func add(_ new: RoleBinding, _ key: Bytes) {
    var binding = new
    binding.role = place(of: binding.roleName)
    roles[binding.role].uses += 1
    let place = bindings.insert(binding)
    bindingPlaces[key] = place
    let grant = Grant(binding: place, role: binding.role)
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
    guard let place = bindingPlaces.removeValue(forKey: key) else { return }
    let binding = bindings[place]
    bindings.remove(place)
    for subject in binding.distinctSubjects {
      func remove(_ all: inout [ExactText: Grants]) {
        if binding.namespace.text.isEmpty {
          all[subject.name]?.everywhere.removeAll { $0.binding == place }
        } else {
          all[subject.name]?.inNamespaces[binding.namespace]?.removeAll { $0.binding == place }
          if all[subject.name]?.inNamespaces[binding.namespace]?.isEmpty ?? false {
            all[subject.name]?.inNamespaces[binding.namespace] = nil
          }
        }
        if all[subject.name]?.isEmpty ?? false { all[subject.name] = nil }
      }
      if subject.isGroup { remove(&groups) } else { remove(&users) }
    }
    roles[binding.role].uses -= 1
    forget(binding.role)
  }

  // MARK: Decisions

  /// Goes through the bindings of a requester, those of the whole cluster first, until `body` answers false. One that names
  /// several of the requester's names comes as often.
  private func visit(
    _ requester: UserInfo, in namespace: String, _ body: (Grant) -> Bool
  ) {
    let user = ExactText(requester.name)
    if !(users[user]?.everywhere.allSatisfy(body) ?? true) { return }
    for group in requester.groups {
      if !(groups[ExactText(group)]?.everywhere.allSatisfy(body) ?? true) { return }
    }
    if namespace.isEmpty { return }
    let place = ExactText(namespace)
    if !(users[user]?.inNamespaces[place]?.allSatisfy(body) ?? true) { return }
    for group in requester.groups {
      if !(groups[ExactText(group)]?.inNamespaces[place]?.allSatisfy(body) ?? true) { return }
    }
  }

  /// Cost: some hundred nanoseconds for a requester with few bindings, and no allocation.
  public func allows(_ request: AuthorizationAttributes, to requester: UserInfo) -> Bool {
    if requester.isAdministrator { return true }
    // In any order, so that each name is looked up once.
    let namespace = request.namespace.isEmpty ? nil : ExactText(request.namespace)
    return allows(request, users[ExactText(requester.name)], in: namespace)
      || requester.groups.contains { allows(request, groups[ExactText($0)], in: namespace) }
  }

  /// - Parameter grants: what one of the requester's names has; nil: nothing.
  private func allows(
    _ request: AuthorizationAttributes, _ grants: Grants?, in namespace: ExactText?
  ) -> Bool {
    guard let grants else { return false }
    func isEnough(_ grant: Grant) -> Bool { allows(request, role: grant.role) }
    if grants.everywhere.contains(where: isEnough) { return true }
    guard let namespace, !grants.inNamespaces.isEmpty else { return false }
    return grants.inNamespaces[namespace]?.contains(where: isEnough) ?? false
  }

  private func allows(_ request: AuthorizationAttributes, role: Int) -> Bool {
    let verbs = request.path == nil ? rights[role].objectVerbs : rights[role].pathVerbs
    return verbs.isSuperset(of: request.usualVerb)
      && rights[role].rules.contains { $0.allows(request) }
  }

  public func reason(
    for request: AuthorizationAttributes, of requester: UserInfo
  ) -> String {
    if requester.isAdministrator { return "" }
    if let reason = reasons(for: request, of: requester).first { return reason }
    let problem = problem(of: requester, in: request.namespace)
    return problem.isEmpty ? "" : "RBAC: \(problem)"
  }

  /// Each binding that allows a request, in words.
  func reasons(for request: AuthorizationAttributes, of requester: UserInfo) -> [String] {
    grants(of: requester, in: request.namespace).filter { allows(request, role: $0.role) }.map {
      "RBAC: allowed by " + bindings[$0.binding].description(for: requester)
    }
  }

  /// The bindings of a requester, in words, with the rules of their roles; nil where a role is not there.
  func grantedRules(
    for requester: UserInfo, in namespace: String
  ) -> [(binding: String, rules: [PolicyRule]?)] {
    grants(of: requester, in: namespace).map {
      (
        bindings[$0.binding].description(for: requester),
        roles[$0.role].isThere ? rights[$0.role].rules : nil
      )
    }
  }

  /// The bindings of a requester, each once.
  private func grants(of requester: UserInfo, in namespace: String) -> [Grant] {
    var grants: [Grant] = []
    var seen: Set<Int> = []
    visit(requester, in: namespace) { grant in
      if seen.insert(grant.binding).inserted { grants.append(grant) }
      return true
    }
    return grants
  }

  /// Which roles bindings name that are not there; empty if all are.
  private func problem(of requester: UserInfo, in namespace: String) -> String {
    var missing: [String] = []
    for grant in grants(of: requester, in: namespace) {
      let role = roles[grant.role]
      if role.isThere { continue }
      let kind = role.name.namespace.text.isEmpty ? "clusterrole" : "role"
      let text =
        "\(kind).\(Self.clusterRoles.group) \(GoText.quoted(role.name.name.text)) not found"
      if !missing.contains(text) { missing.append(text) }
    }
    return missing.count > 1 ? "[\(missing.joined(separator: ", "))]" : missing.first ?? ""
  }

  public func rules(
    for requester: UserInfo, in namespace: String
  ) -> (rules: [PolicyRule], problem: String) {
    let grants = grants(of: requester, in: namespace).sorted { $0.binding < $1.binding }
    return (grants.flatMap { rights[$0.role].rules }, problem(of: requester, in: namespace))
  }

  public func rules(ofRole name: String, in namespace: String) -> [PolicyRule]? {
    let place = rolePlaces[RoleName(namespace: ExactText(namespace), name: ExactText(name))]
    return place.flatMap { roles[$0].isThere ? rights[$0].rules : nil }
  }
}
