internal import APIMachinery
internal import Primitives

/// Which controllers hear of the objects of each kind: found by the key of an object, since every change asks for it.
struct KindFollowers: Sendable {
  /// The objects of one kind.
  struct Place: Sendable {
    let type: ResourceType
    /// What their keys begin with.
    let prefix: Bytes
    /// Who hears of them, by their numbers.
    let followers: [Int]
    /// The next larger place that this one lies in; nil for nearly all.
    let surrounding: Int?
  }

  /// The kinds that are meant; nil before any were named.
  let kinds: ResourceTable?
  /// In the order of their prefixes.
  private let places: [Place]

  /// Nobody hears of anything.
  init() {
    kinds = nil
    places = []
  }

  /// - Parameter followers: tells who hears of a kind's objects.
  init(_ kinds: ResourceTable, followers: (ResourceType) -> [Int]) {
    self.kinds = kinds
    var seen: Set<String> = []
    let types = kinds.types.filter { seen.insert($0.storagePath).inserted }
      .map { (type: $0, prefix: $0.prefix()) }.sorted { isOrdered($0.prefix, before: $1.prefix) }
    var places: [Place] = []
    for (type, prefix) in types {
      var surrounding = places.indices.last
      while let place = surrounding, !prefix.starts(with: places[place].prefix) {
        surrounding = places[place].surrounding
      }
      places.append(
        Place(type: type, prefix: prefix, followers: followers(type), surrounding: surrounding))
    }
    self.places = places
  }

  /// The kind of the object that lies at a key; nil if none is known whose objects do. Cost: O(log n), without memory.
  func place(of key: Bytes) -> Place? {
    var low = 0
    var high = places.count
    while low < high {
      let middle = (low + high) / 2
      if isOrdered(key, before: places[middle].prefix) { high = middle } else { low = middle + 1 }
    }
    var candidate = low > 0 ? low - 1 : nil
    while let place = candidate {
      if key.starts(with: places[place].prefix) { return places[place] }
      candidate = places[place].surrounding
    }
    return nil
  }
}
