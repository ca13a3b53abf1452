internal import KeelsonPrimitives

/// A user's permissions, merged from all of the user's roles. They are recomputed when roles change, so that a check is
/// an allocation-free search in sorted intervals.
public final class EffectivePermissions: Sendable {
  public let isRoot: Bool
  public let readable: KeySet
  public let writable: KeySet
  public let maintenance: MaintenancePermission
  /// The user's roles, sorted.
  public let roles: [AccessName]

  init(_ user: User, role: (AccessName) -> Role?) {
    var (read, write): ([KeyRange], [KeyRange]) = ([], [])
    var maintenance: MaintenancePermission = []
    for permission in user.roles.compactMap(role).flatMap(\.permissions) {
      if permission.kind.allowsRead { read.append(permission.keys) }
      if permission.kind.allowsWrite { write.append(permission.keys) }
      maintenance.formUnion(.given(by: permission))
    }
    isRoot = user.isRoot
    readable = KeySet(read)
    writable = KeySet(write)
    roles = user.roles
    self.maintenance = maintenance
  }
}
