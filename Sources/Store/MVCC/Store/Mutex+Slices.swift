internal import Synchronization

extension Mutex where Value: ~Copyable {
  /// The number of try-lock attempts before `withLockForSlice` blocks on the lock.
  private static var attempts: Int { 20 }

  /// Runs one step of a long operation under the lock, yielding to other waiters for a bounded number of attempts.
  ///
  /// A released lock is handed directly to a waiter, even one that is not scheduled. Under contention that takes
  /// milliseconds, and a small request would queue behind every step of several large reads. So a step takes the lock
  /// only when it is free, and calls `pause` between attempts.
  /// - Parameter canPause: false to block on the lock immediately, for callers that others are waiting for.
  func withLockForSlice<Output, Failure: Error>(
    canPause: Bool = true, pause: () -> Void,
    _ body: (inout sending Value) throws(Failure) -> sending Output
  ) throws(Failure) -> sending Output {
    for _ in 0..<(canPause ? Self.attempts : 0) {
      if let result = try withLockIfAvailable(body) { return result }
      pause()
    }
    return try withLock(body)
  }
}
