internal import APIMachinery
internal import Glibc
internal import Kinds
internal import MVCC
internal import Primitives
internal import Serialization
internal import Synchronization

/// Caches the table of served resources: the built-in ones, and those of the stored CRDs.
///
/// CRDs are large and rarely change, so they are read on demand, and again only after a change.
final class ResourceTableCache: Sendable {
  /// An immutable resource table, which many requests share.
  final class Version: Sendable {
    let table: ResourceTable

    fileprivate init(_ table: ResourceTable) { self.table = table }

    /// The resource table without CRDs.
    static let kubernetes = Version(.kubernetes)
  }

  private static let crdPrefix = ResourceType.builtIn("customresourcedefinitions").prefix()
  private static let ownGroups = Set(ResourceTable.kubernetes.types.map(\.group))

  let cache: PrefixCache<Version>

  init(_ store: Store) {
    cache = PrefixCache(store, prefixes: [Self.crdPrefix], empty: .kubernetes)
  }

  /// Returns a resource table that can resolve `path`, or nil if CRDs must be read first. Does not block.
  func version(for path: String) -> Version? {
    Self.isBuiltInGroup(path) ? cache.last : cache.current
  }

  /// Reads the CRDs if they have changed. May be slow, and block on disk I/O.
  /// - Throws: if the store cannot be read. A stale resource table would make callers overlook objects.
  func refresh() throws(StoreError) -> Version {
    try cache.refresh { last, records in
      var table = ResourceTable.kubernetes
      for crd in StoredCRDs.served(records.map { ($0.key, StoredValue($0.value)) }) {
        table.define(crd)
      }
      // Reuse the previous resource table if it is equal, which makes later comparisons cheap.
      return table == last.table ? last : Version(table)
    }
  }

  /// Returns the current resource table for the controllers, which restart if it throws.
  func current() throws(StoreFailure) -> ResourceTable {
    do throws(StoreError) { return try refresh().table } catch {
      throw StoreFailure("the store cannot be read: \(error)", isFinal: true)
    }
  }

  /// Returns whether a path is in a built-in API group, which CRDs cannot change.
  static func isBuiltInGroup(_ path: String) -> Bool {
    if path.begins(with: "/api/v1/") { return true }
    var rest = path.utf8[...]
    /// Returns the next path segment, or an empty string.
    func next() -> String {
      rest = rest.drop { $0 == UInt8(ascii: "/") }
      let part = rest.prefix { $0 != UInt8(ascii: "/") }
      rest = rest[part.endIndex...]
      return String(Substring(part))
    }
    switch next() {
    case "api": return !next().isEmpty
    case "apis": return ownGroups.contains(next()) && !next().isEmpty
    default: return false
    }
  }
}

extension String {
  /// Compares a prefix bytewise. `hasPrefix` compares characters, which is several times slower.
  func begins(with start: StaticString) -> Bool {
    let count = start.utf8CodeUnitCount
    guard utf8.count >= count else { return false }
    var text = self
    return text.withUTF8 { text in
      unsafe text.baseAddress.map { unsafe memcmp($0, start.utf8Start, count) == 0 } ?? false
    }
  }
}
