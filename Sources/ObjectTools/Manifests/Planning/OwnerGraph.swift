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
    var exists = false
    var ownerCount = 0
    var dependents: [Int] = []
  }

  private struct Identity: Hashable {
    var key: Bytes
    var uid: ByteString
  }

  /// The number of objects that are in memory together.
  private static let readsMax = 32

  private var nodes: [Node] = []
  private var indices: [Identity: Int] = [:]
  /// The number of the given objects that have owners. They are the first nodes.
  private var rootCount = 0
  /// The given objects that a controller deletes with another one, without an owner reference.
  private(set) var companions: [(object: ObjectReference, owner: ObjectReference)] = []

  init(of keys: Set<Bytes>, in store: any WritableObjectStore, _ table: ResourceTable)
    async throws(StoreFailure)
  {
    var references: [[Value]] = []
    try await Self.read(keys, in: store) { key, object in
      guard !object.isTerminating, let type = table.type(ofKey: key),
        let place = type.identity(ofKey: key)
      else { return }
      let root = ObjectReference(type, namespace: place.namespace, name: place.name)
      if let owner = Self.implicitOwner(of: root, object) { companions.append((root, owner)) }
      guard let owners = object[path: "metadata", "ownerReferences"]?.elements else { return }
      _ = index(of: root, uid: object.string("metadata", "uid"))
      references.append(owners)
    }
    rootCount = nodes.count
    for (root, owners) in references.enumerated() { link(root, to: owners, table) }

    var start = rootCount
    while start < nodes.count, !isFull {
      let level = start..<nodes.count
      start = nodes.count
      try await Self.read(Set(nodes[level].map(\.object.key)), in: store) { key, object in
        let identity = Identity(key: key, uid: object.string("metadata", "uid"))
        guard let index = indices[identity], level.contains(index) else { return }
        if object.isDeletingDependents { return }
        link(index, to: object.list("metadata", "ownerReferences"), table)
      }
    }
    if isFull {
      throw StoreFailure(
        "nothing is deleted, because the objects have too many owners to check", isFinal: true)
    }
  }

  private static func implicitOwner(of object: ObjectReference, _ value: Value) -> ObjectReference?
  {
    if object.type.qualifiedName == "endpoints" {
      return ObjectReference(.services, namespace: object.namespace, name: object.name)
    }
    guard object.type.isA(.secrets), value["type"] == "kubernetes.io/service-account-token" else {
      return nil
    }
    let account = value.string("metadata", "annotations", "kubernetes.io/service-account.name")
    return ObjectReference(.serviceAccounts, namespace: object.namespace, name: account)
  }

  /// Real objects have a few direct and indirect owners at most.
  private var isFull: Bool { nodes.count > 4 * rootCount + ApplyLimits.appliedObjects }

  private static func read(
    _ keys: Set<Bytes>, in store: any WritableObjectStore, _ body: (Bytes, Value) -> Void
  ) async throws(StoreFailure) {
    // Operators update their objects all the time, so the commit must not depend on them.
    let view = store as? StagedStore ?? StagedStore(over: store)
    let sorted = keys.sorted { isOrdered($0, before: $1) }
    for start in stride(from: 0, to: sorted.count, by: readsMax) {
      for record in try await view.peek(at: Array(sorted[start...].prefix(readsMax))) {
        if let object = StoredValue(record.value).object { body(record.key, object) }
      }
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
    nodes[dependent].exists = true
    // An owner that cannot be looked up counts as existing, as for the garbage collector.
    nodes[dependent].ownerCount = references.count
    for reference in references where !isFull {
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
