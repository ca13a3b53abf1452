internal import KeelsonEnvironment
internal import Synchronization

/// Lets two threads take turns at running the replica, so that a slow sync blocks only one of them.
///
/// The active thread runs each write of the log itself. With a healthy disk no request waits for a wake-up, and
/// those that arrive meanwhile form the next batch. If a write takes longer than `patience`, the
/// standby thread becomes the active one. The other is the standby once its write has returned.
final class SyncRelay: Sendable {
  /// A write keeps the replica waiting for at least this time, and at most twice this time.
  static let patience = Duration.milliseconds(5)

  private let clock: any Clock
  /// The number of the write that blocks the active thread, or 0. The thread that resets it is active.
  private let blockingWrite = Atomic<UInt64>(0)
  private let startedWrites = Atomic<UInt64>(0)
  /// Whether the last write took longer than `patience`, so that the standby takes over at once.
  private let isDiskSlow = Atomic<Bool>(false)
  /// Whether the standby sleeps until it is signalled, as it does while nothing is written.
  private let isStandbyIdle = Atomic<Bool>(false)
  private let isClosed = Atomic<Bool>(false)
  private let wake = FutexSignal()

  init(clock: any Clock) { self.clock = clock }

  /// Runs a write on the active thread, and returns whether this is still the active thread afterwards.
  func run(_ write: () -> Void) -> Bool {
    let number = startedWrites.add(1, ordering: .relaxed).newValue
    blockingWrite.store(number, ordering: .sequentiallyConsistent)
    if isStandbyIdle.load(ordering: .sequentiallyConsistent) || isDiskSlow.load(ordering: .relaxed)
    {
      wake.signal()
    }

    let begin = clock.now()
    write()
    isDiskSlow.store(clock.now() - begin > Self.patience, ordering: .relaxed)
    return claim(number)
  }

  /// Blocks the standby thread until it is the active one. Returns false if the relay is closed first.
  func standBy() -> Bool {
    var lastSeen: UInt64 = 0
    while !isClosed.load(ordering: .acquiring) {
      let blocking = blockingWrite.load(ordering: .acquiring)
      let isOverdue = blocking == lastSeen || isDiskSlow.load(ordering: .relaxed)
      if blocking != 0, isOverdue, claim(blocking) { return true }

      let started = startedWrites.load(ordering: .relaxed)
      if started == lastSeen, blocking == 0 {
        sleepUntilWrite()
      } else {
        lastSeen = started
        wake.wait(timeoutNanoseconds: Self.patience.saturatingNanoseconds)
      }
    }
    return false
  }

  /// Ends `standBy`, now and for later calls.
  func close() {
    isClosed.store(true, ordering: .releasing)
    wake.signal()
  }

  private func claim(_ write: UInt64) -> Bool {
    blockingWrite.compareExchange(expected: write, desired: 0, ordering: .acquiringAndReleasing)
      .exchanged
  }

  private func sleepUntilWrite() {
    isStandbyIdle.store(true, ordering: .sequentiallyConsistent)
    // A write that began before the flag was set sends no signal.
    if blockingWrite.load(ordering: .sequentiallyConsistent) == 0 {
      wake.wait(timeoutNanoseconds: nil)
    }
    isStandbyIdle.store(false, ordering: .relaxed)
  }
}
