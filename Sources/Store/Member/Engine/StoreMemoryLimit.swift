internal import KeelsonLinuxEnvironment
internal import KeelsonMVCC
internal import Synchronization

/// Detects when keys and leases leave too little memory for the rest of the process, or for a restart.
///
/// Small values and leases always stay in memory, so only rejecting writes bounds them. Large responses also use memory
/// temporarily, so the limit applies only while the store exceeds its own budget too. Thread-safe.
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
    let memory = memoryBytes.load(ordering: .relaxed)
    let stored = store.heldBytes + store.statistics.leases * Self.leaseBytes
    // Hysteresis, so that a store at the limit does not flap.
    let limit = memory / 4 * 3 - (isReached ? memory / 32 : 0)
    let isReached =
      residentBytes > limit && stored > max(memory / 4, store.configuration.memoryBytes)
    let before = reached.exchange(isReached, ordering: .relaxed)
    return before == isReached ? nil : isReached
  }
}
