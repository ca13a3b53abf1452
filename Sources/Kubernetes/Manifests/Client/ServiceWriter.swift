internal import APIMachinery
internal import Admission
internal import Primitives
internal import Registry
internal import Serialization

/// Plans changes of services, which take addresses and ports that no other has.
///
/// One after the other is planned, and goes by what those before it take. It need not wait until they are in the store: its
/// transaction holds only if theirs have been carried out, and else it is planned anew.
struct ServiceWriter<Store: WritableObjectStore>: Sendable {
  /// A service on its way.
  struct Service: Sendable {
    var write: WriteRequest
    /// The records that decide as well.
    var others: [Bytes: StoredRecord]
    /// What is there; nil: nothing.
    var current: StoredRecord?
    /// How often others were faster.
    var attempts = 0
    /// The row that it was planned in.
    fileprivate var chain = 0

    init(write: WriteRequest, others: [Bytes: StoredRecord]) {
      self.write = write
      self.others = others
    }
  }

  /// What comes next for a service.
  enum Step: Sendable {
    /// It is as it should be.
    case done(DirectWriter<Store>.Done)
    /// This is to be carried out, before those that are planned later.
    case commit(WritePlan, RecordTransaction)
  }

  private let store: Store
  private var allocator: ServiceAllocator
  /// Counts rows of plans that go by one another: when one fails, those behind it fail as well.
  private var chain = 0

  /// How often others may be faster: each of their services is in the way.
  private static var attemptsMax: Int { 64 }

  /// - Parameter allocator: what services may have, as of now.
  init(store: Store, allocator: ServiceAllocator) {
    self.store = store
    self.allocator = allocator
  }

  /// Plans a service with what is free.
  mutating func plan(_ service: inout Service) async throws(WriteFailure) -> Step {
    if service.attempts >= Self.attemptsMax { throw .tooManyConflicts(times: service.attempts) }
    // A row that has ended tells nothing about the present one.
    if service.attempts > 0, service.chain == chain { try await catchUp(&service) }
    do throws(APIError) { return try next(&service) } catch {
      let isTaken = error.details?.causes.contains { $0.message.hasSuffix("already allocated") }
      guard isTaken == true else { throw Self.failure(error, service) }
    }
    // It may be free by now.
    try await accessingStore { (self) async throws(StoreFailure) in try await self.renew() }
    do throws(APIError) { return try next(&service) } catch { throw Self.failure(error, service) }
  }

  private mutating func next(_ service: inout Service) throws(APIError) -> Step {
    let plan = try DirectWriter<Store>.plan(
      &service.write, service.current, service.others, allocator: allocator)
    guard let transaction = plan.transaction(service.write.key, replacing: service.current) else {
      let revision = service.current?.modRevision ?? .zero
      return .done(.init(plan: plan, former: service.current, revision: revision))
    }
    allocator.reserve(plan)
    service.chain = chain
    return .commit(plan, transaction)
  }

  private static func failure(_ error: APIError, _ service: Service) -> WriteFailure {
    service.current.map { DirectWriter<Store>.failure(error, service.write, $0) }
      ?? .rejected(error)
  }

  /// Begins a new row with what is in the store now.
  private mutating func catchUp(_ service: inout Service) async throws(WriteFailure) {
    chain += 1
    let requiredKeys = service.write.requiredKeys
    service.others = try await accessingStore { (self) async throws(StoreFailure) in
      let records = try await self.store.admissionRecords(
        requiredKeys + ServiceAllocator.recordKeys)
      // Mostly those were faster that were planned here. A kube-apiserver's addresses are not in these records.
      if service.attempts > 1 || !self.allocator.resume(from: records) { try await self.renew() }
      return records
    }
  }

  private mutating func renew() async throws(StoreFailure) {
    chain += 1
    if let allocator = try await store.allocator() { self.allocator = allocator }
  }

  private mutating func accessingStore<Result>(
    _ body: (inout Self) async throws(StoreFailure) -> Result
  ) async throws(WriteFailure) -> Result {
    do throws(StoreFailure) { return try await body(&self) } catch { throw .store(error) }
  }
}
