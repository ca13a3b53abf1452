internal import KeelsonAPIMachinery
internal import KeelsonKubernetesCaches
internal import KeelsonKubernetesRuntime
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonMemory
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonReplicaCore
internal import KeelsonSerialization
internal import KeelsonStoredObjects
internal import Synchronization

/// A member's store, for the duration of one apply. Reads block, so use it on the `ApplyExecutor`.
final class MemberObjectStore: WritableObjectStore {
  let context: KubernetesContext
  private let deadline = ContinuousClock.now + .seconds(KubernetesLimits.applySeconds)
  /// The error that has ended the apply.
  private let error = Mutex<APIError?>(nil)
  private let author: ChangeAuthor?
  /// The memory of the input, and of the records that were read.
  let memory: MemoryLedger

  /// The size at which a page of records ends.
  static let pageBytes = 4 * 1024 * 1024

  /// - Parameter author: that of the commits; nil for a store that changes no objects.
  init(_ context: KubernetesContext, author: ChangeAuthor? = nil) {
    (self.context, self.author) = (context, author)
    memory = MemoryLedger(for: .plan, in: context.member.memory)
  }

  var transactionBytes: Int { context.member.configuration.commandBytes }

  var failure: APIError? { error.withLock { $0 } }

  /// Makes all further reads and commits fail. Thread-safe.
  func abort(with failure: APIError) { error.withLock { $0 = $0 ?? failure } }

  func checkIsRunning() throws(APIError) {
    if context.streams.isClosed { abort(with: .stopping) }
    if ContinuousClock.now > deadline { abort(with: .requestTimeout) }
    if let failure { throw failure }
  }

  func hold(_ bytes: Int, for item: some Hashable) throws(APIError) {
    do { try memory.hold(bytes, for: item) } catch { throw APIError(error) }
  }

  private func access<Result>(_ body: () throws(APIError) -> Result) throws(StoreFailure) -> Result
  {
    do throws(APIError) {
      try checkIsRunning()
      return try body()
    } catch { throw fail(error) }
  }

  private func fail(_ error: APIError) -> StoreFailure {
    abort(with: error)
    return StoreFailure(error.message, isFinal: true)
  }

  func record(_ key: Bytes, revision: Revision) throws(StoreFailure) -> StoredRecord? {
    var range = RangeOperation(KeyRange(key))
    range.revision = revision
    let found = try access { () throws(APIError) in try context.store.withoutDefaults.range(range) }
    return found.records.first.map(StoredRecord.init)
  }

  /// Callers keep these records, and may write them.
  func records(at keys: [Bytes]) throws(StoreFailure) -> [StoredRecord] {
    try access { () throws(APIError) in
      var records: [StoredRecord] = []
      for key in keys {
        if key.last == UInt8(ascii: "/") {
          records += try self.records(below: key)
        } else {
          let record = try context.store.withoutDefaults.readRecord(key)
          try hold(MemoryEstimate.plan(stored: record?.value.count ?? 0), for: key)
          records += record.map { [$0] } ?? []
        }
      }
      return records
    }
  }

  private func records(below prefix: Bytes) throws(APIError) -> [StoredRecord] {
    let store = context.store.withoutDefaults
    let read = RetainedRead(of: [.prefix(prefix)], at: store.raw.appliedRevision, in: store.raw)
    var source = ListSource.ranges([.prefix(prefix)], read, store)
    var records: [StoredRecord] = []
    while true {
      let batch = try source.next(isContinuation: false, isSkimmed: false)
      for record in batch.records {
        try hold(record.byteCount, for: record.key)
        records.append(StoredRecord(record))
      }
      if batch.isLast { return records }
    }
  }

  /// A page of large objects has fewer than `limit`.
  func records(
    prefix: Bytes, from key: Bytes, limit: Int, revision: Revision
  ) throws(StoreFailure) -> RecordPage {
    var range = RangeOperation(KeyRange(key, end: KeyRange.prefix(prefix).end))
    range.limit = Int64(limit)
    range.revision = revision
    return try access { () throws(APIError) in
      let store = context.store.withoutDefaults
      var cursor: RangeCursor
      let chunk: RangeCursor.Chunk
      do throws(StoreError) {
        cursor = try store.raw.cursor(range)
        chunk = try cursor.read(maxRecords: .max, maxBytes: Self.pageBytes)
      } catch { throw APIError(reading: error) }
      return RecordPage(
        records: try store.decrypted(chunk.records).map(StoredRecord.init),
        hasMore: chunk.summary?.more ?? true, revision: cursor.revision)
    }
  }

  func budgetError(of changes: RecordTransaction) throws(StoreFailure) -> APIError? {
    try access { () throws(APIError) in try context.writes.budgetError(of: changes) }
  }

  func commit(_ changes: RecordTransaction) async throws(StoreFailure) -> WriteOutcome {
    try result(of: changes, await propose(changes))
  }

  func commit(ifSpace changes: RecordTransaction) async throws(StoreFailure) -> WriteOutcome? {
    let outcome = try await propose(changes)
    if case .noSpace = outcome { return nil }
    return try result(of: changes, outcome)
  }

  private func propose(_ changes: RecordTransaction) async throws(StoreFailure)
    -> WriteContext.CommitOutcome
  {
    try access {}
    // Throwaway objects must stay out of the timeline, whose index is the authors.
    let author = changes.lease == .none ? author : nil
    return await withCheckedContinuation { continuation in
      context.writes.commit(changes, by: author) { outcome, _ in
        continuation.resume(returning: outcome)
      }
    }
  }

  func grantLease(seconds: Int64) async -> LeaseID? {
    let member = context.member
    let lease = member.makeLeaseID()
    return await withCheckedContinuation { continuation in
      member.propose(.store(.grantLease(lease, seconds: seconds)), by: member.administrator) {
        result, _ in
        continuation.resume(returning: (try? result.get()) == nil ? nil : lease)
      }
    }
  }

  private func result(of changes: RecordTransaction, _ outcome: WriteContext.CommitOutcome)
    throws(StoreFailure) -> WriteOutcome
  {
    switch outcome {
    case .written(_, let revision):
      context.access.roles?.noteChange(at: revision)
      context.access.nodes?.noteChange(at: revision)
      return .written(revision)
    case .conflict: return .conflict(try records(at: changes.conditions.prefix(1).map(\.key)).first)
    case .tooLarge: throw fail(APIError(ProposalError.requestTooLarge))
    case .noSpace(let refusal): throw fail(context.writes.error(forRefusal: refusal))
    case .failed(let error): throw fail(error)
    }
  }

  /// Waits until the store and the RBAC index have every write that any member has acknowledged.
  func catchUp() async throws(APIError) {
    let result = await withCheckedContinuation { continuation in
      context.member.linearizableRead { continuation.resume(returning: $0) }
    }
    try checkIsRunning()
    if case .failure(let error) = result {
      throw .unavailable("the linearizable read failed: \(error)")
    }
    try context.access.roles?.refresh(through: context.member.store.currentRevision)
  }
}
