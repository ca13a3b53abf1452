internal import Synchronization

/// Bytes that many may hold together.
final class ByteBudget: Sendable {
  private let limit: Int
  private let held = Atomic<Int>(0)

  init(limit: Int) { self.limit = limit }

  /// Bytes that are held at present.
  var count: Int { held.load(ordering: .relaxed) }

  /// What one of them holds, until it is let go of. Any thread.
  final class Share: Sendable {
    private let budget: ByteBudget
    private let own = Atomic<Int>(0)
    private let refusal = Atomic<Bool>(false)

    init(of budget: ByteBudget) { self.budget = budget }

    deinit { budget.held.subtract(own.load(ordering: .relaxed), ordering: .relaxed) }

    /// Whether it has ever been refused more.
    var isRefused: Bool { refusal.load(ordering: .acquiring) }

    /// Takes more; false if there is no room. Whoever holds something alone always gets more.
    func take(_ count: Int) -> Bool {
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
