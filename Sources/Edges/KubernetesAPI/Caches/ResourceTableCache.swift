internal import APIMachinery
internal import Documents
internal import Glibc
internal import Kinds
internal import MVCC
internal import Primitives
internal import Serialization
internal import Synchronization

/// Caches the table of served resources: the built-in ones, and those of the stored CRDs.
///
/// CRDs are large and rarely change, so they are read on demand. After a change, only that CRD is read and compiled again.
final class ResourceTableCache: Sendable {
  /// An immutable resource table, which many requests share.
  final class Version: Sendable {
    let table: ResourceTable
    /// All stored CRDs, by key.
    fileprivate let crds: [Bytes: Entry]

    fileprivate init(_ table: ResourceTable, _ crds: [Bytes: Entry]) {
      self.table = table
      self.crds = crds
    }

    /// The resource table without CRDs.
    static let kubernetes = Version(.kubernetes, [:])

    /// Returns the revision of the CRD that a type of this table comes from; nil for a built-in type.
    func crd(of type: ResourceType) -> CRDRevision? {
      guard type.isCustom else { return nil }
      let key = crdPrefix + type.qualifiedName.utf8
      return crds[key].map { CRDRevision(key: key, modRevision: $0.modRevision) }
    }
  }

  fileprivate struct Entry {
    var modRevision: Revision
    /// The compiled CRD; nil if it is not served.
    var type: ResourceType?
    var rank = ""
  }

  private static let crdPrefix = ResourceType.builtIn("customresourcedefinitions").prefix()
  private static let ownGroups = Set(ResourceTable.kubernetes.types.map(\.group))

  let cache: PrefixCache<Version>
  private let store: Store

  init(_ store: Store) {
    self.store = store
    cache = PrefixCache(store, prefixes: [Self.crdPrefix], empty: .kubernetes)
  }

  /// Returns a resource table that can resolve `path`, or nil if CRDs must be read first. Does not block.
  func version(for path: String) -> Version? {
    Self.isBuiltInGroup(path) ? cache.last : cache.current
  }

  /// Reads the CRDs if they have changed. May be slow, and block on disk I/O.
  /// - Throws: if the store cannot be read. A stale resource table would make callers overlook objects.
  func refresh() throws(StoreError) -> Version {
    try cache.rebuild { (last) throws(StoreError) in
      var listing = RangeOperation(.prefix(Self.crdPrefix))
      listing.keysOnly = true
      let records = try store.range(listing).records
      var crds = [Bytes: Entry](minimumCapacity: records.count)
      var (hasSameTypes, keptCount) = (true, 0)
      for record in records {
        let key = record.key
        let old = last.crds[key]
        let new = old?.modRevision == record.revision.main ? old : try read(key, replacing: old)
        crds[key] = new
        if old != nil { keptCount += 1 }
        if new?.type != old?.type || new?.rank ?? "" != old?.rank ?? "" { hasSameTypes = false }
      }
      // Reuse the resource table if only metadata or status changed, which keeps the caches that depend on it valid.
      if hasSameTypes, keptCount == last.crds.count { return Version(last.table, crds) }
      let types = crds.values.sorted { $0.rank < $1.rank }.compactMap(\.type)
      return Version(ResourceTable(adding: types), crds)
    }
  }

  /// Reads a CRD, and compiles it unless the type of `old` is still valid. Returns nil if it no longer exists.
  private func read(_ key: Bytes, replacing old: Entry?) throws(StoreError) -> Entry? {
    guard let record = try store.range(RangeOperation(KeyRange(key))).records.first else {
      return nil
    }
    var entry = Entry(modRevision: record.revision.main)
    guard let crd = StoredCRDs.served(StoredValue(record.value), at: key) else { return entry }
    let isSame =
      old?.type?.specDigest == ResourceType.specDigest(of: crd)
      && old?.type?.isTerminating == (crd[path: "metadata", "deletionTimestamp"] != nil)
    entry.type = isSame ? old?.type : ResourceType(crd: crd)
    entry.rank = StoredCRDs.rank(of: crd)
    return entry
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
