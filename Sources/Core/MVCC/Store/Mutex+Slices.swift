internal import Synchronization

extension Mutex where Value: ~Copyable {
  /// The number of try-lock attempts before a slice blocks on the lock.
  private static var attempts: Int { 20 }

  /// Runs one slice of a long operation under the lock, yielding to other waiters for a bounded number of attempts.
  ///
  /// A released lock is handed directly to a waiter, even one that is not scheduled. Under contention that takes
  /// milliseconds, and a small request would queue behind every slice of several long reads. So a slice takes the lock
  /// only when it is free, and calls `pause` between attempts.
  /// - Parameter mayPause: false to block on the lock immediately, for callers that others are waiting for.
  func withLockForSlice<Answer, Failure: Error>(
    mayPause: Bool = true, pause: () -> Void,
    _ body: (inout sending Value) throws(Failure) -> sending Answer
  ) throws(Failure) -> sending Answer {
    for _ in 0..<(mayPause ? Self.attempts : 0) {
      if let answer = try withLockIfAvailable(body) { return answer }
      pause()
    }
    return try withLock(body)
  }
}
