internal import CKeelsonFutex
internal import Synchronization

/// Wakes one thread that sleeps until there is work. It uses a raw futex, because a condition variable costs at least
/// twice as much.
///
/// Signals sent while the thread is awake cost one atomic exchange, and are coalesced.
@safe
package final class FutexSignal: Sendable {
  private enum State {
    static let idle: UInt32 = 0
    static let signalled: UInt32 = 1
    static let sleeping: UInt32 = 2
  }

  /// Heap-allocated, because the futex word needs a stable address.
  private nonisolated(unsafe) let word: UnsafeMutablePointer<Atomic<UInt32>>

  package init() {
    unsafe word = .allocate(capacity: 1)
    unsafe word.initialize(to: Atomic(State.idle))
  }

  deinit {
    unsafe word.deinitialize(count: 1)
    unsafe word.deallocate()
  }

  /// Makes the current or the next `wait` return. Cost: a system call only if the thread sleeps.
  package func signal() {
    let before = unsafe word.pointee.exchange(State.signalled, ordering: .acquiringAndReleasing)
    if before == State.sleeping { unsafe keelson_futex_wake(address, 1) }
  }

  /// Sleeps until a signal or the timeout (nil for none). Wake-ups may be spurious. Only one thread may wait.
  package func wait(timeoutNanoseconds: Int64?) {
    let fell = unsafe word.pointee.compareExchange(
      expected: State.idle, desired: State.sleeping, ordering: .acquiringAndReleasing)
    if fell.exchanged {
      unsafe keelson_futex_wait(address, State.sleeping, timeoutNanoseconds ?? -1)
    }
    _ = unsafe word.pointee.exchange(State.idle, ordering: .acquiringAndReleasing)
  }

  private var address: UnsafeMutablePointer<UInt32> {
    unsafe UnsafeMutableRawPointer(word).assumingMemoryBound(to: UInt32.self)
  }
}
