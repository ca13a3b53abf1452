internal import KeelsonLinuxEnvironment
internal import KeelsonMVCC
internal import KeelsonMemory
internal import Synchronization

/// Detects when keys and leases leave too little memory for the rest of the process, or for a restart.
///
/// Small values and leases always stay in memory, so only rejecting writes bounds them. Deleting
/// keys does not help against large values or requests, so neither counts. Thread-safe.
final class StoreMemoryLimit: Sendable {
  /// The approximate memory of one lease, including its expiry entry on the leader.
  private static let leaseBytes = 400
  /// The number of bytes that writes may add between two checks of the memory limit.
  private static let checkIntervalBytes = 4 << 20

  let memoryBytes = Atomic(ResourceLimits.present.memoryBytes)
  private let reached = Atomic(false)
  private let unseenBytes = Atomic(0)

  /// Whether the memory limit was reached at the last check.
  var isReached: Bool { reached.load(ordering: .relaxed) }

  /// Counts a write, and returns whether the next check is due.
  func isCheckDue(after bytes: Int) -> Bool {
    let unseen = unseenBytes.add(bytes + Self.leaseBytes, ordering: .relaxed).newValue
    return unseen >= Self.checkIntervalBytes
      && unseenBytes.exchange(0, ordering: .relaxed) >= Self.checkIntervalBytes
  }

  /// Rechecks the limit. Cost: some locks, and reading a small file.
  /// - Returns: whether the limit is reached, or nil if that has not changed.
  func look(_ store: Store, residentBytes: Int = ResourceLimits.residentBytes) -> Bool? {
    let plan = MemoryPlan(totalBytes: memoryBytes.load(ordering: .relaxed))
    // Hysteresis, so that a store at the limit does not flap.
    let limit = plan.plannedBytes - (isReached ? plan.totalBytes / 32 : 0)
    let isReached =
      Self.hasOutgrownBudget(store, in: plan)
      && residentBytes - Self.requestBytes(of: store) > limit

    let before = reached.exchange(isReached, ordering: .relaxed)
    return before == isReached ? nil : isReached
  }

  /// Returns whether the store is larger than eviction would leave it if values were the cause.
  private static func hasOutgrownBudget(_ store: Store, in plan: MemoryPlan) -> Bool {
    let sizes = store.statistics
    let stored = sizes.memoryBytes + sizes.leases * leaseBytes
    let isSmall = stored <= plan.totalBytes / 4
    return !isSmall && stored - plan.engineBacklogBytes > store.configuration.memoryBytes
  }

  private static func requestBytes(of store: Store) -> Int {
    MemoryUse.allCases.reduce(0) { $0 + store.configuration.requestMemory.bytes(of: $1) }
  }
}
