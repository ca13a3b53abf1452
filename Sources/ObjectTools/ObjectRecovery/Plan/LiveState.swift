internal import KeelsonAPIMachinery
internal import KeelsonDependencies
internal import KeelsonDocuments
internal import KeelsonMemory
internal import KeelsonPrimitives
internal import KeelsonRegistry
package import KeelsonSerialization
package import KeelsonStoredObjects

/// All that a plan needs to know about the store.
package struct LiveState: Sendable {
  /// What the store has of the versions of an apply set.
  enum Versions: Equatable {
    case present
    case missing
    case unrecoverable(ByteString)
  }

  /// The targets, their volumes and claims, and all that these depend on at any depth.
  var records: [Bytes: StoredRecord] = [:]
  /// The objects that may depend on one that is deleted or replaced, directly or not.
  var dependents: [StoredRecord] = []
  /// The values that the members could not read. One of them would fail every list of its kind.
  var unwritable: [Bytes: RecoveryConflict] = [:]
  /// By the keys of the sets' parents.
  var versions: [Bytes: Versions] = [:]
  /// The CRD that has each name. It is read only if a CRD is written.
  var crdNames: [CRDName: ByteString] = [:]
  /// It is read only if a Service is written.
  var allocator: ServiceAllocator?
  /// The terminating objects whose finalizers could run, by the key of the step that would let them.
  var finalizable: [Bytes: [PastObject]] = [:]
  /// Those of the goal's undecided objects that still exist.
  var survivors: Set<Bytes> = []
  /// The number of operations that a transaction may have.
  var operationsMax = WriteOrder.operationsMax
}

extension LiveState {
  /// - Parameter history: that of the store, decrypted.
  /// - Parameter membersDecrypt: whether the members are known to have the key of a value that is
  ///   still encrypted.
  package init(
    for goal: RecoveryGoal, in store: some WritableObjectStore, _ history: some RecordHistory,
    membersDecrypt: (StoredRecord) -> Bool
  ) async throws {
    self.init()
    for target in goal.targets {
      try MemoryLedger.hold(target: target.object.record)
    }
    try await readRecords(for: goal, in: store)
    await readVersions(for: goal, in: store)
    let undecided = goal.undecided.subtracting(goal.targets.map(\.object.key))
    survivors = Set(try await store.records(at: Array(undecided)).map(\.key))

    // The rest is needed only for the objects that differ.
    let steps = steps(towards: goal)
    let written = steps.lazy.filter(\.isWritten)
    for step in written {
      unwritable[step.key] = try await Self.refusal(of: step.object.record, store, membersDecrypt)
    }
    if written.contains(where: { $0.type.isA(.customResourceDefinitions) }) {
      try await readCRDNames(in: store)
    }
    if written.contains(where: { $0.type.isA(.services) }) {
      allocator = try await store.allocator()
    }
    if !goal.isForced {
      finalizable = try await OperatorReach.terminatingObjects(
        inReachOf: steps, goal.pastTable, in: store)
    }
    if let first = steps.first(where: \.changesStore) {
      operationsMax = try await store.transactionOperations(upTo: operationsMax, probing: first.key)
    }
    try await readDependents(of: steps, goal.table, in: history)
  }

  /// Returns a step for each target in key order, each decided alone.
  func steps(towards goal: RecoveryGoal) -> [RecoveryStep] {
    let pending = DependencyGraph(complete: records.values, goal.pastTable).forecast()
    return goal.targets.sorted { isOrdered($0.object.key, before: $1.object.key) }
      .map { RecoveryStep($0, goal, self, pending) }
  }

  private mutating func readRecords(for goal: RecoveryGoal, in store: some WritableObjectStore)
    async throws(StoreFailure)
  {
    func parents(of record: StoredRecord) -> [Bytes] {
      DependencyNode(record, goal.pastTable)?.dependencies.compactMap(\.key) ?? []
    }

    let objects = goal.targets.map(\.object)
    records = try await store.recordsByKey(at: objects.map(\.key))
    var read = Set(objects.map(\.key))
    var wanted = objects.compactMap(\.volumeKey) + objects.compactMap(\.claimKey)
    wanted += (objects.map(\.record) + records.values).flatMap(parents)
    while !wanted.isEmpty {
      let found = try await store.admissionRecords(wanted.filter { read.insert($0).inserted })
      records.merge(found) { first, _ in first }
      wanted = found.values.flatMap(parents)
    }
  }

  private mutating func readVersions(for goal: RecoveryGoal, in store: some WritableObjectStore)
    async
  {
    for past in goal.targets.compactMap(\.versions) {
      do throws(StoreFailure) {
        versions[past.parent.key] =
          try await past.missingRecords(in: store).isEmpty ? .present : .missing
      } catch {
        versions[past.parent.key] = .unrecoverable(error.message)
      }
    }
  }

  private static func refusal(
    of record: StoredRecord, _ store: some WritableObjectStore,
    _ membersDecrypt: (StoredRecord) -> Bool
  ) async throws(StoreFailure) -> RecoveryConflict? {
    if record.isEncrypted, case .encrypted(let key) = StoredValue(record.value),
      !membersDecrypt(record)
    {
      return .unknownKey(key)
    }
    do throws(StoreFailure) { try await store.checkWriting(record.value, at: record.key) } catch {
      if error.isFinal { throw error }
      return .refusedByStore(error.message)
    }
    return nil
  }

  private mutating func readCRDNames(in store: some WritableObjectStore) async throws(StoreFailure)
  {
    for crd in try await store.storedCRDs().compactMap({ CRDName.holder($0.value, at: $0.key) }) {
      for name in CRDName.accepted(for: crd) {
        crdNames[name] = crd.string("metadata", "name")
      }
    }
  }

  private mutating func readDependents(
    of steps: [RecoveryStep], _ table: ResourceTable, in history: some RecordHistory
  ) async throws {
    guard steps.contains(where: \.endsLiveObject) else { return }
    // An owned object can be collected before its overwrite, and take its own dependents along.
    let roots = steps.compactMap { step -> PastObject? in
      guard let live = step.live.map({ PastObject($0, of: step.type) }) else { return nil }
      let isOwned = step.action == .overwrite && live.metadata?.owners.isEmpty == false
      return step.endsLiveObject || isOwned ? live : nil
    }

    let related = RelatedObjects(to: roots, in: table)
    dependents = try await history.records(at: related.scope, revision: nil) { record in
      guard let type = table.type(ofKey: record.key) else { return false }
      return record.isEncrypted || related.isCandidate(record)
        || DependencyNode.mayHaveParents(record, type)
    }

    // Volumes are cluster-scoped, and so outside the scope of their claims.
    let objects = dependents.compactMap { record in
      table.type(ofKey: record.key).map { PastObject(record, of: $0) }
    }
    let volumeKeys = (roots + objects).compactMap(\.volumeKey)
    if volumeKeys.isEmpty { return }
    dependents += try await history.records(at: volumeKeys, revision: nil) { _ in true }
  }
}
