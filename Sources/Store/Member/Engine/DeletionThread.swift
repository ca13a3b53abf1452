internal import Glibc
internal import KeelsonEnvironment
internal import KeelsonMVCC

/// Writes the tombstones of large range deletions in batches, and triggers the notification of watches. It also admits
/// or times out the writes that backpressure has delayed, and starts the progress notifications of watches.
///
/// All watches wait for the tombstones, and clients wait for their writes. So this does not run on the engine thread,
/// which may flush or compact files for seconds.
struct DeletionThread {
  /// The sleep after each batch of tombstones, in microseconds. Without it the kernel would usually preempt this thread
  /// while it holds the store's lock.
  private static let rest: UInt32 = 50

  /// The interval between checks of the delayed writes.
  private static let pollMilliseconds: Int64 = 100
  /// The interval between checks of whether progress notifications are due.
  private static let idleMilliseconds: Int64 = 500

  private let shared: SharedMemberState
  private let clock: any Clock

  init(_ shared: SharedMemberState, _ clock: any Clock) {
    self.shared = shared
    self.clock = clock
  }

  /// Runs until `EngineWork.stop`. The final flush writes the remaining tombstones.
  func run() {
    var written = shared.store.writtenDeletions
    var nextCheck = clock.now()
    while !shared.engineWork.isStopping {
      let hasMore = shared.store.writeTombstones()
      let present = shared.store.writtenDeletions
      if present != written {
        written = present
        shared.queue.deletionsWritten()
        shared.engineWork.noteUnwritten(by: shared.store)
      }
      let hasDelayedWrites = shared.delayedWrites.count > 0
      if hasDelayedWrites, clock.now() >= nextCheck {
        shared.admitDelayedWrites(at: clock.now())
        nextCheck = clock.now() + .milliseconds(Self.pollMilliseconds)
      }
      if hasMore {
        usleep(Self.rest)
      } else {
        shared.watches.tick(now: clock.now().nanoseconds)
        shared.engineWork.awaitDeletion(
          milliseconds: hasDelayedWrites ? Self.pollMilliseconds : Self.idleMilliseconds)
      }
    }
  }
}
