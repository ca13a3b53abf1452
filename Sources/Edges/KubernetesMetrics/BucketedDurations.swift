internal import Telemetry

/// A histogram of durations with fixed bucket bounds, which alert rules refer to.
struct BucketedDurations {
  private let bounds: [Double]
  private var counts: [Int]
  private var sum = 0.0

  /// Creates a histogram with these upper bucket bounds, in seconds and ascending.
  init(_ bounds: [Double]) {
    self.bounds = bounds
    counts = Array(repeating: 0, count: bounds.count + 1)
  }

  mutating func add(seconds: Double) {
    counts[bounds.firstIndex { seconds <= $0 } ?? bounds.count] += 1
    sum += seconds
  }

  var count: Int { counts.reduce(0, +) }

  func sample(_ labels: MetricRegistry.Labels) -> MetricRegistry.HistogramSample {
    MetricRegistry.HistogramSample(labels: labels, bounds: bounds, counts: counts, sum: sum)
  }
}
