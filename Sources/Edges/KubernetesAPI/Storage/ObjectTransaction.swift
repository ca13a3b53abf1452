internal import APIMachinery
internal import Access
internal import Admission
internal import Authorization
internal import HTTPTransport
internal import MVCC
internal import Member
internal import Primitives
internal import Registry
internal import ReplicaCore
internal import Serialization

/// Carries out one change of an object.
///
/// What is to be written follows from the records that are there. So they are read, a plan is made, and one transaction
/// carries it out if the records that matter are still the same; else the plan is made again.
final class ObjectTransaction: @unchecked Sendable {
  /// What was done, and at which revision.
  typealias Outcome = Result<(plan: WritePlan, revision: Revision), APIError>

  /// Where the work is done. The transaction is on one thread at a time.
  struct Threads: Sendable {
    /// Runs something where the request lives, which must not be held up.
    var execute: @Sendable (@escaping @Sendable () -> Void) -> Void
    /// Runs something that may take long; false if too much of that waits.
    var read: @Sendable (@escaping @Sendable () -> Void) -> Bool
  }

  /// The object's record, as far as it is known.
  private enum Current {
    case unread
    case found(StoredRecord?)
  }

  private let context: KubernetesContext
  private let type: ResourceType
  private var write: WriteRequest
  private var attempts = 0
  /// Whether the request alone takes long, whatever is there.
  private let isLong: Bool
  /// Whether addresses and ports may have to be given out.
  private let needsAllocator: Bool
  private let threads: Threads
  /// Where it is noted what the change waits for; nil: nobody wants to know.
  private let times: RequestTimes?
  private let completion: (Outcome) -> Void
  /// Whether the store is full, and the write is repeated as a step of a deletion.
  private var isCleanup = false
  /// Whether others wait for this one to take its addresses.
  private var holdsServiceLock = false
  /// The namespace whose quotas this one may use up, while others wait for that; nil: it is held to none.
  private var quotaNamespace: String?
  /// When the change has waited long enough for others.
  private lazy var deadline = ContinuousClock.now + Self.waitTimeout
  /// When webhooks have taken too long; nil while none has been asked.
  private var webhookDeadline: ContinuousClock.Instant?
  /// What was sent to them, and what they answered.
  private lazy var webhookMemory = context.webhooks.share()

  /// How often a change is tried again that others overtake.
  private static let attemptsMax = 64
  /// How long a change may wait for its turn, as long as kube-apiserver takes for a request at most.
  private static let waitTimeout = Duration.seconds(60)
  /// How often somebody counts for a quota that others overtake: nobody creates anything in the namespace meanwhile.
  private static let recountsMax = 4

  /// - Parameter isLong: whether the request says so much that it alone takes long.
  /// - Parameter completion: called once, on either kind of thread.
  init(
    _ write: WriteRequest, of type: ResourceType, isLong: Bool = false,
    in context: KubernetesContext, on threads: Threads, noting times: RequestTimes? = nil,
    completion: @escaping (Outcome) -> Void
  ) {
    self.write = write
    self.write.read = { [objects = context.objects] in objects.object(of: $0) }
    self.isLong = isLong
    needsAllocator = write.needsAllocator
    self.type = type
    self.context = context
    self.threads = threads
    self.times = times
    self.completion = completion
  }

  /// Begins; where the request lives.
  func run() {
    if write.isInternal { return begin() }
    if let policies = context.policies.current {
      write.policies = policies
      return begin()
    }
    let isAccepted = onReader {
      do throws(StoreError) {
        self.write.policies = try self.context.policies.refresh()
        self.threads.execute { self.begin() }
      } catch {
        self.completion(.failure(.unavailable("the store cannot be read: \(error)")))
      }
    }
    if !isAccepted { completion(.failure(.tooManyRequests)) }
  }

  private func begin(_ current: Current = .unread) {
    let isThere: Bool? = if case .found(let record) = current { record != nil } else { nil }
    guard quotaNamespace == nil,
      let namespace = context.quotas.namespace(limiting: write, isThere: isThere)
    else { return lockAllocator(current) }
    acquire(in: context.quotas.locks, for: namespace) {
      self.quotaNamespace = namespace
    } then: {
      self.lockAllocator(current)
    }
  }

  private func lockAllocator(_ current: Current) {
    guard needsAllocator else { return attempt(current) }
    // Two that take an address at once would have to begin anew, and again.
    acquire(in: context.serviceLock) {
      self.holdsServiceLock = true
    } then: {
      self.attempt(current)
    }
  }

  /// - Parameter onAcquire: notes that the turn has come, and has to be ended.
  private func acquire(
    in queue: KeyedMutex, for name: String = "", onAcquire: @escaping @Sendable () -> Void,
    then body: @escaping @Sendable () -> Void
  ) {
    let deadline = deadline
    let startTime = RequestTimes.now
    let isAccepted = queue.lock(for: name) {
      self.threads.execute {
        self.times?.add(.queue, since: startTime)
        onAcquire()
        // While there is no leader, each of those in front waits for its own time to run out.
        if ContinuousClock.now > deadline { return self.end(.failure(.tooManyRequests)) }
        body()
      }
    }
    if !isAccepted { end(.failure(.tooManyRequests)) }
  }

  private func end(_ outcome: Outcome) {
    releaseLocks()
    completion(outcome)
  }

  private func releaseLocks() {
    if holdsServiceLock { context.serviceLock.unlock() }
    holdsServiceLock = false
    guard let namespace = quotaNamespace else { return }
    quotaNamespace = nil
    write.quotas = nil
    context.quotas.locks.unlock(for: namespace)
  }

  private func attempt(_ current: Current) {
    write.quotas = nil
    // What is short, and in memory, is not worth another thread.
    if let (record, others) = inMemory(current), loadCachedQuotas() {
      return change(record, others, nil)
    }
    let isAccepted = onReader {
      do throws(StoreError) {
        let record =
          switch current {
          case .unread: try self.record(self.write.key)
          case .found(let record): record
          }
        if self.write.needsKinds { self.write.kinds = try self.context.kinds.refresh() }
        let others = try self.related()
        let allocator = self.needsAllocator ? try self.context.services.allocator() : nil
        self.change(record, others, allocator)
      } catch {
        self.end(.failure(.unavailable("the store cannot be read: \(error)")))
      }
    }
    if !isAccepted { end(.failure(.tooManyRequests)) }
  }

  /// Runs something that may take long; false if too much of that waits.
  private func onReader(_ body: @escaping @Sendable () -> Void) -> Bool {
    let startTime = RequestTimes.now
    return threads.read {
      self.times?.add(.queue, since: startTime)
      body()
    }
  }

  // MARK: What is there

  /// The object's record and the others that matter; nil if that could take long.
  private func inMemory(_ current: Current) -> (StoredRecord?, [Bytes: StoredRecord])? {
    // Each look at a part of it would copy it as a whole.
    let write = write
    if isLong || needsAllocator || write.needsSlowAdmission { return nil }
    guard let others = context.admissionRecords.records(at: write.needs) else { return nil }
    switch current {
    case .unread:
      guard let record = smallRecord(write.key, SizeThreshold.inlineWrite) else {
        return nil
      }
      return (record, others)
    case .found(let record):
      if let record, record.value.count > SizeThreshold.inlineWrite { return nil }
      return (record, others)
    }
  }

  /// Reads the quotas that the change is held to; false if that could take long.
  private func loadCachedQuotas() -> Bool {
    write.quotas = quotaNamespace.flatMap { context.cachedQuotas(in: $0, for: write) }
    return quotaNamespace == nil || write.quotas != nil
  }

  /// A record, or that there is none; nil if it is longer than `bytesMax`, or its value is in the engine.
  private func smallRecord(_ key: Bytes, _ bytesMax: Int) -> StoredRecord?? {
    guard let record = context.member.store.get(key, in: 0..<key.count).record else {
      return .some(nil)
    }
    if record.lacksValue || record.valueCount > bytesMax { return nil }
    return .some(StoredRecord(record))
  }

  private func record(_ key: Bytes) throws(StoreError) -> StoredRecord? {
    try context.member.store.range(RangeOperation(KeyRange(key))).records.first
      .map(StoredRecord.init)
  }

  private func related() throws(StoreError) -> [Bytes: StoredRecord] {
    var others: [Bytes: StoredRecord] = [:]
    for record in try context.member.store.readRecords(at: write.needs) {
      others[record.key] = record
    }
    return others
  }

  // MARK: What becomes of it

  private func change(
    _ current: StoredRecord?, _ others: [Bytes: StoredRecord], _ allocator: ServiceAllocator?
  ) {
    // What was to be changed may be gone, and comes to be anew: then quotas have a say after all.
    if current == nil, quotaNamespace == nil,
      context.quotas.namespace(limiting: write, isThere: false) != nil
    {
      releaseLocks()
      return threads.execute { self.begin() }
    }
    do throws(APIError) {
      if quotaNamespace != nil, write.quotas == nil {
        write.quotas = try context.quotas(for: write)
      }
      // Each look at a part of it would copy it as a whole.
      let request = write
      let plan = try request.plan(current, others, network: allocator)
      if !plan.calls.isEmpty || plan.conversion != nil { return invoke(plan) }
      attempts += 1
      commit(plan, current, at: request.key)
    } catch {
      attempts += 1
      // A name that was made up may be taken.
      if error.reason == "AlreadyExists", attempts < Self.attemptsMax, write.rename(at: .now) {
        return threads.execute { self.attempt(.unread) }
      }
      end(.failure(error))
    }
  }

  /// Asks webhooks, and begins anew with their answers: what is there may have changed meanwhile.
  private func invoke(_ plan: WritePlan) {
    // Whoever wants an address does not wait for somebody else's webhook.
    releaseLocks()
    let deadline =
      webhookDeadline ?? ContinuousClock.now + .seconds(KubernetesLimits.webhookSeconds)
    webhookDeadline = deadline
    let rest = deadline - ContinuousClock.now
    if rest <= .zero { return completion(.failure(.webhookTimeout)) }
    let (startTime, seconds) = (RequestTimes.now, rest / .seconds(1))
    do throws(APIError) {
      if let conversion = plan.conversion {
        try context.webhooks.invoke(conversion, seconds: seconds, holding: webhookMemory) {
          outcome in
          self.threads.execute {
            self.times?.add(.conversion, since: startTime)
            self.begin(with: outcome) { self.write.note($0) }
          }
        }
      } else {
        try context.webhooks.invoke(plan.calls, seconds: seconds, holding: webhookMemory) {
          outcome in
          self.threads.execute {
            self.times?.add(.webhooks, since: startTime)
            self.begin(with: outcome) { self.write.note($0) }
          }
        }
      }
    } catch {
      completion(.failure(error))
    }
  }

  private func begin<Reply>(with outcome: Result<Reply, APIError>, _ record: (Reply) -> Void) {
    switch outcome {
    case .success(let reply):
      record(reply)
      begin()
    case .failure(let error): completion(.failure(error))
    }
  }

  private func commit(_ plan: WritePlan, _ current: StoredRecord?, at key: Bytes) {
    guard let changes = plan.transaction(key, replacing: current) else {
      return end(.success((plan, current?.modRevision ?? .zero)))
    }
    var transaction = TransactionOperation()
    transaction.comparisons = changes.conditions.map { key, state in
      switch state {
      case .changed(let revision):
        Comparison(KeyRange(key), .equal, .modRevision(revision.rawValue))
      case .holding(let value): Comparison(KeyRange(key), .equal, .value(value))
      }
    }
    transaction.success = changes.writes.map { key, value in
      value.map { .put(PutOperation(key: key, value: $0)) }
        ?? .deleteRange(DeleteRangeOperation(KeyRange(key)))
    }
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
    // Whoever takes something next goes by what this one takes, and comes behind it.
    if releasesLock { context.serviceLock.unlock() }
  }

  /// Whether others have been faster often enough.
  private var hasExhaustedRetries: Bool {
    if write.isQuotaRecount { return attempts >= Self.recountsMax }
    // Other members may have many who use up the same quota, and tire only then.
    let canKeepRetrying = quotaNamespace != nil && ContinuousClock.now < deadline
    return attempts >= Self.attemptsMax && !canKeepRetrying
  }

  /// - Parameter number: by which the services' index knows what the plan takes.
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
      end(.success((plan, done.revision)))
    case .success(.store(.transaction(let done))):
      write.conflictCount += 1
      if hasExhaustedRetries {
        return end(
          .failure(
            .conflict(
              type, write.name, "others changed it \(attempts) times meanwhile; try again")))
      }
      guard case .range(let range)? = done.steps.first else {
        fatalError("a transaction did not read what it was asked to")
      }
      begin(.found(range.records.first.map(StoredRecord.init)))
    case .success(let other): fatalError("a transaction was answered with \(other)")
    case .failure(.noSpace):
      guard !isCleanup, context.member.level >= .timelines, write.isPartOfDeletion(of: current)
      else { return end(.failure(.storeFull(context.member))) }
      isCleanup = true
      begin()
    case .failure(let error): end(.failure(APIError(error)))
    }
  }
}
