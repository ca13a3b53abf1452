internal import KeelsonAPIMachinery
internal import KeelsonAdmission
internal import KeelsonAuthorization
internal import KeelsonControllers
internal import KeelsonHTTPServer
internal import KeelsonKubernetesCaches
internal import KeelsonKubernetesRuntime
internal import KeelsonKubernetesWebhooks
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonObjectPrinting
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonReplicaCore
internal import KeelsonSerialization
internal import KeelsonRequests
internal import KeelsonKubernetesMetrics

/// Drives a `WriteMachine` in a member, without blocking the thread that starts the write.
///
/// `@unchecked Sendable`: moves between the threads in `Threads`, and is used by one at a time.
final class ObjectTransaction: @unchecked Sendable {
  typealias Outcome = Result<WriteMachine.Completion, APIError>

  struct Threads: Sendable {
    /// Runs a closure on the thread that started the write, which must not block: an event loop, or the controller
    /// thread.
    var execute: @Sendable (@escaping @Sendable () -> Void) -> Void
    /// Runs a closure that may block. Returns false if the queue is full.
    var read: @Sendable (@escaping @Sendable () -> Void) -> Bool
    /// Nil for a write of the server's own.
    var client: HTTPResponder?
    /// The client's query, which may limit the time for webhooks.
    var query: QueryParameters?
  }

  /// A premature write waits about as long as in kube-apiserver.
  private static let pausesMax = 10
  private static let pauseSeconds = 0.15

  private let context: WriteContext
  private let type: ResourceType
  /// The CRD of a custom resource. The write fails with `crdChanged` unless it is still current at the commit.
  private let crd: CRDRevision?
  private let threads: Threads
  /// Accumulates the waiting times, for the slow request log.
  private let times: RequestTimes?
  private var machine: WriteMachine
  /// Whether planning may block or take long, regardless of the stored object's size.
  private var needsReader: Bool
  /// Whether admission has begun on a reader thread, and has not left it.
  private var isOnReader = false
  private lazy var webhooks = WebhookSession(context.webhooks, timeout: threads.query?.timeout)
  /// When the write first waited for a lock, or had a conflict.
  private lazy var waitingSince = ContinuousClock.now

  /// The continuation of `admit` or `commit`.
  private var resume: (@Sendable () -> Void)?
  /// The first `commit` effect, between `admit` and `commit`.
  private var admitted: WriteMachine.Effect?
  private var isCommitting = false
  private var replacesIncompleteRecord = false
  private var pauseCount = 0
  /// The result, once `commit` has resumed.
  private(set) var outcome = Outcome.failure(.requestTimeout)

  /// The key whose retry lock this write holds, if any. A generated name can change while the lock is held.
  private var lockedKey: ByteString?
  /// The namespace whose quota lock this write holds, if any.
  private var quotaNamespace: ByteString?
  private var holdsAllocatorLock = false

  /// - Parameter isLong: whether the request is too large for an event loop.
  init(
    _ write: WriteRequest, of type: ResourceType, definedBy crd: CRDRevision? = nil,
    isLong: Bool = false,
    in context: WriteContext, on threads: Threads, noting times: RequestTimes? = nil
  ) {
    machine = WriteMachine(write, transactionBytes: context.member.configuration.commandBytes)
    machine.request.settings = context.admission
    machine.request.podSecurityTally = PodSecurityTally(for: type)
    machine.request.readDefaults = context.readDefaults
    machine.request.read = { [objects = context.objects] in objects.object(of: $0) }
    let needsLookUp = write.needsLookUp
    if needsLookUp {
      machine.request.lookUp = { [store = context.store] key, limit throws(APIError) in
        try store.readPage(at: key, limit: limit)
      }
    }
    needsReader = isLong || needsLookUp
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

  /// Runs admission. Call it on the request's event loop, or on the controller thread for a controller's write. `resume`
  /// must call `commit` at once, because the write holds locks.
  /// - Parameter isOnReader: whether it is called on a reader thread instead. The write must be long.
  func admit(isOnReader: Bool = false, then resume: @escaping @Sendable () -> Void) {
    (self.resume, self.isOnReader) = (resume, isOnReader)
    if machine.request.isInternal { return perform(machine.start()) }
    machine.request.policyAuthorizer = context.access.policyAuthorizer
    if let policies = context.policies.current {
      use(policies)
      return perform(machine.start())
    }
    // Otherwise, each of many new bindings would have all earlier ones indexed again.
    let isJudgedReview = type.isVirtual && machine.request.settings.callsWebhooksForReviews
    if AdmissionPolicies.exempt(type), !isJudgedReview { return perform(machine.start()) }
    onReader { () throws(APIError) in
      self.use(try self.context.policies.refresh())
      self.threads.execute { self.perform(self.machine.start()) }
    }
  }

  private func use(_ policies: AdmissionPolicies) {
    machine.request.policies = policies
    if machine.request.settings.callsWebhooksForReviews {
      machine.request.policies.callsWebhooksForReviews = true
    }
    guard policies.haveParameters else { return }
    // A write that a policy may match is planned on a reader thread.
    machine.request.policies.parameterReader = ParameterReader(
      context.store, context.selectorIndexes)
  }

  /// Proposes the admitted write, or resumes at once if the write has ended in admission.
  func commit(then resume: @escaping @Sendable () -> Void) {
    guard let effect = admitted.take() else { return resume() }
    (self.resume, isCommitting) = (resume, true)
    perform(effect)
  }

  private func perform(_ effect: WriteMachine.Effect) {
    switch effect {
    case .lock(let locks): acquire(locks)
    case .read(let read): self.read(read.current)
    case .callWebhooks(let calls): call(calls)
    case .commit(let changes):
      if isCommitting { return propose(changes) }
      admitted = effect
      resume.take()?()
    case .finish(.success(let completion)) where completion.plan.dryRunValue != nil:
      endDryRun(completion)
    case .finish(.failure(let error)) where error.isPremature: retryLater(or: error)
    case .finish(let outcome): end(outcome)
    }
  }

  /// Gives a controller a moment to create what a client's write lacks.
  private func retryLater(or error: APIError) {
    guard let client = threads.client, pauseCount < Self.pausesMax else {
      return end(.failure(error))
    }
    pauseCount += 1
    releaseLocks()
    isOnReader = false
    client.perform {
      client.schedule(afterSeconds: Self.pauseSeconds) { self.perform(self.machine.start()) }
    }
  }

  private func end(_ outcome: Outcome) {
    releaseLocks()
    if let tally = machine.request.podSecurityTally { context.podSecurityMetrics.note(tally) }
    self.outcome = outcome
    resume.take()?()
  }

  /// Runs `body` on a thread that may block. If it throws, or the queue is full, the write ends.
  private func onReader(_ body: @escaping @Sendable () throws(APIError) -> Void) {
    let startTime = RequestTimes.now
    let work: @Sendable () -> Void = {
      self.times?.add(.queue, since: startTime)
      if self.threads.client?.isCancelled == true { return self.end(.failure(.requestTimeout)) }
      do throws(APIError) { try body() } catch { self.end(.failure(error)) }
    }
    if exchange(&isOnReader, with: false) { return work() }
    // All users' Services wait for this lock, so its holder must not wait behind its user's work.
    let isUrgent = holdsAllocatorLock && threads.client != nil
    let isAccepted = isUrgent ? context.readers.submit(work) : threads.read(work)
    if !isAccepted { end(.failure(.tooManyRequests)) }
  }

  // MARK: Locking

  /// Acquires the first lock that is missing, and is called again until none is.
  private func acquire(_ locks: WriteMachine.Locks) {
    // A write that holds a quota lock is serialized already, and must not wait for the object's lock, whose holder may
    // wait for the quota lock.
    if locks.object, lockedKey == nil, quotaNamespace == nil {
      let key = ByteString(decoding: machine.request.key)
      wait(for: key, in: context.objectLocks, among: locks) { self.lockedKey = key }
    } else if quotaNamespace == nil, !holdsAllocatorLock,
      let namespace = context.quotas.namespace(limiting: machine.request, exists: nil)
    {
      wait(for: namespace, in: context.quotas.locks, among: locks) {
        self.quotaNamespace = namespace
      }
    } else if locks.allocator, !holdsAllocatorLock {
      wait(for: "", in: context.serviceLock, among: locks) { self.holdsAllocatorLock = true }
    } else {
      perform(machine.step(.locked))
    }
  }

  /// - Parameter onAcquire: records that the lock is held, and must be released.
  private func wait(
    for name: ByteString, in mutex: KeyedMutex, among locks: WriteMachine.Locks,
    onAcquire: @escaping @Sendable () -> Void
  ) {
    isOnReader = false
    let (deadline, startTime) = (waitingSince + WriteMachine.timeout, RequestTimes.now)
    let isAccepted = mutex.lock(for: name) {
      self.threads.execute {
        self.times?.add(.queue, since: startTime)
        onAcquire()
        // Without a leader, each earlier waiter holds the lock until its own proposal times out.
        if ContinuousClock.now > deadline { return self.end(.failure(.tooManyRequests)) }
        self.acquire(locks)
      }
    }
    if !isAccepted { end(.failure(.tooManyRequests)) }
  }

  private func releaseLocks() {
    if holdsAllocatorLock { context.serviceLock.unlock() }
    holdsAllocatorLock = false
    if let key = lockedKey.take() { context.objectLocks.unlock(for: key) }
    if let namespace = quotaNamespace.take() { context.quotas.locks.unlock(for: namespace) }
  }

  // MARK: Reading

  private func read(_ current: WriteMachine.CurrentRecord) {
    // Continue on this thread if the records are small and in memory, which saves a thread hop.
    if !needsReader, !holdsAllocatorLock,
      let records = context.residentRecords(for: machine.request, current, quotaNamespace)
    {
      return plan(with: records)
    }
    onReader { [self] () throws(APIError) in
      var records = try context.records(for: &machine.request, current)
      if holdsAllocatorLock { records.allocator = try context.services.allocator() }
      if quotaNamespace != nil { records.quotas = try context.quotas(for: machine.request) }
      plan(with: records)
    }
  }

  private func plan(with records: consuming WriteMachine.Records) {
    // If the object was deleted meanwhile, the write may create it, and is then subject to quota after all.
    if records.current == nil, quotaNamespace == nil,
      context.quotas.namespace(limiting: machine.request, exists: false) != nil
    {
      releaseLocks()
      return threads.execute { self.perform(self.machine.start()) }
    }
    do throws(APIError) { try crd?.check(in: context.member.store) } catch {
      return end(.failure(error))
    }
    records.crd = crd
    replacesIncompleteRecord = records.lacksDefaults

    // The server's own writes have no work budget, but skip an object that has crashed the member.
    let guardedKey = threads.client == nil ? machine.request.key : []
    let effect = machine.step(.recordsRead(records)) { makePlan throws(APIError) in
      guard let client = threads.client else {
        guard let plan = try CrashGuard.controller.run(for: guardedKey, makePlan) else {
          throw .skippedKey
        }
        return plan
      }
      do throws(APIError) { return try client.withWorkBudget(makePlan) } catch {
        guard error == .needsReader else { throw error }
        needsReader = true
        return nil
      }
    }
    perform(effect)
  }

  private func call(_ calls: WebhookCalls) {
    releaseLocks()
    let startTime = RequestTimes.now
    let isConversion = if case .conversion = calls { true } else { false }
    // Until it is queued for a reader thread, such a write does nothing that needs its own thread.
    let resumesOnReader = machine.request.needsSlowAdmission
    webhooks.call(calls) { result in
      self.times?.add(isConversion ? .conversion : .webhooks, since: startTime)
      switch result {
      case .success(let replies) where resumesOnReader:
        self.perform(self.machine.step(.webhooksResponded(replies)))
      case .success(let replies):
        self.threads.execute { self.perform(self.machine.step(.webhooksResponded(replies))) }
      case .failure(let error):
        self.threads.execute { self.end(.failure(error)) }
      }
    }
  }

  // MARK: Committing

  /// Fails a dry run whose write a storage budget would refuse.
  private func endDryRun(_ completion: WriteMachine.Completion) {
    releaseLocks()
    let changes = RecordTransaction(
      machine.request.key, changedAt: completion.revision, value: completion.plan.dryRunValue)
    onReader { [self] () throws(APIError) in
      if let error = try context.budgetError(of: changes) { throw error }
      end(.success(completion))
    }
  }

  private func propose(_ changes: RecordTransaction) {
    // A healthy cluster makes these writes all the time, so they get no author.
    let isRoutine = ObjectChange.isRoutine(type) || machine.plan?.isStatusUpdate == true
    let isAllocating = exchange(&holdsAllocatorLock, with: false)
    let reservation = isAllocating ? machine.plan.flatMap(context.services.begin) : nil
    let defaulter = announceDefaults(in: changes)
    context.commit(changes, by: isRoutine ? nil : machine.request.author) { outcome, timings in
      if case .written(let first, _) = outcome {
        defaulter?.noteComplete(SubRevision(main: first, sub: 0))
      }
      self.threads.execute {
        if let timings { self.times?.add(timings) }
        if let reservation { self.context.services.end(reservation, isWritten: outcome.isWritten) }
        self.handle(outcome)
      }
    }
    // Unlock before the commit: the next write sees these allocations as in flight, and is proposed after this one.
    if isAllocating { context.serviceLock.unlock() }
  }

  /// Spares readers the check of the written object. Returns the defaulter that needs its revision, if any.
  private func announceDefaults(in changes: RecordTransaction) -> RecordDefaulter? {
    // A controller's change of metadata does not apply defaults.
    guard !type.isCustom, threads.client != nil, case .write(let value)? = machine.plan?.change,
      changes.writes.first?.value == value, !replacesIncompleteRecord
    else { return nil }
    context.store.defaulter?.noteProposal(of: value)
    return context.store.defaulter
  }

  private func handle(_ outcome: WriteContext.CommitOutcome) {
    switch outcome {
    case .written(let first, let last):
      if RBACIndex.follows(type) { context.access.roles?.noteChange(at: last) }
      if NodeIndex.follows(type) { context.access.nodes?.noteChange(at: last) }
      perform(machine.step(.committed(first)))
    case .conflict(let record):
      let elapsed = waitingSince.duration(to: .now)
      perform(machine.step(.conflict(record.map(StoredRecord.init), elapsed: elapsed)))
    case .tooLarge: perform(machine.step(.tooLarge))
    case .noSpace(let refusal): end(.failure(context.error(forRefusal: refusal)))
    case .failed(let error): end(.failure(error))
    }
  }
}
