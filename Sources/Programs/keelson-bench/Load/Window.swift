internal import KeelsonPrimitives

/// The measurements of one server in one time window.
struct Window: Sendable {
  var seconds: Double
  var responses: Int
  /// CPU seconds of the server.
  var serverSeconds: Double
  var latencies = Histogram()
  /// The server's memory at the window's end.
  var memory = Memory()

  var serverMicroseconds: Double { serverSeconds / Double(responses) * 1e6 }
  /// Calls per second.
  var rate: Double { Double(responses) / seconds }
  /// Returns a latency quantile, in microseconds.
  func quantile(_ share: Double) -> Double { latencies.quantile(share) }
}

/// The measurement windows of one server under one load.
struct Windows: Sendable {
  var list: [Window]

  /// Returns the median of a value over the windows.
  func median(_ value: (Window) -> Double) -> Double { list.map(value).median }

  var serverMicroseconds: Double { median(\.serverMicroseconds) }
  var rate: Double { median(\.rate) }
}

extension Collection where Element == Double {
  /// The median; NaN for an empty collection.
  var median: Double {
    let sorted = self.sorted()
    guard !sorted.isEmpty else { return .nan }
    let middle = sorted.count / 2
    return sorted.count % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2
  }
}

extension Double {
  func rounded(to decimals: Int) -> String {
    guard isFinite else { return "–" }
    var scale = 1.0
    for _ in 0..<decimals { scale *= 10 }
    let units = Int((magnitude * scale).rounded())
    let sign = self < 0 && units != 0 ? "-" : ""
    guard decimals > 0 else { return sign + String(units) }
    return sign + "\(units / Int(scale))." + zeroPadded(units % Int(scale), to: decimals)
  }

  /// The number formatted with about three significant digits.
  var brief: String { rounded(to: magnitude < 10 ? 2 : magnitude < 100 ? 1 : 0) }
}
