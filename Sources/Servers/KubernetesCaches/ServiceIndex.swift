public import KeelsonAPIMachinery
public import KeelsonKubernetesRuntime
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
public import KeelsonRegistry
internal import KeelsonSerialization
internal import Synchronization

/// Tracks the ClusterIPs and NodePorts that Services have allocated.
///
/// It updates incrementally, because a cluster may have ten thousand Services. Allocations of uncommitted writes count
/// too, so that the next write need not wait for them.
package final class ServiceIndex: Sendable {
  private struct State {
    /// The allocations of each Service, by its key.
    var claims: [Bytes: ServiceAllocations] = [:]
    /// The revision up to which `claims` and the allocator's IPAddress objects are current.
    var revision = Revision.zero
    /// All allocations, and the state that the RangeAllocation records will have once in-flight writes are committed.
    var allocator = ServiceAllocator(ranges: [])
    /// The allocations of uncommitted writes, by the reservation ID that `begin` returned.
    var inFlight: [Int: ServiceAllocations] = [:]
    var lastNumber = 0
    /// The ClusterIPs and NodePorts that a Service has released, but that another Service may still hold.
    var released = ServiceAllocations()
    /// The number of Services with each ClusterIP and NodePort. The etcd API can store duplicates.
    var addressHolders: [ByteString: Int] = [:]
    var portHolders: [Int64: Int] = [:]
    /// The reservations that `allocator` lacks. Their write still shares its storage, so adding
    /// them at once would copy all allocations.
    var unmarked = ServiceAllocations()

    mutating func addHolders(_ change: Int, of claims: ServiceAllocations) {
      func add<Key>(_ keys: Set<Key>, to counts: inout [Key: Int]) {
        for key in keys {
          let count = counts[key, default: 0] + change
          counts[key] = count == 0 ? nil : count
        }
      }
      add(claims.addresses, to: &addressHolders)
      add(claims.ports, to: &portHolders)
    }

    mutating func load(address record: Record) throws(APIError) {
      try CrashGuard.load.require(record.key) { allocator.update(address: StoredRecord(record)) }
    }
  }

  private static let prefix = ResourceType.builtIn("services").prefix()

  /// The maximum number of store events, for any key, to replay. Beyond it, all Services are scanned instead.
  private static let changesMax = 4_096

  private let store: DecryptingStore
  private let flags: ServiceRanges.Flags
  private let state = Mutex(State())

  package init(_ store: DecryptingStore, _ flags: ServiceRanges.Flags) {
    (self.store, self.flags) = (store, flags)
  }

  /// Returns an allocator with the current allocations. May block on disk I/O.
  package func allocator() throws(APIError) -> ServiceAllocator {
    try state.withLock { (state) throws(APIError) in
      state.allocator.markAllocated(state.unmarked)
      state.unmarked = ServiceAllocations()
      state.allocator.use(try store.serviceRanges(flags))
      // Read the RangeAllocation records before the Services: if they are unchanged at commit, no allocation was
      // missed.
      var states: [Bytes: RecordState] = [:]
      var newest = Revision.zero
      for key in state.allocator.rangeKeys {
        let revision = store.raw.get(key, in: 0..<key.count).record?.revision.main ?? .zero
        states[key] = .changed(at: revision)
        newest = max(newest, revision)
      }
      // Past events may be encrypted with a key that has been removed since.
      if (try? follow(&state, atLeast: newest)) != true { try refresh(&state) }
      release(&state)
      var allocator = state.allocator
      allocator.rangeStates = states.merging(allocator.rangeStates) { $1 }
      return allocator
    }
  }

  /// Reserves the allocations of a write that is about to be proposed. Call it before the next `allocator()`.
  /// - Returns: the reservation ID to pass to `end`, or nil if there is nothing to track.
  package func begin(_ plan: WritePlan) -> Int? {
    state.withLock { state in
      guard let claims = state.allocator.expect(plan) else { return nil }
      state.unmarked.formUnion(claims)
      state.lastNumber += 1
      // A deleted Service has no allocations.
      state.inFlight[state.lastNumber] = plan.change == .delete ? ServiceAllocations() : claims
      return state.lastNumber
    }
  }

  /// Ends a reservation, and frees its allocations unless the write was committed. Thread-safe.
  package func end(_ number: Int, isWritten: Bool) {
    state.withLock { state in
      let claims = state.inFlight.removeValue(forKey: number)
      if !isWritten, let claims { state.released.formUnion(claims) }
      // Drop the predicted state of the RangeAllocation records, so that the next write reads the store. Writes
      // proposed after a failed one fail too.
      if !isWritten || state.inFlight.isEmpty { state.allocator.rangeStates = [:] }
    }
  }

  // MARK: Catching up

  /// Replays the store's recent events, at least up to `needed`.
  /// - Returns: false if those events are too many, or no longer in memory.
  private func follow(_ state: inout State, atLeast needed: Revision) throws(APIError) -> Bool {
    let last = store.raw.completeRevision
    if last <= state.revision { return needed <= state.revision }
    let recent = store.raw.recentEvents(
      from: state.revision.next, through: last, maxEvents: .max, longest: Self.changesMax)
    guard let recent, recent.through >= needed else { return false }
    for event in recent.events {
      let record = event.record
      if record.isBelow(Self.prefix) {
        note(
          record.isTombstone ? nil : try Self.claims(of: store.decrypted(record)), of: record.key,
          in: &state)
      } else if record.isBelow(ServiceAllocator.addressPrefix) {
        if record.isTombstone {
          state.allocator.remove(addressAt: record.key)
        } else {
          try state.load(address: store.decrypted(record))
        }
      }
    }
    state.revision = recent.through
    return true
  }

  private static func claims(of record: Record) throws(APIError) -> ServiceAllocations {
    try CrashGuard.load.require(record.key) {
      StoredValue(record.value).object.map(ServiceAllocations.init) ?? ServiceAllocations()
    }
  }

  /// Scans all Services and IPAddress objects for changes.
  private func refresh(_ state: inout State) throws(APIError) {
    let addresses = try changes(below: ServiceAllocator.addressPrefix, since: state.revision)
    for record in addresses.records { try state.load(address: record) }
    if Int64(state.allocator.ipAddressCount) != addresses.count {
      state.allocator.retainAddresses(
        at: try keys(below: ServiceAllocator.addressPrefix, at: addresses.revision))
    }
    let services = try changes(below: Self.prefix, since: state.revision)
    for record in services.records { note(try Self.claims(of: record), of: record.key, in: &state) }
    if Int64(state.claims.count) != services.count {
      let keys = try keys(below: Self.prefix, at: services.revision)
      for key in state.claims.keys where !keys.contains(key) { note(nil, of: key, in: &state) }
    }
    state.revision = addresses.revision
  }

  private func changes(
    below prefix: Bytes, since revision: Revision
  ) throws(APIError) -> RangeResult {
    var changed = RangeOperation(.prefix(prefix))
    changed.minModRevision = revision.next
    return try store.range(changed)
  }

  private func keys(below prefix: Bytes, at revision: Revision) throws(APIError) -> Set<Bytes> {
    var present = RangeOperation(.prefix(prefix))
    present.keysOnly = true
    present.revision = revision
    return Set(try store.range(present).records.map(\.key))
  }

  /// Records a Service's allocations, which are nil if it was deleted.
  private func note(_ claims: ServiceAllocations?, of key: Bytes, in state: inout State) {
    let previous = state.claims[key]
    if previous == claims { return }
    state.claims[key] = claims
    if let claims {
      state.addHolders(1, of: claims)
      state.allocator.markAllocated(claims)
    }
    if let previous {
      state.addHolders(-1, of: previous)
      state.released.formUnion(previous)
    }
  }

  /// Frees the released allocations that no other Service holds.
  private func release(_ state: inout State) {
    if state.released.isEmpty { return }
    state.released.addresses = state.released.addresses.filter { state.addressHolders[$0] == nil }
    state.released.ports = state.released.ports.filter { state.portHolders[$0] == nil }
    for claims in state.inFlight.values { state.released.subtract(claims) }
    state.allocator.release(state.released)
    state.released = ServiceAllocations()
  }
}

extension DecryptingStore {
  /// Returns the Service ranges that are in effect. May block on disk I/O.
  public func serviceRanges(_ flags: ServiceRanges.Flags) throws(APIError) -> ServiceRanges {
    let records = try readRecords(at: ServiceRanges.recordKeys)
    return try CrashGuard.load.require(ResourceType.builtIn("servicecidrs").prefix()) {
      ServiceRanges(records, flags)
    }
  }
}
