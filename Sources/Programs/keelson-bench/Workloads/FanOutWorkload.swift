internal import HTTPTransport
internal import NIOCore
internal import Primitives

/// Measures the fan-out of one put to 1,000 watchers.
struct FanOutWorkload: Workload {
  let id = "watch"

  private static let watchers = 1_000

  func run(_ bench: Bench) async throws {
    let puts = bench.isQuick ? 20 : 300
    let keys = KeySpace("watched", count: 100, valueBytes: 1_024)
    let results = try await bench.withServers { servers in
      var results: [Result] = []
      for server in servers {
        results.append(
          try await Self.deliver(
            server, keys, to: Self.watchers, on: server.connect(10), bench.loop
          ) { $0 < puts })
      }
      return results
    }
    var section = Report.Section(
      title: "Watch fan-out",
      text: """
        \(Self.watchers) clients watch the same prefix, on 10 connections with 100 streams each. A \
        key of 1 KiB below this prefix is put \(puts) times, at least 20 ms apart. Each put waits \
        until all clients have received the previous event. The time is measured from sending the \
        put to the arrival of the event at each client. Ten more puts at the beginning are not \
        counted.
        """,
      columns: [
        "", "p50 ms", "p99 ms", "p99.9 ms", "server CPU µs per event",
        "load generator's CPU µs per event",
      ])
    let events = Double(puts * Self.watchers)
    for (program, result) in zip(bench.programs, results) {
      section.rows.append(
        [program.name]
          + [0.5, 0.99, 0.999].map { (result.latencies.quantile($0) / 1e3).rounded(to: 2) }
          + [result.serverSeconds, result.ownSeconds].map { ($0 / events * 1e6).rounded(to: 2) })
    }
    bench.log("watch: \(section.rows)")
    bench.report.add(section)
    guard results.count == 2 else { return }
    bench.report.note(
      "watch-latency", ours: results[0].latencies.quantile(0.99) / 1e3,
      theirs: results[1].latencies.quantile(0.99) / 1e3, unit: "ms")
    bench.report.note(
      "watch-cpu", ours: results[0].serverSeconds / events * 1e6,
      theirs: results[1].serverSeconds / events * 1e6, unit: "µs")
  }

  /// The event delivery latencies of one server. Confined to the event loop.
  private final class Deliveries: @unchecked Sendable {
    var sentAt = NIODeadline.now()
    var latencies = Histogram()
    var isCounting = false

    func arrived(_ events: Int) {
      guard isCounting else { return }
      let latency = (NIODeadline.now() - sentAt).nanoseconds
      for _ in 0..<events { latencies.add(latency) }
    }
  }

  /// The latencies and CPU times of a series of puts.
  struct Result: Sendable {
    /// The latencies from sending each put to its event's arrival at each watch.
    var latencies = Histogram()
    var serverSeconds = 0.0
    var ownSeconds = 0.0
  }

  /// Puts keys sequentially, each after all watches have received the previous event.
  /// - Parameter connections: the watches' connections on `loop`, which are closed afterwards.
  /// - Parameter shouldContinue: returns whether to send the put with this number. Numbers start at -10, and negative ones
  ///   are warm-up. It is called when all watches are established and caught up.
  static func deliver(
    _ server: RunningServer, _ keys: KeySpace, to watchers: Int,
    on connections: [ClientConnection], _ loop: any EventLoop, while shouldContinue: (Int) -> Bool
  ) async throws -> Result {
    let deliveries = Deliveries()
    let watchGroup = try await WatchGroup.start(
      connections, of: server.name, prefix: keys.prefix, count: watchers
    ) { deliveries.arrived($0) }
    let writer = try await server.connect(on: loop)
    var begin = (server: 0.0, own: 0.0)
    for number in -10..<Int.max {
      guard shouldContinue(number) else { break }
      if number == 0 {
        begin = (try server.cpuSeconds(), ProcessClock.own.seconds ?? 0)
      }
      let request = Requests.put(keys.key(abs(number) % keys.count), keys.value)
      try await loop.submit {
        deliveries.isCounting = number >= 0
        deliveries.sentAt = .now()
      }.get()
      _ = try await writer.unary(Methods.put, message: request)
      try await watchGroup.wait(events: (number + 11) * watchers)
      try await Task.sleep(for: .milliseconds(20))
    }
    let end = (try server.cpuSeconds(), ProcessClock.own.seconds ?? 0)
    await writer.close()
    await watchGroup.end()
    return Result(
      latencies: try await loop.submit { deliveries.latencies }.get(),
      serverSeconds: end.0 - begin.server, ownSeconds: end.1 - begin.own)
  }
}
