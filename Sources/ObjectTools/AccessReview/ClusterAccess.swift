package import KeelsonAPIMachinery
package import KeelsonAccess
package import KeelsonAuthorization
internal import KeelsonDocuments
package import KeelsonObjectSources
package import KeelsonPrimitives

/// The roles and bindings of a cluster in the server's own authorizer, and etcd's users.
package struct ClusterAccess {
  /// Nil if etcd's users and roles are unknown.
  package var etcd: AccessState?
  /// The key prefix under which the store has the objects.
  let root: Bytes
  package var unseen: [ByteString] = []
  package private(set) var unreadTypes: Set<ResourceType> = []

  private(set) var index = RBACIndex()
  private(set) var roles: [RoleName: Value] = [:]
  /// The roles of the bindings without subjects, which have no grants, by namespace and name.
  private(set) var emptyBindings: [ByteString: [ByteString: RoleName]] = [:]
  let source: any ObjectSource

  /// - Parameter namespace: the only one whose Roles and RoleBindings matter; empty for none.
  package init(_ source: any ObjectSource, namespace: ByteString? = nil) async throws {
    (self.source, root) = (source, source.traits.root)
    // Manifests get the default roles and are aggregated, as in a server.
    let isOffline = source.traits.isOffline
    if isOffline { for item in BootstrapPolicy.items { set(item.key, item.object) } }
    for type in RBACIndex.types where !type.isNamespaced || namespace != "" {
      var objects: [SourceObject] = []
      try await read(type, in: namespace) { objects.append($0) }
      for object in objects {
        let original = isOffline ? Self.defaultObjects[object.key] : nil
        set(object.key, object.value.map { Self.reconciled($0, with: original) })
      }
    }
    if isOffline { aggregate() }
  }

  package var isEmpty: Bool { index.allGrants.isEmpty }

  /// The RBAC of a new cluster.
  static let defaults = BootstrapPolicy.items.reduce(into: RBACIndex()) {
    $0.update($1.key, object: $1.object)
  }

  static let defaultGrants = Set(defaults.allGrants)

  private static let defaultObjects = Dictionary(
    uniqueKeysWithValues: BootstrapPolicy.items.map { ($0.key, $0.object) })

  /// Adds what an apply keeps of a default role or binding, and what a server restores.
  private static func reconciled(_ manifest: Value, with original: Value?) -> Value {
    guard let original, manifest.string("roleRef", "name") == original.string("roleRef", "name")
    else { return manifest }
    var merged = manifest
    var labels = manifest[path: "metadata", "labels"] ?? .object([:])
    for label in original[path: "metadata", "labels"]?.object?.members ?? [] {
      labels = labels.with(label.name, labels[label.name] ?? label.value)
    }
    merged = merged.with(path: ["metadata", "labels"], labels)
    if manifest.string("metadata", "annotations", BootstrapPolicy.automatic) == "false" {
      return merged
    }

    let selectors = [original, manifest].map { $0.list("aggregationRule", "clusterRoleSelectors") }
    if !selectors[0].isEmpty {
      let rule = Value.object(["clusterRoleSelectors": .array(selectors[0] + selectors[1])])
      merged = merged.with("aggregationRule", rule)
    }
    if original["roleRef"] != nil {
      return merged.with("subjects", .array(original.list("subjects") + manifest.list("subjects")))
    }
    let rules = PolicyRule.all(of: original)
    let added = PolicyRule.all(of: manifest).filter { !rules.contains($0) }
    return merged.with("rules", .array((rules + added).map(\.value)))
  }

  /// Whether roles or bindings could not be read. Every cluster has some roles.
  package var isIncomplete: Bool {
    roles.isEmpty || !source.traits.conflicts.isEmpty
      || RBACIndex.types.contains(where: unreadTypes.contains)
  }

  var roleNames: [RoleName] {
    roles.keys.sorted { ($0.namespace, $0.name) < ($1.namespace, $1.name) }
  }

  mutating func read(
    _ type: ResourceType, in namespace: ByteString?, _ body: (SourceObject) -> Void
  ) async throws {
    let reason = try await source.readAvailable(type, in: namespace, body)
    if let reason, unreadTypes.insert(type).inserted { unseen.append("\(type.plural): \(reason)") }
  }

  /// Returns the built-in kinds, and the custom ones if they can be read.
  func kinds() async -> ResourceTable { (try? await source.kinds().table) ?? .kubernetes }

  /// Decides a request as the server would, with the reasons.
  package mutating func explain(_ request: AuthorizationAttributes, by user: UserInfo) async throws
    -> AccessExplanation
  {
    var nodes = NodeIndex()
    for type in NodeIndex.types where user.node != nil {
      try await read(type, in: nil) { nodes.update($0.key, $0.bytes) }
    }
    return AccessExplanation(request, by: user, index, nodes)
  }

  mutating func set(_ key: Bytes, _ object: Value?) {
    index.update(key, object: object)
    for type in [ResourceType.roles, .clusterRoles] {
      guard let (namespace, name) = type.identity(ofKey: key) else { continue }
      roles[RoleName(namespace: namespace ?? "", name: name)] = object
    }
    for type in [ResourceType.roleBindings, .clusterRoleBindings] {
      guard let (namespace, name) = type.identity(ofKey: key) else { continue }
      let scope = namespace ?? ""
      let role = object?.list("subjects").isEmpty == true ? object?["roleRef"] : nil
      emptyBindings[scope, default: [:]][name] = role.map {
        let isNamespaced = $0.string("kind") == ResourceType.roles.kind
        return RoleName(namespace: isNamespaced ? scope : "", name: $0.string("name"))
      }
    }
  }
}
