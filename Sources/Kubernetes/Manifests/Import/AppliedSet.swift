internal import APIMachinery
internal import Primitives

/// Which objects an import has had, in 16 bytes each: to know what a pruning must spare.
struct AppliedSet: Sendable {
  private struct Digest: Hashable {
    var high: Int
    var low: Int
  }

  private var digests: Set<Digest> = []
  /// The namespaces that objects are in.
  private(set) var namespaces: Set<String> = []

  /// Two hashes of one key under seeds of this process: nobody can make keys that collide.
  private static func digest(_ key: Bytes) -> Digest {
    var first = Hasher()
    first.combine(0)
    first.combine(key)
    var second = Hasher()
    second.combine(1)
    second.combine(key)
    return Digest(high: first.finalize(), low: second.finalize())
  }

  mutating func insert(_ manifest: Manifest) {
    digests.insert(
      Self.digest(manifest.type.key(namespace: manifest.namespace, name: manifest.name)))
    if let namespace = manifest.namespace { namespaces.insert(namespace) }
  }

  func contains(_ key: Bytes) -> Bool { digests.contains(Self.digest(key)) }
}
