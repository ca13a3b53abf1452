internal import KeelsonAPIMachinery
internal import KeelsonDependencies
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonSerialization

/// The objects at one revision that some roots may contain or own.
///
/// Events and Leases are left out, because they are only true for their time.
struct RelatedObjects {
  /// The prefixes under which they can be.
  let scope: [Bytes]
  private let table: ResourceTable
  /// The namespaces and the names of the CRDs among the roots.
  private let containers: Set<ByteString>
  private var objects: [Bytes: PastObject] = [:]
  private var graph: DependencyGraph
  /// The objects outside the containers whose owners are unknown, because they are encrypted.
  private(set) var encrypted: Set<Bytes> = []
  /// The namespaces of the roots; nil if a root can own objects anywhere.
  private let namespaces: Set<ByteString>?

  init(to roots: [PastObject], in table: ResourceTable) {
    let places = Set(roots.map { $0.type.isA(.namespaces) ? $0.name : $0.namespace })
    let hasClusterScopedRoot = roots.contains { !$0.type.isNamespaced }
    let prefixes = table.types.filter { !$0.isTransient }.flatMap { type -> [Bytes] in
      // A cluster-scoped object can own any object, and only it can own another cluster-scoped one.
      // But the recovery of a Namespace must not read all pods of a cluster.
      if places.contains(nil) || hasClusterScopedRoot && !type.isDerived {
        return [type.prefix()]
      }
      return type.isNamespaced ? places.map { type.prefix(namespace: $0) } : []
    }
    scope = Set(prefixes).sorted { isOrdered($0, before: $1) }
    namespaces = places.contains(nil) ? nil : Set(places.compactMap(\.self))
    self.table = table
    graph = DependencyGraph(table)
    containers = Set(roots.compactMap(Self.container))
  }

  /// Whether all that a related object contains or owns is among the candidates too.
  func covers(_ object: PastObject) -> Bool {
    !object.isContainer && namespaces?.contains(object.namespace ?? "") != false
  }

  private static func container(_ root: PastObject) -> ByteString? {
    if root.type.isA(.namespaces) { return "namespace/" + root.name }
    return root.type.isA(.customResourceDefinitions) ? "crd/" + root.name : nil
  }

  /// Returns a record's type, and the roots that contain it. Nil if it cannot be related.
  private func place(of record: StoredRecord) -> (type: ResourceType, containers: [ByteString])? {
    guard !record.value.isEmpty, let type = table.type(ofKey: record.key), !type.isTransient,
      let identity = type.identity(ofKey: record.key)
    else { return nil }
    if let namespace = identity.namespace, namespaces?.contains(namespace) == false {
      guard ObjectMetadata.mayAffectDeletion(record.value),
        ObjectMetadata(record.value)?.owners.contains(where: {
          $0.kind == ResourceType.namespaces.kind
        }) == true
      else { return nil }
    }
    let own = ["namespace/" + (identity.namespace ?? ""), "crd/" + type.qualifiedName].filter(
      containers.contains)
    return own.isEmpty && !record.isEncrypted && !ObjectMetadata.mayAffectDeletion(record.value)
      ? nil : (type, own)
  }

  func isCandidate(_ record: StoredRecord) -> Bool { place(of: record) != nil }

  /// Applies a version, or a deletion.
  mutating func apply(_ record: StoredRecord) {
    objects[record.key] = nil
    graph.remove(record.key)
    guard let (type, containers) = place(of: record) else { return }
    if containers.isEmpty, record.isEncrypted,
      scope.contains(where: { record.key.starts(with: $0) })
    {
      encrypted.insert(record.key)
    }
    let object = PastObject(record, of: type)
    if object.metadata?.isDeleted == true { return }
    objects[record.key] = object
    graph.insert(record)
  }

  /// Returns the contents of a root, and everything that it or those contents own.
  func dependents(of root: PastObject) -> [PastObject] {
    guard let node = DependencyNode(root.record, table) else { return [] }
    let keys = graph.descendants(of: [node]) { dependency, parent in
      switch dependency.relation {
      case .owner: dependency.uid == parent.uid
      // Only the contents of the roots have been read.
      case .container: parent.key == node.key
      case .account, .claim, .service: false
      }
    }
    return keys.subtracting([node.key]).sorted { isOrdered($0, before: $1) }
      .compactMap { objects[$0] }
  }
}
