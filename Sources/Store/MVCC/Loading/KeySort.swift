internal import KeelsonPrimitives

/// Sorts records by their keys, eight bytes at a time.
///
/// Keys often share long prefixes, and each key access is a cache miss. So the sort compares integers made of eight
/// bytes of each key at the same depth, and rereads only the keys that tie, eight bytes deeper.
struct KeySort {
  private struct Item {
    /// Eight bytes of the key at the current depth, zero-padded.
    var head: UInt64
    var position: Int32
  }

  /// For groups of at most this many tied records, comparing whole keys is cheaper than another pass.
  private static let smallGroup = 12

  private var records: [Record]
  private var items: [Item]
  /// The unsorted ranges, each with the depth up to which its keys are equal. An explicit stack replaces recursion,
  /// because clients control the length of common prefixes.
  private var pending: [(range: Range<Int>, depth: Int)] = []

  /// Sorts records with distinct keys in ascending key order. Cost: O(n log n) integer comparisons, and one key access
  /// for each eight bytes that a key shares with another. Sorted input, as after an import, costs one pass.
  static func sorted(_ records: consuming [Record]) -> [Record] {
    if isSorted(records) { return records }
    var sort = KeySort(records)
    sort.pending.append((sort.items.indices, 0))
    while let (range, depth) = sort.pending.popLast() { sort.sort(range, depth: depth) }
    return sort.takeInOrder()
  }

  /// Permutes the records in place into the order of `items`. Copying would touch each record's reference count.
  private mutating func takeInOrder() -> [Record] {
    var taken: [Record] = []
    swap(&taken, &records)
    unsafe taken.withUnsafeMutableBufferPointer { records in
      for start in items.indices {
        var index = start
        while true {
          let source = Int(items[index].position)
          items[index].position = Int32(index)
          if source == start { break }
          unsafe records.swapAt(index, source)
          index = source
        }
      }
    }
    return taken
  }

  private static func isSorted(_ records: [Record]) -> Bool {
    for index in records.indices.dropFirst()
    where !isOrdered(records[index - 1], before: records[index]) { return false }
    return true
  }

  private static func isOrdered(_ left: Record, before right: Record) -> Bool {
    unsafe left.withKey { leftKey in
      unsafe right.withKey { unsafe compare(leftKey, $0) < 0 }
    }
  }

  private init(_ records: consuming [Record]) {
    items = records.indices.map { Item(head: 0, position: Int32($0)) }
    self.records = records
  }

  private mutating func sort(_ range: Range<Int>, depth: Int) {
    // Skip the prefix that the whole group shares without sorting.
    var depth = depth
    var isUniform = true
    var hasMoreBytes = true
    repeat {
      isUniform = true
      hasMoreBytes = false
      for index in range {
        let (head, isLonger) = head(of: items[index], at: depth)
        items[index].head = head
        isUniform = isUniform && head == items[range.lowerBound].head
        hasMoreBytes = hasMoreBytes || isLonger
      }
      depth += 8
    } while isUniform && hasMoreBytes && range.count > Self.smallGroup
    if range.count <= Self.smallGroup { return sortByKeys(range) }
    items[range].sort { $0.head < $1.head }
    var start = range.lowerBound
    while start < range.upperBound {
      var end = start + 1
      while end < range.upperBound, items[end].head == items[start].head { end += 1 }
      if hasMoreBytes, end - start > Self.smallGroup {
        pending.append((start..<end, depth))
      } else if end - start > 1 {
        sortByKeys(start..<end)
      }
      start = end
    }
  }

  private mutating func sortByKeys(_ range: Range<Int>) {
    items[range].sort { [records] left, right in
      Self.isOrdered(records[Int(left.position)], before: records[Int(right.position)])
    }
  }

  /// Returns eight bytes of a key at `depth`, and whether more bytes follow.
  private func head(of item: Item, at depth: Int) -> (UInt64, isLonger: Bool) {
    unsafe records[Int(item.position)].withKey { key in
      if depth + 8 <= key.count {
        let head = unsafe UInt64(
          bigEndian: key.loadUnaligned(fromByteOffset: depth, as: UInt64.self))
        return (head, key.count > depth + 8)
      }
      var head: UInt64 = 0
      for offset in depth..<depth + 8 {
        head = unsafe head << 8 | (offset < key.count ? UInt64(key[offset]) : 0)
      }
      return (head, false)
    }
  }
}
