public import KeelsonAPIMachinery
package import KeelsonPrimitives
internal import KeelsonRegistry
public import KeelsonSerialization
public import KeelsonStoredObjects

extension RecoveryPlan {
  private static let predictedBytesMax = 8 << 20
  /// The garbage collector can fail one attempt for each object.
  private static let attemptsMax = batchObjects + 16

  /// Writes the stored bytes of the past objects back, as new revisions. Admission does not run.
  ///
  /// An object that another writer creates meanwhile becomes a conflict. After an interruption, a new plan finishes the rest.
  public mutating func execute(in store: some WritableObjectStore, at stamp: RequestStamp)
    async throws(StoreFailure)
  {
    var allocator: ServiceAllocator?
    for (number, batch) in batches.enumerated() {
      // Versions count for the storage budget of their namespace.
      if batch.contains(where: { items[$0].past.type.isA(.resourceQuotas) }) {
        await recoverVersions(in: store)
      }
      for attempt in 1...Self.attemptsMax {
        if allocator == nil, batch.contains(where: { items[$0].past.type.isA(.services) }) {
          allocator = try await store.allocator()
        }
        var records: [RelatedRecord] = []
        for index in batch where items[index].isWritten {
          if var current = allocator.take() {
            records += items[index].reclaim(
              from: &current, at: stamp.numbered(number * Self.attemptsMax + attempt))
            allocator = current
          }
          guard items[index].isWritten else { continue }
          let past = items[index].past.record
          records.append(
            RelatedRecord(
              key: past.key, state: .changed(at: items[index].live?.modRevision ?? .zero),
              value: past.value))
        }
        guard let last = records.popLast(), case .changed(let revision) = last.state else { break }
        var transaction = RecordTransaction(last.key, changedAt: revision, value: last.value)
        transaction.add(records)
        // Watchers get the owners first.
        transaction.writes.append(transaction.writes.removeFirst())
        if case .written = try await store.commit(oversized: transaction) {
          for index in batch { items[index].isCommitted = items[index].isWritten }
          break
        }
        allocator = nil
        try await reread(batch, in: store, givesUp: attempt == Self.attemptsMax)
      }
    }
    await recoverVersions(in: store)
  }

  /// Returns why a storage budget would refuse some of the writes, if the store can tell.
  package func budgetRefusal(in store: some WritableObjectStore) async -> ByteString? {
    let records = items.filter(\.isWritten).map(\.past.record)
    let byteCount = records.reduce(0) { $0 + $1.value.count }
    guard (1...Self.predictedBytesMax).contains(byteCount) else { return nil }

    var transaction = RecordTransaction()
    transaction.writes = records.map { ($0.key, $0.value) }
    // The writes are made in small transactions, so an error about this large one says nothing.
    return try? await store.budgetError(of: transaction)?.message
  }

  /// Turns the written objects that a controller has deleted since into conflicts.
  package mutating func confirm(in store: some WritableObjectStore) async throws(StoreFailure) {
    let records = try await store.records(at: items.filter(\.isWritten).map(\.past.record.key))
    let live = Dictionary(records.map { ($0.key, ObjectMetadata($0.value)) }) { first, _ in first }
    for (index, item) in items.enumerated() where item.isWritten {
      if let metadata = live[item.past.record.key], metadata?.uid == item.past.metadata?.uid,
        metadata?.isDeleted != true
      {
        continue
      }
      items[index].action = .conflict(
        "it was written, and a controller has deleted it again; restart kube-controller-manager or its operator, and repeat the command"
      )
    }
  }

  private mutating func reread(_ batch: [Int], in store: some WritableObjectStore, givesUp: Bool)
    async throws(StoreFailure)
  {
    let records = try await store.records(at: batch.map { items[$0].past.record.key })
    for index in batch where items[index].isWritten {
      let planned = items[index]
      items[index].live = records.first { $0.key == planned.past.record.key }
      // The plan itself has caused this deletion, so a conflict would leave neither version.
      let wasCollected = planned.mayBeCollected && items[index].live == nil
      if planned.mayBeCollected, planned.mustStayLive, !planned.isDeleted, items[index].isDeleted {
        omissions.append(
          "\(planned.past.fullTitle) was deleted with its replaced owner before it could be overwritten; check its dependents and its data"
        )
      }

      if items[index].action == .create, items[index].live != nil {
        items[index].action = .conflict(
          "another object with its name was just created; --overwrite replaces it")
      } else if items[index].liveUID != planned.liveUID, !wasCollected {
        items[index].action = .conflict("it was just deleted or replaced; try again")
      } else if givesUp {
        items[index].action = .conflict(
          "others changed it \(Self.attemptsMax) times meanwhile; try again")
      }
    }
  }
}

extension RecoveryPlan.Item {
  /// Whether the live object is gone, or only finalizers keep it.
  fileprivate var isDeleted: Bool {
    live.map { ObjectMetadata($0.value)?.isDeleted == true } ?? true
  }
}
