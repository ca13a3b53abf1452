internal import APIMachinery
internal import Primitives
internal import Serialization

/// Goes once through all objects in the store, a page at a time.
struct StoreScan: Sendable {
  /// The types that are left, the next one last; nil before the first page.
  private var types: [ResourceType]?
  /// Where the next page of the last type begins; nil at its beginning.
  private var position: Bytes?

  /// Records that are read at once.
  private static let pageRecords = 100

  /// Whether all objects have been seen.
  var isComplete: Bool { types?.isEmpty ?? false }

  /// Whether all objects of a type have been seen.
  func hasSeen(_ type: ResourceType) -> Bool {
    types.map { !$0.contains { $0.storagePath == type.storagePath } } ?? false
  }

  /// The next objects, all of one type.
  /// - Parameter isWatched: whether objects of a type are wanted.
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

  /// Namespaces and definitions come first, for others wait for them; events, which are many, come last.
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
