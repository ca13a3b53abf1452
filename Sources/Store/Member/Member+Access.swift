public import KeelsonAccess
public import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import Synchronization

/// A change that the authenticator's cache of tokens must process.
public enum TokenInvalidation: Sendable {
  /// Users, roles or the auth-enabled flag have changed, which invalidates some tokens.
  case changed(AccessOutcome.VoidTokens)
  /// A token was issued to a user.
  case tokenIssued(Bytes, user: AccessName)
}

extension Member {
  /// Registers the observer of auth changes and issued tokens, replacing any earlier one. It is called in log order,
  /// before the client gets its response. It runs on the replica thread and must not block.
  public func observeAccess(_ observer: @escaping @Sendable (TokenInvalidation) -> Void) {
    shared.accessObserver.withLock { $0 = observer }
  }
}
