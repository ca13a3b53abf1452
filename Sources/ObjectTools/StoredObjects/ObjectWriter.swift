internal import KeelsonAPIMachinery
internal import KeelsonAdmission
package import KeelsonPrimitives
package import KeelsonRegistry
package import KeelsonSerialization

/// Drives a `WriteMachine` on an asynchronous store: the etcd API, or a `StagedStore`.
package struct ObjectWriter: Sendable {
  private let store: any WritableObjectStore
  private let admission: any WriteAdmission
  /// Nil if the writes of custom resources do not depend on their schema.
  private let crds: CRDRevisions?
  private let allocator: SharedAllocator
  /// Returns seconds since 1970.
  private let now: @Sendable () -> Int64

  package init(
    _ store: any WritableObjectStore, admission: any WriteAdmission = DirectAdmission(),
    checksCRDs: Bool, now: @escaping @Sendable () -> Int64
  ) {
    (self.store, self.admission, self.now) = (store, admission, now)
    crds = checksCRDs ? CRDRevisions() : nil
    allocator = SharedAllocator(store, admission.serviceRanges)
  }

  /// What the driver knows about one write.
  private struct Progress {
    var machine: WriteMachine
    /// The caller's record, for the first plan. If it is unread, that plan assumes a create.
    var first: WriteMachine.CurrentRecord?
    var current: StoredRecord?
    var others: [Bytes: StoredRecord]?
    var holdsAllocatorLock = false
    var callWebhooks: WebhookCaller?
    let startTime: Int64
  }

  /// Admits and commits a write.
  /// - Parameter current: if it is unread, a create is tried, and a conflict returns the record.
  /// - Parameter others: the records at the request's `requiredKeys`, or nil to read them.
  package func execute(
    _ write: ObjectWrite, replacing current: WriteMachine.CurrentRecord,
    among others: [Bytes: StoredRecord]? = nil
  ) async throws(WriteFailure) -> WriteMachine.Completion {
    var progress = Progress(
      machine: WriteMachine(write.request, transactionBytes: store.transactionBytes),
      first: current,
      others: others, startTime: now())
    do throws(WriteFailure) {
      let completion = try await run(write, &progress)
      await unlock(&progress)
      return completion
    } catch {
      await unlock(&progress)
      throw error
    }
  }

  package func record(_ key: Bytes) async throws(WriteFailure) -> StoredRecord? {
    do throws(StoreFailure) { return try await store.record(key) } catch { throw .store(error) }
  }

  private func run(
    _ write: ObjectWrite, _ progress: inout Progress
  ) async throws(WriteFailure) -> WriteMachine.Completion {
    var effect = progress.machine.start()
    while true {
      switch effect {
      case .lock(let locks):
        // A client never writes one object twice at once, and its quotas are staged or unchecked.
        if locks.allocator { await allocator.lock() }
        progress.holdsAllocatorLock = locks.allocator
        effect = progress.machine.step(.locked)

      case .read(let read):
        effect = plan(write, with: try await records(read, &progress), &progress)
      case .callWebhooks(let calls): effect = try await call(calls, for: write, &progress)
      case .commit(let transaction): effect = try await commit(transaction, &progress)
      case .finish(.success(let completion)): return completion

      case .finish(.failure(let error)):
        if error.code == 500, let record = progress.current,
          (try? write.request.shown(record)) == nil
        {
          throw .unreadable(record)
        }
        throw .rejected(error)
      }
    }
  }

  private func unlock(_ progress: inout Progress) async {
    if exchange(&progress.holdsAllocatorLock, with: false) { await allocator.unlock() }
  }

  private func records(
    _ read: WriteMachine.Read, _ progress: inout Progress
  ) async throws(WriteFailure) -> WriteMachine.Records {
    let request = progress.machine.request
    var records = WriteMachine.Records(current: nil, others: [:])
    do throws(StoreFailure) {
      switch (progress.first.take(), read.current) {
      case (.unread?, _): records.assumesNewObject = true
      case (.found(let record)?, _), (nil, .found(let record)): records.current = record
      case (nil, .unread): records.current = try await store.record(request.key)
      }
      if let others = progress.others, read.outdated != .dependencies {
        records.others = others
      } else {
        records.others = try await store.admissionRecords(request.requiredKeys)
      }
      if progress.holdsAllocatorLock {
        (records.allocator, records.isAllocatorCached) =
          try await allocator.current(reloading: read.outdated == .allocator)
      }
    } catch { throw .store(error) }
    (progress.current, progress.others) = (records.current, records.others)
    // Policies and webhooks also select by the labels of the old object, which may be defaults.
    if !request.policies.isEmpty {
      records.current = records.current.map { ReadDefaults().completed($0, isReplaced: true) }
    }

    if let crds, request.type.isCustom {
      records.crd = try await crds.revision(
        of: request.type, in: store, rereads: read.outdated == .dependencies)
    }
    do throws(APIError) { try await admission.prepare(&progress.machine.request, &records) } catch {
      throw .rejected(error)
    }
    return records
  }

  private func plan(
    _ write: ObjectWrite, with records: WriteMachine.Records, _ progress: inout Progress
  ) -> WriteMachine.Effect {
    var write = write
    write.request = progress.machine.request
    return progress.machine.step(.recordsRead(records)) { makePlan throws(APIError) in
      var plan = try admission.supervise(write, exists: records.current != nil, makePlan)
      if let confirm = write.confirm, let current = records.current, plan.change != .none,
        try !confirm(plan, current, write.request)
      {
        plan.change = .none
      }
      return plan
    }
  }

  private func call(
    _ calls: WebhookCalls, for write: ObjectWrite, _ progress: inout Progress
  ) async throws(WriteFailure) -> WriteMachine.Effect {
    await unlock(&progress)
    let callWebhooks = progress.callWebhooks ?? admission.makeWebhookCaller()
    progress.callWebhooks = callWebhooks
    switch await callWebhooks(calls) {
    case .success(let replies): return progress.machine.step(.webhooksResponded(replies))
    case .failure(let error):
      // This audits the failure like that of a plan.
      _ = try? admission.supervise(write, exists: progress.current != nil) { () throws(APIError) in
        throw error
      }
      throw .rejected(error)
    }
  }

  private func commit(
    _ transaction: RecordTransaction, _ progress: inout Progress
  ) async throws(WriteFailure) -> WriteMachine.Effect {
    var reservation: Int?
    if progress.holdsAllocatorLock, let plan = progress.machine.plan {
      reservation = await allocator.reserve(plan)
    }
    await unlock(&progress)

    let outcome: WriteOutcome
    do throws(StoreFailure) {
      outcome = try await store.commit(oversized: transaction)
    } catch {
      if error.isRequestTooLarge { return progress.machine.step(.tooLarge) }
      throw .store(error)
    }
    switch outcome {
    case .written(let revision): return progress.machine.step(.committed(revision))
    case .conflict(let record):
      if let reservation {
        let isRepeated = progress.machine.request.conflictCount > 0
        await allocator.invalidate(reservation, isRepeated: isRepeated)
      }
      return progress.machine.step(.conflict(record, elapsed: .seconds(now() - progress.startTime)))
    }
  }
}
