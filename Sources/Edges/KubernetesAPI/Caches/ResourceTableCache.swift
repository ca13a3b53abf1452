internal import APIMachinery
internal import Glibc
internal import Kinds
internal import MVCC
internal import Primitives
internal import Serialization
internal import Synchronization

/// The kinds that are served: those of Kubernetes, and those that definitions in the store make.
///
/// Definitions change seldom and are long. So they are read when a request needs them, and again when one has changed.
final class ResourceTableCache: Sendable {
  /// The kinds as of a revision, which many requests share.
  final class Version: Sendable {
    let table: ResourceTable
    fileprivate let crds: RangeFingerprint
    /// The highest revision at which they were found to be the same still.
    fileprivate let confirmed = Atomic<Int64>(0)

    fileprivate init(_ table: ResourceTable, _ crds: RangeFingerprint) {
      self.table = table
      self.crds = crds
    }

    /// The kinds of Kubernetes.
    static let kubernetes = Version(.kubernetes, RangeFingerprint(ResourceTableCache.crdKeys))
  }

  /// Where definitions lie.
  static let crdKeys = KeyRange.prefix(
    ResourceType.builtIn("customresourcedefinitions").prefix())
  private static let ownGroups = Set(ResourceTable.kubernetes.types.map(\.group))

  private let store: Store
  private let version = Mutex(Version.kubernetes)
  /// One at a time reads definitions.
  private let reading = Mutex<Void>(())

  init(_ store: Store) { self.store = store }

  /// The kinds that a path may be about; nil if definitions have to be read first. Cheap enough for an event loop.
  func version(for path: String) -> Version? {
    let current = version.withLock { $0 }
    if Self.isBuiltInGroup(path) { return current }
    return current.crds.areCurrent(in: store) ? current : nil
  }

  /// The kinds as of a revision or later; nil if definitions have to be read first. Of a thousand watches that are told of one
  /// change, the first one looks at the definitions.
  func version(through revision: Revision) -> Version? {
    let current = version.withLock { $0 }
    if current.confirmed.load(ordering: .relaxed) >= revision.rawValue { return current }
    // Before the definitions: what changes meanwhile is looked at again.
    let newest = store.currentRevision
    guard current.crds.areCurrent(in: store) else { return nil }
    current.confirmed.max(newest.rawValue, ordering: .relaxed)
    return current
  }

  /// Reads definitions that have changed. It may take long, and wait for the engine.
  /// - Throws: if the store cannot be read: whoever took the older kinds for all would overlook objects.
  func refresh() throws(StoreError) -> ResourceTable { try refreshed().table }

  /// The same, for a request to hold.
  func refreshed() throws(StoreError) -> Version {
    try reading.withLock { (_) throws(StoreError) in
      let current = version.withLock { $0 }
      if current.crds.areCurrent(in: store) { return current }
      var records = RangeFingerprint(Self.crdKeys)
      let crds = try records.read(from: store).map { ($0.key, StoredValue($0.value)) }
      var table = ResourceTable.kubernetes
      for crd in StoredCRDs.served(crds) { table.define(crd) }
      // Who compares the two then need not look into them.
      if table == current.table { table = current.table }
      let new = Version(table, records)
      version.withLock { $0 = new }
      return new
    }
  }

  /// The same for controllers, which begin anew if it fails.
  func current() throws(StoreFailure) -> ResourceTable {
    do throws(StoreError) { return try refresh() } catch {
      throw StoreFailure("the store cannot be read: \(error)", isFinal: true)
    }
  }

  /// Whether a path names a group of Kubernetes' own, whose kinds no definition changes.
  static func isBuiltInGroup(_ path: String) -> Bool {
    if path.begins(with: "/api/v1/") { return true }
    var rest = path.utf8[...]
    /// The next part of the path; empty if there is none.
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
  /// Whether its first bytes are some others. `hasPrefix` looks for whole characters, which takes several times as long.
  func begins(with start: StaticString) -> Bool {
    let count = start.utf8CodeUnitCount
    guard utf8.count >= count else { return false }
    var text = self
    return text.withUTF8 { text in
      unsafe text.baseAddress.map { unsafe memcmp($0, start.utf8Start, count) == 0 } ?? false
    }
  }
}
