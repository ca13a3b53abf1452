package import KeelsonAPIMachinery
internal import KeelsonControllers
internal import KeelsonDocuments
internal import KeelsonKinds
package import KeelsonKubernetesRuntime
internal import KeelsonMVCC
internal import KeelsonMember
package import KeelsonPrimitives
package import KeelsonRegistry
package import KeelsonSerialization
internal import KeelsonStoredObjects
internal import Synchronization

/// Caches the table of served resources: the built-in ones, and those of the stored CRDs.
///
/// CRDs are large and rarely change, so they are read on demand. After a change, only that CRD is read and compiled again.
package final class ResourceTableCache: Sendable {
  /// An immutable resource table, which many requests share.
  package final class Version: Sendable {
    package let table: ResourceTable
    /// All stored CRDs, by key.
    fileprivate let crds: [Bytes: Entry]
    /// The revision at which the CRDs were listed.
    fileprivate let revision: Revision
    /// The CRDs that are not served, because an older one holds their kind or plural.
    fileprivate let outranked: Set<Bytes>

    fileprivate init(
      _ table: ResourceTable, _ crds: [Bytes: Entry], outranked: Set<Bytes> = [],
      at revision: Revision
    ) {
      self.outranked = outranked
      self.revision = revision
      self.table = table
      self.crds = crds
    }

    /// The resource table without CRDs.
    package static let kubernetes = Version(.kubernetes, [:], at: .zero)

    /// Returns the revision of the CRD that a type of this table comes from; nil for a built-in type.
    package func crd(of type: ResourceType) -> CRDRevision? {
      guard type.isCustom else { return nil }
      let key = crdPrefix + type.qualifiedName.utf8
      return crds[key].map { CRDRevision(key: key, modRevision: $0.modRevision) }
    }
  }

  /// A class, because each change of one CRD copies all entries, and a type has many references.
  fileprivate final class Entry: Sendable {
    let modRevision: Revision
    /// The compiled CRD; nil if it is not served.
    let type: ResourceType?
    /// Sorts CRDs oldest first. Creation times have only whole seconds.
    let rank: (creation: ByteString, revision: Revision, name: ByteString)
    let names: [CRDName]
    let essentialNames: [CRDName]
    /// The API group, if the crash guard has skipped the CRD.
    let skippedGroup: ByteString?

    init(
      _ record: Record, crd: Value = .emptyObject, type: ResourceType? = nil,
      skippedGroup: ByteString? = nil
    ) {
      modRevision = record.revision.main
      self.type = type
      rank = (
        crd.string("metadata", "creationTimestamp"), record.createRevision,
        crd.string("metadata", "name")
      )
      names = CRDName.accepted(for: crd)
      essentialNames = CRDName.essential(for: crd)
      self.skippedGroup = skippedGroup
    }
  }

  private static let crdPrefix = ResourceType.builtIn("customresourcedefinitions").prefix()
  private static let ownGroups = Set(ResourceTable.kubernetes.types.map(\.group))

  package let cache: PrefixCache<Version>
  private let store: DecryptingStore
  private let onRemoval: @Sendable (ResourceTable) -> Void

  /// - Parameter onRemoval: gets each new table that may lack resources of the previous one.
  package init(
    _ store: DecryptingStore, _ runtimeConfig: RuntimeConfig = RuntimeConfig(),
    onRemoval: @escaping @Sendable (ResourceTable) -> Void = { _ in }
  ) {
    self.onRemoval = onRemoval
    self.store = store
    var builtIn = ResourceTable.kubernetes
    builtIn.runtimeConfig = runtimeConfig
    cache = PrefixCache(store, prefixes: [Self.crdPrefix], empty: Version(builtIn, [:], at: .zero))
  }

  /// Returns a resource table that can resolve `path`, or nil if CRDs must be read first. Does not block.
  package func version(for path: ByteString) -> Version? {
    Self.isBuiltInGroup(path) ? cache.last : cache.current
  }

  /// Reads the CRDs if they have changed. May be slow, and block on disk I/O.
  /// - Throws: if the store cannot be read. A stale resource table would make callers overlook objects.
  package func refresh() throws(APIError) -> Version {
    try cache.rebuild { (last) throws(APIError) in
      let changes = try list(from: last.revision.next)
      var (table, crds) = (last.table, last.crds)
      var needsRebuild = false
      var claimed = Set(last.outranked.flatMap { crds[$0]?.names ?? [] })
      for record in changes.records {
        let key = record.key
        let old = crds[key]
        let new = try read(key, replacing: old)
        crds[key] = new
        if let new, new.names != old?.names || new.rank.revision != old?.rank.revision {
          claimed.formUnion(new.names)
        }
        if !needsRebuild { needsRebuild = !Self.replace(old, with: new, in: &table) }
      }
      if Int64(crds.count) != changes.count {
        let live = Set(try list(from: .zero).records.map(\.key))
        crds = crds.filter { live.contains($0.key) }
        needsRebuild = true
      }
      let outranked = Self.outranked(among: crds, for: claimed)
      if needsRebuild || !outranked.isEmpty || !last.outranked.isEmpty {
        var served = crds
        for key in outranked { served[key] = nil }
        table = ResourceTable(adding: served.values.sorted { $0.rank < $1.rank }.compactMap(\.type))
        table.runtimeConfig = last.table.runtimeConfig
        onRemoval(table)
      }
      table.skippedGroups = Set(crds.values.compactMap(\.skippedGroup))
      return Version(table, crds, outranked: outranked, at: changes.revision)
    }
  }

  /// Returns the CRDs from which the controller will take their kind or plural. Until then they look
  /// established, but their objects would be stored where no client finds them.
  private static func outranked(
    among crds: [Bytes: Entry], for names: Set<CRDName>
  ) -> Set<Bytes> {
    if names.isEmpty { return [] }
    let candidates = crds.lazy.filter { $0.value.names.contains(where: names.contains) }
    var taken: Set<CRDName> = []
    var outranked: Set<Bytes> = []
    for (key, entry) in candidates.sorted(by: { $0.value.rank < $1.value.rank }) {
      if entry.essentialNames.contains(where: taken.contains) { outranked.insert(key) }
      taken.formUnion(entry.names)
    }
    return outranked
  }

  /// Lists the keys of the CRDs that have changed since a revision, and counts all CRDs.
  private func list(from revision: Revision) throws(APIError) -> RangeResult {
    var listing = RangeOperation(.prefix(Self.crdPrefix))
    listing.keysOnly = true
    listing.minModRevision = revision
    return try store.range(listing)
  }

  /// Updates one CRD in a resource table. Returns false if the table must be rebuilt, because the change removes a name
  /// or can decide a conflict between CRDs.
  private static func replace(_ old: Entry?, with new: Entry?, in table: inout ResourceTable)
    -> Bool
  {
    guard let before = old?.type else { return new?.type.map { table.define($0) } ?? true }
    guard let old, let new, let after = new.type, old.rank == new.rank, before.kind == after.kind,
      before.schemas.keys.allSatisfy({ after.schemas[$0] != nil })
    else { return false }
    // An unchanged table keeps the caches that depend on it valid.
    return before == after || table.define(after)
  }

  /// Reads a CRD, and compiles it unless the type of `old` is still valid. Returns nil if it no longer exists.
  private func read(_ key: Bytes, replacing old: Entry?) throws(APIError) -> Entry? {
    guard let record = try store.range(RangeOperation(KeyRange(key))).records.first else {
      return nil
    }
    let group = key.dropFirst(Self.crdPrefix.count).drop { $0 != UInt8(ascii: ".") }.dropFirst()
    return CrashGuard.schema.run(for: key) { compile(record, replacing: old) }
      ?? Entry(record, skippedGroup: ByteString(decoding: group))
  }

  private func compile(_ record: Record, replacing old: Entry?) -> Entry {
    let stored = StoredValue(record.value)
    guard let crd = StoredCRDs.served(stored, at: record.key) else {
      return Entry(record, crd: CRDName.holder(stored, at: record.key) ?? .emptyObject)
    }
    let isSame =
      old?.type?.specDigest == ResourceType.specDigest(of: crd)
      && old?.type?.isTerminating == (crd[path: "metadata", "deletionTimestamp"] != nil)
    let type = isSame ? old?.type : ResourceType(crd: crd)
    if !isSame, let type {
      // A schema that crashes the compiler must do so here, under the crash guard. Only a small one
      // may be compiled again by its first request, which can run on an event loop.
      let isKept =
        record.valueCount > SizeThreshold.deferredCRD || !store.raw.hasNoKeys(below: type.prefix())
      for schema in type.schemas.values {
        _ = isKept ? schema.type.contents : schema.compile()
      }
    }
    return Entry(record, crd: crd, type: type)
  }

  /// Returns the current resource table for the controllers, which restart if it throws.
  package func current() throws(StoreFailure) -> ResourceTable {
    do throws(APIError) { return try refresh().table } catch {
      throw StoreFailure(error.message, isFinal: true)
    }
  }

  /// Returns whether a path is in a built-in API group, which CRDs cannot change.
  static func isBuiltInGroup(_ path: ByteString) -> Bool {
    if path.hasPrefix("/api/v1/") { return true }
    var rest = path.utf8[...]
    /// Returns the next path segment, or an empty string.
    func next() -> ByteString {
      rest = rest.drop { $0 == UInt8(ascii: "/") }
      let part = rest.prefix { $0 != UInt8(ascii: "/") }
      rest = rest[part.endIndex...]
      return ByteString(ByteSubstring(part))
    }
    switch next() {
    case "api": return !next().isEmpty
    case "apis": return ownGroups.contains(next()) && !next().isEmpty
    default: return false
    }
  }
}
