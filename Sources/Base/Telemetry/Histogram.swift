internal import Synchronization

/// A histogram of durations, exposed in seconds for Prometheus.
///
/// Bucket bounds double from the first one. An observation costs a leading-zero count and two atomic additions.
public final class Histogram: Sendable {
  /// The number of finite buckets.
  public static let bucketCount = 14

  private struct Cells: ~Copyable, Sendable {
    let counts: [Cell]
    let nanoseconds = Atomic<Int64>(0)
  }

  private final class Cell: Sendable {
    let count = Atomic<Int64>(0)
  }

  private let cells = Cells(counts: (0...Histogram.bucketCount).map { _ in Cell() })
  private let firstBoundMicroseconds: Int64

  /// - Parameter firstBoundMicroseconds: the upper bound of the first bucket. Each further bound is twice the previous
  ///   one.
  public init(firstBoundMicroseconds: Int64 = 1_000) {
    self.firstBoundMicroseconds = firstBoundMicroseconds
  }

  public func observe(nanoseconds: Int64) {
    cells.nanoseconds.wrappingAdd(nanoseconds, ordering: .relaxed)
    let bound = firstBoundMicroseconds * 1_000
    var bucket = 0
    if nanoseconds > bound {
      let quotient = UInt64((nanoseconds - 1) / bound)
      bucket = min(64 - quotient.leadingZeroBitCount, Histogram.bucketCount)
    }
    cells.counts[bucket].count.wrappingAdd(1, ordering: .relaxed)
  }

  /// Returns a labeled snapshot of the histogram.
  ///
  /// - Parameter unitsPerSecond: 1 for metrics in seconds, 1,000 for metrics in milliseconds.
  public func sample(labels: MetricRegistry.Labels, unitsPerSecond: Double = 1) -> HistogramSample {
    HistogramSample(
      labels: labels,
      bounds: (0..<Histogram.bucketCount).map {
        Double(firstBoundMicroseconds << Int64($0)) * unitsPerSecond / 1_000_000
      },
      counts: cells.counts.map { Int($0.count.load(ordering: .relaxed)) },
      sum: sum * unitsPerSecond)
  }

  /// The sum of all observations, in seconds.
  private var sum: Double { Double(cells.nanoseconds.load(ordering: .relaxed)) / 1_000_000_000 }
}
