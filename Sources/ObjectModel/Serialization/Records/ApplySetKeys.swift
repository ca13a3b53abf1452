package import KeelsonPrimitives

/// Where the versions of apply sets are stored. They may hold Secrets, so they are protected like
/// the cluster's own credentials.
package enum ApplySetKeys {
  package static let prefix = Bytes("/keelson/kubernetes/applysets/".utf8)

  private static let slash = UInt8(ascii: "/")

  /// Returns the prefix of one set's keys, given the key of its parent object.
  package static func prefix(ofParent key: Bytes) -> Bytes {
    prefix + key.dropFirst() + [slash]
  }

  /// Returns the key of the parent object that a key below `prefix` belongs to.
  package static func parent(of key: Bytes) -> Bytes {
    [slash] + key[..<(key.lastIndex(of: slash) ?? 0)].dropFirst(prefix.count)
  }
}
