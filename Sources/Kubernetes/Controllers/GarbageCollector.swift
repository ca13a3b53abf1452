internal import APIMachinery
internal import Documents
internal import Kinds
internal import Primitives
internal import Requests
internal import Serialization

/// Deletes dependents whose owners are gone, and processes the `orphan` and `foregroundDeletion` finalizers.
///
/// Source: https://kubernetes.io/docs/concepts/architecture/garbage-collection.
struct GarbageCollector: ObjectController {
  static let names = ["garbagecollector", "garbage-collector-controller"]

  static let orphan = "orphan"
  static let foreground = "foregroundDeletion"

  private var index = DependentIndex()
  /// Dependents with an owner whose key cannot be determined, usually because its kind is unknown.
  private var unresolved: Set<Bytes> = []

  /// Events are excluded, because they are numerous and have no owners.
  func watches(_ type: ResourceType) -> Bool { type.strategy.isGarbageCollected }

  func isAffected(by object: ObservedObject) -> Bool {
    if let record = object.record, ObjectMetadata.mayAffectDeletion(record.value) { return true }
    return object.type.isA(.customResourceDefinitions)
      || index.names(object.key) || unresolved.contains(object.key)
  }

  mutating func observe(_ object: ObservedObject, _ queue: inout WorkQueue) {
    let metadata = object.record.flatMap { ObjectMetadata($0.value) }
    // An object that cannot be decoded still exists, so keep its previous state.
    if object.record != nil, metadata == nil { return }
    for key in setOwners(metadata?.owners ?? [], of: object.key, object.type, object.kinds) {
      queue.add(key)
    }
    if object.type.isA(.customResourceDefinitions) {
      for key in unresolved.sorted(by: { isOrdered($0, before: $1) }) { queue.add(key) }
    }
    let isWaiting =
      metadata?.isDeleted == true
      && (metadata?.finalizers ?? []).contains { $0 == Self.orphan || $0 == Self.foreground }
    if isWaiting || index.hasStaleState(of: object.key, metadata) { queue.add(object.key) }
  }

  /// Records an object's owners, and returns the keys to reconcile.
  private mutating func setOwners(
    _ owners: [ObjectMetadata.Owner], of key: Bytes, _ type: ResourceType, _ kinds: ResourceTable
  ) -> [Bytes] {
    // Fast path: most objects have never had an owner.
    if owners.isEmpty, index.references(of: key).isEmpty, !unresolved.contains(key) { return [] }
    let references = references(owners, of: key, in: type.identity(ofKey: key)?.namespace, kinds)
    if references.contains(nil) { unresolved.insert(key) } else { unresolved.remove(key) }
    return index.set(references.compactMap(\.self), of: key)
  }

  /// Resolves owner references to keys. An element is nil for an unknown kind, or for a namespaced owner of a
  /// cluster-scoped object.
  private func references(
    _ owners: [ObjectMetadata.Owner], of key: Bytes, in namespace: String?, _ kinds: ResourceTable
  ) -> [DependentIndex.Reference?] {
    owners.map { owner in
      guard let type = kinds.type(apiVersion: owner.apiVersion, kind: owner.kind) else {
        // The owner's CRD may have been deleted along with it, so reuse the earlier resolution.
        return index.references(of: key).first { $0.uid == owner.uid }
      }
      if type.isNamespaced, namespace == nil { return nil }
      return DependentIndex.Reference(
        owner: type.key(namespace: namespace, name: owner.name), uid: owner.uid,
        blocksOwnerDeletion: owner.blocksOwnerDeletion)
    }
  }

  mutating func reconcile(
    _ key: Bytes, in view: some StoreView, _ pass: inout ControllerPass
  ) throws(StoreFailure) {
    let record = try view.record(key)
    let metadata = record.flatMap { ObjectMetadata($0.value) }
    if record != nil, metadata == nil { return }
    pass.enqueue(index.update(key, metadata))
    guard let record, let metadata, let type = pass.kinds.type(ofKey: key) else { return }
    if metadata.isDeleted { release(record, metadata, type, &pass) }
    if metadata.owners.isEmpty { return }
    // Owner kinds that were unknown when the object was observed may be known now.
    if unresolved.contains(key) {
      pass.enqueue(setOwners(metadata.owners, of: key, type, pass.kinds))
    }
    let object = Dependent(record: record, metadata: metadata, type: type)
    try collect(object, in: view, &pass)
  }

  // MARK: Owners

  /// Removes the `orphan` or `foregroundDeletion` finalizer once the owner has no dependents left to wait for.
  private func release(
    _ record: StoredRecord, _ metadata: ObjectMetadata, _ type: ResourceType,
    _ pass: inout ControllerPass
  ) {
    let count = index.count(of: record.key, uid: metadata.uid)
    let finalizer: String
    if metadata.finalizers.contains(Self.orphan) {
      if count.all > 0 { return }
      finalizer = Self.orphan
    } else if metadata.finalizers.contains(Self.foreground) {
      if count.blocking > 0 { return }
      finalizer = Self.foreground
    } else {
      return
    }
    guard pass.scan.isComplete else { return pass.requeue(after: 1) }
    let others = metadata.finalizers.filter { $0 != finalizer }.map(Value.string)
    pass.patch(
      record, type,
      Value.emptyObject.withMetadata {
        $0["finalizers"] = others.isEmpty ? .null : .array(others)
      })
  }

  // MARK: Dependents

  private struct Dependent {
    var record: StoredRecord
    var metadata: ObjectMetadata
    var type: ResourceType
  }

  /// Deletes a dependent that has no live owner, or otherwise removes its stale owner references.
  private func collect(
    _ object: Dependent, in view: some StoreView, _ pass: inout ControllerPass
  ) throws(StoreFailure) {
    let key = object.record.key
    let states = try states(of: object, in: view, &pass)
    if states.contains(.orphaning) {
      return removeOwners(object, &pass) { states[$0] == .orphaning }
    }
    if states.contains(.foregroundDeleting), index.isInCycle(key) {
      // Break the cycle by making this object's references non-blocking.
      return change(object, &pass) { $0.map { $0.with("blockOwnerDeletion", false) } }
    }
    if object.metadata.isDeleted { return }
    if states.contains(.present) {
      if states.allSatisfy({ $0 == .present }) { return }
      return removeOwners(object, &pass) { states[$0] != .present }
    }
    let hasDependents = index.count(of: key, uid: object.metadata.uid).all > 0
    if states.contains(.foregroundDeleting), hasDependents || !pass.scan.isComplete {
      return pass.delete(object.record, object.type, .foreground)
    }
    let finalizers = object.metadata.finalizers
    pass.delete(
      object.record, object.type,
      finalizers.contains(Self.orphan)
        ? .orphan : finalizers.contains(Self.foreground) ? .foreground : .background)
  }

  /// Reads the current state of each owner. Unresolved and undecodable owners count as present.
  private func states(
    of object: Dependent, in view: some StoreView, _ pass: inout ControllerPass
  ) throws(StoreFailure) -> [OwnerState] {
    let key = object.record.key
    let references = references(
      object.metadata.owners, of: key, in: object.type.identity(ofKey: key)?.namespace, pass.kinds)
    var states: [OwnerState] = []
    for reference in references {
      guard let reference else {
        states.append(.present)
        continue
      }
      pass.spend(1)
      let owner = try view.record(reference.owner)
      let metadata = owner.flatMap { ObjectMetadata($0.value) }
      let isUnreadable = owner != nil && metadata == nil
      states.append(isUnreadable ? .present : OwnerState(of: reference.uid, metadata))
    }
    return states
  }

  private func removeOwners(
    _ object: Dependent, _ pass: inout ControllerPass, where isRemoved: (Int) -> Bool
  ) {
    change(object, &pass) { owners in
      owners.indices.filter { !isRemoved($0) }.map { owners[$0] }
    }
  }

  private func change(
    _ object: Dependent, _ pass: inout ControllerPass, _ body: ([Value]) -> [Value]
  ) {
    guard let value = StoredValue(object.record.value).object else { return }
    let owners = body(value.list("metadata", "ownerReferences"))
    pass.patch(
      object.record, object.type,
      Value.emptyObject.withMetadata {
        $0["ownerReferences"] = owners.isEmpty ? .null : .array(owners)
      })
  }
}
