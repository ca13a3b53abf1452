internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// Some stored objects, with their direct and indirect owners.
struct OwnerGraph {
  private struct Node {
    var object: ObjectReference
    var uid: ByteString
    var exists = true
    var ownerCount = 0
    var dependents: [Int] = []
  }

  private struct Identity: Hashable {
    var key: Bytes
    var uid: ByteString
  }

  private var nodes: [Node] = []
  private var indices: [Identity: Int] = [:]
  /// The number of the given objects that have owners. They are the first nodes.
  private var rootCount = 0

  init(of keys: Set<Bytes>, in store: any WritableObjectStore, _ table: ResourceTable)
    async throws(StoreFailure)
  {
    var references: [[Value]] = []
    for record in try await store.records(at: keys.sorted { isOrdered($0, before: $1) }) {
      guard let object = StoredValue(record.value).object, !object.isTerminating,
        let owners = object[path: "metadata", "ownerReferences"]?.elements,
        let type = table.type(ofKey: record.key), let place = type.identity(ofKey: record.key)
      else { continue }
      let root = ObjectReference(type, namespace: place.namespace, name: place.name)
      _ = index(of: root, uid: object.string("metadata", "uid"))
      references.append(owners)
    }
    rootCount = nodes.count
    for (root, owners) in references.enumerated() { link(root, to: owners, table) }

    var next = rootCount
    while next < nodes.count {
      let record = try await store.record(nodes[next].object.key)
      if let stored = record.flatMap({ StoredValue($0.value).object }),
        stored.string("metadata", "uid") == nodes[next].uid
      {
        link(next, to: stored.list("metadata", "ownerReferences"), table)
      } else {
        nodes[next].exists = false
      }
      next += 1
    }
  }

  var ownerKeys: [Bytes] { nodes.filter { !$0.dependents.isEmpty }.map(\.object.key) }

  /// Returns those of the given objects that deletions leave without any owner.
  /// - Parameter deletion: returns the deleted object with which an owner goes, if there is one.
  func orphans(
    after deletion: (ObjectReference, _ uid: ByteString) -> ObjectReference?
  ) -> [(orphan: ObjectReference, cause: ObjectReference)] {
    var causes = nodes.map { deletion($0.object, $0.uid) }
    var remaining = nodes.map(\.ownerCount)
    var pending = nodes.indices.filter { causes[$0] != nil || !nodes[$0].exists }
    var gone = Set(pending)
    while let owner = pending.popLast() {
      for dependent in nodes[owner].dependents where !gone.contains(dependent) {
        causes[dependent] = causes[dependent] ?? causes[owner]
        remaining[dependent] -= 1
        guard remaining[dependent] == 0 else { continue }
        gone.insert(dependent)
        pending.append(dependent)
      }
    }
    return (0..<rootCount).filter(gone.contains).compactMap { root in
      causes[root].map { (nodes[root].object, $0) }
    }
  }

  private mutating func link(_ dependent: Int, to references: [Value], _ table: ResourceTable) {
    // An owner that cannot be looked up counts as existing, as for the garbage collector.
    nodes[dependent].ownerCount = references.count
    for reference in references {
      guard let owner = OwnerLinks.owner(reference, in: nodes[dependent].object.namespace, table),
        owner.type.identity(ofKey: owner.key) != nil
      else { continue }
      let index = index(of: owner, uid: reference.string("uid"))
      nodes[index].dependents.append(dependent)
    }
  }

  private mutating func index(of object: ObjectReference, uid: ByteString) -> Int {
    let identity = Identity(key: object.key, uid: uid)
    if let index = indices[identity] { return index }
    indices[identity] = nodes.count
    nodes.append(Node(object: object, uid: uid))
    return nodes.count - 1
  }
}
