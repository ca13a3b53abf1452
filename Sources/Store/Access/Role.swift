public import KeelsonPrimitives

/// A role's permission on a key range.
public struct KeyPermission: Hashable, Sendable {
  /// The access that a permission grants. The raw values match etcd's.
  public enum Kind: UInt8, CaseIterable, Hashable, Sendable {
    case read = 0
    case write = 1
    case readWrite = 2

    public var allowsRead: Bool { self != .write }
    public var allowsWrite: Bool { self != .read }
  }

  public var kind: Kind
  public var keys: KeyRange

  public init(_ kind: Kind, _ keys: KeyRange) {
    self.kind = kind
    self.keys = keys
  }
}

/// A named set of permissions.
public struct Role: Hashable, Sendable {
  public let name: AccessName
  /// The permissions, sorted by key range. Each range occurs once.
  public private(set) var permissions: [KeyPermission]

  /// Creates a role. If several permissions have the same key range, the last one wins.
  public init(name: AccessName, permissions: [KeyPermission] = []) {
    self.name = name
    self.permissions = []
    for permission in permissions { grant(permission) }
  }

  /// Adds a permission, replacing any existing one for exactly the same key range.
  mutating func grant(_ permission: KeyPermission) {
    let index = permissions.firstIndex { !Self.isOrdered($0.keys, before: permission.keys) }
    guard let index else { return permissions.append(permission) }
    if permissions[index].keys == permission.keys {
      permissions[index] = permission
    } else {
      permissions.insert(permission, at: index)
    }
  }

  /// Removes the permission for exactly this key range. Returns false if there is none.
  mutating func revoke(_ keys: KeyRange) -> Bool {
    guard let index = permissions.firstIndex(where: { $0.keys == keys }) else { return false }
    permissions.remove(at: index)
    return true
  }

  private static func isOrdered(_ left: KeyRange, before right: KeyRange) -> Bool {
    let order = compare(left.key, right.key)
    return order != 0 ? order < 0 : compare(left.end, right.end) < 0
  }
}
