internal import KeelsonPrimitives
internal import Synchronization

/// Tracks the unsent response bytes of all connections.
///
/// Above the limit no response is rejected. Instead, connections read fewer requests ahead, and a client that reads
/// nothing for a second is disconnected. Thread-safe.
final class ResponseBudget: Sendable {
  let limit: Int
  private let held = Atomic<Int>(0)

  init(limit: Int) { self.limit = limit }

  var isExceeded: Bool { held.load(ordering: .relaxed) > limit }

  func change(by count: Int) { held.add(count, ordering: .relaxed) }
}
