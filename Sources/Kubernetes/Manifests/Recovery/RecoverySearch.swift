public import APIMachinery
public import Documents
internal import Kinds
public import Primitives
public import Serialization

/// Earlier states of a store: its history, a snapshot or a backup. In all methods, a key that ends with a slash is a prefix.
public protocol PastStates {
  /// Whether the last state is older than the live store, so that it can have objects that the store lacks.
  var isBackup: Bool { get }

  /// Passes the versions of some keys to `body`, oldest first for each key. A deletion has an empty value.
  func forEachVersion(of keys: [Bytes], _ body: (StoredRecord) -> Void) async throws

  /// Returns the records of some keys at a revision, or in the last state for nil.
  func records(
    at keys: [Bytes], revision: Revision?, where isWanted: (StoredRecord) -> Bool
  ) async throws -> [StoredRecord]
}

/// An object as it was.
public struct PastObject: Sendable {
  public let type: ResourceType
  public let record: StoredRecord
  /// Nil if the value cannot be decoded, for example because it is encrypted.
  let metadata: ObjectMetadata?
  /// Whether the user named it, and not its owner, its namespace or a selector.
  var isNamed = false

  init(_ record: StoredRecord, of type: ResourceType) {
    (self.type, self.record, metadata) = (type, record, ObjectMetadata(record.value))
  }

  var name: String { type.identity(ofKey: record.key)?.name ?? "" }
  var namespace: String? { type.identity(ofKey: record.key)?.namespace }
}

/// Finds the objects to recover: those that a user selects, with their dependents and contents.
public struct RecoverySearch {
  /// One object, or with a nil name all that match the filter.
  public struct Selection: Sendable {
    public let type: ResourceType
    public let namespace: String?
    public let name: String?

    public init(_ type: ResourceType, namespace: String?, name: String?) {
      (self.type, self.namespace, self.name) = (type, namespace, name)
    }

    var key: Bytes {
      name.map { type.key(namespace: namespace, name: $0) } ?? type.prefix(namespace: namespace)
    }
  }

  /// The selections that no source has had an object for.
  public private(set) var missing: [Selection]
  public private(set) var objects: [PastObject] = []
  /// The revisions from which objects were taken. It is empty if all come from the last state of a backup.
  public private(set) var revisions: [Revision] = []
  private(set) var table: ResourceTable
  private let filter: ((Value) -> Bool)?
  private var keys: Set<Bytes> = []

  public init(_ selections: [Selection], in table: ResourceTable, filter: ((Value) -> Bool)?) {
    (missing, self.table, self.filter) = (selections, table, filter)
  }

  /// Adds the missing objects as they were at a revision, or in the last state for nil.
  public mutating func addObjects(at revision: Revision?, in source: some PastStates) async throws {
    let records = try await source.records(at: missing.map(\.key), revision: revision) { _ in true }
    let roots = records.compactMap(selected).filter { $0.metadata?.isDeleted != true }
    try await add(roots, at: revision, in: source)
  }

  /// Adds the missing objects as they were before their last deletion started.
  public mutating func addDeletedObjects(in source: some PastStates) async throws {
    var alive: [Bytes: StoredRecord] = [:]
    var deleted: [Bytes: (record: StoredRecord, lastRevision: Revision)] = [:]
    try await source.forEachVersion(of: missing.map(\.key)) { version in
      if !version.value.isEmpty, ObjectMetadata(version.value)?.isDeleted != true {
        alive[version.key] = version
      } else if let record = alive.removeValue(forKey: version.key) {
        deleted[version.key] = (record, Revision(version.modRevision.rawValue - 1))
      }
    }
    var rest = deleted.values.compactMap { entry in
      selected(entry.record).map { (object: $0, last: entry.lastRevision) }
    }
    .filter { $0.object.isNamed || alive[$0.object.record.key] == nil }.sorted { $0.last < $1.last }
    let survivors =
      source.isBackup ? alive.values.filter { deleted[$0.key] == nil }.compactMap(selected) : []
    // Objects that were deleted together share the state before the first deletion.
    while let revision = rest.first?.last {
      let group = rest.filter { $0.object.record.modRevision <= revision }
      rest.removeAll { $0.object.record.modRevision <= revision }
      try await add(group.map(\.object), at: revision, in: source, keepsMissing: true)
    }
    try await add(survivors, at: nil, in: source)
  }

  private func selected(_ record: StoredRecord) -> PastObject? {
    let selection = missing.first {
      $0.name == nil ? record.key.starts(with: $0.key) : record.key == $0.key
    }
    guard let selection, selection.type.identity(ofKey: record.key) != nil else { return nil }
    if let filter, StoredValue(record.value).object.map(filter) != true { return nil }
    var object = PastObject(record, of: selection.type)
    object.isNamed = selection.name != nil
    return object
  }

  private mutating func add(
    _ roots: [PastObject], at revision: Revision?, in source: some PastStates,
    keepsMissing: Bool = false
  ) async throws {
    if !roots.isEmpty {
      let found = try await roots + related(to: roots, at: revision, in: source)
      for object in found where keys.insert(object.record.key).inserted { objects.append(object) }
      if let revision { revisions.append(revision) }
    }
    if keepsMissing { return }
    missing.removeAll { selection in
      selection.name == nil
        ? keys.contains { $0.starts(with: selection.key) } : keys.contains(selection.key)
    }
  }

  /// Returns the contents of namespaces and CRDs, and everything that the roots or those contents own.
  ///
  /// Events and Leases are left out, because they are only true for their time.
  private mutating func related(
    to roots: [PastObject], at revision: Revision?, in source: some PastStates
  ) async throws -> [PastObject] {
    var contents: [Bytes] = []
    for root in roots where root.type.isA(.customResourceDefinitions) {
      let crd = StoredCRDs.served(StoredValue(root.record.value), at: root.record.key)
      if let type = crd.flatMap({ table.define($0) }) { contents.append(type.prefix()) }
    }
    let types = table.types.filter { !$0.isEvent && !$0.isA(.leases) }
    var scope: Set<Bytes> = []
    for root in roots {
      let namespace = root.type.isA(.namespaces) ? root.name : root.namespace
      if root.type.isA(.namespaces) {
        contents += types.filter(\.isNamespaced).map { $0.prefix(namespace: namespace) }
      }
      // Only a cluster-scoped object can own one.
      scope.formUnion(
        types.filter { $0.isNamespaced || !root.type.isNamespaced }.map {
          $0.prefix(namespace: namespace)
        })
    }
    func isContent(_ record: StoredRecord) -> Bool {
      contents.contains { record.key.starts(with: $0) }
    }
    let records = try await source.records(
      at: scope.sorted { isOrdered($0, before: $1) }, revision: revision
    ) {
      isContent($0) || ObjectMetadata.mayAffectDeletion($0.value)
    }
    let candidates = records.compactMap { record in
      table.type(ofKey: record.key).flatMap {
        $0.identity(ofKey: record.key) == nil ? nil : PastObject(record, of: $0)
      }
    }.filter { $0.metadata?.isDeleted != true }
    var dependents: [String: [PastObject]] = [:]
    for object in candidates where !isContent(object.record) {
      for owner in object.metadata?.owners ?? [] {
        dependents[owner.uid, default: []].append(object)
      }
    }
    var found = candidates.filter { isContent($0.record) }
    var owners = roots + found
    while let owner = owners.popLast() {
      let owned = owner.metadata.flatMap { dependents.removeValue(forKey: $0.uid) } ?? []
      found += owned
      owners += owned
    }
    return found
  }
}
