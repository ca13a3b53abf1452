import Dispatch
import KeelsonTestSupport
import Synchronization

/// Threads that are blocked until the test releases them.
final class HeldThreads: Sendable {
  private let end = DispatchSemaphore(value: 0)
  private let count = Atomic<Int>(0)

  /// Blocks the calling thread.
  func hold() {
    count.add(1, ordering: .relaxed)
    end.wait()
  }

  /// Waits until `hold` has been called `wanted` times.
  func wait(for wanted: Int) async throws {
    try await waitUntil("\(wanted) held threads") { count.load(ordering: .relaxed) >= wanted }
  }

  func release(_ count: Int) { for _ in 0..<count { end.signal() } }
}
