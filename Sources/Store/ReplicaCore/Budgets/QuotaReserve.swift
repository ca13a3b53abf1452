package import KeelsonMVCC
internal import KeelsonPrimitives

/// Whether a store that reaches its quota refuses only its largest groups (`--quota-reserve`).
public enum QuotaReserve: String, Sendable {
  case off, on
  /// On while the store holds Kubernetes objects.
  case auto

  private static let namespaces = StorageGroup.objectRoot + Bytes("namespaces/".utf8)

  /// Returns how far the store may exceed a quota.
  package func bytes(beyond quota: Int64, in table: UsageTable) -> Int64 {
    let isOn = self == .on || self == .auto && Self.hasObjects(table)
    return isOn ? min(quota / 4, .max - quota) : 0
  }

  package static func hasObjects(_ table: UsageTable) -> Bool { table.resources[namespaces] != nil }

  /// Returns whether a group is too large to grow while `free` bytes of the reserve are left.
  ///
  /// This is the dynamic threshold of shared-memory switches (Choudhury and Hahne, 1998): the limit
  /// falls as the reserve fills, so each further large writer leaves a part of it to the others.
  /// A group's largest part does not count, because that part is refused by itself. So one
  /// namespace cannot close a resource for all, nor one resource a namespace.
  package static func refuses(
    _ group: StorageGroup, of bytes: Int64, free: Int64, in table: UsageTable
  ) -> Bool {
    // In a store of hosted control planes, all keys are outside the object prefix.
    if group == .rawKeys, !hasObjects(table) { return false }
    // Groups that span namespaces get twice the room, because more users depend on them.
    let limit = group.namespace == nil ? 2 * free : free
    return bytes > limit && bytes - table.largestPartBytes(of: group) > limit
  }
}
