package import KeelsonEtcdProtocol
internal import KeelsonPrimitives

/// The authentication status of the cluster.
public struct AuthStatusResponse: Sendable, Hashable {
  package var message: Etcdserverpb_AuthStatusResponse

  package init(_ message: Etcdserverpb_AuthStatusResponse) { self.message = message }

  /// The response header.
  public var header: ResponseHeader { ResponseHeader(message.header) }
  /// Whether authentication is enabled.
  public var isEnabled: Bool { message.enabled }
  /// The revision of the auth store, which increases with each change to users or roles.
  public var authRevision: UInt64 { message.authRevision }
}

/// A user's roles.
public struct UserResponse: Sendable, Hashable {
  package var message: Etcdserverpb_AuthUserGetResponse

  package init(_ message: Etcdserverpb_AuthUserGetResponse) { self.message = message }

  /// The response header.
  public var header: ResponseHeader { ResponseHeader(message.header) }
  /// The names of the roles, in order.
  public var roles: [String] { message.roles }
}

/// The names of all users.
public struct UsersResponse: Sendable, Hashable {
  package var message: Etcdserverpb_AuthUserListResponse

  package init(_ message: Etcdserverpb_AuthUserListResponse) { self.message = message }

  /// The response header.
  public var header: ResponseHeader { ResponseHeader(message.header) }
  /// The names, in order.
  public var names: [String] { message.users }
}

/// A role's access to a range of keys.
public struct Permission: Sendable, Hashable {
  /// The type of access.
  public enum Kind: Sendable, Hashable { case read, write, readWrite }

  /// The type of access.
  public var kind: Kind
  /// The keys that the permission covers.
  public var keys: KeySelection

  /// Creates a permission.
  public init(_ kind: Kind, _ keys: KeySelection) {
    self.kind = kind
    self.keys = keys
  }
}

/// The permissions of a role.
public struct RoleResponse: Sendable, Hashable {
  package var message: Etcdserverpb_AuthRoleGetResponse

  package init(_ message: Etcdserverpb_AuthRoleGetResponse) { self.message = message }

  /// The response header.
  public var header: ResponseHeader { ResponseHeader(message.header) }
  /// The permissions, in order of their keys.
  public var permissions: [Permission] {
    message.perm.map { permission in
      let kind: Permission.Kind =
        switch permission.permType {
        case .write: .write
        case .readwrite: .readWrite
        default: .read
        }
      return Permission(
        kind, KeySelection(key: Bytes(permission.key), rangeEnd: Bytes(permission.rangeEnd)))
    }
  }
}

/// The names of all roles.
public struct RolesResponse: Sendable, Hashable {
  package var message: Etcdserverpb_AuthRoleListResponse

  package init(_ message: Etcdserverpb_AuthRoleListResponse) { self.message = message }

  /// The response header.
  public var header: ResponseHeader { ResponseHeader(message.header) }
  /// The names, in order.
  public var names: [String] { message.roles }
}

/// The response to a change of users, roles or the authentication status.
public struct AuthChangeResponse: Sendable, Hashable {
  package var message: Etcdserverpb_AuthEnableResponse

  /// All such responses have only a header, in field 1, so one message type decodes them all.
  package init(_ message: Etcdserverpb_AuthEnableResponse) { self.message = message }

  /// The response header.
  public var header: ResponseHeader { ResponseHeader(message.header) }
}
