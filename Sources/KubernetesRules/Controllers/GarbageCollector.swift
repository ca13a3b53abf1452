internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonRequests
internal import KeelsonSerialization

/// Deletes dependents whose owners are gone, and processes the `orphan` and `foregroundDeletion` finalizers.
///
/// Source: https://kubernetes.io/docs/concepts/architecture/garbage-collection.
struct GarbageCollector: ObjectController {
  static let names = ["garbagecollector", "garbage-collector-controller"]

  static let orphan = "orphan"
  static let foreground = "foregroundDeletion"

  private var index = DependentIndex()
  private var barrier = FeedBarrier()
  /// The dependents with an owner whose key cannot be determined, usually because its kind is unknown.
  private var unresolved: [Bytes: (type: ResourceType, owners: [ObjectMetadata.Owner])] = [:]
  /// The keys of `unresolved`, by the kinds of their owners.
  private var unresolvedByKind: [Bytes: Set<Bytes>] = [:]
  /// The keys of the objects that cannot be decrypted, by namespace. Their owners are unknown until their key is available.
  private var encrypted: [ByteString?: Set<Bytes>] = [:]

  /// Events are excluded, because they are numerous and have no owners.
  func watches(_ type: ResourceType) -> Bool { type.strategy.traits.isGarbageCollected }

  func isAffected(by object: ObservedObject) -> Bool {
    if let record = object.record, ObjectMetadata.mayAffectDeletion(record.value) { return true }
    return index.names(object.key) || unresolved[object.key] != nil
      || barrier.isWaiting(object.key)
      || !encrypted.isEmpty && encrypted[object.namespace]?.contains(object.key) == true
  }

  mutating func observe(_ object: ObservedObject, _ queue: inout WorkQueue) {
    // Both collectors run until a manager's Lease is seen, and this one must not respond for that one.
    if object.key.starts(with: CollectorProbe.keyPrefix) { return }

    let metadata = object.record.flatMap { ObjectMetadata($0.value) }
    if metadata == nil, let record = object.record, case .encrypted = StoredValue(record.value) {
      encrypted[object.namespace, default: []].insert(object.key)
    } else if !encrypted.isEmpty, encrypted[object.namespace]?.remove(object.key) != nil,
      encrypted[object.namespace]?.isEmpty == true
    {
      encrypted[object.namespace] = nil
    }
    // An object that cannot be decoded still exists, so keep its previous state.
    if object.record != nil, metadata == nil { return }
    for key in setOwners(metadata?.owners ?? [], of: object.key, object.type, object.kinds) {
      queue.add(key)
    }
    // Objects are not deleted while their CRD is missing, so check them again when the scan of a recreated CRD finds them.
    if object.type.isCustom, object.changeSeconds == nil, index.hasDepartedOwner(object.key) {
      queue.add(object.key)
    }
    if barrier.isWaiting(object.key) { queue.add(object.key) }
    let isWaiting =
      metadata?.isDeleted == true
      && (metadata?.finalizers ?? []).contains { $0 == Self.orphan || $0 == Self.foreground }
    if isWaiting || index.hasStaleState(of: object.key, metadata) { queue.add(object.key) }
  }

  /// Indexes the dependents of a new kind at once, so that none of its objects is released without them.
  mutating func observe(kinds names: [Bytes], in kinds: StoredKinds, _ queue: inout WorkQueue) {
    let keys = names.flatMap { unresolvedByKind[$0] ?? [] }
    for key in keys.sorted(by: { isOrdered($0, before: $1) }) {
      guard let dependent = unresolved[key] else { continue }
      for other in setOwners(dependent.owners, of: key, dependent.type, kinds) { queue.add(other) }
    }
  }

  /// Records an object's owners, and returns the keys to reconcile.
  private mutating func setOwners(
    _ owners: [ObjectMetadata.Owner], of key: Bytes, _ type: ResourceType, _ kinds: StoredKinds
  ) -> [Bytes] {
    // Fast path: most objects have never had an owner.
    if owners.isEmpty, index.references(of: key).isEmpty, unresolved[key] == nil { return [] }
    for name in (unresolved.removeValue(forKey: key)?.owners ?? []).map(StoredKinds.name(of:)) {
      unresolvedByKind[name]?.remove(key)
      if unresolvedByKind[name]?.isEmpty ?? false { unresolvedByKind[name] = nil }
    }
    let references = references(owners, of: key, in: type.identity(ofKey: key)?.namespace, kinds)
    if references.contains(nil) {
      unresolved[key] = (type, owners)
      for owner in owners { unresolvedByKind[StoredKinds.name(of: owner), default: []].insert(key) }
    }
    var resolved = references.compactMap(\.self)
    // An object without a CRD is never deleted, so it must not block its owner.
    if !kinds.isDefined(type) {
      for position in resolved.indices { resolved[position].blocksOwnerDeletion = false }
    }
    return index.set(resolved, of: key)
  }

  /// Resolves owner references to keys. An element is nil for an unknown kind, or for a namespaced owner of a
  /// cluster-scoped object.
  private func references(
    _ owners: [ObjectMetadata.Owner], of key: Bytes, in namespace: ByteString?, _ kinds: StoredKinds
  ) -> [DependentIndex.Reference?] {
    owners.map { owner in
      guard let type = kinds.type(of: owner) else {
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
    barrier.update(key, metadata)
    pass.enqueue(index.update(key, metadata))
    guard let record, let metadata, let type = pass.storedKinds.type(ofKey: key) else { return }
    if metadata.isDeleted, pass.storedKinds.isDefined(type) {
      release(record, metadata, type, &pass)
    }
    if metadata.owners.isEmpty { return }
    let object = Dependent(record: record, metadata: metadata, type: type)
    try collect(object, in: view, &pass)
  }

  // MARK: Owners

  /// Removes the `orphan` or `foregroundDeletion` finalizer once the owner has no dependents left to wait for.
  private mutating func release(
    _ record: StoredRecord, _ metadata: ObjectMetadata, _ type: ResourceType,
    _ pass: inout ControllerPass
  ) {
    let count = index.count(of: record.key, uid: metadata.uid)
    let finalizer: ByteString
    if metadata.finalizers.contains(Self.orphan) {
      if count.all > 0 { return }
      finalizer = Self.orphan
    } else if metadata.finalizers.contains(Self.foreground) {
      if count.blocking > 0 { return }
      finalizer = Self.foreground
    } else {
      return
    }
    // References to a contested kind are unresolved, so the index may lack dependents.
    if pass.storedKinds.isContested(type) { return pass.requeue(after: 1) }
    // It also lacks the encrypted ones, which would be deleted instead of orphaned once they can be read.
    let namespace = type.identity(ofKey: record.key)?.namespace
    if namespace == nil ? !encrypted.isEmpty : encrypted[namespace] != nil {
      return pass.requeue(after: 1)
    }
    if barrier.admits(record, metadata, &pass) { pass.release(record, type, from: finalizer) }
  }

  // MARK: Dependents

  /// The number of an object's last owners whose removal passes every limit. Each removal adds the
  /// whole object to the history, so hundreds of owners would be a way around throttling.
  private static let exemptOwnersMax = 4

  private struct Dependent {
    var record: StoredRecord
    var metadata: ObjectMetadata
    var type: ResourceType
  }

  /// Deletes a dependent that has no live owner, or otherwise removes its stale owner references.
  private mutating func collect(
    _ object: Dependent, in view: some StoreView, _ pass: inout ControllerPass
  ) throws(StoreFailure) {
    let key = object.record.key
    let states = try states(of: object, in: view, &pass)
    if states.allSatisfy({ $0 == .present }) { return }
    guard barrier.admits(object.record, object.metadata, &pass) else { return }
    if states.contains(.orphaning) {
      return removeOwners(object, &pass) { states[$0] == .orphaning }
    }
    // An object without a CRD is only orphaned, which keeps it alive when its CRD returns.
    guard pass.storedKinds.isDefined(object.type) else { return }
    if states.contains(.foregroundDeleting), index.isInCycle(key) {
      // Break the cycle by making this object's references non-blocking.
      return change(object, &pass) {
        $0.map {
          OwnerReference($0).changed { if $0.isPresent { $0[\.blockOwnerDeletion] = false } }.raw
        }
      }
    }
    if object.metadata.isDeleted { return }
    if states.contains(.present) {
      return removeOwners(object, &pass) { states[$0] != .present }
    }
    let hasDependents = index.count(of: key, uid: object.metadata.uid).all > 0
    if states.contains(.foregroundDeleting), hasDependents {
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
      object.metadata.owners, of: key, in: object.type.identity(ofKey: key)?.namespace,
      pass.storedKinds)
    return try references.map { reference throws(StoreFailure) in
      guard let reference else { return .present }
      pass.spend(1)
      let owner = try view.record(reference.owner)
      let metadata = owner.flatMap { ObjectMetadata($0.value) }
      let isUnreadable = owner != nil && metadata == nil
      return isUnreadable ? .present : OwnerState(of: reference.uid, metadata)
    }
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
    let owners = body(value.metadata.ownerReferences.values)
    let isRepeatable =
      owners.count < object.metadata.owners.count && owners.count >= Self.exemptOwnersMax
    pass.set(
      \.ownerReferences, to: owners, of: object.record, object.type, needsSpace: isRepeatable)
  }
}
