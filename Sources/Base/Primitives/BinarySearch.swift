extension Range<Int> {
  /// Returns the first index that satisfies a condition, or `upperBound` if none does. The condition must hold for all
  /// later indices too.
  ///
  /// It works on indices, so that it copies no elements and needs no specialization. Cost: O(log n), by binary search.
  @inlinable @inline(__always)
  public func partitioningIndex(where holds: (Int) -> Bool) -> Int {
    var low = lowerBound
    var high = upperBound
    while low < high {
      let middle = (low &+ high) >> 1
      if holds(middle) { high = middle } else { low = middle &+ 1 }
    }
    return low
  }

  /// Returns the index of a wanted element, or the index at which it would be inserted. It stops at the first match.
  /// - Parameter order: negative for an index before the wanted one, zero at it, and positive after it.
  @inlinable @inline(__always)
  public func binarySearch(_ order: (Int) -> Int) -> (index: Int, exists: Bool) {
    var low = lowerBound
    var high = upperBound
    while low < high {
      let middle = (low &+ high) >> 1
      let found = order(middle)
      if found == 0 { return (middle, true) }
      if found < 0 { low = middle &+ 1 } else { high = middle }
    }
    return (low, false)
  }
}
