internal import KeelsonKubernetesRuntime
internal import KeelsonPrimitives
internal import Synchronization

/// Runs each user's applies one at a time, and bounds the number of those that wait or run.
final class ApplyQueue: Sendable {
  private let count = Atomic(0)
  private let locks = KeyedMutex(waitingMax: KubernetesLimits.queuedApplies / 2 - 1)

  /// Calls `body` when it is the user's turn. It must call its argument when the apply has ended.
  /// - Returns: false if the queue is full.
  func submit(
    of user: ByteString, _ body: @escaping @Sendable (@escaping @Sendable () -> Void) -> Void
  ) -> Bool {
    let hasRoom = count.add(1, ordering: .relaxed).newValue <= KubernetesLimits.queuedApplies
    let isQueued =
      hasRoom
      && locks.lock(for: user) {
        body {
          self.count.subtract(1, ordering: .relaxed)
          self.locks.unlock(for: user)
        }
      }
    if !isQueued { count.subtract(1, ordering: .relaxed) }
    return isQueued
  }
}
