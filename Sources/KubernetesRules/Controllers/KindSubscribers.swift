internal import KeelsonAPIMachinery
internal import KeelsonPrimitives

/// Maps a storage key to its built-in kind and to the controllers that watch that kind. Every change in the store is looked up
/// here.
struct KindSubscribers: Sendable {
  struct Entry: Sendable {
    let type: ResourceType
    let prefix: Bytes
    /// The indices of the controllers that watch the kind.
    let subscribers: [Int]
    /// The index of the entry whose prefix encloses this one; nil for nearly all.
    let parent: Int?
  }

  /// One entry for each kind, sorted by key prefix.
  private let entries: [Entry]

  init(_ kinds: ResourceTable, subscribers: (ResourceType) -> [Int]) {
    var seen: Set<ByteString> = []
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

  /// Returns the entry with the longest prefix of `key`, in O(log n) and without allocating.
  func entry(of key: Bytes) -> Entry? {
    let next = entries.indices.partitioningIndex { isOrdered(key, before: entries[$0].prefix) }
    var candidate = next > 0 ? next - 1 : nil
    while let index = candidate {
      if key.starts(with: entries[index].prefix) { return entries[index] }
      candidate = entries[index].parent
    }
    return nil
  }
}
