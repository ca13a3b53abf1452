public import KeelsonAPIMachinery
internal import KeelsonAdmission
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRequests
internal import KeelsonSerialization

/// Takes one write from its first read to its commit, with optimistic concurrency.
///
/// It does no I/O. A driver performs the effect of `start`, passes the resulting event to `step`,
/// and repeats that until `finish`. If an effect fails without an event for that, the driver ends
/// the write. So a commit whose response is lost, and which may have been applied, is not repeated.
public struct WriteMachine: Sendable {
  /// Runs the planning, which has no side effects: within a budget, or with checks of its result.
  /// It returns nil to discard the attempt, and have the records read again.
  public typealias Supervisor = (() throws(APIError) -> WritePlan) throws(APIError) -> WritePlan?

  /// How long a write may wait for locks and retry. It equals kube-apiserver's request timeout.
  public static let timeout = Duration.seconds(60)
  /// Bounds the retries even if the driver's clock stands still.
  private static let conflictsMax = 10_000
  /// The bound for a quota recount is low, because a recount blocks all creates in its namespace.
  private static let recountConflictsMax = 4
  /// Of n concurrent attempts only one succeeds, so unqueued retries would cost n² commits.
  private static let conflictsBeforeQueueing = 2
  /// The maximum number of generated names that a write tries.
  private static let namesMax = 64

  /// Drivers may update the request's view of the store, such as its kinds, before `recordsRead`.
  public var request: WriteRequest
  /// The plan that is being committed.
  public private(set) var plan: WritePlan?
  /// The record that `plan` replaces.
  private var former: StoredRecord?
  private let transactionBytes: Int
  /// The read that follows `locked`.
  private var nextRead = Read()
  /// What `request.progress` was made from, besides the constant parts of the request.
  private var progressBasis: ProgressBasis?
  private var nameCount = 1

  /// - Parameter transactionBytes: the size of the largest transaction that the store takes.
  public init(_ request: WriteRequest, transactionBytes: Int) {
    self.request = request
    self.transactionBytes = transactionBytes
  }

  /// Returns the first effect. A driver that has given up its locks starts again here.
  public mutating func start() -> Effect { lock(then: Read()) }

  public mutating func step(_ event: Event, under supervisor: Supervisor = { try $0() }) -> Effect {
    switch event {
    case .locked: return .read(nextRead)
    case .recordsRead(let records): return plan(with: records, under: supervisor)

    case .webhooksResponded(let replies):
      request.add(replies)
      // The store may have changed during the calls.
      return start()

    case .committed(let revision):
      guard let plan = plan.take() else { fatalError("a write was committed without a plan") }
      return .finish(
        .success(
          Completion(
            plan: plan, former: former, revision: revision, conversions: request.conversions)))

    case .conflict(let record, let elapsed): return retry(with: record, after: elapsed)

    case .tooLarge:
      guard request.canDropManagedFields else { return .finish(.failure(tooLarge(bytes: nil))) }
      request.dropsManagedFields = true
      return start()
    }
  }

  private mutating func lock(then read: Read, queuesForObject: Bool = false) -> Effect {
    nextRead = read
    return .lock(Locks(object: queuesForObject, allocator: request.needsAllocator))
  }

  // MARK: Planning

  private mutating func plan(with records: Records, under supervisor: Supervisor) -> Effect {
    request.quotas = records.quotas
    if request.needsSlowAdmission, !request.decodesWholeObject {
      let basis = ProgressBasis(request, records)
      if basis != progressBasis { (progressBasis, request.progress) = (basis, AdmissionProgress()) }
    }
    var isTooLarge = false
    let supervised: WritePlan?
    do throws(APIError) {
      supervised = try supervisor { () throws(APIError) in
        let plan = try request.planUnlessUnchanged(records)
        if case .write(let value) = plan.change, !fits(value, replacing: records.current) {
          isTooLarge = true
          throw tooLarge(bytes: value.count)
        }
        return plan
      }
    } catch {
      // An update may be valid where the create was not. But no object is in a missing namespace.
      let lacksNamespace = request.mayCreate && error.reason == "NotFound"
      if records.assumesNewObject, !lacksNamespace { return .read(Read()) }
      guard isTooLarge, request.canDropManagedFields else { return recover(from: error, records) }
      request.dropsManagedFields = true
      return plan(with: records, under: supervisor)
    }

    guard let supervised else { return .read(Read()) }
    if let calls = supervised.pendingCalls { return .callWebhooks(calls) }
    // Only a commit would show that the object exists.
    if records.assumesNewObject, supervised.change == .none { return .read(Read()) }
    return commit(supervised, records)
  }

  /// Tries again if a planning error is due to an unlucky name or an outdated allocator.
  private mutating func recover(from error: APIError, _ records: Records) -> Effect {
    if error.reason == "AlreadyExists", nameCount < Self.namesMax,
      request.rename(at: request.target.stamp.numbered(nameCount))
    {
      nameCount += 1
      return .read(Read())
    }

    // Another client may have released the address or port since the allocator was loaded.
    if records.isAllocatorCached,
      records.allocator?.hasTakenValue(of: request, replacing: records.current) == true
    {
      return .read(Read(current: .found(records.current), outdated: .allocator))
    }
    return .finish(.failure(error))
  }

  // MARK: The size rule

  /// The size limit of an object. It leaves room for the keys, conditions and encryption of a
  /// transaction, so that every stored object can be written back through the etcd API.
  private var objectBytesMax: Int { transactionBytes - min(4_096, transactionBytes / 16) }

  private func fits(_ value: Bytes, replacing current: StoredRecord?) -> Bool {
    if value.count <= objectBytesMax { return true }
    // An object above the limit can still shrink and be deleted. It loses `managedFields` first.
    guard let current, !request.canDropManagedFields else { return false }
    return request.isDeletion || value.count <= current.value.count
  }

  /// - Parameter bytes: nil if the store has refused the object, so that its limit is unknown.
  private func tooLarge(bytes: Int?) -> APIError {
    let cause =
      bytes.map { "takes \($0) bytes in the store, where the limit is \(objectBytesMax)" }
      ?? "exceeds the store's request limit"
    return .tooLarge(
      "\(request.type.title(of: request.name)) \(cause); make it smaller, or raise "
        + "--max-request-bytes")
  }

  // MARK: Committing

  private mutating func commit(_ plan: consuming WritePlan, _ records: Records) -> Effect {
    former = records.current
    if records.hasOldEncryptionKey, plan.change == .none, request.reencrypts, let former {
      plan.change = .write(former.value)
    }
    guard var transaction = plan.transaction(request.key, replacing: former) else {
      let revision = former?.modRevision ?? .zero
      return .finish(
        .success(
          Completion(
            plan: plan, former: former, revision: revision, conversions: request.conversions)))
    }

    // An outdated schema would prune the fields that a newer CRD has added.
    if let crd = records.crd {
      transaction.conditions.append((crd.key, .changed(at: crd.modRevision)))
    }
    transaction.isEssential = request.isEssential(plan, replacing: former)
    self.plan = plan
    return .commit(transaction)
  }

  private mutating func retry(with record: StoredRecord?, after elapsed: Duration) -> Effect {
    request.conflictCount += 1
    let count = request.conflictCount
    if request.isQuotaRecount, count >= Self.recountConflictsMax {
      return .finish(
        .failure(.conflict(request.type, request.name, "the quota's usage keeps changing")))
    }
    if elapsed > Self.timeout || count >= Self.conflictsMax {
      var error = APIError.conflict(
        request.type, request.name, "others changed it \(count) times meanwhile; try again")
      // The client has set no precondition that failed, so this is no 409.
      (error.code, error.reason) = (504, "Timeout")
      return .finish(.failure(error))
    }

    // The newer object may fit with its `managedFields`.
    request.dropsManagedFields = false
    // If the object is unchanged, the conflict was on a record that the plan depends on.
    let isUnchanged = record?.modRevision == former?.modRevision
    let queues = count >= Self.conflictsBeforeQueueing
    let read = Read(
      current: queues ? .unread : .found(record), outdated: isUnchanged ? .dependencies : nil)
    return lock(then: read, queuesForObject: queues)
  }
}

/// The inputs that can differ between two plans of one write, and that its early steps read.
private struct ProgressBasis: Equatable {
  let key: Bytes
  let dropsManagedFields: Bool
  let current: StoredRecord?
  let others: [Bytes: StoredRecord]
  let recount: Value?

  init(_ request: WriteRequest, _ records: WriteMachine.Records) {
    (key, dropsManagedFields) = (request.key, request.dropsManagedFields)
    (current, others, recount) = (records.current, records.others, records.quotas?.counted)
  }
}
