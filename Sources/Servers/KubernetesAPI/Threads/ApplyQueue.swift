internal import KeelsonKubernetesRuntime
internal import KeelsonPrimitives
internal import Synchronization

/// Runs each user's applies one at a time, and bounds the bodies of those that wait or run.
final class ApplyQueue: Sendable {
  /// The bytes that each user holds.
  private let held = Mutex<[ByteString: Int]>([:])
  private let locks = KeyedMutex(waitingMax: .max)

  /// Even a small body can read and write large objects.
  private static let shareMin = 2 * 1024 * 1024

  /// Calls `body` when it is the user's turn. It must call its argument when the apply has ended.
  /// - Returns: false if the queue is full.
  func submit(
    bytes: Int, of user: ByteString,
    _ body: @escaping @Sendable (@escaping @Sendable () -> Void) -> Void
  ) -> Bool {
    let (share, limit) = (max(bytes, Self.shareMin), KubernetesLimits.queuedApplyBytes)
    let isAdmitted = held.withLock { held in
      let own = held[user, default: 0] + share
      guard own <= limit / 2, held.values.reduce(share, +) <= limit else { return false }
      held[user] = own
      return true
    }
    guard isAdmitted else { return false }
    return locks.lock(for: user) {
      body {
        self.held.withLock { $0[user] = $0[user].flatMap { $0 > share ? $0 - share : nil } }
        self.locks.unlock(for: user)
      }
    }
  }
}
