internal import KeelsonAPIMachinery
package import KeelsonPrimitives
internal import KeelsonSerialization

/// The `--etcd-prefix` of a kube-apiserver, which replaces `/registry/` in the keys of objects.
package struct StoragePrefix: Sendable {
  package static let standard = StoragePrefix(ResourceType.root)

  /// The prefix, with a slash at both ends.
  package let root: Bytes
  package let isStandard: Bool

  private static let ownKeys = Bytes("/keelson/kubernetes/".utf8)

  /// Cleans the prefix like a path, as kube-apiserver does.
  package init(_ text: ByteString) {
    var parts: [ByteSubstring] = []
    for part in text.split(separator: "/") where part != "." {
      if part == ".." { _ = parts.popLast() } else { parts.append(part) }
    }
    let path = "/" + parts.map { ByteString($0) + "/" }.joined()
    root = Bytes(path.utf8)
    isStandard = path == ResourceType.root
  }

  /// Returns where a key under `/registry/` is stored. Other keys stay as they are.
  package func stored(_ key: Bytes) -> Bytes {
    if isStandard || !key.starts(with: Self.standard.root) { return key }
    return root + key.dropFirst(Self.standard.root.count)
  }

  /// The key prefixes below which this cluster has values. They do not overlap.
  package var ranges: [Bytes] {
    let reserved: Bytes = isStandard ? Self.ownKeys : ApplySetKeys.prefix + root.dropFirst()
    return reserved.starts(with: root) ? [root] : [root, reserved]
  }

  /// Returns whether a stored key belongs to the cluster under this prefix. An apply set belongs to
  /// the cluster of its parent object, and the members' own keys to the one under `/registry/`.
  package func owns(_ key: Bytes) -> Bool {
    if key.starts(with: ApplySetKeys.prefix) {
      let parent = ApplySetKeys.parent(of: key)
      // Another prefix may lie below this one.
      return parent.starts(with: root) && ResourcePattern(key: canonical(parent)) != nil
    }
    return key.starts(with: Self.ownKeys) ? isStandard : key.starts(with: root)
  }

  /// Reverses `stored`.
  package func canonical(_ key: Bytes) -> Bytes {
    if isStandard || !key.starts(with: root) || key.starts(with: Self.ownKeys) { return key }
    return Self.standard.root + key.dropFirst(root.count)
  }
}
