internal import APIMachinery
internal import Documents
internal import Kinds
internal import Primitives
internal import Requests
internal import Serialization

/// Deletes what belongs to objects that are gone, and lets objects go that wait for what belongs to them.
///
/// Source: https://kubernetes.io/docs/concepts/architecture/garbage-collection.
struct GarbageCollector: ObjectController {
  static let names = ["garbagecollector", "garbage-collector-controller"]

  /// The finalizer of an object that leaves behind what belongs to it.
  static let orphan = "orphan"
  /// The finalizer of an object that goes after what belongs to it.
  static let foreground = "foregroundDeletion"

  private var index = DependentIndex()
  /// Objects with an owner of whom nobody can say where it lies, because its kind is not known yet.
  private var unresolved: Set<Bytes> = []

  /// Events belong to nobody, and are too many to ask.
  func watches(_ type: ResourceType) -> Bool { type.strategy.isGarbageCollected }

  func isAffected(by object: ObservedObject) -> Bool {
    if let record = object.record, ObjectMetadata.mayDecide(record.value) { return true }
    return object.type.isA(.customResourceDefinitions)
      || index.names(object.key) || unresolved.contains(object.key)
  }

  mutating func observe(_ object: ObservedObject, _ queue: inout WorkQueue) {
    let metadata = object.record.flatMap { ObjectMetadata($0.value) }
    // What cannot be read is there nevertheless, and stays what it was.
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

  /// Notes the owners of an object.
  /// - Returns: the objects that have to be looked at for that.
  private mutating func setOwners(
    _ owners: [ObjectMetadata.Owner], of key: Bytes, _ type: ResourceType, _ kinds: ResourceTable
  ) -> [Bytes] {
    // Most objects belong to nobody, and never did.
    if owners.isEmpty, index.references(of: key).isEmpty, !unresolved.contains(key) { return [] }
    let references = references(owners, of: key, in: type.identity(ofKey: key)?.namespace, kinds)
    if references.contains(nil) { unresolved.insert(key) } else { unresolved.remove(key) }
    return index.set(references.compactMap(\.self), of: key)
  }

  /// Where the owners of an object lie; nil for those of which nobody can say it: kinds that are not known, and objects
  /// in a namespace that own one outside.
  private func references(
    _ owners: [ObjectMetadata.Owner], of key: Bytes, in namespace: String?, _ kinds: ResourceTable
  ) -> [DependentIndex.Reference?] {
    owners.map { owner in
      guard let type = kinds.type(apiVersion: owner.apiVersion, kind: owner.kind) else {
        // The definition of its kind may have gone with it.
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
    // Its kinds may be known by now that were not when it was heard of.
    if unresolved.contains(key) {
      pass.enqueue(setOwners(metadata.owners, of: key, type, pass.kinds))
    }
    let object = Dependent(record: record, metadata: metadata, type: type)
    try collect(object, in: view, &pass)
  }

  // MARK: Owners

  /// Lets an object go once nothing belongs to it any more, or at least nothing that it waits for.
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

  /// Deletes an object if none of its owners keeps it, or makes it forget those that no longer do.
  private func collect(
    _ object: Dependent, in view: some StoreView, _ pass: inout ControllerPass
  ) throws(StoreFailure) {
    let key = object.record.key
    let states = try states(of: object, in: view, &pass)
    if states.contains(.orphaning) {
      return removeOwners(object, &pass) { states[$0] == .orphaning }
    }
    if states.contains(.foregroundDeleting), index.isInCycle(key) {
      // It has to be opened somewhere.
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

  /// What is the case with each of an object's owners.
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

  /// Takes owners out of an object.
  /// - Parameter isRemoved: tells which, by their places.
  private func removeOwners(
    _ object: Dependent, _ pass: inout ControllerPass, where isRemoved: (Int) -> Bool
  ) {
    change(object, &pass) { owners in
      owners.indices.filter { !isRemoved($0) }.map { owners[$0] }
    }
  }

  /// Changes what an object says of its owners.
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
