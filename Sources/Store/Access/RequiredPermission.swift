public import KeelsonPrimitives

/// A client that has authenticated with a password, a token or a certificate.
public struct Caller: Hashable, Sendable {
  /// The user name. A user that does not exist has no permissions.
  public var user: AccessName
  /// The auth revision at which the credentials were valid: the current one if they were just verified, or the one
  /// embedded in a token.
  public var revision: AuthRevision
  /// The key range that an external authorizer checked before the request was proposed to the log, if any.
  public var preauthorizedKeys: KeyRange?

  public init(user: AccessName, revision: AuthRevision, preauthorizedKeys: KeyRange? = nil) {
    self.user = user
    self.revision = revision
    self.preauthorizedKeys = preauthorizedKeys
  }
}

/// The permission that one part of a request requires.
public enum RequiredPermission: Hashable, Sendable {
  /// Requires any authenticated user.
  case login
  /// Requires the root role.
  case root
  /// Requires the root role, or a delegated maintenance permission.
  case maintenance(MaintenancePermission)
  /// Permission for an operation on every key of a range.
  case keys(KeyUse, KeyRange)
  /// Reading a user's roles, which that user and root may do.
  case seeUser(AccessName)
  /// Reading a role's permissions, which holders of the role and root may do.
  case seeRole(AccessName)

  public static func read(_ keys: KeyRange) -> RequiredPermission { .keys(.read, keys) }
}

/// An authentication or authorization failure. The API layer maps each case to a gRPC status and message.
public enum AccessError: Error, Hashable, Sendable {
  /// Authentication is enabled and the caller is unauthenticated, or a user name is empty.
  case userEmpty
  case permissionDenied
  /// Users or roles have changed since the caller was authenticated.
  case revisionOld
  /// The external authorizer is still loading its rules.
  case undecided
  case notEnabled
  /// The name or password is wrong, or the user was deleted.
  case authenticationFailed
  /// Authentication cannot be enabled without a root user.
  case noRootUser
  /// Authentication cannot be enabled unless the root user has the root role.
  case noRootRole
  /// The change would remove the root user, the root role or their binding while authentication is enabled, or a
  /// permission's key range is invalid.
  case invalidManagement
  case userExists
  case userNotFound
  case roleEmpty
  case roleExists
  case roleNotFound
  case roleNotGranted
  /// The role has no permission for exactly this key range.
  case permissionNotGranted
}
