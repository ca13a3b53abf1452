internal import KeelsonAPIMachinery
internal import KeelsonDependencies
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// Finds the keys of the objects that some deletions may have taken along. It holds no values.
///
/// Such an object existed when its owner was deleted, and has changed since. So the search reads one
/// version of each changed object, however many writes there were.
struct PastDependents {
  /// A deleted object, and the revision before its deletion began.
  typealias Root = (key: Bytes, revision: Revision)

  /// The keys of the dependents at any depth, and prefixes for the contents of containers.
  private(set) var keys: [Bytes] = []
  private let table: ResourceTable
  /// The keys of the objects that have each key as an owner or a companion.
  private var children: [Bytes: Set<Bytes>] = [:]

  init(of roots: [Root], _ table: ResourceTable, in history: some RecordHistory) async throws {
    self.table = table
    func namespace(of root: Root) -> ByteString? {
      table.type(ofKey: root.key)?.identity(ofKey: root.key)?.namespace
    }

    // A cluster-scoped object can own objects anywhere, and another one only in its namespace.
    let clusterScoped = roots.filter { namespace(of: $0) == nil }
    try await read(table.prefixes(in: nil), around: clusterScoped, in: history)

    let namespaces = Set(roots.compactMap(namespace))
    let isFew = namespaces.count <= RecoveryLimits.singleKeyReads
    try await read(
      table.prefixes(in: isFew ? namespaces : nil, clusterScoped: false),
      around: roots.filter { namespace(of: $0) != nil }, in: history)
    follow(roots.map(\.key))
  }

  /// Reads the objects that existed at any of the deletions.
  private mutating func read(
    _ places: [Bytes], around roots: [Root], in history: some RecordHistory
  )
    async throws
  {
    let revisions = roots.map(\.revision)
    guard let first = revisions.min(), let last = revisions.max() else { return }

    _ = try await history.replacedRecords(at: places, since: first) { note($0) }
    if first == last { return }
    _ = try await history.forEachWrite(
      of: places, after: first, through: last, where: { note($0) }, body: { _, _ in })
  }

  /// Returns false, so that the history neither keeps the record nor looks up its author.
  private mutating func note(_ record: StoredRecord) -> Bool {
    guard !record.value.isEmpty, let type = table.type(ofKey: record.key),
      DependencyNode.mayHaveParents(record, type), let node = DependencyNode(record, table)
    else { return false }
    for dependency in node.dependencies where dependency.relation != .container {
      guard let parent = dependency.key else { continue }
      children[parent, default: []].insert(record.key)
    }
    return false
  }

  private mutating func follow(_ roots: [Bytes]) {
    var pending = roots
    var visited: Set<Bytes> = []
    while let key = pending.popLast() {
      guard visited.insert(key).inserted else { continue }
      let owned = children.removeValue(forKey: key) ?? []
      keys += owned
      pending += owned

      let prefixes = contents(of: key)
      if prefixes.isEmpty { continue }
      keys += prefixes
      pending += children.keys.filter(KeyScope(prefixes).covers)
    }
  }

  /// Returns the prefixes of what a Namespace or a CRD contains.
  private func contents(of key: Bytes) -> [Bytes] {
    guard let type = table.type(ofKey: key), type.isContainer,
      let name = type.identity(ofKey: key)?.name
    else { return [] }
    if type.isA(.namespaces) { return table.prefixes(in: [name], clusterScoped: false) }
    return table.types.filter { $0.isCustom && $0.qualifiedName == name }.map { $0.prefix() }
  }
}
