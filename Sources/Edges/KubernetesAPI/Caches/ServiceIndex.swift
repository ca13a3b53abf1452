internal import APIMachinery
internal import Admission
internal import MVCC
internal import Member
internal import Primitives
internal import Registry
internal import Serialization
internal import Synchronization

/// Knows which addresses and ports the services of the store have.
///
/// Only what has changed is looked at each time: a cluster may have ten thousand services. What a service takes that is on its
/// way into the store counts as well, so that the next one need not wait for it.
final class ServiceIndex: Sendable {
  private struct State {
    /// What each service has, by its key.
    var claims: [Bytes: ServiceAllocations] = [:]
    /// Everything up to here is in `claims`, and in the network's notes of addresses.
    var revision = Revision.zero
    /// All that is taken; and what the records of the ranges hold when the last service is there that is on its way.
    var allocator = ServiceAllocator(ranges: ServiceIndex.ranges)
    /// What services take that are on their way, by the numbers that they were given.
    var inFlight: [Int: ServiceAllocations] = [:]
    var lastNumber = 0
    /// What services have given back, and others may have all the same.
    var released = ServiceAllocations()
  }

  /// Where services get their addresses, as with kubeadm.
  private static let ranges = ["10.96.0.0/12"]
  /// The address of the service `kubernetes`: the first of the range.
  static let kubernetesClusterIP = "10.96.0.1"
  private static let prefix = ResourceType.builtIn("services").prefix()

  /// How many changes, of whatever objects, are looked at instead of all services.
  private static let changesMax = 4_096

  private let store: Store
  private let state = Mutex(State())

  init(_ store: Store) { self.store = store }

  /// What is taken. It may wait for the engine.
  func allocator() throws(StoreError) -> ServiceAllocator {
    try state.withLock { (state) throws(StoreError) in
      // Before the services: whoever finds these records unchanged later knows all that took something.
      var states: [Bytes: RecordState] = [:]
      var newest = Revision.zero
      for key in state.allocator.rangeKeys {
        let revision = store.get(key, in: 0..<key.count).record?.revision.main ?? .zero
        states[key] = .changed(at: revision)
        newest = max(newest, revision)
      }
      if !follow(&state, atLeast: newest) { try refresh(&state) }
      release(&state)
      var allocator = state.allocator
      allocator.rangeStates = states.merging(allocator.rangeStates) { $1 }
      return allocator
    }
  }

  /// Notes what a plan takes that is about to be carried out. To be called before anybody else asks for the network.
  /// - Returns: by which number to tell what has become of it; nil: nobody need know.
  func begin(_ plan: WritePlan) -> Int? {
    state.withLock { state in
      guard let claims = state.allocator.note(plan) else { return nil }
      state.lastNumber += 1
      // What a service takes with it is not taken once it is gone.
      state.inFlight[state.lastNumber] = plan.change == .delete ? ServiceAllocations() : claims
      return state.lastNumber
    }
  }

  /// Says what has become of such a plan. Any thread.
  func end(_ number: Int, isWritten: Bool) {
    state.withLock { state in
      let claims = state.inFlight.removeValue(forKey: number)
      if !isWritten, let claims { state.released.formUnion(claims) }
      // What comes next is held to what is in the store then: those behind a failed one fail as well.
      if !isWritten || state.inFlight.isEmpty { state.allocator.rangeStates = [:] }
    }
  }

  // MARK: What has changed

  /// Goes on with the latest changes of the store.
  /// - Parameter admissionRecords: up to where everything must be known.
  /// - Returns: false if the store does not remember them all, or they are too many.
  private func follow(_ state: inout State, atLeast needed: Revision) -> Bool {
    let last = store.completeRevision
    if last <= state.revision { return needed <= state.revision }
    let recent = store.recentEvents(
      from: state.revision.next, through: last, maxEvents: .max, longest: Self.changesMax)
    guard let recent, recent.through >= needed else { return false }
    for event in recent.events {
      let record = event.record
      if Self.isRecord(record, below: Self.prefix) {
        note(record.isTombstone ? nil : Self.claims(of: record), of: record.key, in: &state)
      } else if Self.isRecord(record, below: ServiceAllocator.addressPrefix) {
        if record.isTombstone {
          state.allocator.forget(addressAt: record.key)
        } else {
          state.allocator.note(address: StoredRecord(record))
        }
      }
    }
    state.revision = recent.through
    return true
  }

  private static func isRecord(_ record: Record, below prefix: Bytes) -> Bool {
    unsafe record.withKey { unsafe $0.starts(with: prefix) }
  }

  private static func claims(of record: Record) -> ServiceAllocations {
    StoredValue(record.value).object.map(ServiceAllocations.init) ?? ServiceAllocations()
  }

  /// Looks at all services and addresses for those that have changed.
  private func refresh(_ state: inout State) throws(StoreError) {
    let addresses = try changes(below: ServiceAllocator.addressPrefix, since: state.revision)
    for record in addresses.records { state.allocator.note(address: StoredRecord(record)) }
    if Int64(state.allocator.addressNoteCount) != addresses.count {
      state.allocator.keepAddresses(
        at: try keys(below: ServiceAllocator.addressPrefix, at: addresses.revision))
    }
    let services = try changes(below: Self.prefix, since: state.revision)
    for record in services.records { note(Self.claims(of: record), of: record.key, in: &state) }
    if Int64(state.claims.count) != services.count {
      let keys = try keys(below: Self.prefix, at: services.revision)
      for key in state.claims.keys where !keys.contains(key) { note(nil, of: key, in: &state) }
    }
    state.revision = addresses.revision
  }

  private func changes(
    below prefix: Bytes, since revision: Revision
  ) throws(StoreError) -> RangeResult {
    var changed = RangeOperation(.prefix(prefix))
    changed.minModRevision = revision.next
    return try store.range(changed)
  }

  private func keys(below prefix: Bytes, at revision: Revision) throws(StoreError) -> Set<Bytes> {
    var present = RangeOperation(.prefix(prefix))
    present.keysOnly = true
    present.revision = revision
    return Set(try store.range(present).records.map(\.key))
  }

  /// - Parameter claims: what a service has; nil: it is gone.
  private func note(_ claims: ServiceAllocations?, of key: Bytes, in state: inout State) {
    let previous = state.claims[key]
    if previous == claims { return }
    state.claims[key] = claims
    if let claims { state.allocator.take(claims) }
    if let previous { state.released.formUnion(previous) }
  }

  /// Counts as free what services have given back, but for what others have.
  private func release(_ state: inout State) {
    if state.released.isEmpty { return }
    for claims in state.claims.values { state.released.subtract(claims) }
    for claims in state.inFlight.values { state.released.subtract(claims) }
    state.allocator.release(state.released)
    state.released = ServiceAllocations()
  }
}
