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
  /// An immutable table, which many requests share.
  final class Version: Sendable {
    let table: ResourceTable
    fileprivate let crds: RangeFingerprint
    /// The highest revision at which the CRDs were found unchanged.
    fileprivate let confirmed = Atomic<Int64>(0)

    fileprivate init(_ table: ResourceTable, _ crds: RangeFingerprint) {
      self.table = table
      self.crds = crds
    }

    /// The built-in resources alone.
    static let kubernetes = Version(.kubernetes, RangeFingerprint(ResourceTableCache.crdKeys))
  }

  static let crdKeys = KeyRange.prefix(
    ResourceType.builtIn("customresourcedefinitions").prefix())
  private static let ownGroups = Set(ResourceTable.kubernetes.types.map(\.group))

  private let store: Store
  private let version = Mutex(Version.kubernetes)
  /// Serializes the reading of CRDs.
  private let reading = Mutex<Void>(())

  init(_ store: Store) { self.store = store }

  /// Returns a table that can resolve `path`, or nil if CRDs must be read first. Cheap enough for an event loop.
  func version(for path: String) -> Version? {
    let current = version.withLock { $0 }
    if Self.isBuiltInGroup(path) { return current }
    return current.crds.areCurrent(in: store) ? current : nil
  }

  /// Returns the table as of `revision` or later, or nil if CRDs must be read first. Of all watches that deliver one
  /// event, only the first checks the CRDs.
  func version(through revision: Revision) -> Version? {
    let current = version.withLock { $0 }
    if current.confirmed.load(ordering: .relaxed) >= revision.rawValue { return current }
    // Read the revision first, so that a concurrent change to a CRD is checked again.
    let newest = store.currentRevision
    guard current.crds.areCurrent(in: store) else { return nil }
    current.confirmed.max(newest.rawValue, ordering: .relaxed)
    return current
  }

  /// Reads the CRDs if they have changed. May be slow, and block on the engine.
  /// - Throws: if the store cannot be read. A stale table would make callers overlook objects.
  func refresh() throws(StoreError) -> ResourceTable { try refreshed().table }

  /// Like `refresh`, but returns the shared version.
  func refreshed() throws(StoreError) -> Version {
    try reading.withLock { (_) throws(StoreError) in
      let current = version.withLock { $0 }
      if current.crds.areCurrent(in: store) { return current }
      var records = RangeFingerprint(Self.crdKeys)
      let crds = try records.read(from: store).map { ($0.key, StoredValue($0.value)) }
      var table = ResourceTable.kubernetes
      for crd in StoredCRDs.served(crds) { table.define(crd) }
      // Reuse an equal table's storage, which makes later comparisons cheap.
      if table == current.table { table = current.table }
      let new = Version(table, records)
      version.withLock { $0 = new }
      return new
    }
  }

  /// Like `refresh`, but throws the error that restarts the controllers.
  func current() throws(StoreFailure) -> ResourceTable {
    do throws(StoreError) { return try refresh() } catch {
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
