internal import KeelsonPrimitives

/// A client that sends small requests sequentially, each 5 to 50 ms after the previous response. It retries failures,
/// as real clients do.
struct SteadyClient: Sendable {
  /// The latencies and failures that a client saw.
  struct Finding: Sendable {
    /// The latency of each request, including retries.
    var waits = Histogram()
    var failures = 0

    /// The highest latency in seconds; infinite if no request succeeded.
    var longest: Double { waits.count == 0 ? .infinity : waits.quantile(1) / 1e6 }
  }

  /// Seconds after which the client gives up a request and stops.
  private static let timeout = 30.0

  /// Returns whether to send another request.
  let shouldContinue: @Sendable () -> Bool

  /// Sends requests until stopped.
  /// - Parameter call: makes one attempt at the request with the given number, and throws unless the response is
  ///   correct.
  func run(_ call: (Int) async throws -> Void) async -> Finding {
    var finding = Finding()
    var order = KeyOrder()
    var number = 0
    while shouldContinue() {
      let begin = ProcessClock.now
      var attempts = 0
      while true {
        do {
          try await call(number)
          finding.waits.add(Int64((ProcessClock.now - begin) * 1e9))
          break
        } catch {
          attempts += 1
          finding.failures += 1
          if ProcessClock.now - begin > Self.timeout {
            finding.waits.addIncomplete(1)
            return finding
          }
          let backoff = Backoff(from: .milliseconds(25), to: .milliseconds(400))
          try? await Task.sleep(for: backoff.delay(attempts))
        }
      }
      number += 1
      try? await Task.sleep(for: .milliseconds(5 + order.next(below: 46)))
    }
    return finding
  }
}
