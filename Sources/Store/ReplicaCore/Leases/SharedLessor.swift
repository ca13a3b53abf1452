public import KeelsonEnvironment
public import KeelsonPrimitives
internal import Synchronization

/// A thread-safe `Lessor`, shared by the replica and the threads that renew leases.
///
/// If the leader is the only voter, the thread that receives a keep-alive renews the lease directly. Otherwise renewals
/// go through the replica, which first confirms its leadership with a quorum.
public final class SharedLessor: Sendable {
  public enum Renewal: Hashable, Sendable {
    case renewed(seconds: Int64)
    /// The lease does not exist, or has expired.
    case notFound
    /// The renewal must go through the replica, to confirm leadership or to clear a checkpoint.
    case needsReplica
  }

  private struct State {
    var clock: Lessor
    var renewsAtOnce = false
  }

  private let checkpointInterval: Duration
  private let state: Mutex<State>

  /// - Parameter checkpointInterval: leases with a longer TTL than this are checkpointed at this interval.
  init(checkpointInterval: Duration) {
    self.checkpointInterval = checkpointInterval
    state = Mutex(State(clock: Lessor(checkpointInterval: checkpointInterval)))
  }

  /// Renews a lease without involving the replica, if that is allowed. Thread-safe. Cost: one lock and one dictionary
  /// access.
  public func renewDirectly(_ lease: LeaseID, now: MonotonicTime) -> Renewal {
    state.withLock { state in
      guard state.renewsAtOnce else { return .needsReplica }
      return switch state.clock.renew(lease, now: now) {
      case .renewed(let seconds): .renewed(seconds: seconds)
      case .notFound: .notFound
      case .checkpointed: .needsReplica
      }
    }
  }

  // MARK: For the replica

  /// Sets whether leases may be renewed without the replica.
  func setRenewsAtOnce(_ isAllowed: Bool) { state.withLock { $0.renewsAtOnce = isAllowed } }

  /// Discards all lease timers when this member loses leadership.
  func reset() {
    state.withLock { $0 = State(clock: Lessor(checkpointInterval: checkpointInterval)) }
  }

  /// All leases in order of expiry, as etcd lists them. Cost: a sort, outside the lock.
  var byDeadline: [LeaseID] {
    withClock { $0.deadlines }.sorted().map(\.lease)
  }

  func withClock<Result>(_ body: (inout Lessor) -> Result) -> Result {
    state.withLock { body(&$0.clock) }
  }
}
