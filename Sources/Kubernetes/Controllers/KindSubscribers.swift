internal import APIMachinery
internal import Primitives

/// Which controllers hear of the objects of each kind: found by the key of an object, since every change asks for it.
struct KindSubscribers: Sendable {
  /// The objects of one kind.
  struct Entry: Sendable {
    let type: ResourceType
    /// What their keys begin with.
    let prefix: Bytes
    /// Who hears of them, by their numbers.
    let subscribers: [Int]
    /// The next larger place that this one lies in; nil for nearly all.
    let parent: Int?
  }

  /// The kinds that are meant; nil before any were named.
  let kinds: ResourceTable?
  /// In the order of their prefixes.
  private let entries: [Entry]

  /// Nobody hears of anything.
  init() {
    kinds = nil
    entries = []
  }

  /// - Parameter subscribers: tells who hears of a kind's objects.
  init(_ kinds: ResourceTable, subscribers: (ResourceType) -> [Int]) {
    self.kinds = kinds
    var seen: Set<String> = []
    let types = kinds.types.filter { seen.insert($0.storagePath).inserted }
      .map { (type: $0, prefix: $0.prefix()) }.sorted { isOrdered($0.prefix, before: $1.prefix) }
    var entries: [Entry] = []
    for (type, prefix) in types {
      var parent = entries.indices.last
      while let index = parent, !prefix.starts(with: entries[index].prefix) {
        parent = entries[index].parent
      }
      entries.append(
        Entry(type: type, prefix: prefix, subscribers: subscribers(type), parent: parent))
    }
    self.entries = entries
  }

  /// The kind of the object that lies at a key; nil if none is known whose objects do. Cost: O(log n), without memory.
  func entry(of key: Bytes) -> Entry? {
    var low = 0
    var high = entries.count
    while low < high {
      let middle = (low + high) / 2
      if isOrdered(key, before: entries[middle].prefix) { high = middle } else { low = middle + 1 }
    }
    var candidate = low > 0 ? low - 1 : nil
    while let index = candidate {
      if key.starts(with: entries[index].prefix) { return entries[index] }
      candidate = entries[index].parent
    }
    return nil
  }
}
