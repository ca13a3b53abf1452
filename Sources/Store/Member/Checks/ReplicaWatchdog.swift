internal import Synchronization

/// Detects a replica that has stopped ticking, usually because its disk hangs.
///
/// Such a replica cannot notice that the cluster goes on without it. So the watchdog marks the
/// member as leaderless, which sends watches and clients to other members. It has a thread of its
/// own, because all others may wait for the disk or for the store's lock. Thread-safe.
final class ReplicaWatchdog: Sendable {
  /// The shortest time without a tick that counts as a hang.
  private static let secondsMin = 10

  /// The number of checks since the last tick. Nil if no tick is expected, as without peers.
  /// Counting checks instead of time ignores a pause of the whole process.
  private let missedChecks = Mutex<Int?>(nil)
  private let missedChecksMax: Int
  private let wake = FutexSignal()

  init(electionTimeoutMilliseconds: Int) {
    missedChecksMax = max(Self.secondsMin, 3 * electionTimeoutMilliseconds / 1_000)
  }

  var isHung: Bool { missedChecks.withLock { $0 ?? 0 } > missedChecksMax }

  /// Records a tick of the replica, and returns whether it ends a hang.
  func noteTick(expectsNext: Bool) -> Bool {
    missedChecks.withLock { exchange(&$0, with: expectsNext ? 0 : nil) ?? 0 } > missedChecksMax
  }

  /// Counts one second, and returns whether a hang starts with it.
  /// - Parameter onHang: runs under the lock, so that the next tick can undo all that it did.
  func check(isInstallingSnapshot: Bool, onHang: () -> Void) -> Bool {
    missedChecks.withLock { count in
      guard let missed = count, !isInstallingSnapshot else { return false }
      count = missed + 1
      guard missed == missedChecksMax else { return false }
      onHang()
      return true
    }
  }

  /// Checks once a second until the member stops.
  func run(_ shared: SharedMemberState) {
    while !shared.isStopping.load(ordering: .relaxed) {
      let isInstalling = shared.isInstallingSnapshot.load(ordering: .relaxed)
      let hangs = check(isInstallingSnapshot: isInstalling) {
        shared.leader.store(0, ordering: .relaxed)
        shared.serves.store(false, ordering: .releasing)
        shared.isServingLeader.store(false, ordering: .releasing)
        shared.isRestricted.store(true, ordering: .relaxed)
        for observer in shared.leaderObservers.withLock({ $0 }) { observer(false) }
      }
      // Log last, because the log file may be on the disk that hangs.
      if hangs {
        let line = "the replica hangs, so this member ends its watches: check its disk"
        shared.configuration.log(MemberNotice(.error, line))
      }
      wake.wait(timeoutNanoseconds: 1_000_000_000)
    }
  }

  /// Makes `run` notice at once that the member is stopping.
  func interrupt() { wake.signal() }
}
