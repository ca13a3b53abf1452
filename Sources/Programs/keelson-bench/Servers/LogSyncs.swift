internal import Glibc

/// A server's WAL fsync latency histogram. Both servers export it with the same buckets.
struct SyncCounts: Sendable {
  /// The cumulative count for each upper bound in seconds. The last bound is infinite.
  private var buckets: [(bound: Double, count: Int)] = []

  private static let beginning = "etcd_disk_wal_fsync_duration_seconds_bucket{le=\""

  /// Parses the output of /metrics; nil if it has no fsync histogram.
  init?(metrics: String) {
    for line in metrics.split(separator: "\n") where line.hasPrefix(Self.beginning) {
      let words = line.dropFirst(Self.beginning.count).split(separator: "\"")
      let count = words.last.flatMap { $0.split(separator: " ").last }.flatMap { Double($0) }
      guard words.count == 2, let count else { return nil }
      buckets.append((Double(words[0]) ?? .infinity, Int(count)))
    }
    if buckets.isEmpty { return nil }
  }

  /// Returns the difference from an earlier sample of the same server.
  func since(_ earlier: SyncCounts) -> SyncCounts {
    var rest = self
    for (index, bucket) in earlier.buckets.enumerated() where index < buckets.count {
      rest.buckets[index].count -= bucket.count
    }
    return rest
  }

  static func + (left: SyncCounts, right: SyncCounts) -> SyncCounts {
    var sum = left
    for (index, bucket) in right.buckets.enumerated() where index < sum.buckets.count {
      sum.buckets[index].count += bucket.count
    }
    return sum
  }

  var count: Int { buckets.last?.count ?? 0 }

  /// Returns the number of syncs slower than `bound`, which must be a bucket boundary.
  func count(above bound: Double) -> Int {
    count - (buckets.last { $0.bound <= bound }?.count ?? 0)
  }

  /// The upper bound of the slowest sync's bucket, in seconds; NaN if there are no syncs.
  var longest: Double {
    count == 0 ? .nan : buckets.first { $0.count == count }?.bound ?? .nan
  }
}

/// The slow syncs in a server's log. Times are Unix time in seconds.
struct SlowSyncs: Sendable {
  /// The interval of each sync, in order. The log rounds durations down to milliseconds.
  private(set) var times: [Range<Double>] = []
  /// The number of slow syncs whose log lines were suppressed by rate limiting.
  private(set) var unlogged = 0

  private static let message = #""msg":"a sync of the log took long""#

  /// Reads a server's log.
  init(log: String) {
    for line in log.split(separator: "\n") where line.contains(Self.message) {
      guard let end = Self.text("\"ts\":\"", in: line).flatMap({ Self.seconds($0) }),
        let duration = Self.text("\"took-ms\":", in: line).flatMap({ Double($0) })
      else { continue }
      times.append(end - duration / 1_000..<end)
      unlogged += Self.text("\"others\":", in: line).flatMap { Int($0) } ?? 0
    }
  }

  /// Returns the number of calls that would have been faster than `bound` without their overlap with these syncs.
  func count(keeping calls: [Range<Double>], above bound: Double) -> Int {
    calls.count { call in
      let kept = times.reduce(0.0) { sum, sync in
        let shared = sync.clamped(to: call)
        return sum + shared.upperBound - shared.lowerBound
      }
      return call.upperBound - call.lowerBound - kept < bound
    }
  }

  /// Returns the value of a JSON field in a log line.
  private static func text(_ name: String, in line: Substring) -> Substring? {
    line.firstRange(of: name).map { line[$0.upperBound...].prefix { !"\",}".contains($0) } }
  }

  /// Parses a timestamp such as `2026-01-02T15:04:05.123456Z`.
  private static func seconds(_ text: Substring) -> Double? {
    let numbers = text.split { !$0.isNumber && $0 != "." }.compactMap { Double($0) }
    guard numbers.count == 6 else { return nil }
    var parts = unsafe tm()
    unsafe parts.tm_year = Int32(numbers[0]) - 1_900
    unsafe parts.tm_mon = Int32(numbers[1]) - 1
    unsafe parts.tm_mday = Int32(numbers[2])
    unsafe parts.tm_hour = Int32(numbers[3])
    unsafe parts.tm_min = Int32(numbers[4])
    return unsafe Double(timegm(&parts)) + numbers[5]
  }
}
