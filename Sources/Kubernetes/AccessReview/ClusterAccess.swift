package import APIMachinery
package import Access
package import Authorization
internal import Documents
internal import Kinds
package import ObjectSources
package import Primitives

/// The roles and bindings of a cluster in the server's own authorizer, and etcd's users.
package struct ClusterAccess {
  /// Nil if etcd's users and roles are unknown.
  package var etcd: AccessState?
  /// The key prefix under which the store has the objects.
  let root: Bytes
  package var unseen: [ByteString] = []
  package private(set) var unreadTypes: Set<ResourceType> = []

  private(set) var index = RBACIndex()
  /// The Roles and ClusterRoles, by key.
  private(set) var roles: [Bytes: Value] = [:]
  private let source: any ObjectSource

  /// - Parameter namespace: the only one whose Roles and RoleBindings matter; empty for none.
  package init(_ source: any ObjectSource, namespace: ByteString? = nil) async throws {
    (self.source, root) = (source, source.traits.root)
    // Manifests get the default roles and are aggregated, as in a server.
    let isOffline = source.traits.isOffline
    if isOffline { for item in BootstrapPolicy.items { set(item.key, item.object) } }
    for type in RBACIndex.types where !type.isNamespaced || namespace != "" {
      var objects: [SourceObject] = []
      try await read(type, in: namespace) { objects.append($0) }
      for object in objects { set(object.key, object.value) }
    }
    if isOffline { aggregate() }
  }

  package var isEmpty: Bool { index.allGrants.isEmpty }

  /// The RBAC of a new cluster.
  static let defaults = BootstrapPolicy.items.reduce(into: RBACIndex()) {
    $0.update($1.key, object: $1.object)
  }

  mutating func read(
    _ type: ResourceType, in namespace: ByteString?, _ body: (SourceObject) -> Void
  )
    async throws
  {
    let reason = try await source.readAvailable(type, in: namespace, body)
    if let reason, unreadTypes.insert(type).inserted { unseen.append("\(type.plural): \(reason)") }
  }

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
    if object?["roleRef"] == nil { roles[key] = object }
  }

  /// Fills in the aggregated ClusterRoles, which may select each other.
  mutating func aggregate() {
    let prefix = ResourceType.clusterRoles.prefix()
    let all = roles.filter { $0.key.starts(with: prefix) }.sorted {
      isOrdered($0.key, before: $1.key)
    }
    for (key, role) in all where role["aggregationRule"] != nil {
      var (pending, seen, rules) = ([role], Set([key]), [Value]())
      while let next = pending.popLast() {
        if next["aggregationRule"] == nil { rules += next.list("rules") }
        for selector in next.list("aggregationRule", "clusterRoleSelectors") {
          pending += all.filter {
            guard let labels = $0.value[path: "metadata", "labels"] else { return false }
            return ObjectRules.selects(selector, labels) && seen.insert($0.key).inserted
          }.map(\.value)
        }
      }
      set(key, role.with("rules", .array(rules)))
    }
  }

  /// Returns the etcd users who may use a key, or all keys below a prefix.
  func etcdUsers(_ use: KeyUse, _ key: Bytes) -> [User] {
    guard let etcd, etcd.isEnabled else { return [] }
    return etcd.userNames.filter {
      (try? etcd.check(.keys(use, storedKeys(key)), by: Caller(user: $0, revision: etcd.revision)))
        != nil
    }.compactMap(etcd.user)
  }

  func storedKeys(_ key: Bytes) -> KeyRange {
    let stored = root + key.dropFirst(ResourceType.root.utf8.count)
    return stored.last == UInt8(ascii: "/") ? .prefix(stored) : KeyRange(stored)
  }
}
