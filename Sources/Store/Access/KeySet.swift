public import KeelsonPrimitives

/// A set of key ranges. Overlapping and adjacent ranges are merged, so a lookup is a binary search.
public struct KeySet: Hashable, Sendable {
  private struct Interval: Hashable, Sendable {
    var start: Bytes
    /// The exclusive upper bound, or nil if unbounded.
    var end: Bytes?

    func reaches(_ key: Bytes) -> Bool { end.map { !isOrdered($0, before: key) } ?? true }
  }

  /// The key intervals, sorted, and neither overlapping nor adjacent.
  private var intervals: [Interval] = []

  /// Creates the union of the ranges. Inverted ranges are empty. Cost: O(n log n).
  public init(_ ranges: [KeyRange]) {
    var all: [Interval] = []
    for range in ranges {
      let interval = Interval(start: range.key, end: range.upperBound)
      if interval.end.map({ isOrdered(range.key, before: $0) }) ?? true { all.append(interval) }
    }
    all.sort { isOrdered($0.start, before: $1.start) }
    for interval in all { append(interval) }
  }

  public var isEmpty: Bool { intervals.isEmpty }

  /// Returns whether any of the ranges contains `key`. Cost: O(log n) comparisons.
  public func contains(_ key: Bytes) -> Bool {
    guard let index = index(of: key) else { return false }
    return intervals[index].end.map { isOrdered(key, before: $0) } ?? true
  }

  /// Returns whether the whole range lies within one merged interval, regardless of which keys exist. As in etcd, an
  /// inverted range requires only its first key. Cost: O(log n) comparisons, no allocation.
  public func covers(_ range: KeyRange) -> Bool {
    if range.isSingleKey { return contains(range.key) }
    guard contains(range.key), let index = index(of: range.key) else { return false }
    guard let end = intervals[index].end else { return true }
    return !range.isOpen && !isOrdered(end, before: range.end)
  }

  /// Adds the keys of another set. Cost: linear in the size of both sets.
  public mutating func formUnion(_ other: KeySet) {
    if other.intervals.isEmpty { return }
    var (left, right) = (intervals[...], other.intervals[...])
    intervals = []
    intervals.reserveCapacity(left.count + right.count)
    while let first = left.first, let second = right.first {
      if isOrdered(second.start, before: first.start) {
        append(second)
        right.removeFirst()
      } else {
        append(first)
        left.removeFirst()
      }
    }
    for interval in left { append(interval) }
    for interval in right { append(interval) }
  }

  /// Returns the index of the last interval that starts at or before `key`.
  private func index(of key: Bytes) -> Int? {
    let next = intervals.indices.partitioningIndex { isOrdered(key, before: intervals[$0].start) }
    return next > 0 ? next - 1 : nil
  }

  /// Appends an interval, which must not start before any existing interval.
  private mutating func append(_ interval: Interval) {
    guard let last = intervals.last, last.reaches(interval.start) else {
      intervals.append(interval)
      return
    }
    guard let end = last.end else { return }
    if interval.end.map({ isOrdered(end, before: $0) }) ?? true {
      intervals[intervals.count - 1].end = interval.end
    }
  }
}
