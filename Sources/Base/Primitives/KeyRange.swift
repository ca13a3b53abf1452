/// A key range in etcd's `key` and `range_end` convention.
public struct KeyRange: Hashable, Sendable {
  public var key: Bytes
  /// The exclusive upper bound. Empty means only `key`, and a single zero byte means no upper bound.
  public var end: Bytes

  /// Creates a range. Without `end`, it contains only `key`.
  public init(_ key: Bytes, end: Bytes = []) {
    self.key = key
    self.end = end
  }

  public var isSingleKey: Bool { end.isEmpty }

  /// Whether the range has no upper bound.
  public var isOpen: Bool { end.count == 1 && end[0] == 0 }

  /// The exclusive upper bound, or nil if there is none. For a single key, it is the key's successor.
  public var upperBound: Bytes? {
    if isSingleKey { return key + [0] }
    return isOpen ? nil : end
  }

  public func contains(_ other: Bytes) -> Bool {
    if isSingleKey { return key == other }
    if isOrdered(other, before: key) { return false }
    return isOpen || isOrdered(other, before: end)
  }

  /// Returns the range of all keys that start with `prefix`.
  public static func prefix(_ prefix: Bytes) -> KeyRange {
    if prefix.isEmpty { return KeyRange([0], end: [0]) }
    var end = prefix
    while let last = end.last {
      if last < 0xFF {
        end[end.count - 1] = last + 1
        return KeyRange(prefix, end: end)
      }
      end.removeLast()
    }
    return KeyRange(prefix, end: [0])
  }
}
