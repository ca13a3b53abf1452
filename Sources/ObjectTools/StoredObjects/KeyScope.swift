package import KeelsonPrimitives

/// Keys and prefixes, as the methods of `RecordHistory` take them: a prefix ends with a slash.
package struct KeyScope: Sendable {
  private static let slash = UInt8(ascii: "/")

  private var selectors: Set<Bytes> = []

  package init(_ keys: some Sequence<Bytes> = []) { selectors = Set(keys) }

  /// The keys and prefixes that no other one covers, in order.
  package var keys: [Bytes] {
    selectors.filter { !hasPrefix(of: $0) }.sorted { isOrdered($0, before: $1) }
  }

  /// Whether it has a key or a prefix, or a prefix of that.
  package func covers(_ key: Bytes) -> Bool {
    !selectors.isEmpty && (selectors.contains(key) || hasPrefix(of: key))
  }

  package mutating func insert(_ keys: some Sequence<Bytes>) { selectors.formUnion(keys) }

  private func hasPrefix(of key: Bytes) -> Bool {
    key.indices.dropLast().contains {
      key[$0] == Self.slash && selectors.contains(Bytes(key[...$0]))
    }
  }
}
