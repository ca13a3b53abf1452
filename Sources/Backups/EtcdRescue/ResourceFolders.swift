internal import KeelsonAPIMachinery
internal import KeelsonPrimitives

/// The key prefixes of a cluster's resources. A value has its object's name, but not its prefix.
struct ResourceFolders {
  /// kube-apiserver's own records, which have other names than their keys.
  static let own = ["masterleases", "peerserverleases", "ranges"].map {
    Bytes(ResourceType.root.utf8) + $0.utf8 + [slash]
  }

  private static let slash = UInt8(ascii: "/")
  private static let root = Bytes(ResourceType.root.utf8)
  private static let definitions = root + "apiextensions.k8s.io/customresourcedefinitions/".utf8

  private var folders = Set(own + ResourceTable.kubernetes.types.map { $0.prefix() })

  /// - Parameter keys: all of the store, of which those of CRDs name further resources.
  init(keys: some Sequence<Bytes>) {
    for key in keys where key.starts(with: Self.definitions) {
      let name = key.dropFirst(Self.definitions.count).split(
        separator: UInt8(ascii: "."), maxSplits: 1)
      guard name.count == 2 else { continue }
      folders.insert(Self.root + [name[1], name[0], []].joined(separator: [Self.slash]))
    }
  }

  /// Whether one flipped bit has moved a key out of its resource, where no client would find it.
  func isStray(_ key: Bytes) -> Bool {
    guard Self.distance(of: key, to: Self.root) <= 1 else { return false }
    let ends = key.indices.lazy.filter { key[$0] == Self.slash }.prefix(4)
    if ends.contains(where: { folders.contains(Bytes(key[...$0])) }) { return false }

    return folders.contains { folder in
      // A dot is one bit from a slash, and a group can be called `secrets.example.com`.
      Self.distance(of: key, to: folder) == 1
        && (key[folder.count - 1] == Self.slash || RescuedObject(key: key) == nil)
    }
  }

  /// Returns the number of bits in which the start of a key differs from a prefix.
  private static func distance(of key: Bytes, to prefix: Bytes) -> Int {
    guard key.count >= prefix.count else { return .max }
    return zip(key, prefix).reduce(0) { $0 + ($1.0 ^ $1.1).nonzeroBitCount }
  }
}
