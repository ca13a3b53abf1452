internal import KeelsonPrimitives

/// Finds the subscribers whose key ranges contain a key.
///
/// A search costs one hash lookup, one interval tree search, and the matches. Equal ranges share one entry, and the
/// cost of a removal does not depend on how many subscribers share it.
struct RangeMatcher<Element: Sendable>: Sendable {
  /// A handle for removing a registration.
  struct Token: Hashable, Sendable {
    fileprivate var slot: Int32
  }

  /// The subscribers of one range.
  private struct Group: Sendable {
    var range: KeyRange
    var elements: [Element] = []
    /// The token of each element, parallel to `elements`.
    var slots: [Int32] = []
    /// The range's node in the tree, or -1 for a single key.
    var node: IntervalTree.Index = -1
  }

  /// The position of a subscriber: its range's group, and its index in that group.
  private struct Location: Sendable {
    var group: Int32
    var position: Int32
  }

  private var groups: [Group] = []
  private var freeGroups: [Int32] = []
  private var slots: [Location] = []
  private var freeSlots: [Int32] = []
  private var singleKeys: [Bytes: Int32] = [:]
  private var ranges: [KeyRange: Int32] = [:]
  private var tree = IntervalTree()

  private(set) var count = 0

  /// Registers a subscriber for a non-empty range.
  mutating func insert(_ range: KeyRange, _ element: Element) -> Token {
    let group = groupIndex(for: range)
    let position = groups[Int(group)].elements.count
    let entry = Location(group: group, position: Int32(position))
    let slot: Int32
    if let free = freeSlots.popLast() {
      slot = free
      slots[Int(free)] = entry
    } else {
      slot = Int32(slots.count)
      slots.append(entry)
    }
    groups[Int(group)].elements.append(element)
    groups[Int(group)].slots.append(slot)
    count += 1
    return Token(slot: slot)
  }

  mutating func remove(_ token: Token) {
    let slot = slots[Int(token.slot)]
    invariant(slot.group >= 0, "a watch is removed twice")
    let group = Int(slot.group)
    let position = Int(slot.position)
    let last = groups[group].elements.count - 1
    if position != last {
      groups[group].elements.swapAt(position, last)
      groups[group].slots.swapAt(position, last)
      slots[Int(groups[group].slots[position])].position = Int32(position)
    }
    groups[group].elements.removeLast()
    groups[group].slots.removeLast()
    slots[Int(token.slot)] = Location(group: -1, position: -1)
    freeSlots.append(token.slot)
    count -= 1
    if last == 0 { dissolve(slot.group) }
  }

  /// Calls `body` with each subscriber whose range contains `key`.
  func forEach(interestedIn key: Bytes, _ body: (Element) -> Void) {
    if let group = singleKeys[key] {
      for element in groups[Int(group)].elements { body(element) }
    }
    if tree.isEmpty { return }
    var found: [Int32] = []
    tree.search(containing: key, into: &found)
    for group in found {
      for element in groups[Int(group)].elements { body(element) }
    }
  }

  private mutating func groupIndex(for range: KeyRange) -> Int32 {
    let known = range.isSingleKey ? singleKeys[range.key] : ranges[range]
    if let known { return known }
    let group: Int32
    if let free = freeGroups.popLast() {
      group = free
      groups[Int(free)] = Group(range: range)
    } else {
      group = Int32(groups.count)
      groups.append(Group(range: range))
    }
    if range.isSingleKey {
      singleKeys[range.key] = group
    } else {
      ranges[range] = group
      groups[Int(group)].node = tree.insert(
        lower: range.key, upper: range.upperBound, payload: group)
    }
    return group
  }

  private mutating func dissolve(_ group: Int32) {
    let range = groups[Int(group)].range
    if range.isSingleKey {
      singleKeys[range.key] = nil
    } else {
      ranges[range] = nil
      tree.remove(groups[Int(group)].node)
    }
    groups[Int(group)] = Group(range: KeyRange([]))
    freeGroups.append(group)
  }
}
