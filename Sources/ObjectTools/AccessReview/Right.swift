internal import KeelsonAPIMachinery
internal import KeelsonAuthorization
internal import KeelsonDocuments
package import KeelsonPrimitives

/// One verb on one resource or path. Any part may be a wildcard, as in the rule that it comes from.
package struct Right: Hashable {
  struct Target: Hashable, Comparable {
    /// Empty for the whole cluster.
    var namespace = ""
    /// Nil for a path.
    var group: ByteString?
    /// The resource with its subresource, or the path.
    var resource: ByteString
    var name = ""

    static func < (left: Self, right: Self) -> Bool {
      (left.namespace, left.group ?? "~", left.resource, left.name)
        < (right.namespace, right.group ?? "~", right.resource, right.name)
    }

    var parts: (resource: ByteString, subresource: ByteString) {
      let base = resource.utf8.prefix { $0 != UInt8(ascii: "/") }
      let rest = resource.utf8.dropFirst(base.count + 1)
      return (ByteString(decoding: base), ByteString(decoding: rest))
    }

    /// The resource as kubectl writes it, such as `deployments.apps/scale`.
    var qualified: ByteString {
      guard let group, !group.isEmpty else { return resource }
      let (base, subresource) = parts
      return "\(base).\(group)" + (subresource.isEmpty ? "" : "/" + subresource)
    }

    func covers(_ other: Self) -> Bool {
      ["", other.namespace].contains(namespace) && ["", other.name].contains(name)
    }

    func rule(_ verbs: [ByteString], names: [ByteString]) -> PolicyRule {
      guard let group else { return PolicyRule(verbs: verbs, nonResourceURLs: [resource]) }
      let names = name.isEmpty ? [] : names
      return PolicyRule(
        verbs: verbs, apiGroups: [group], resources: [resource], resourceNames: names)
    }

    var title: ByteString {
      qualified + (name.isEmpty ? "" : " " + GoText.quoted(name))
        + (namespace.isEmpty ? "" : " in " + namespace)
    }
  }

  /// The verbs on one target.
  struct Row {
    var target: Target
    var verbs: [ByteString]

    var title: ByteString { verbs.joined(separator: ",") + " " + target.title }

    var value: Value {
      .object([
        "name": .string(target.name), "namespace": .string(target.namespace),
        "resource": .string(target.qualified), "verbs": Value(strings: verbs),
      ])
    }
  }

  static let standardVerbs = [
    "get", "list", "watch", "create", "update", "patch", "delete", "deletecollection",
  ]
  /// The API groups of resources that exist only in roles.
  package static let virtualResources = [
    "users": "", "groups": "", "uids": "authentication.k8s.io",
    "userextras": "authentication.k8s.io",
    "signers": "certificates.k8s.io", "history": "keelson.dev", "health": "keelson.dev",
  ]
  static let overflow = "rights beyond the first \(ReviewLimits.listedRights) of a subject"

  var verb: ByteString
  var target: Target

  var title: ByteString { "\(verb) \(target.title)" }
  var permission: Permission { Permission(verbs: [verb], target: target, names: [target.name]) }

  /// A POST has no name, so such a right serves only an update or an apply that creates the object.
  var isNamedCreation: Bool {
    verb == "create" && !target.name.isEmpty && !target.resource.contains("/")
  }

  /// Whether every authenticated user of a new cluster has it.
  var isCommon: Bool { ClusterAccess.defaults.allows(request, to: UserInfo("", groups: [])) }

  var hasWildcard: Bool {
    [verb, target.group ?? "", target.resource].contains { $0.utf8.contains(UInt8(ascii: "*")) }
  }

  /// Whether a binding in the right's namespace can give it, which excludes most cluster-scoped ones.
  func isEffective(_ kinds: ResourceTable) -> Bool {
    if target.namespace.isEmpty || target.group == nil { return target.namespace.isEmpty }
    let resource = target.parts.resource
    let types = kinds.types.filter {
      $0.plural == resource && [$0.group, "*"].contains(target.group)
    }
    guard let type = types.first, !types.contains(where: \.isNamespaced) else {
      let isVirtual = Self.virtualResources[resource].map { [$0, "*"].contains(target.group) }
      return isVirtual != true || resource == "history" && verb != "recover"
    }
    // A Namespace counts as being in itself, and a RoleBinding can bind a ClusterRole.
    if type.isA(.clusterRoles) { return verb == "bind" }
    return type.isA(.namespaces) && ["", target.namespace].contains(target.name)
      && ["get", "update", "patch", "delete", "*"].contains(verb)
  }

  var request: AuthorizationAttributes {
    guard let group = target.group else {
      return AuthorizationAttributes(verb, path: target.resource)
    }
    let (resource, subresource) = target.parts
    return AuthorizationAttributes(
      verb, resource, subresource: subresource, apiGroup: group, name: target.name,
      namespace: target.namespace)
  }

  /// Splits the rules of grants into rights. A rule that exceeds the limit is noted in `unseen`.
  static func all(of grants: [RoleGrant], unseen: inout [ByteString]) -> Set<Right> {
    var rights: Set<Right> = []
    for grant in grants {
      for rule in grant.rules ?? [] {
        let names = rule.resourceNames.isEmpty ? [""] : rule.resourceNames
        let count = [rule.apiGroups, rule.resources, names].reduce(1.0) { $0 * Double($1.count) }
        let room = Double(ReviewLimits.listedRights - rights.count)
        guard
          (count + Double(rule.nonResourceURLs.count)) * Double(max(1, rule.verbs.count)) <= room
        else {
          if !unseen.contains(overflow) { unseen.append(overflow) }
          continue
        }

        var targets =
          grant.namespace.isEmpty ? rule.nonResourceURLs.map { Target(resource: $0) } : []
        for group in rule.apiGroups {
          for resource in rule.resources {
            targets += names.map {
              Target(namespace: grant.namespace, group: group, resource: resource, name: $0)
            }
          }
        }
        for verb in rule.verbs { rights.formUnion(targets.map { Right(verb: verb, target: $0) }) }
      }
    }
    return rights
  }

  static func rows(_ rights: Set<Right>) -> [Row] {
    Dictionary(grouping: rights, by: \.target).map { target, rights in
      let verbs = Set(rights.map(\.verb))
      return Row(
        target: target,
        verbs: standardVerbs.filter(verbs.contains) + verbs.subtracting(standardVerbs).sorted())
    }.sorted { $0.target < $1.target }
  }
}

extension Right {
  /// The right that a request needs.
  init(_ request: AuthorizationAttributes) {
    verb = request.verb
    target = Target(
      namespace: request.namespace, group: request.path == nil ? request.apiGroup : nil,
      resource: request.path ?? request.resource, name: request.name)
  }

  init(impersonating subject: AccessSubject) {
    let kind = subject.isGroup ? "groups" : subject.account == nil ? "users" : "serviceaccounts"
    let (namespace, name) = subject.account ?? ("", subject.name)
    verb = "impersonate"
    target = Target(namespace: namespace, group: "", resource: kind, name: name)
  }
}

extension PolicyRule {
  /// The rule in one line, such as `get,list deployments (apps) named web`.
  var summary: ByteString {
    var text =
      verbs.joined(separator: ",") + " " + (resources + nonResourceURLs).joined(separator: ",")
    if apiGroups.contains(where: { !$0.isEmpty }) {
      text += " (" + apiGroups.map { $0.isEmpty ? "core" : $0 }.joined(separator: ",") + ")"
    }
    return resourceNames.isEmpty ? text : text + " named " + resourceNames.joined(separator: ",")
  }
}
