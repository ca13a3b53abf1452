internal import Admission
internal import Controllers
internal import Encryption
internal import APIMachinery
internal import Authorization
internal import HTTPTransport
internal import MVCC
internal import Member
internal import Primitives
internal import Registry
internal import ReplicaCore
internal import Serialization

/// Admits and commits one write of an object, with optimistic concurrency.
///
/// It reads the object and the records that admission needs, plans the write, and proposes a transaction that succeeds
/// only if those records are unchanged. On a conflict it plans again.
///
/// `@unchecked Sendable`: moves between the threads in `Threads`, and is used by one at a time.
final class ObjectTransaction: @unchecked Sendable {
  /// The executed write plan, and the revision of the write.
  typealias Outcome = Result<(plan: WritePlan, revision: Revision), APIError>

  struct Threads: Sendable {
    /// Runs a closure on the thread that started the write, which must not block: an event loop, or the controller
    /// thread.
    var execute: @Sendable (@escaping @Sendable () -> Void) -> Void
    /// Runs a closure that may block. Returns false if the queue is full.
    var read: @Sendable (@escaping @Sendable () -> Void) -> Bool
    /// Nil for a write of the server's own.
    var client: HTTPResponder?
  }

  private enum Current {
    case unread
    /// The record as it is stored, before decryption.
    case found(StoredRecord?)
  }

  private let context: KubernetesContext
  private let type: ResourceType
  /// The CRD of a custom resource. The write fails with `crdChanged` unless it is still current at the commit.
  private let crd: CRDRevision?
  private var write: WriteRequest
  private var attempts = 0
  /// Whether planning may block or take long, regardless of the stored object's size.
  private var needsReader: Bool
  /// Whether the write may allocate a ClusterIP or NodePort.
  private let needsAllocator: Bool
  private let threads: Threads
  /// Accumulates the waiting times, for the slow request log.
  private let times: RequestTimes?
  /// The continuation of `admit` or `commit`.
  private var resume: (@Sendable () -> Void)?
  /// The plan that has passed admission, until `commit` is called.
  private var admitted: (plan: WritePlan, current: StoredRecord?)?
  private var isCommitting = false
  /// Whether the current record is not encrypted with the key that writes.
  private var isStale = false
  /// The result, once `commit` has resumed.
  private(set) var outcome = Outcome.failure(.requestTimeout)
  /// Whether this is a retry that may bypass the storage quota, because the write is part of a deletion.
  private var isCleanup = false
  private var holdsServiceLock = false
  /// The key whose retry lock this write holds, if any. A generated name can change while the lock is held.
  private var lockedKey: ByteString?
  /// The namespace whose quota lock this write holds, if any.
  private var quotaNamespace: ByteString?
  /// When waiting for a lock, or retrying after conflicts, times out.
  private lazy var deadline = ContinuousClock.now + Self.waitTimeout
  /// The deadline for all webhooks of this write. Nil until the first one is called.
  private var webhookDeadline: ContinuousClock.Instant?
  /// The memory budget for this write's webhook requests and responses.
  private lazy var webhookMemory = context.webhooks.share()

  /// The maximum number of attempts to generate a name that is not in use.
  private static let attemptsMax = 64
  /// The number of conflicts after which a write queues with the other retries for its object.
  private static let conflictsBeforeQueueing = 2
  /// How long a write may wait for locks and retry. It equals kube-apiserver's request timeout.
  private static let waitTimeout = Duration.seconds(60)
  /// The maximum number of attempts of a quota recount. It is low, because a recount blocks all creates in the
  /// namespace.
  private static let recountsMax = 4

  /// - Parameter isLong: whether the request is too large for an event loop.
  init(
    _ write: WriteRequest, of type: ResourceType, definedBy crd: CRDRevision? = nil,
    isLong: Bool = false,
    in context: KubernetesContext, on threads: Threads, noting times: RequestTimes? = nil
  ) {
    self.write = write
    self.write.settings = context.options.admission
    self.write.read = { [objects = context.objects] in objects.object(of: $0) }
    let needsLookUp = write.needsLookUp
    if needsLookUp {
      self.write.lookUp = { [store = context.store] key, limit throws(APIError) in
        try store.readPage(at: key, limit: limit)
      }
    }
    needsReader = isLong || needsLookUp
    needsAllocator = write.needsAllocator
    self.type = type
    self.crd = crd
    self.context = context
    self.threads = threads
    self.times = times
  }

  /// Admits and commits the write. `completion` is called once, on either of the `threads`.
  func run(completion: @escaping (Outcome) -> Void) {
    // Like the transaction, the closure is used by one thread at a time.
    nonisolated(unsafe) let completion = completion
    admit { self.commit { unsafe completion(self.outcome) } }
  }

  /// Proposes the admitted write, or resumes at once if admission has failed.
  func commit(then resume: @escaping @Sendable () -> Void) {
    guard let (plan, current) = admitted.take() else { return resume() }
    (self.resume, isCommitting) = (resume, true)
    propose(plan, current)
  }

  /// Runs admission. Call it on the request's event loop, or on the controller thread for a controller's write. `resume`
  /// must call `commit` at once, because the write holds locks.
  func admit(then resume: @escaping @Sendable () -> Void) {
    self.resume = resume
    if write.isInternal { return begin() }
    write.policyAuthorizer = context.policyAuthorizer
    if let policies = context.policies.current {
      write.policies = policies
      return begin()
    }
    let isAccepted = onReader {
      do throws(APIError) {
        self.write.policies = try self.context.policies.refresh()
        self.threads.execute { self.begin() }
      } catch {
        self.end(.failure(error))
      }
    }
    if !isAccepted { end(.failure(.tooManyRequests)) }
  }

  private func begin(_ current: Current = .unread) {
    let exists: Bool? = if case .found(let record) = current { record != nil } else { nil }
    guard quotaNamespace == nil,
      let namespace = context.quotas.namespace(limiting: write, exists: exists)
    else { return lockAllocator(current) }
    acquire(in: context.quotas.locks, for: namespace) {
      self.quotaNamespace = namespace
    } then: {
      self.lockAllocator(current)
    }
  }

  private func lockAllocator(_ current: Current) {
    guard needsAllocator else { return attempt(current) }
    // Serialize ClusterIP and NodePort allocations, because concurrent ones would keep conflicting.
    acquire(in: context.serviceLock) {
      self.holdsServiceLock = true
    } then: {
      self.attempt(current)
    }
  }

  /// Acquires a lock. `onAcquire` records that it is held and must be released.
  private func acquire(
    in queue: KeyedMutex, for name: ByteString = "", onAcquire: @escaping @Sendable () -> Void,
    then body: @escaping @Sendable () -> Void
  ) {
    let deadline = deadline
    let startTime = RequestTimes.now
    let isAccepted = queue.lock(for: name) {
      self.threads.execute {
        self.times?.add(.queue, since: startTime)
        onAcquire()
        // Without a leader, each earlier waiter holds the lock until its own proposal times out.
        if ContinuousClock.now > deadline { return self.end(.failure(.tooManyRequests)) }
        body()
      }
    }
    if !isAccepted { end(.failure(.tooManyRequests)) }
  }

  private func end(_ outcome: Outcome) {
    releaseLocks()
    self.outcome = outcome
    resume.take()?()
  }

  private func releaseLocks() {
    if holdsServiceLock { context.serviceLock.unlock() }
    holdsServiceLock = false
    if let key = lockedKey.take() { context.objectLocks.unlock(for: key) }
    guard let namespace = quotaNamespace else { return }
    quotaNamespace = nil
    write.quotas = nil
    context.quotas.locks.unlock(for: namespace)
  }

  private func attempt(_ current: Current) {
    write.quotas = nil
    // Continue on this thread if the records are small and in memory, which saves a thread hop.
    if case (var record, let others)? = inMemory(current),
      (try? decrypt(&record, mayBlock: false)) != nil, loadCachedQuotas()
    {
      return change(record, others, nil)
    }
    let isAccepted = onReader {
      do throws(APIError) {
        var record =
          switch current {
          case .unread: try self.record(self.write.key)
          case .found(let record): record
          }
        try self.decrypt(&record, mayBlock: true)
        if self.write.needsKinds { self.write.kinds = try self.context.kinds.refresh().table }
        let others = try self.related()
        let allocator = self.needsAllocator ? try self.context.services.allocator() : nil
        self.change(record, others, allocator)
      } catch {
        self.end(.failure(error))
      }
    }
    if !isAccepted { end(.failure(.tooManyRequests)) }
  }

  /// Runs `body` on a thread that may block. Returns false if the queue is full.
  private func onReader(_ body: @escaping @Sendable () -> Void) -> Bool {
    let startTime = RequestTimes.now
    let work: @Sendable () -> Void = {
      self.times?.add(.queue, since: startTime)
      if self.threads.client?.isCancelled == true { return self.end(.failure(.requestTimeout)) }
      body()
    }
    // All users' Services wait for this lock, so its holder must not wait behind its user's work.
    if holdsServiceLock, threads.client != nil { return context.readers.submit(work) }
    return threads.read(work)
  }

  // MARK: Reading

  /// Returns the object's record and the records that admission needs, or nil if the write needs a reader thread.
  private func inMemory(_ current: Current) -> (StoredRecord?, [Bytes: StoredRecord])? {
    // Copy once, because each access to the property would copy the whole request.
    let write = write
    if needsReader || needsAllocator || write.needsSlowAdmission { return nil }
    guard let others = context.admissionRecords.records(at: write.requiredKeys) else { return nil }
    let found: StoredRecord?? =
      switch current {
      case .unread: smallRecord(write.key, SizeThreshold.inlineRead)
      case .found(let record): .some(record)
      }
    guard let record = found else { return nil }
    let size = record?.value.count ?? 0
    return size <= SizeThreshold.inlineWrite
      || size <= SizeThreshold.inlineRead && write.mayBePartial
      ? (record, others) : nil
  }

  /// Loads the applicable quotas from the cache. Returns false if that needs a reader thread.
  private func loadCachedQuotas() -> Bool {
    write.quotas = quotaNamespace.flatMap { context.cachedQuotas(in: $0, for: write) }
    return quotaNamespace == nil || write.quotas != nil
  }

  /// Returns the record, or `.some(nil)` if there is none. Nil if its value exceeds `bytesMax` or is not in memory.
  private func smallRecord(_ key: Bytes, _ bytesMax: Int) -> StoredRecord?? {
    guard let record = context.member.store.get(key, in: 0..<key.count).record else {
      return .some(nil)
    }
    if record.lacksValue || record.valueCount > bytesMax { return nil }
    return .some(StoredRecord(record))
  }

  private func record(_ key: Bytes) throws(APIError) -> StoredRecord? {
    do throws(StoreError) {
      return try context.member.store.range(RangeOperation(KeyRange(key))).records.first.map(
        StoredRecord.init)
    } catch { throw APIError(reading: error) }
  }

  private func decrypt(_ record: inout StoredRecord?, mayBlock: Bool) throws(APIError) {
    isStale = false
    guard let keys = context.store.encryption.keys, let stored = record else { return }
    do throws(EncryptionError) {
      let decrypted = try keys.decrypt(stored.value, at: stored.key, mayBlock: mayBlock)
      record?.value = decrypted.value
      isStale = decrypted.isStale
    } catch {
      // An object is not given up because of an outage.
      guard write.ignoresReadError, error.kind == .configuration || error.kind == .kmsRejected
      else {
        throw APIError(error, reading: stored.key)
      }
    }
  }

  private func related() throws(APIError) -> [Bytes: StoredRecord] {
    var others: [Bytes: StoredRecord] = [:]
    for record in try context.store.readRecords(at: write.requiredKeys) {
      others[record.key] = record
    }
    return others
  }

  // MARK: Planning and committing

  private func change(
    _ current: StoredRecord?, _ others: [Bytes: StoredRecord], _ allocator: ServiceAllocator?
  ) {
    // If the object was deleted meanwhile, the write may create it, and is then subject to quota after all.
    if current == nil, quotaNamespace == nil,
      context.quotas.namespace(limiting: write, exists: false) != nil
    {
      releaseLocks()
      return threads.execute { self.begin() }
    }
    do throws(APIError) {
      try crd?.check(in: context.member.store)
      if quotaNamespace != nil, write.quotas == nil {
        write.quotas = try context.quotas(for: write)
      }
      // Copy once, because each access to the property would copy the whole request.
      let request = write
      func makePlan() throws(APIError) -> WritePlan {
        try request.plan(current, others, allocator: allocator)
      }
      let planned =
        if let client = threads.client { try Optional(client.withWorkBudget(makePlan)) } else {
          try CrashGuard.controller.run(for: request.key, makePlan)
        }
      guard var plan = planned else { throw .skippedKey }
      if !plan.calls.isEmpty || plan.conversion != nil { return invoke(plan) }
      if isStale, plan.change == .none, request.reencrypts, let current {
        plan.change = .write(current.value)
      }
      attempts += 1
      if isCommitting { return propose(plan, current) }
      admitted = (plan, current)
      resume.take()?()
    } catch {
      if error == .needsReader {
        needsReader = true
        return attempt(.unread)
      }
      attempts += 1
      // Retry if a name from `generateName` already exists.
      if error.reason == "AlreadyExists", attempts < Self.attemptsMax, write.rename(at: .now) {
        return threads.execute { self.attempt(.unread) }
      }
      end(.failure(error))
    }
  }

  /// Calls webhooks, and restarts with their responses, because the store may have changed meanwhile.
  private func invoke(_ plan: WritePlan) {
    // Other writes must not wait for this write's webhooks.
    releaseLocks()
    let deadline =
      webhookDeadline ?? ContinuousClock.now + .seconds(KubernetesLimits.webhookSeconds)
    webhookDeadline = deadline
    let rest = deadline - ContinuousClock.now
    if rest <= .zero { return end(.failure(.requestTimeout)) }
    let (startTime, seconds) = (RequestTimes.now, rest / .seconds(1))
    do throws(APIError) {
      if let conversion = plan.conversion {
        try context.webhooks.invoke(conversion, seconds: seconds, holding: webhookMemory) {
          outcome in
          self.threads.execute {
            self.times?.add(.conversion, since: startTime)
            self.begin(with: outcome) { self.write.addReply($0) }
          }
        }
      } else {
        try context.webhooks.invoke(plan.calls, seconds: seconds, holding: webhookMemory) {
          outcome in
          self.threads.execute {
            self.times?.add(.webhooks, since: startTime)
            self.begin(with: outcome) { self.write.addReplies($0) }
          }
        }
      }
    } catch {
      end(.failure(error))
    }
  }

  private func begin<Reply>(with outcome: Result<Reply, APIError>, _ record: (Reply) -> Void) {
    switch outcome {
    case .success(let reply):
      record(reply)
      begin()
    case .failure(let error): end(.failure(error))
    }
  }

  private func propose(_ plan: WritePlan, _ current: StoredRecord?) {
    let key = write.key
    guard let changes = plan.transaction(key, replacing: current) else {
      return end(.success((plan, current?.modRevision ?? .zero)))
    }
    var transaction: TransactionOperation
    do throws(APIError) { transaction = try TransactionOperation(changes, in: context.store) } catch
    {
      return end(.failure(error))
    }
    transaction.isBatch = changes.writesSiblings && context.member.level >= .batches
    if let crd { transaction.comparisons.append(crd.comparison) }
    transaction.failure = [.range(RangeOperation(KeyRange(key)))]
    let releasesLock = holdsServiceLock
    holdsServiceLock = false
    let number = releasesLock ? context.services.begin(plan) : nil
    context.member.propose(
      isCleanup ? .cleanup(transaction) : .store(.transaction(transaction)),
      by: context.member.administrator
    ) { result, timings in
      self.threads.execute {
        if let timings { self.times?.add(timings) }
        self.finish(plan, current, result, number)
      }
    }
    // Unlock before the commit: the next write sees these allocations as in flight, and is proposed after this one.
    if releasesLock { context.serviceLock.unlock() }
  }

  /// Plans again after a conflict, until the deadline.
  private func retry(with current: StoredRecord?) {
    write.conflictCount += 1
    if write.isQuotaRecount, attempts >= Self.recountsMax {
      return end(.failure(.conflict(type, write.name, "the quota's usage keeps changing")))
    }
    if ContinuousClock.now > deadline { return end(.failure(.requestTimeout)) }
    // Of n concurrent attempts only one succeeds, so unqueued retries would cost n² proposals. A write that holds a quota
    // lock is serialized already, and must not wait here: the holder of the object's lock may wait for the quota lock.
    if write.conflictCount < Self.conflictsBeforeQueueing || lockedKey != nil
      || quotaNamespace != nil
    {
      return begin(.found(current))
    }
    let key = ByteString(decoding: write.key)
    acquire(in: context.objectLocks, for: key) {
      self.lockedKey = key
    } then: {
      self.begin()
    }
  }

  /// Handles a proposal's result. `number` is the write's reservation ID in the `ServiceIndex`, if any.
  private func finish(
    _ plan: WritePlan, _ current: StoredRecord?, _ result: Result<CommandResult, ProposalError>,
    _ number: Int?
  ) {
    if let number {
      let isWritten =
        if case .success(.store(.transaction(let done))) = result { done.succeeded } else { false }
      context.services.end(number, isWritten: isWritten)
    }
    switch result {
    case .success(.store(.transaction(let done))) where done.succeeded:
      if RBACIndex.follows(type) { context.roles?.noteChange(at: done.revision) }
      if NodeIndex.follows(type) { context.nodes?.noteChange(at: done.revision) }
      end(.success((plan, done.firstRevision)))
    case .success(.store(.transaction(let done))):
      guard case .range(let range)? = done.steps.first else {
        fatalError("a failed transaction returned no range")
      }
      retry(with: range.records.first.map(StoredRecord.init))
    case .success(let other): fatalError("a transaction returned \(other)")
    case .failure(.noSpace):
      guard !isCleanup, context.member.level >= .timelines, write.isPartOfDeletion(of: current)
      else { return end(.failure(.storeFull(context.member))) }
      isCleanup = true
      begin()
    case .failure(.requestTooLarge) where write.canDropManagedFields:
      write.dropManagedFields()
      begin()
    case .failure(let error): end(.failure(APIError(error)))
    }
  }
}
