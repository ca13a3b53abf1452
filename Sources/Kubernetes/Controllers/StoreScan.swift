internal import APIMachinery
internal import Primitives
internal import Serialization

/// The initial scan of all watched objects, one page at a time.
struct StoreScan: Sendable {
  /// The types that remain to be scanned, in reverse order; nil before the first page.
  private var types: [ResourceType]?
  /// The key at which the next page of the current type starts; nil for its first page.
  private var position: Bytes?

  private static let pageRecords = 100

  var isComplete: Bool { types?.isEmpty ?? false }

  func hasSeen(_ type: ResourceType) -> Bool {
    types.map { !$0.contains { $0.storagePath == type.storagePath } } ?? false
  }

  /// Returns the next page of objects, which all have the same type.
  mutating func next(
    in view: some StoreView, where isWatched: (ResourceType) -> Bool
  ) throws(StoreFailure) -> [ObservedObject] {
    let kinds = view.kinds
    if types == nil { types = Self.ordered(kinds.types.filter(isWatched)) }
    guard let type = types?.last else { return [] }
    let prefix = type.prefix()
    let page = try view.records(
      prefix: prefix, from: position ?? prefix, limit: Self.pageRecords)
    if page.hasMore, let last = page.records.last {
      position = last.key + [0]
    } else {
      position = nil
      types?.removeLast()
    }
    return page.records.map {
      ObservedObject(type: type, key: $0.key, record: $0, kinds: kinds)
    }
  }

  /// Namespaces and CRDs come first, because controllers wait for them. Events are numerous and come last.
  private static func ordered(_ types: [ResourceType]) -> [ResourceType] {
    func rank(_ type: ResourceType) -> Int {
      if type.isA(.namespaces) { return 3 }
      if type.isA(.customResourceDefinitions) { return 2 }
      return type.isEvent ? 0 : 1
    }
    var seen: Set<String> = []
    let distinct = types.filter { seen.insert($0.storagePath).inserted }
    return (0...3).flatMap { wanted in distinct.filter { rank($0) == wanted } }
  }
}
