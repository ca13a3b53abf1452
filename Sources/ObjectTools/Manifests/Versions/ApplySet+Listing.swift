internal import KeelsonAPIMachinery
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects

extension ApplySet {
  /// Returns the collections that can hold parents, in one namespace or in all.
  static func parentCollections(in namespace: ByteString?) -> [ObjectReference] {
    [ResourceType.secrets, .configMaps].map { ObjectReference($0, namespace: namespace, name: "") }
  }

  /// Returns the sets that have versions. It reads one key of each set, and no object.
  /// - Parameter root: the key prefix of objects.
  static func all(
    withParentsIn collection: ObjectReference, root: Bytes, in store: any WritableObjectStore
  ) async throws -> [ApplySet] {
    let usualRoot = Bytes(ResourceType.root.utf8)
    let path = collection.type.prefix(namespace: collection.namespace).dropFirst(usualRoot.count)
    let prefix = ApplySetKeys.prefix(ofParent: root + path.dropLast())
    var sets: [ApplySet] = []
    var start = prefix
    while let record = try await store.records(
      prefix: prefix, from: start, limit: 1, revision: .zero
    ).records.first {
      let parent = ApplySetKeys.parent(of: record.key)
      start = record.key + [0]
      guard
        let identity = collection.type.identity(ofKey: usualRoot + parent.dropFirst(root.count)),
        var set = ApplySet(
          parent: collection.type, namespace: identity.namespace, name: identity.name)
      else { continue }
      guard sets.count < ApplyLimits.appliedObjects else {
        throw APIError.badRequest("there are too many apply sets to list")
      }
      set.root = root
      sets.append(set)
      start = KeyRange.prefix(ApplySetKeys.prefix(ofParent: parent)).end
    }
    return sets
  }
}
