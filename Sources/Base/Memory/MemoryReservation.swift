internal import Synchronization

/// Memory that one request holds in a `MemoryBudget`, until this is released. Thread-safe.
package final class MemoryReservation: Sendable {
  package let budget: MemoryBudget
  package let use: MemoryUse
  private let count: Atomic<Int>
  private let refusal = Atomic(false)

  init(_ budget: MemoryBudget, _ use: MemoryUse, granted bytes: Int) {
    self.budget = budget
    self.use = use
    count = Atomic(bytes)
  }

  /// Creates an empty reservation. Cost: no lock.
  package convenience init(for use: MemoryUse, in budget: MemoryBudget) {
    self.init(budget, use, granted: 0)
  }

  deinit { budget.change(use, by: -bytes) }

  package var bytes: Int { count.load(ordering: .relaxed) }

  /// Whether any attempt to grow has failed.
  package var isRefused: Bool { refusal.load(ordering: .acquiring) }

  /// Reserves more memory, or returns false if there is no room now.
  /// - Parameter isOptional: whether the holder can do without, so that the requests that wait come
  ///   first.
  package func grow(by more: Int, isOptional: Bool = false) -> Bool {
    guard more == 0 || budget.add(more, to: use, yields: isOptional) else {
      refusal.store(true, ordering: .releasing)
      return false
    }
    count.add(more, ordering: .relaxed)
    return true
  }

  /// Replaces an estimate by what is really allocated, even if the budget has no room for that.
  package func settle(at bytes: Int) {
    budget.change(use, by: bytes - count.exchange(bytes, ordering: .relaxed))
  }
}
