internal import DequeModule
internal import KeelsonMember
package import KeelsonPrimitives
internal import Synchronization

/// An asynchronous FIFO mutex for each name.
package final class KeyedMutex: Sendable {
  private let waitingMax: Int
  /// The waiters for each locked name. A name without an entry is unlocked.
  private let waiting = Mutex<[ByteString: Deque<@Sendable () -> Void>]>([:])

  /// - Parameter waitingMax: the maximum number of waiters for each name.
  package init(waitingMax: Int) { self.waitingMax = waitingMax }

  /// Calls `body` once the lock is acquired, on this thread or on the one that unlocks it. `unlock` must follow.
  /// - Returns: false if there are too many waiters.
  package func lock(for name: ByteString = "", _ body: @escaping @Sendable () -> Void) -> Bool {
    let isAcquired = waiting.withLock { waiting -> Bool? in
      guard let count = waiting[name]?.count else {
        waiting[name] = Deque<@Sendable () -> Void>()
        return true
      }
      if count >= waitingMax { return nil }
      waiting[name]?.append(body)
      return false
    }
    if isAcquired == true { body() }
    return isAcquired != nil
  }

  /// Releases the lock, or passes it to the next waiter.
  package func unlock(for name: ByteString = "") {
    let next = waiting.withLock { waiting in
      let next = waiting[name]?.popFirst()
      if next == nil { waiting[name] = nil }
      return next
    }
    next?()
  }
}
