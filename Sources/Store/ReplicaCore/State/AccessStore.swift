public import KeelsonAccess
internal import Synchronization

/// The replicated users and roles. One thread changes them, and any thread may read them.
///
/// Readers see a change as soon as it is applied, and before any later entry.
public final class AccessStore: Sendable {
  private let state: Mutex<AccessState>
  /// The number of changes since startup, shifted left by one. The low bit is set while authentication is enabled.
  private let marker: Atomic<UInt64>

  init(_ state: AccessState) {
    marker = Atomic(state.isEnabled ? 1 : 0)
    self.state = Mutex(state)
  }

  /// Whether authentication is enabled. Cost: one atomic load.
  public var isEnabled: Bool { marker.load(ordering: .acquiring) & 1 == 1 }

  /// A number that differs after every change. Cost: one atomic load.
  public var generation: UInt64 { marker.load(ordering: .acquiring) }

  public var revision: AuthRevision { state.withLock { $0.revision } }

  /// Returns a snapshot of the caller's permissions.
  public func subject(_ caller: Caller?) -> Subject { state.withLock { $0.subject(caller) } }

  /// Returns a snapshot of the permissions of a user that has just been authenticated.
  public func subject(user: AccessName) -> Subject {
    state.withLock { $0.subject(Caller(user: user, revision: $0.revision)) }
  }

  /// Returns a user and the current auth revision, read atomically.
  public func userAndRevision(_ name: AccessName) -> (user: User?, revision: AuthRevision) {
    state.withLock { ($0.user(name), $0.revision) }
  }

  public var snapshot: AccessState { state.withLock { $0 } }

  public func user(_ name: AccessName) -> User? { state.withLock { $0.user(name) } }

  public func role(_ name: AccessName) -> Role? { state.withLock { $0.role(name) } }

  /// Applies a change. Only the thread that applies log entries may call this.
  func apply(_ change: AccessChange) -> Result<AccessOutcome, AccessError> {
    state.withLock { state in
      do throws(AccessError) {
        let outcome = try state.apply(change)
        if outcome.hasNewRevision {
          let count = marker.load(ordering: .relaxed) >> 1
          marker.store((count + 1) << 1 | (state.isEnabled ? 1 : 0), ordering: .releasing)
        }
        return .success(outcome)
      } catch {
        return .failure(error)
      }
    }
  }

  /// Replaces the state with that of an installed snapshot.
  func replace(with new: AccessState) {
    state.withLock { state in
      state = new
      let count = marker.load(ordering: .relaxed) >> 1
      marker.store((count + 1) << 1 | (new.isEnabled ? 1 : 0), ordering: .releasing)
    }
  }

  /// Throws unless a token may be given to a user whose password was checked at an auth revision.
  func checkToken(of user: AccessName, checkedAt revision: AuthRevision) throws(AccessError) {
    try state.withLock { (state) throws(AccessError) in
      if !state.isEnabled { throw .notEnabled }
      guard state.user(user)?.passwordHash != nil else { throw .authenticationFailed }
      // The password may have changed since it was checked.
      if revision != state.revision { throw .revisionOld }
    }
  }
}
