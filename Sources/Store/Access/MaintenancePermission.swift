internal import KeelsonPrimitives

/// Maintenance operations that root can delegate to other roles.
///
/// The etcd API has only key permissions, so each operation is granted as a permission on the single key
/// `keelson.dev/maintenance/NAME`. A permission on a range, even on all keys, grants none of them, so access to data
/// never implies maintenance rights.
public struct MaintenancePermission: OptionSet, Hashable, Sendable {
  public let rawValue: UInt8

  public init(rawValue: UInt8) { self.rawValue = rawValue }

  /// Compaction. Requires write permission.
  public static let compact = MaintenancePermission(rawValue: 1)
  /// Taking a snapshot, which contains every key and password hash. Requires read permission.
  public static let snapshot = MaintenancePermission(rawValue: 2)
  /// Defragmentation. Requires write permission.
  public static let defragment = MaintenancePermission(rawValue: 4)
  /// Raising and clearing alarms. Requires write permission.
  public static let alarm = MaintenancePermission(rawValue: 8)
  /// Hashing the history, to compare members. Requires read permission.
  public static let hash = MaintenancePermission(rawValue: 16)

  public static let keyPrefix = "keelson.dev/maintenance/"

  /// The name of each maintenance permission, and whether it requires write permission on its reserved key.
  public static let named: [(name: String, right: MaintenancePermission, changes: Bool)] = [
    ("alarm", .alarm, true), ("compact", .compact, true), ("defragment", .defragment, true),
    ("hash", .hash, false), ("snapshot", .snapshot, false),
  ]

  private static let byKey: [Bytes: (right: MaintenancePermission, changes: Bool)] =
    Dictionary(
      uniqueKeysWithValues: named.map {
        (Bytes((keyPrefix + $0.name).utf8), ($0.right, $0.changes))
      }
    )

  /// Returns the maintenance permission that a key permission grants: none, unless its key is a reserved one.
  static func given(by permission: KeyPermission) -> MaintenancePermission {
    guard permission.keys.isSingleKey, let entry = byKey[permission.keys.key] else { return [] }
    let isAllowed = entry.changes ? permission.kind.allowsWrite : permission.kind.allowsRead
    return isAllowed ? entry.right : []
  }
}
