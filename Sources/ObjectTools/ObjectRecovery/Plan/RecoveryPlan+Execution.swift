internal import KeelsonAPIMachinery
internal import KeelsonDependencies
package import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonSerialization
package import KeelsonStoredObjects

extension RecoveryPlan {
  private static let predictedBytesMax = 8 << 20
  /// The garbage collector can fail one attempt for each object.
  private static let attemptsMax = WriteOrder.batchObjects + 16
  private static let confirmedObjectsMax = 1024
  /// The default of `--max-txn-ops`.
  private static let plainOperationsMax = 128

  /// What the transactions of one run share.
  ///
  /// It is one argument on purpose. Swift 6.3 corrupts the stack on x86-64 if an asynchronous
  /// function chooses between two calls that pass different numbers of arguments on the stack.
  private struct Run {
    let store: any WritableObjectStore
    /// Unique to the attempt.
    var stamp: RequestStamp
    var allocator: ServiceAllocator?
    /// Versions are large, and need other rights, so they are no part of a single transaction.
    var writesVersions = true
  }

  /// Writes the steps, as new revisions. Admission does not run.
  ///
  /// An object that another writer creates meanwhile becomes a conflict. After an interruption, a new
  /// plan finishes the rest.
  mutating func execute(in store: any WritableObjectStore, at stamp: RequestStamp)
    async throws
  {
    let run = Run(store: store, stamp: stamp)
    let isDone = isUndo ? try await executeAtOnce(run) : false
    if !isDone {
      try await executeInOrder(run)
      noteInterleaving()
    }
    await recoverVersions(in: store)
  }

  /// Returns false if the store cannot take all steps as one transaction.
  private mutating func executeAtOnce(_ run: Run) async throws -> Bool {
    guard steps.count(where: \.changesStore) <= BatchLimits.operationsMax else { return false }

    let store = run.store
    for _ in 1...Self.attemptsMax {
      var trial = self
      let staged = StagedStore(over: store)
      try await trial.executeInOrder(Run(store: staged, stamp: run.stamp, writesVersions: false))
      guard var transaction = try? staged.transaction() else { return false }
      trial.writtenRevisions = nil
      if transaction.writes.isEmpty {
        self = trial
        return true
      }

      transaction.isEssential = !trial.steps.contains(where: \.isWritten)
      guard let outcome = try await Self.commit(whole: &transaction, to: store) else {
        return false
      }
      guard case .written(let last) = outcome else { continue }

      // Each write of a batch takes a revision of its own.
      let count = transaction.isBatch ? Int64(transaction.writes.count) : 1
      trial.writtenRevisions = Revision(last.rawValue - count + 1)...last
      self = trial
      return true
    }
    // Controllers change some of the objects all the time, and a small transaction gets through.
    return false
  }

  /// Commits a batch or, on etcd, a plain transaction. Returns nil if neither is possible.
  private static func commit(
    whole transaction: inout RecordTransaction, to store: any WritableObjectStore
  )
    async throws -> WriteOutcome?
  {
    do throws(StoreFailure) { return try await store.commit(transaction) } catch {
      guard error.isRequestTooLarge else { throw error }
    }
    guard try await isPlain(transaction, in: store) else { return nil }
    transaction.isBatch = false
    return try await store.commit(transaction)
  }

  /// Whether a transaction needs no batch, which etcd lacks.
  private static func isPlain(_ transaction: RecordTransaction, in store: any WritableObjectStore)
    async throws -> Bool
  {
    let count = max(transaction.conditions.count, transaction.writes.count)
    let bytes = transaction.writes.reduce(0) { $0 + $1.key.count + ($1.value?.count ?? 0) }
    let hasUniqueKeys = Set(transaction.writes.map(\.key)).count == transaction.writes.count
    guard count <= plainOperationsMax, bytes <= WriteOrder.batchBytes, hasUniqueKeys else {
      return false
    }
    return try await store.transactionOperations(upTo: count, probing: transaction.writes[0].key)
      == count
  }

  private mutating func executeInOrder(_ start: Run) async throws {
    var run = start
    let store = run.store
    for (number, transaction) in order.transactions.enumerated() {
      let indexes = transaction.indexes
      // Versions count for the storage budget of their namespace.
      if run.writesVersions, indexes.contains(where: { steps[$0].type.isA(.resourceQuotas) }) {
        await recoverVersions(in: store)
      }

      for attempt in 1...Self.attemptsMax {
        run.stamp = start.stamp.numbered(number * Self.attemptsMax + attempt)
        let changes: RecordTransaction? =
          switch transaction {
          case .write(let batch): try await writes(of: batch, &run)
          case .deletion(let index): try await deletion(of: index, run)
          }
        guard let changes else { break }

        let replaced = indexes.filter { steps[$0].isReplacement && steps[$0].live != nil }
        let outcome = try await Self.commit(
          changes, replacing: Set(replaced.map { steps[$0].key }), to: store)
        if case .written(let revision) = outcome {
          noteCommit(of: indexes, at: revision)
          break
        }
        run.allocator = nil
        try await reread(indexes, in: store, givesUp: attempt == Self.attemptsMax)
      }
    }
  }

  /// Deletes each replaced object before its successor is written. The garbage collector would take
  /// a single write for an update, and never delete the dependents of the replaced UID.
  private static func commit(
    _ changes: RecordTransaction, replacing keys: Set<Bytes>, to store: any WritableObjectStore
  ) async throws -> WriteOutcome {
    if keys.isEmpty { return try await store.commit(oversized: changes) }
    var batch = changes
    batch.isBatch = true
    batch.writes = changes.writes.flatMap { keys.contains($0.key) ? [($0.key, nil), $0] : [$0] }
    do throws(StoreFailure) { return try await store.commit(batch) } catch {
      guard error.isRequestTooLarge else { throw error }
    }

    // etcd has no batches.
    var removal = changes
    removal.writes = changes.writes.filter { keys.contains($0.key) }.map { ($0.key, nil) }
    let outcome = try await store.commit(removal)
    guard case .written = outcome else { return outcome }
    var rest = changes
    rest.conditions = changes.conditions.map {
      keys.contains($0.key) ? ($0.key, .changed(at: .zero)) : $0
    }
    return try await store.commit(rest)
  }

  mutating func noteCommit(of indexes: [Int], at revision: Revision) {
    for index in indexes {
      steps[index].isCommitted = steps[index].changesStore
    }
    writtenRevisions = (writtenRevisions?.lowerBound ?? revision)...revision
    commitCount += 1
  }

  /// An undo of a range with other clients' revisions would reverse their writes too.
  private mutating func noteInterleaving() {
    guard isUndo, let range = writtenRevisions,
      range.upperBound.rawValue - range.lowerBound.rawValue >= commitCount
    else { return }
    writtenRevisions = nil
    add([.interleavedWrites(range)])
  }

  /// Returns nil if nothing is left to write.
  private mutating func writes(of batch: [Int], _ run: inout Run) async throws -> RecordTransaction?
  {
    if run.allocator == nil, batch.contains(where: { steps[$0].type.isA(.services) }) {
      run.allocator = try await run.store.allocator()
    }

    var records: [RelatedRecord] = []
    for index in batch where steps[index].isWritten {
      let step = steps[index]
      if var current = run.allocator.take() {
        defer { run.allocator = current }
        do throws(APIError) { records += try step.reclaim(from: &current, at: run.stamp) } catch {
          steps[index].action = .conflict(.allocationIsTaken(error.explanation))
          continue
        }
      }
      records.append(
        RelatedRecord(
          key: step.key, state: .changed(at: step.live?.modRevision ?? .zero),
          value: step.object.record.value))
    }

    guard let last = records.popLast(), case .changed(let revision) = last.state else { return nil }
    var transaction = RecordTransaction(last.key, changedAt: revision, value: last.value)
    transaction.add(records)
    // Watchers get the owners first.
    transaction.writes.append(transaction.writes.removeFirst())
    return transaction
  }

  /// Plans a deletion as an API server would make it, so that finalizers run and addresses are freed.
  private mutating func deletion(of index: Int, _ run: Run) async throws -> RecordTransaction? {
    let step = steps[index]
    guard step.action == .delete, let live = step.live else { return nil }
    let staged = StagedStore(over: run.store)
    guard try await staged.record(step.key)?.modRevision == live.modRevision else {
      // This fails, and the step is then decided again.
      return RecordTransaction(step.key, changedAt: live.modRevision, value: nil)
    }

    var deletion = ObjectDeletion(in: staged) { [stamp = run.stamp] in stamp.seconds }
    deletion.skipsPolicies = true
    let outcome = try await deletion.delete(
      step.type, namespace: step.namespace, name: step.object.name)
    if case .rejected(let reason) = outcome {
      steps[index].action = .conflict(.refusedByStore(reason))
      return nil
    }

    var transaction = try staged.transaction()
    transaction.isBatch = false
    return transaction
  }

  /// Decides the steps of a transaction again, after another writer has got in its way.
  private mutating func reread(_ indexes: [Int], in store: any WritableObjectStore, givesUp: Bool)
    async throws
  {
    let records = try await store.recordsByKey(at: indexes.map { steps[$0].key })
    for index in indexes where steps[index].changesStore {
      let planned = steps[index]
      var step = planned
      step.live = records[step.key]
      // A conflict would leave neither version, after a deletion that the plan causes or expects.
      let wasCollected = (planned.mayBeCollected || planned.returns) && step.live == nil
      if planned.mayBeCollected, planned.mustStayLive, !planned.isGone, step.isGone {
        add([.omission(.collectedBeforeOverwrite(planned.object.fullTitle))])
      }

      if step.action == .create, step.live != nil {
        step.action = step.isReplaceable ? .keep : .conflict(.justCreated)
      } else if step.action == .delete, step.isGone {
        step.action = .unchanged
      } else if step.live?.uid != planned.live?.uid, !wasCollected {
        step.action = .conflict(.justReplaced)
      } else if step.replacesFinalizers, !planned.replacesFinalizers {
        step.action = .conflict(.justGotFinalizer)
      } else if givesUp {
        step.action = .conflict(.contended(attempts: Self.attemptsMax))
      } else if let action = step.reverse(overwrites: overwrites || wasCollected) {
        step.action = step.applyRetention() ? action : .conflict(.undecodableVolume)
      } else {
        _ = step.keepLiveStatus()
      }
      steps[index] = step
    }
  }

  /// Writes the versions of the parents that have been written since the last call. Even if the
  /// store had them, the leader may have deleted them before the parent was back.
  private mutating func recoverVersions(in store: any WritableObjectStore) async {
    for index in steps.indices where steps[index].isCommitted {
      do throws(StoreFailure) { try await steps[index].versions.take()?.recover(in: store) } catch {
        add([steps[index].lostVersions(because: error.message)])
      }
    }
  }

  // MARK: Checks

  /// Returns why a storage budget would refuse some of the writes, if the store can tell.
  package func budgetRefusal(in store: any WritableObjectStore) async -> ByteString? {
    let records = steps.lazy.filter(\.isWritten).map(\.object.record)
    let byteCount = records.reduce(0) { $0 + $1.value.count }
    guard (1...Self.predictedBytesMax).contains(byteCount) else { return nil }

    var transaction = RecordTransaction()
    transaction.writes = records.map { ($0.key, $0.value) }
    // The writes are made in small transactions, so an error about this large one says nothing.
    return try? await store.budgetError(of: transaction)?.message
  }

  /// Turns the steps that another client has reversed since into conflicts.
  mutating func confirm(in store: any WritableObjectStore) async throws {
    // A controller that returns to an earlier template replaces the pods and ReplicaSets by itself.
    let revivesOwners = steps.contains { $0.isRevived && !$0.type.isDerived }
    let changed = steps.indices.filter { steps[$0].changesStore }

    // The live objects are as large as the written ones, so only some are held at a time.
    for start in stride(from: 0, to: changed.count, by: Self.confirmedObjectsMax) {
      let indexes = changed[start...].prefix(Self.confirmedObjectsMax)
      let records = try await store.recordsByKey(at: indexes.map { steps[$0].key })
      confirm(indexes, against: records, revivesOwners: revivesOwners)
    }
  }

  private mutating func confirm(
    _ indexes: ArraySlice<Int>, against records: [Bytes: StoredRecord], revivesOwners: Bool
  ) {
    for index in indexes {
      let step = steps[index]
      let current = records[step.key]
      let isTerminating = current?.isTerminating == true
      let isSameObject = current != nil && current?.uid == step.object.metadata?.uid
      // A controller adopts a pod that has its labels again, and then deletes the surplus.
      let isEdited = isUndo && !step.returns && step.type.isDerived

      if step.action == .delete {
        if isTerminating {
          add([.awaitsFinalizers(step.object.fullTitle)])
        } else if current != nil {
          steps[index].action = .conflict(.changedAfterwards)
        }
      } else if !isSameObject || isTerminating {
        if isEdited || step.isReplaceable && !revivesOwners { continue }
        steps[index].action = .conflict(.deletedAfterwards)
      } else if step.reversal?.isKept(from: step.live, to: step.object.record, by: current) == false
      {
        steps[index].action = .conflict(.changedAfterwards)
      }
    }
  }
}

extension WriteOrder.Transaction {
  var indexes: [Int] {
    switch self {
    case .write(let batch): batch
    case .deletion(let index): [index]
    }
  }
}

extension RecoveryStep {
  /// Whether the live object is gone, or only finalizers keep it.
  fileprivate var isGone: Bool { live?.isTerminating ?? true }
}
