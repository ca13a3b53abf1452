internal import KeelsonAPIMachinery
internal import KeelsonPrimitives
internal import KeelsonSerialization

/// Lists the stored objects one page at a time: all of them at first, and later those of a kind whose CRD has appeared
/// or disappeared.
struct StoreScan: Sendable {
  /// The key prefixes that remain to be scanned, in reverse order; nil before `start`.
  private var prefixes: [Bytes]?
  private var pending: Set<Bytes> = []
  /// The key at which the next page of a prefix starts. It is absent for the first page.
  private var positions: [Bytes: Bytes] = [:]

  private static let pageRecords = 100
  /// This prefix stands for the custom resources without a CRD, which can be anywhere between the known kinds.
  private static let root = Bytes(ResourceType.root.utf8)

  var isComplete: Bool { prefixes?.isEmpty ?? false }

  func hasSeen(_ type: ResourceType) -> Bool { prefixes != nil && !pending.contains(type.prefix()) }

  /// Schedules the built-in types. Namespaces and CRDs come first, because controllers wait for them. Events are
  /// numerous and come last.
  mutating func start(_ types: [ResourceType]) {
    func rank(_ type: ResourceType) -> Int {
      if type.isA(.namespaces) { return 3 }
      if type.isA(.customResourceDefinitions) { return 2 }
      return type.isEvent ? 0 : 1
    }
    prefixes = []
    add(Self.root)
    for wanted in 0...3 {
      for type in types where rank(type) == wanted { add(type.prefix()) }
    }
  }

  /// Schedules a prefix, or restarts its scan.
  mutating func add(_ prefix: Bytes) {
    positions[prefix] = nil
    if pending.insert(prefix).inserted { prefixes?.append(prefix) }
  }

  mutating func next(
    in view: some StoreView, _ kinds: StoredKinds
  ) throws(StoreFailure) -> [StoredRecord] {
    guard let prefix = prefixes?.last else { return [] }
    let page = try view.records(
      prefix: prefix, from: positions[prefix] ?? prefix, limit: Self.pageRecords)
    func definedType(_ record: StoredRecord) -> ResourceType? {
      kinds.type(ofKey: record.key).flatMap { kinds.isDefined($0) ? $0 : nil }
    }
    if page.hasMore, let last = page.records.last {
      // A known kind has a scan of its own. No UTF-8 name contains the byte 0xFF, so this skips the kind's keys.
      let skipped = prefix == Self.root ? definedType(last).map { $0.prefix() + [0xFF] } : nil
      positions[prefix] =
        skipped.flatMap { isOrdered(last.key, before: $0) ? $0 : nil }
        ?? last.key + [0]
    } else {
      positions[prefix] = nil
      pending.remove(prefix)
      prefixes?.removeLast()
    }
    return prefix == Self.root ? page.records.filter { definedType($0) == nil } : page.records
  }
}
