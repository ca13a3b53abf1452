internal import KeelsonPrimitives

/// A caller with a snapshot of its permissions, so that checks need no lock.
public struct Subject: Sendable {
  /// The authenticated caller, or nil if the client is unauthenticated.
  public let caller: Caller?
  private let grants: EffectivePermissions?
  /// The auth revision of the snapshot, or nil while authentication is disabled.
  private let revision: AuthRevision?
  /// Which operations on the CA and token signing keys require root. Not enforced when log entries are applied.
  public var rootKeys = RootKeys.Protection.none
  /// The external authorizer, which replaces etcd permissions in its key range.
  private var authority: (any KeyAuthorizer)?

  init(caller: Caller?, grants: EffectivePermissions?, revision: AuthRevision?) {
    self.caller = caller
    self.grants = grants
    self.revision = revision
  }

  /// Returns a copy that uses the external authorizer for that authorizer's key range.
  public func held(to authority: any KeyAuthorizer) -> Subject {
    var subject = self
    subject.authority = authority
    return subject
  }

  /// Whether checks can be skipped: authentication is disabled and there is no external authorizer.
  public var isUnrestricted: Bool { revision == nil && authority == nil }

  public var hasKeyAuthorizer: Bool { authority != nil }

  /// Whether users or roles have changed since the caller authenticated, so that its name may refer to a former user.
  public var isOutdated: Bool {
    guard let revision, let caller else { return false }
    return caller.revision < revision
  }

  /// Throws unless the caller has the required permission. Cost: an allocation-free search in sorted intervals.
  ///
  /// - Throws: `userEmpty` or `permissionDenied`, and for keys also `revisionOld` or `undecided`. Members of every
  ///   release apply log entries with exactly this check. Code that accepts client credentials must also check
  ///   `isOutdated`.
  public func check(_ demand: RequiredPermission) throws(AccessError) {
    guard let others = authority?.keys ?? caller?.preauthorizedKeys,
      case .keys(let use, let keys) = demand, !(grants?.isRoot ?? false)
    else { return try checkPermissions(demand) }
    let (inside, outside) = keys.divided(by: others)
    if let inside { try checkAuthority(use, inside) }
    for keys in outside { try checkPermissions(.keys(use, keys)) }
  }

  private func checkPermissions(_ demand: RequiredPermission) throws(AccessError) {
    guard let revision else { return }
    guard let caller else { throw .userEmpty }
    switch demand {
    case .keys: if caller.revision < revision { throw .revisionOld }
    case .login, .root, .maintenance, .seeUser, .seeRole:
      if caller.user.isEmpty { throw .userEmpty }
    }
    guard let grants else {
      // The external authorizer may accept callers that are not etcd users.
      if demand == .login, hasKeyAuthorizer || caller.preauthorizedKeys != nil { return }
      throw .permissionDenied
    }
    if grants.isRoot { return }
    if rootKeys.covers(demand) || !grants.allows(demand, user: caller.user) {
      throw .permissionDenied
    }
  }

  private func checkAuthority(_ use: KeyUse, _ keys: KeyRange) throws(AccessError) {
    guard let caller, !caller.user.isEmpty else { throw .userEmpty }
    if let revision, caller.revision < revision { throw .revisionOld }
    // Without an authorizer, the request was already authorized before it was proposed.
    guard let authority else { return }
    guard let isAllowed = authority.allows(use, of: keys) else { throw .undecided }
    if !isAllowed { throw .permissionDenied }
  }
}

extension EffectivePermissions {
  fileprivate func allows(_ demand: RequiredPermission, user: AccessName) -> Bool {
    switch demand {
    case .login: true
    case .root: false
    case .maintenance(let right): maintenance.isSuperset(of: right)
    case .keys(let use, let keys): (use.isReading ? readable : writable).covers(keys)
    case .seeUser(let name): name == user
    case .seeRole(let name): roles.contains(name)
    }
  }
}
