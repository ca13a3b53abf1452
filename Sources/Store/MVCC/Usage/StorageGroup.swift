package import KeelsonPrimitives

/// A set of keys whose size is counted: a resource, a namespace, a resource in one namespace, or a
/// key prefix.
package struct StorageGroup: Hashable, Sendable {
  /// The prefix of a resource, such as `/registry/pods/`, or of other keys. Nil for a namespace.
  package var prefix: Bytes?
  package var namespace: Bytes?

  package init(prefix: Bytes? = nil, namespace: Bytes? = nil) {
    (self.prefix, self.namespace) = (prefix, namespace)
  }

  /// The prefix of Kubernetes objects.
  package static let objectRoot = Bytes("/registry/".utf8)
  /// The prefix of the versions of apply sets.
  package static let applySets = Bytes("/keelson/kubernetes/applysets/".utf8)
  /// All keys but objects and the versions of apply sets.
  package static let rawKeys = StorageGroup()
  /// The name under which a full table counts further namespaces and prefixes.
  package static let unlisted = Bytes("*".utf8)
  static let unlistedResources = objectRoot + unlisted

  /// The resources that kube-apiserver stores under another name.
  private static let resourceNames = [
    "controllers": "replicationcontrollers", "ingress": "ingresses", "minions": "nodes",
    "services/endpoints": "endpoints", "services/specs": "services",
  ]

  /// The name of the group's resource, such as `pods` or `widgets.example.com`, if it has one.
  package var resource: String? {
    guard let prefix, prefix.count > Self.objectRoot.count else { return nil }
    if prefix == Self.unlistedResources { return "*" }
    if prefix == Self.applySets { return "applyset-versions" }
    guard prefix.starts(with: Self.objectRoot), KeyGroups.isGroup(prefix) else { return nil }
    let path = Self.printable(prefix.dropFirst(Self.objectRoot.count).dropLast())
    return Self.resourceNames[path] ?? path.split(separator: "/").reversed().joined(separator: ".")
  }

  /// Whether the group is counted without having a budget.
  package var isCountedByDefault: Bool {
    guard let prefix, namespace == nil else { return true }
    return [[], Self.unlisted, Self.unlistedResources].contains(prefix) || KeyGroups.isGroup(prefix)
  }

  /// Returns a name with all bytes but printable ASCII escaped, because any client can choose it.
  package static func printable(_ name: some Sequence<UInt8>) -> String {
    name.map { byte in
      let isPlain = (0x20..<0x7F).contains(byte) && byte != UInt8(ascii: "\\")
      let escape = byte < 16 ? "\\x0" : "\\x"
      return isPlain ? String(Unicode.Scalar(byte)) : escape + String(byte, radix: 16)
    }.joined()
  }
}

extension StorageGroup: Comparable, CustomStringConvertible {
  /// Orders narrow groups first, so that an error names the most precise cause.
  package static func < (left: StorageGroup, right: StorageGroup) -> Bool {
    if left.breadth != right.breadth { return left.breadth < right.breadth }
    return left.prefix != right.prefix
      ? isOrdered(left.prefix ?? [], before: right.prefix ?? [])
      : isOrdered(left.namespace ?? [], before: right.namespace ?? [])
  }

  private var breadth: Int { (namespace == nil ? 2 : 0) + (prefix == nil ? 1 : 0) }

  package var description: String {
    let place = namespace.map { "namespace \(Self.printable($0))" }
    guard let prefix else { return place ?? "the key space outside /registry/" }
    let keys =
      resource.map { "resource \($0)" }
      ?? (prefix.isEmpty ? "the key space without prefixes" : "prefix \(Self.printable(prefix))")
    return place.map { "\(keys) in \($0)" } ?? keys
  }
}

/// The number of live keys in a group, and their size as the quota counts it.
package struct StorageUsage: Hashable, Sendable {
  package var bytes: Int64
  package var keys: Int64

  package init(bytes: Int64 = 0, keys: Int64 = 0) { (self.bytes, self.keys) = (bytes, keys) }

  package init(_ record: Record) {
    let bytes = StoreLayout.byteCount(record.revision, stored: record.byteCount)
    self = record.isTombstone ? StorageUsage() : StorageUsage(bytes: bytes, keys: 1)
  }

  package static func += (left: inout StorageUsage, right: StorageUsage) {
    left.bytes += right.bytes
    left.keys += right.keys
  }

  static func - (left: StorageUsage, right: StorageUsage) -> StorageUsage {
    StorageUsage(bytes: left.bytes - right.bytes, keys: left.keys - right.keys)
  }

  /// Formats a size with a binary unit: `512 B`, `1.5 MiB`.
  package static func text(bytes: Int64) -> String {
    let units = ["KiB", "MiB", "GiB", "TiB", "PiB", "EiB"]
    guard let power = units.indices.last(where: { bytes.magnitude >> (10 * $0 + 10) > 0 }) else {
      return "\(bytes) B"
    }
    return "\((Double(bytes) / Double(1 << (10 * power + 10)) * 10).rounded() / 10) \(units[power])"
  }
}
