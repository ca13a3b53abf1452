public import KeelsonPrimitives

/// A change to users or roles, or to whether authentication is enabled.
public enum AccessChange: Hashable, Sendable {
  case enable
  case disable
  /// Adds a user. Without a password hash, the user can authenticate only with a certificate.
  case addUser(AccessName, passwordHash: Bytes?)
  case deleteUser(AccessName)
  /// Sets a new password. Has no effect on a user that was created without one.
  case changePassword(AccessName, passwordHash: Bytes)
  case grantRole(AccessName, to: AccessName)
  case revokeRole(AccessName, from: AccessName)
  case addRole(AccessName)
  /// Deletes a role and revokes it from all users.
  case deleteRole(AccessName)
  case grantPermission(KeyPermission, to: AccessName)
  /// Revokes the permission for exactly this key range.
  case revokePermission(KeyRange, from: AccessName)
}

/// The effects of a change: what the caller must persist, and which tokens to invalidate.
public struct AccessOutcome: Hashable, Sendable {
  /// The users that were created, changed or deleted, sorted.
  public internal(set) var users: [AccessName] = []
  /// The roles that were created, changed or deleted.
  public internal(set) var roles: [AccessName] = []
  /// Whether the auth revision changed, or authentication was enabled or disabled.
  public internal(set) var hasNewRevision = false
  public internal(set) var voidTokens = VoidTokens.none

  public enum VoidTokens: Hashable, Sendable {
    case none
    case of(AccessName)
    case all
  }

  public var isEmpty: Bool { !hasNewRevision && users.isEmpty && roles.isEmpty }
}
