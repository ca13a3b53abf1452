internal import KeelsonAPIMachinery
internal import KeelsonAuthorization
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// Finds the words of a rule that match no request.
///
/// RBAC compares strings, and any program may ask it about resources and verbs of its own. So an
/// unknown word is a defect only where no extension can define it, or if it misspells a known one.
struct RuleEffect {
  struct Defect {
    let part: ByteString
    let cause: Cause

    var message: ByteString { "allows nothing with \(part): \(cause.explanation)" }
  }

  enum Cause {
    case noPattern
    case unknownVerb
    /// With the resource that was probably meant.
    case unknownResource(Right.Target?)
    case clusterScoped
    case namelessCreation
    case namelessDeletion
    case noPath
    case noMethod

    var explanation: ByteString {
      switch self {
      case .noPattern: "RBAC takes this * literally"
      case .unknownVerb: "Kubernetes has no such verb"
      case .unknownResource(let meant):
        "its API groups have no such resource"
          + (meant.map { "; did you mean \($0.resource) in \(GoText.quoted($0.group ?? ""))?" }
            ?? "")
      case .clusterScoped: "it is cluster-scoped, and needs a ClusterRole"
      case .namelessCreation: "a POST has no name, so create needs a rule without resourceNames"
      case .namelessDeletion: "that request has no name"
      case .noPath: "a URL starts with a slash"
      case .noMethod: "the verbs of URLs are HTTP methods, such as get and post"
      }
    }
  }

  /// The verbs that Kubernetes checks only on its own resources.
  private static let ownVerbs =
    Right.standardVerbs + ["*", "bind", "escalate", "impersonate", "approve", "sign", "attest"]
  private static let methods: Set<ByteString> = [
    "*", "get", "head", "post", "put", "patch", "delete", "options",
  ]
  /// The resources that are served or checked, but that no table of stored kinds has.
  private static let unstored = Right.virtualResources.merging([
    "bindings": "", "componentstatuses": "", "tokenreviews": "authentication.k8s.io",
    "selfsubjectreviews": "authentication.k8s.io", "subjectaccessreviews": "authorization.k8s.io",
    "localsubjectaccessreviews": "authorization.k8s.io",
    "selfsubjectaccessreviews": "authorization.k8s.io",
    "selfsubjectrulesreviews": "authorization.k8s.io",
  ]) { first, _ in first }

  let kinds: ResourceTable
  let index: RBACIndex
  /// That of a Role; empty for a ClusterRole.
  let namespace: ByteString
  /// All rules of the role, and its bindings.
  let rules: [PolicyRule]
  let grants: [RoleGrant]

  func defects(of rule: PolicyRule) -> [Defect] {
    guard rule.nonResourceURLs.isEmpty else { return defects(ofURLs: rule) }
    let resources = rule.resources.compactMap { resource -> Defect? in
      let causes = rule.apiGroups.map { cause(of: target(resource, in: $0), rule.verbs) }
      // Rules list the groups of all their resources together, so one match suffices.
      let found = causes.compactMap(\.self)
      guard let cause = found.first, found.count == causes.count else { return nil }
      return Defect(part: "the resource \(GoText.quoted(resource))", cause: cause)
    }
    guard resources.count < rule.resources.count, isAboutBuiltInKinds(rule) else {
      return resources
    }

    let verbs = rule.verbs.filter { !Self.ownVerbs.contains($0) && !Self.isExtension(verb: $0) }
      .map { Defect(part: "the verb \(GoText.quoted($0))", cause: .unknownVerb) }
    return resources + verbs + defects(ofNames: rule)
  }

  // MARK: Resources

  private func target(_ resource: ByteString, in group: ByteString) -> Right.Target {
    Right.Target(namespace: namespace, group: group, resource: resource)
  }

  private func type(of target: Right.Target) -> ResourceType? {
    let (group, plural) = (target.group ?? "", target.parts.resource)
    // A server may lack a built-in kind only until a feature is enabled.
    return kinds.type(group: group, plural: plural)
      ?? ResourceTable.kubernetes.type(group: group, plural: plural)
  }

  /// Returns why none of the verbs is ever requested on a resource.
  private func cause(of target: Right.Target, _ verbs: [ByteString]) -> Cause? {
    // The resource of such a verb can be any text, such as the audience of a token.
    if verbs.contains(where: Self.isExtension) { return nil }

    let group = target.group ?? ""
    let (resource, subresource) = target.parts
    if [group, resource].contains(where: { $0 != "*" && $0.contains("*") })
      || subresource.contains("*")
    {
      return .noPattern
    }
    if group == "*" { return nil }
    if resource == "*" {
      let isKnown = Self.isBuiltIn(group) || !kinds.types(inGroup: group).isEmpty
      return isKnown || Self.isExtensible(group) ? nil : .unknownResource(nil)
    }

    let type = type(of: target)
    guard type != nil || Self.unstored[resource] == group else { return absence(of: target) }
    // Subresources such as nodes/metrics and pods/finalizers exist only in roles.
    if let type, let meant = Self.spelling(of: subresource, among: type.subresources) {
      return .unknownResource(self.target("\(resource)/\(meant)", in: group))
    }
    if isInScope(target, type, verbs) { return nil }
    return isHeldClusterWide(target, verbs) ? nil : .clusterScoped
  }

  /// Many charts repeat the rules of their ClusterRole in a Role, and no subject lacks a right by that.
  private func isHeldClusterWide(_ target: Right.Target, _ verbs: [ByteString]) -> Bool {
    var everywhere = target
    everywhere.namespace = ""
    let requests = verbs.map { Right(verb: $0, target: everywhere).request }
    return !grants.isEmpty
      && grants.allSatisfy { grant in
        requests.allSatisfy { index.allows($0, to: grant.subject.user()) }
      }
  }

  /// Returns nil if an extension may define a resource that is not known.
  private func absence(of target: Right.Target) -> Cause? {
    let (group, resource) = (target.group ?? "", target.parts.resource)
    if let meant = kinds.type(named: "\(resource).\(group)"), meant.group == group {
      return .unknownResource(self.target(meant.plural, in: group))
    }

    let builtIn =
      ResourceTable.kubernetes.type(named: resource).map { self.target($0.plural, in: $0.group) }
      ?? Self.unstored[resource].map { self.target(resource, in: $0) }
    guard Self.isExtensible(group) else {
      let custom = kinds.type(named: resource).map { self.target($0.plural, in: $0.group) }
      return .unknownResource(builtIn ?? custom)
    }

    // A later release may add a resource to its own groups, but hardly one that another group has.
    let hasVirtualResources = Right.virtualResources.values.contains(group)
    let isMisplaced = Self.isBuiltIn(group) && !hasVirtualResources && builtIn?.resource == resource
    return isMisplaced ? .unknownResource(builtIn) : nil
  }

  private func isInScope(_ target: Right.Target, _ type: ResourceType?, _ verbs: [ByteString])
    -> Bool
  {
    if namespace.isEmpty || type?.isNamespaced == true { return true }
    if target.resource.hasSuffix("reviews"), type == nil {
      return target.resource.hasPrefix("local")
    }
    // An operator may check a verb of its own in the namespace of the object that uses its resource.
    if type?.isCustom == true, !verbs.allSatisfy(Right.standardVerbs.contains) { return true }
    return (verbs.contains("*") ? Self.ownVerbs : verbs).contains {
      Right(verb: $0, target: target).isEffective(kinds)
    }
  }

  private static func isBuiltIn(_ group: ByteString) -> Bool {
    !ResourceTable.kubernetes.types(inGroup: group).isEmpty
  }

  /// Whether a CRD can have the group.
  private static func isExtensible(_ group: ByteString) -> Bool {
    group.contains(".") && !group.contains("/") && group == group.lowercased()
  }

  /// Returns the known word from which another differs only in case, dashes or a plural.
  private static func spelling(of word: ByteString, among known: [ByteString]) -> ByteString? {
    if word.isEmpty || known.contains(word) { return nil }
    let plain = word.lowercased().replacing("-", with: "")
    return known.first { [$0, $0 + "s"].contains(plain) || $0 == plain + "s" }
  }

  // MARK: Verbs and names

  /// Whether admission plugins or other programs check a verb, as in `impersonate:user-info`.
  private static func isExtension(verb: ByteString) -> Bool {
    ["use", "proxy"].contains(verb) || verb.contains(":") || verb.contains("-")
  }

  /// The verbs and names of other resources mean whatever their programs decide.
  private func isAboutBuiltInKinds(_ rule: PolicyRule) -> Bool {
    let isClosed = rule.apiGroups.allSatisfy {
      $0 != "*" && (Self.isBuiltIn($0) || !Self.isExtensible($0))
    }
    return isClosed
      && rule.resources.allSatisfy { resource in
        rule.apiGroups.contains { type(of: target(resource, in: $0)) != nil }
      }
  }

  private func defects(ofNames rule: PolicyRule) -> [Defect] {
    let patterns = rule.resourceNames.filter { $0.contains("*") }
    var defects = patterns.map { Defect(part: "the name \(GoText.quoted($0))", cause: .noPattern) }
    guard patterns.count < rule.resourceNames.count else { return defects }

    for resource in rule.resources where !resource.contains("/") {
      if rule.verbs.contains("deletecollection") {
        defects.append(
          Defect(part: "deletecollection of named \(resource)", cause: .namelessDeletion))
      }
      if rule.verbs.contains("create"), !createsByName(resource, rule) {
        defects.append(Defect(part: "create of named \(resource)", cause: .namelessCreation))
      }
    }
    return defects
  }

  /// Whether the role's holders can create one of the named objects with a request that names it.
  private func createsByName(_ resource: ByteString, _ rule: PolicyRule) -> Bool {
    rule.apiGroups.contains { group in
      rule.resourceNames.contains { name in
        var object = target(resource, in: group)
        object.name = name
        return StepTable.changes.contains { isHeld(Right(verb: $0, target: object)) }
      }
    }
  }

  /// Whether the role gives a right, or one of its holders has that from another role.
  private func isHeld(_ right: Right) -> Bool {
    if rules.contains(where: { $0.allows(right.request) }) { return true }
    return grants.contains { grant in
      var request = right.request
      request.namespace = grant.namespace
      return index.allows(request, to: grant.subject.user())
    }
  }

  // MARK: URLs

  private func defects(ofURLs rule: PolicyRule) -> [Defect] {
    rule.nonResourceURLs.compactMap { url in
      cause(ofURL: url, rule.verbs).map { Defect(part: "the URL \(GoText.quoted(url))", cause: $0) }
    }
  }

  private func cause(ofURL url: ByteString, _ verbs: [ByteString]) -> Cause? {
    guard namespace.isEmpty else { return .clusterScoped }
    guard url.hasPrefix("/") || url.hasPrefix("*") else { return .noPath }
    // Only a final * matches.
    let rest = url.utf8.drop { $0 != UInt8(ascii: "*") }
    guard rest.allSatisfy({ $0 == UInt8(ascii: "*") }) else { return .noPattern }
    return Self.methods.isDisjoint(with: verbs) ? .noMethod : nil
  }
}
