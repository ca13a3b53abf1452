public import KeelsonEngine
public import KeelsonPrimitives

/// The ranges of revisions in which an engine has records, used to split a scan into equal parts.
///
/// A restore leaves a gap of a billion revisions or more. Equal parts of `1...current` would put nearly all records
/// into one part.
public struct OccupiedRevisions: Sendable {
  /// The probe distance in revisions. Gaps of twice this size are always found; shorter ones may count as occupied.
  private static let gap: Int64 = 1 << 26

  private var ranges: [ClosedRange<Int64>] = []

  /// Finds the occupied ranges up to `last`. Cost: about 30 seeks for each range, and none if `last` is below `gap`.
  public init(_ engine: any Engine, through last: Revision) throws(EngineError) {
    if last.rawValue < Self.gap {
      ranges = [0...max(0, last.rawValue)]
      return
    }
    func record(from revision: Int64) throws(EngineError) -> Int64? {
      var found: Int64?
      try unsafe engine.visit(.records, from: StoreLayout.firstKey(Revision(revision)), to: nil) {
        key, _ in
        found = unsafe StoreLayout.revision(ofRecordKey: key)?.main.rawValue
        return false
      }
      // The upper bound keeps the sums below from overflowing.
      return found.flatMap { $0 <= min(last.rawValue, .max - Self.gap) ? $0 : nil }
    }
    var next = try record(from: 1)
    while let first = next {
      var low = first
      next = try record(from: low + Self.gap)
      while let found = next, found - low < 2 * Self.gap {
        low = found
        next = try record(from: low + Self.gap)
      }
      // Bisect for the last record before the gap.
      var high = low + Self.gap
      while high - low > 1 {
        let middle = low + (high - low) / 2
        if let found = try record(from: middle), found < high { low = found } else { high = middle }
      }
      ranges.append(first...low)
    }
  }

  /// Returns ascending engine keys that divide the records into parts of equally many revisions.
  ///
  /// There are at most `maxParts` parts, each of at least `minRevisions`. The result has one key fewer than parts.
  public func boundaries(maxParts: Int64, minRevisions: Int64) -> [Bytes] {
    let total = ranges.reduce(0) { $0 + ($1.upperBound - $1.lowerBound + 1) }
    let parts = min(maxParts, total / minRevisions)
    guard parts > 1 else { return [] }
    var rest = ranges[...]
    var passed: Int64 = 0
    return (1..<parts).map { part in
      let offset = total / parts * part
      while let range = rest.first, offset - passed > range.upperBound - range.lowerBound {
        passed += range.upperBound - range.lowerBound + 1
        rest.removeFirst()
      }
      return StoreLayout.firstKey(Revision(rest[rest.startIndex].lowerBound + offset - passed))
    }
  }
}
