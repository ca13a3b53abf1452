internal import HTTPTransport
internal import NIOCore
internal import NIOPosix
internal import Primitives
internal import Synchronization

/// Measures the cost of an event with very many watches on one key, and the latency of other clients meanwhile.
extension GrowthWorkload {
  func measureFanOut(_ bench: Bench) async {
    let puts = bench.isQuick ? 20 : 30
    var section = Report.Section(
      title: "One key with very many watches",
      text: """
        All watches are on the same key. Each has its own stream, on one of ten connections. The \
        key, with a value of 100 bytes, is put \(puts) times, always 20 ms after all watches have \
        got the last event. Meanwhile a second client puts another key, which only its own watch \
        matches. A third client makes serializable gets, which wait only for the server's event \
        loop. All times are from sending the request to the arrival of the event or response.
        """,
      columns: [
        "watches", "server", "CPU µs per event", "event p50 ms", "last event ms",
        "event for one watch p50 ms", "longest ms", "get p50 ms", "longest ms",
      ])
    for count in Subject.watches.counts.map({ bench.isQuick ? $0 / 100 : $0 }) {
      for program in bench.programs {
        await add(["\(count)"], program, to: &section, bench) { server in
          try await tell(bench, server, watches: count, puts: puts)
        }
      }
    }
    bench.report.add(section)
  }

  /// A separate thread for the other clients, so that the watches' events do not delay their responses. It is never
  /// shut down, because a connection uses it once more when it is released.
  private static let bystanders = MultiThreadedEventLoopGroup(numberOfThreads: 1)

  /// Signals to the bystander clients when to start and stop.
  private final class Progress: Sendable {
    /// Whether all watches are established. The cost of creating and cancelling them is not measured.
    let hasBegun = Atomic<Bool>(false)
    let isFinished = Atomic<Bool>(false)

    func waitForBegin() async throws {
      while !hasBegun.load(ordering: .relaxed), !isFinished.load(ordering: .relaxed) {
        try await Task.sleep(for: .milliseconds(5))
      }
    }
  }

  /// Measures the fan-out of puts to many watches, and returns the result cells of a table row.
  private func tell(
    _ bench: Bench, _ server: RunningServer, watches: Int, puts: Int
  ) async throws -> [String] {
    let keys = KeySpace("growth", count: 1, valueBytes: 100)
    let others = KeySpace("others", count: 1, valueBytes: 100)
    let loop = Self.bystanders.next()
    let progress = Progress()
    let client = SteadyClient { !progress.isFinished.load(ordering: .relaxed) }
    let reader = try await server.connect(on: loop)
    let watcher = try await server.connect(on: loop)
    let gets = Task {
      try await progress.waitForBegin()
      return await client.run { _ in
        let get = Requests.range(keys.key(0), isSerializable: true)
        _ = try await reader.unary(Methods.range, message: get)
      }
    }
    let events = Task {
      try await progress.waitForBegin()
      return try await FanOutWorkload.deliver(
        server, others, to: 1, on: [watcher], loop
      ) { _ in client.shouldContinue() }
    }
    let told: Result<FanOutWorkload.Result, any Error>
    do {
      told = .success(
        try await FanOutWorkload.deliver(
          server, keys, to: watches, on: server.connect(10), bench.loop
        ) { number in
          progress.hasBegun.store(true, ordering: .relaxed)
          if number == puts { progress.isFinished.store(true, ordering: .relaxed) }
          return number < puts
        })
    } catch { told = .failure(error) }
    progress.isFinished.store(true, ordering: .relaxed)
    let (responses, single) = (try await gets.value, try await events.value.latencies)
    await reader.close()
    let all = try told.get()
    func milliseconds(_ waits: Histogram, _ share: Double) -> String {
      (waits.quantile(share) / 1e3).rounded(to: 2)
    }
    return [
      (all.serverSeconds / Double(puts * watches) * 1e6).rounded(to: 2),
      milliseconds(all.latencies, 0.5), milliseconds(all.latencies, 1),
      milliseconds(single, 0.5), milliseconds(single, 1),
      milliseconds(responses.waits, 0.5), milliseconds(responses.waits, 1),
    ]
  }
}
