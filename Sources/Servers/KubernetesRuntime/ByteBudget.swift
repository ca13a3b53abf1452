internal import Synchronization

/// A memory limit that many requests share.
package final class ByteBudget: Sendable {
  private let limit: Int
  private let held = Atomic<Int>(0)

  package init(limit: Int) { self.limit = limit }

  /// The number of bytes that are currently reserved.
  package var count: Int { held.load(ordering: .relaxed) }

  /// One holder's reservation, which is released on `deinit`. Thread-safe.
  package final class Share: Sendable {
    private let budget: ByteBudget
    private let own = Atomic<Int>(0)
    private let refusal = Atomic<Bool>(false)

    package init(of budget: ByteBudget) { self.budget = budget }

    deinit { budget.held.subtract(own.load(ordering: .relaxed), ordering: .relaxed) }

    /// Whether any attempt to reserve more bytes has failed.
    package var isRefused: Bool { refusal.load(ordering: .acquiring) }

    /// Reserves more bytes, or returns false if the budget is exhausted. A sole holder may exceed the limit.
    package func take(_ count: Int) -> Bool {
      let mine = own.add(count, ordering: .relaxed).newValue
      let all = budget.held.add(count, ordering: .relaxed).newValue
      if all <= budget.limit || all <= mine { return true }
      own.subtract(count, ordering: .relaxed)
      budget.held.subtract(count, ordering: .relaxed)
      refusal.store(true, ordering: .releasing)
      return false
    }
  }
}
