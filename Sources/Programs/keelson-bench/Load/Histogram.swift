/// A latency histogram with buckets at most 1.6 % wide. It needs constant memory, and a few instructions per value.
struct Histogram: Sendable {
  private var counts = [UInt32](repeating: 0, count: Self.bucketCount)
  private(set) var count = 0

  /// The number of buckets between two consecutive powers of two.
  private static let subBuckets = 64
  /// The total number of buckets. The last one counts calls that never completed.
  private static let bucketCount = 64 * 58 + 1

  /// Adds a value, in nanoseconds.
  mutating func add(_ nanoseconds: Int64) {
    counts[Self.bucket(of: UInt64(max(0, nanoseconds)))] += 1
    count += 1
  }

  /// Adds calls that never completed, as infinite latencies.
  mutating func addIncomplete(_ number: Int) {
    counts[counts.count - 1] += UInt32(clamping: number)
    count += number
  }

  /// Returns a quantile in microseconds: NaN without values, and infinity if it falls on a call that never completed.
  func quantile(_ share: Double) -> Double {
    guard count > 0 else { return .nan }
    let rank = max(1, Int((share * Double(count)).rounded(.up)))
    var seen = 0
    for (bucket, number) in counts.enumerated() where number > 0 {
      seen += Int(number)
      guard seen >= rank else { continue }
      return bucket == counts.count - 1 ? .infinity : Self.middle(of: bucket) / 1_000
    }
    return .nan
  }

  private static func bucket(of value: UInt64) -> Int {
    if value < UInt64(subBuckets) { return Int(value) }
    let power = 63 - value.leadingZeroBitCount
    let rest = Int(truncatingIfNeeded: value >> UInt64(power - 6)) - subBuckets
    return (power - 5) * subBuckets + rest
  }

  private static func middle(of bucket: Int) -> Double {
    if bucket < subBuckets { return Double(bucket) }
    let power = bucket / subBuckets + 5
    let width = Double(UInt64(1) << UInt64(power - 6))
    return (Double(bucket % subBuckets + subBuckets) + 0.5) * width
  }
}
