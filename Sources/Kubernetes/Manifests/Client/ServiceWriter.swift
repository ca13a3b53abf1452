internal import APIMachinery
internal import Admission
internal import Primitives
internal import Registry
internal import Serialization

/// Plans writes of Services that allocate ClusterIPs or NodePorts.
///
/// Plans are pipelined: each assumes the allocations of the earlier ones without waiting for them to commit. Its
/// transaction succeeds only if theirs did, and otherwise the Service is planned again.
struct ServiceWriter: Sendable {
  struct Service: Sendable {
    var write: ObjectWrite
    /// The records at the write's `requiredKeys`.
    var others: [Bytes: StoredRecord]
    var current: StoredRecord?
    var attempts = 0
    /// The allocator's resync count when the Service was last planned.
    fileprivate(set) var chain = 0
  }

  enum Step: Sendable {
    /// No write is needed.
    case done(DirectWriter.Done)
    /// The transaction must commit before those that are planned later.
    case commit(WritePlan, RecordTransaction)
  }

  private let store: any WritableObjectStore
  private let admission: any WriteAdmission
  private var allocator: ServiceAllocator
  /// The number of times that the allocator was resynced with the store after a conflict. Each transaction planned
  /// since the last resync succeeds only if the earlier ones did.
  private var chain = 0

  /// The maximum number of attempts. It is high because every concurrent Service allocation causes a conflict.
  private static var attemptsMax: Int { 64 }

  /// Returns nil if there is no ClusterIP range.
  init?(
    _ store: any WritableObjectStore, _ admission: any WriteAdmission
  ) async throws(StoreFailure) {
    guard let allocator = try await store.allocator(admission.serviceRanges) else { return nil }
    (self.store, self.admission, self.allocator) = (store, admission, allocator)
  }

  mutating func plan(_ service: inout Service) async throws(WriteFailure) -> Step {
    if service.attempts >= Self.attemptsMax { throw .tooManyConflicts(times: service.attempts) }
    // After a conflict, resync the allocator with the store, unless that has happened since this Service was planned.
    if service.attempts > 0, service.chain == chain { try await catchUp(&service) }
    do throws(APIError) { return try await next(&service) } catch {
      let isTaken = error.details?.causes.contains { $0.message.hasSuffix("already allocated") }
      guard isTaken == true else { throw Self.failure(error, service) }
    }
    // The address or port may have been released since the allocator was loaded.
    do throws(StoreFailure) { try await renew() } catch { throw .store(error) }
    do throws(APIError) { return try await next(&service) } catch {
      throw Self.failure(error, service)
    }
  }

  private mutating func next(_ service: inout Service) async throws(APIError) -> Step {
    let plan = try await service.write.plan(
      service.current, service.others, allocator: allocator, by: admission)
    guard let transaction = plan.transaction(service.write.request.key, replacing: service.current)
    else {
      let revision = service.current?.modRevision ?? .zero
      return .done(.init(plan: plan, former: service.current, revision: revision))
    }
    allocator.reserve(plan)
    service.chain = chain
    return .commit(plan, transaction)
  }

  private static func failure(_ error: APIError, _ service: Service) -> WriteFailure {
    service.current.map { DirectWriter.failure(error, service.write, $0) }
      ?? .rejected(error)
  }

  /// Resyncs the allocator with the store after a conflict, and rereads the records that the Service's admission needs.
  private mutating func catchUp(_ service: inout Service) async throws(WriteFailure) {
    chain += 1
    let keys = service.write.request.requiredKeys + ServiceAllocator.recordKeys
    do throws(StoreFailure) {
      service.others = try await store.admissionRecords(keys)
      // Most conflicts are with this writer's own plans, and need no reload. After a repeated conflict, reload the
      // Services, because the range records lack the ClusterIPs that a kube-apiserver allocated.
      if service.attempts > 1 || !allocator.resume(from: service.others) { try await renew() }
    } catch { throw .store(error) }
  }

  private mutating func renew() async throws(StoreFailure) {
    chain += 1
    if let allocator = try await store.allocator(admission.serviceRanges) {
      self.allocator = allocator
    }
  }

}
