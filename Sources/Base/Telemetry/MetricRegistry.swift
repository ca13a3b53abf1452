public import KeelsonPrimitives
internal import Synchronization

/// The metrics of a process, and their exposition in Prometheus' text format, version 0.0.4.
public final class MetricRegistry: Sendable {
  /// A metric's labels, in the order in which they are printed.
  public typealias Labels = [(name: String, value: ByteString)]

  private enum Source: Sendable {
    case counter(Counter)
    case computed(@Sendable () -> Double)
    case collected(@Sendable () -> [(labels: Labels, value: Double)])
    case collectedHistograms(@Sendable () -> [HistogramSample])
  }

  private struct Series: Sendable {
    let labels: String
    let source: Source
  }

  private struct Family: Sendable {
    let name: String
    let help: String
    let kind: String
    var series: [Series]
  }

  private let families = Mutex<[Family]>([])

  public init() {}

  /// Adds a counter that the caller increments.
  public func counter(_ name: String, help: String, labels: Labels = []) -> Counter {
    let counter = Counter()
    add(name, help, "counter", labels, .counter(counter))
    return counter
  }

  /// Adds a histogram of durations that the caller observes.
  public func histogram(_ name: String, help: String, _ histogram: Histogram) {
    collectedHistograms(name, help: help) { [histogram.sample(labels: [])] }
  }

  /// Adds a gauge, or a counter if `isCounter`, whose value is computed at each scrape.
  public func computed(
    _ name: String, help: String, labels: Labels = [], isCounter: Bool = false,
    _ value: @escaping @Sendable () -> Double
  ) {
    add(name, help, isCounter ? "counter" : "gauge", labels, .computed(value))
  }

  /// Adds a gauge, or a counter if `isCounter`, whose series and their labels are collected at each scrape.
  public func collected(
    _ name: String, help: String, isCounter: Bool = false,
    _ values: @escaping @Sendable () -> [(labels: Labels, value: Double)]
  ) {
    add(name, help, isCounter ? "counter" : "gauge", [], .collected(values))
  }

  /// Adds a histogram whose series, including their labels, are collected at each scrape.
  public func collectedHistograms(
    _ name: String, help: String, _ values: @escaping @Sendable () -> [HistogramSample]
  ) {
    add(name, help, "histogram", [], .collectedHistograms(values))
  }

  private func add(
    _ name: String, _ help: String, _ kind: String, _ labels: Labels, _ source: Source
  ) {
    let text = text(labels)
    families.withLock { families in
      let series = Series(labels: text, source: source)
      if let index = families.firstIndex(where: { $0.name == name }) {
        families[index].series.append(series)
      } else {
        families.append(Family(name: name, help: help, kind: kind, series: [series]))
      }
    }
  }

  private func text(_ labels: Labels) -> String {
    labels.map { "\($0.name)=\"\(escaped($0.value))\"" }.joined(separator: ",")
  }

  private func escaped(_ value: ByteString) -> ByteString {
    // A scrape has many thousands of label values, and hardly any needs an escape.
    let hasSpecialByte = value.utf8.contains {
      $0 == UInt8(ascii: "\\") || $0 == UInt8(ascii: "\"") || $0 == UInt8(ascii: "\n")
    }
    guard hasSpecialByte else { return value }
    return value.replacing("\\", with: "\\\\").replacing("\"", with: "\\\"").replacing(
      "\n", with: "\\n")
  }

  /// Renders the metrics with their current values, sorted by name.
  /// - Parameter names: the metrics to include, or nil for all.
  public func exposition(of names: Set<String>? = nil) -> String {
    let snapshot = families.withLock { $0 }.sorted { $0.name < $1.name }
    var text = ""
    for family in snapshot where names?.contains(family.name) ?? true {
      text += "# HELP \(family.name) \(family.help)\n# TYPE \(family.name) \(family.kind)\n"
      for series in family.series { append(series, of: family.name, to: &text) }
    }
    return text
  }

  private func append(_ series: Series, of name: String, to text: inout String) {
    let braces = series.labels.isEmpty ? "" : "{\(series.labels)}"
    switch series.source {
    case .counter(let counter): text += "\(name)\(braces) \(counter.value)\n"
    case .computed(let value): text += "\(name)\(braces) \(plain(value()))\n"
    case .collected(let values):
      for (labels, value) in values() {
        text += "\(name){\(self.text(labels))} \(plain(value))\n"
      }
    case .collectedHistograms(let values):
      var bounds: [Double]?
      var buckets: [String] = []
      for sample in values() {
        // Formatting the bounds is most of the work, and the series of a metric share them.
        if sample.bounds != bounds {
          bounds = sample.bounds
          buckets = (sample.bounds.map(plain) + ["+Inf"]).map { "le=\"\($0)\"} " }
        }
        append(sample, of: name, buckets: buckets, to: &text)
      }
    }
  }

  private func append(
    _ sample: HistogramSample, of name: String, buckets: [String], to text: inout String
  ) {
    let labels = self.text(sample.labels)
    let start = "\(name)_bucket{\(labels)\(labels.isEmpty ? "" : ",")"
    let braces = labels.isEmpty ? "" : "{\(labels)}"
    // Prometheus expects cumulative counts.
    var total = 0
    for (bucket, count) in zip(buckets, sample.counts) {
      total += count
      text += start
      text += bucket
      text += String(total)
      text += "\n"
    }
    text += "\(name)_sum\(braces) \(sample.sum)\n\(name)_count\(braces) \(total)\n"
  }

  private func plain(_ value: Double) -> String {
    if value == value.rounded(), abs(value) < 9e15 { return String(Int64(value)) }
    return String(value)
  }
}
