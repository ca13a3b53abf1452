/// The observations of a histogram, with the labels of its time series.
public struct HistogramSample: Sendable {
  let labels: MetricRegistry.Labels
  let bounds: [Double]
  private(set) var counts: [Int]
  private(set) var sum: Double

  /// - Parameter bounds: the upper bounds of the buckets, ascending.
  /// - Parameter counts: the observations in each bucket, followed by those above all bounds. Nil for none.
  /// - Parameter sum: the sum of all observations.
  public init(
    labels: MetricRegistry.Labels = [], bounds: [Double], counts: [Int]? = nil, sum: Double = 0
  ) {
    (self.labels, self.bounds, self.sum) = (labels, bounds, sum)
    self.counts = counts ?? Array(repeating: 0, count: bounds.count + 1)
  }

  public var count: Int { counts.reduce(0, +) }

  public mutating func add(seconds: Double) {
    counts[bounds.firstIndex { seconds <= $0 } ?? bounds.count] += 1
    sum += seconds
  }

  public func labeled(_ labels: MetricRegistry.Labels) -> HistogramSample {
    HistogramSample(labels: labels, bounds: bounds, counts: counts, sum: sum)
  }
}
