public import KeelsonPrimitives

/// The keys of a request: a single key, or a half-open range.
public struct KeySelection: Sendable, Hashable {
  /// The first key.
  public var key: Bytes
  /// The exclusive end of the range. Empty means only `key`, and a single zero byte means all keys from `key` on.
  public var rangeEnd: Bytes

  /// Creates a selection in etcd's encoding.
  public init(key: Bytes, rangeEnd: Bytes) {
    self.key = key
    self.rangeEnd = rangeEnd
  }

  /// Selects one key.
  public static func key(_ key: some BytesConvertible) -> Self {
    Self(key: key.storedBytes, rangeEnd: [])
  }

  /// Selects all keys with `prefix`; an empty prefix selects all keys.
  public static func prefix(_ prefix: some BytesConvertible) -> Self {
    let prefix = prefix.storedBytes
    return prefix.isEmpty ? .all : Self(key: prefix, rangeEnd: successor(ofPrefix: prefix))
  }

  /// Selects the keys from `first` up to, but not including, `end`.
  public static func range(_ first: some BytesConvertible, upTo end: some BytesConvertible) -> Self
  {
    Self(key: first.storedBytes, rangeEnd: end.storedBytes)
  }

  /// Selects all keys greater than or equal to `first`.
  public static func from(_ first: some BytesConvertible) -> Self {
    let first = first.storedBytes
    return Self(key: first.isEmpty ? [0] : first, rangeEnd: [0])
  }

  /// All keys.
  public static let all = Self(key: [0], rangeEnd: [0])

  /// Returns the range end for a prefix: the first key after all keys with it, or one zero byte if there is none.
  static func successor(ofPrefix prefix: Bytes) -> Bytes {
    guard let last = prefix.lastIndex(where: { $0 < 0xff }) else { return [0] }
    var end = Bytes(prefix[...last])
    end[last] += 1
    return end
  }
}
