package import KeelsonPrimitives

/// The parts of a key that name its groups.
///
/// An object's key is `/registry/RESOURCE/[NAMESPACE/]NAME`. The resource has two segments if the
/// first is `services` or an API group, which contains a dot. The versions of an apply set count
/// as a resource in the namespace of the set. Any other key is grouped by its first segment.
struct KeyGroups: Equatable {
  /// The length of the resource's prefix or of the first segment. Zero if the key has neither.
  private(set) var prefixCount = 0
  private(set) var namespace: Range<Int>?
  let isObject: Bool

  /// The lengths of the longest names, which bound the memory of a group.
  private static let prefixBytesMax = 384
  private static let namespaceBytesMax = 63
  private static let services = Bytes("services/".utf8)
  /// The key of a version continues with the key of the set's parent object.
  private static let versionRoot = StorageGroup.applySets + StorageGroup.objectRoot.dropFirst()

  init(_ key: UnsafeRawBufferPointer) {
    /// Returns the position after the next slash.
    func segmentEnd(from start: Int, limit: Int = Self.prefixBytesMax) -> Int? {
      var position = start
      while position < min(key.count, limit) {
        position += 1
        if unsafe key[position - 1] == UInt8(ascii: "/") { return position }
      }
      return nil
    }

    let isVersion = unsafe key.begins(with: Self.versionRoot)
    isObject = unsafe isVersion || key.begins(with: StorageGroup.objectRoot)
    guard isObject else {
      prefixCount = segmentEnd(from: 1) ?? 0
      return
    }

    let start = isVersion ? Self.versionRoot.count : StorageGroup.objectRoot.count
    prefixCount = isVersion ? StorageGroup.applySets.count : start
    guard var end = segmentEnd(from: start) else { return }
    let first = unsafe UnsafeRawBufferPointer(rebasing: key[start..<end])
    if unsafe first.contains(UInt8(ascii: ".")) || first.begins(with: Self.services) {
      end = segmentEnd(from: end) ?? end
    }
    if !isVersion { prefixCount = end }

    guard let last = segmentEnd(from: end, limit: end + Self.namespaceBytesMax + 1),
      unsafe key[end] != UInt8(ascii: "*")
    else { return }
    namespace = end..<last - 1
  }

  /// The length of the part that all keys of the same groups share.
  var sharedCount: Int { namespace.map { $0.upperBound + 1 } ?? prefixCount }

  /// Returns whether the keys with a prefix are exactly one resource, or one first segment.
  static func isGroup(_ prefix: Bytes) -> Bool {
    if prefix == StorageGroup.applySets { return true }
    let key = prefix + Bytes("a/b".utf8)
    return unsafe key.withUnsafeBytes { unsafe KeyGroups($0) }.prefixCount == prefix.count
  }
}

extension UnsafeRawBufferPointer {
  package func begins(with prefix: Bytes) -> Bool {
    unsafe prefix.withUnsafeBytes { unsafe KeyIndex.Node.shared($0, self) == $0.count }
  }
}
