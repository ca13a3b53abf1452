internal import KeelsonPrimitives

/// A bounded time series of recent metric samples.
struct MetricHistory: Sendable {
  /// The sample times in Unix milliseconds, ascending.
  private var times: [Int64] = []
  /// One value per sample time, or NaN where the series was absent.
  private var series: [String: [Double]] = [:]

  /// Adds a sample. If the clock has gone backwards, the history is cleared.
  mutating func add(_ values: [String: Double], at time: Int64) {
    if let last = times.last, last >= time { self = MetricHistory() }
    for name in values.keys where series[name] == nil && series.count < EtcdLimits.recentSeries {
      series[name] = times.map { _ in .nan }
    }
    times.append(time)
    for index in series.values.indices {
      series.values[index].append(values[series[index].key] ?? .nan)
    }
    guard times.count > EtcdLimits.recentSamples else { return }
    times.removeFirst()
    for index in series.values.indices { series.values[index].removeFirst() }
    series = series.filter { !$0.value.allSatisfy(\.isNaN) }
  }

  /// Returns the samples after `time` as JSON:
  /// `{"latest":…,"times":[…],"series":{NAME:[…],…},"current":{NAME:…,…},"problems":[…]}`.
  ///
  /// `latest` is the time of the newest sample. A constant series is encoded as a single value instead of an array.
  /// - Parameter current: values without a history.
  func text(after time: Int64, current: [String: Double], problems: [Problem]) -> String {
    let first = times.firstIndex { $0 > time } ?? times.count
    let columns = series.sorted { $0.key < $1.key }.map { name, values in
      JSONText.quoted(name) + ":" + Self.text(values[first...])
    }
    let latest = current.sorted { $0.key < $1.key }.map {
      JSONText.quoted($0.key) + ":" + Self.text($0.value)
    }
    let shown = times[first...].map { String($0) }.joined(separator: ",")
    return "{\"latest\":\(times.last ?? 0),\"times\":[\(shown)],\"series\":{"
      + columns.joined(separator: ",") + "},\"current\":{\(latest.joined(separator: ","))},"
      + "\"problems\":[\(problems.map(\.json).joined(separator: ","))]}"
  }

  private static func text(_ values: ArraySlice<Double>) -> String {
    if let first = values.first, values.allSatisfy({ $0 == first }) { return text(first) }
    return "[" + values.map { text($0) }.joined(separator: ",") + "]"
  }

  private static func text(_ value: Double) -> String {
    if !value.isFinite { return "null" }
    return value == value.rounded() && abs(value) < 9e15 ? String(Int64(value)) : String(value)
  }
}
