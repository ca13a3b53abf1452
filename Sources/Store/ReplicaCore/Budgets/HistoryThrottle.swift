internal import KeelsonEnvironment
internal import KeelsonMVCC

/// Limits the write rate of groups with too much history, with a token bucket for each.
struct HistoryThrottle {
  /// The size of a bucket, and the time in which it fills.
  struct Rate {
    let bytes: Int64
    let seconds: Int64
    /// A bucket starts empty if its group has just had its burst.
    var startsFull = false

    var bytesPerSecond: Double { Double(bytes) / Double(seconds) }
  }

  private struct Bucket {
    var bytes: Double
    var filledAt: MonotonicTime
  }

  private var buckets: [StorageGroup: Bucket] = [:]

  /// Takes the size of a write from its group's bucket, and returns whether that held enough.
  mutating func admits(
    _ bytes: Int64, of group: StorageGroup, _ rate: Rate, at now: MonotonicTime
  ) -> Bool {
    if buckets.count >= StoreLimits.countedNamespaces { buckets = [:] }
    var bucket =
      buckets[group] ?? Bucket(bytes: rate.startsFull ? Double(rate.bytes) : 0, filledAt: now)
    let seconds = (now - bucket.filledAt) / .seconds(1)
    bucket.bytes = min(Double(rate.bytes), bucket.bytes + seconds * rate.bytesPerSecond)
    bucket.filledAt = now

    let isAdmitted = bucket.bytes >= Double(bytes)
    if isAdmitted { bucket.bytes -= Double(bytes) }
    buckets[group] = bucket
    return isAdmitted
  }
}
