internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import NIOCore

/// Delays the syncs of one member of three, and measures what the clients of that member and of another one notice.
struct SlowDiskWorkload: Workload {
  let id = "slow-disk"

  /// The puts, and the gets, that each client sends in a second.
  private static let perSecond = 50
  private static let timeoutSeconds: Int64 = 5

  private struct Fault {
    var isAtLeader: Bool
    /// The delay of each sync; nil if syncs never end.
    var milliseconds: Int?

    var title: String {
      (isAtLeader ? "leader, " : "follower, ") + (milliseconds.map { "\($0) ms" } ?? "hangs")
    }
  }

  /// The latencies of one kind of request at one member.
  private struct Outcome: Sendable {
    var latencies = Histogram()
    var failures = 0

    var cells: [String] {
      [0.5, 0.99].map { (latencies.quantile($0) / 1_000).brief } + ["\(failures)"]
    }
  }

  func run(_ bench: Bench) async throws {
    let seconds = bench.isQuick ? 2 : 20
    var table = Table(
      title: "One slow disk",
      text: """
        Every sync of one member of three is delayed, or never ends. strace adds the delay, and \
        also slows that member's other system calls. One client uses the member with the slow \
        disk, and another one a healthy follower. For \(seconds) s, each sends \(Self.perSecond) \
        puts of 1 KiB and \(Self.perSecond) linearizable gets a second, in an open loop. Clients \
        neither repeat a request nor change their member. Each disk gets a new cluster.
        A request fails with an error, or after \(Self.timeoutSeconds) s. It then counts as \
        slower than all others, and a percentile that falls on it is shown as a dash.
        """,
      columns: [
        "slow disk", "client at", "server", "put: p50 ms", "p99 ms", "failed", "get: p50 ms",
        "p99 ms", "failed",
      ])
    let delays: [Int?] = [300, 3_000, nil]
    let faults = [true, false].flatMap { isAtLeader in
      delays.map { Fault(isAtLeader: isAtLeader, milliseconds: $0) }
    }

    for fault in [nil] + faults {
      guard bench.hasTime else { throw BenchError("out of time") }
      var results: [[[String]]] = []
      for program in bench.programs {
        let cells = try await bench.withClusters([program]) { clusters in
          try await measure(fault, in: clusters[0], seconds: seconds, bench)
        }
        bench.log("slow disk: \(fault?.title ?? "none"), \(program.name): \(cells)")
        results.append(cells)
      }

      let places = fault == nil ? ["the leader", "a follower"] : ["that member", "another"]
      for (index, place) in places.enumerated() {
        for (program, cells) in zip(bench.programs, results) {
          table.rows.append([fault?.title ?? "none", place, program.name] + cells[index])
        }
      }
    }
    bench.report.add(table)
  }

  /// Returns the cells of the client at the slow member, or at the leader if there is none, and of the other client.
  private func measure(
    _ fault: Fault?, in cluster: RunningCluster, seconds: Int, _ bench: Bench
  ) async throws -> [[String]] {
    let keys = KeySpace("slow-disk", count: 100, valueBytes: 1_024)
    try await bench.fill(cluster, keys)
    let leader = cluster.members[try await cluster.leader()]
    let followers = cluster.members.filter { $0 !== leader }
    let slow = fault?.isAtLeader == false ? followers[0] : leader

    func load() async throws -> [[String]] {
      async let near = Self.client(at: slow, keys, seconds: seconds)
      async let far = Self.client(at: followers[1], keys, seconds: seconds)
      return try await [near, far]
    }
    guard let fault else { return try await load() }
    // A disk that hangs only has to outlast the measurement.
    return try await SyncDelay.during(
      milliseconds: fault.milliseconds ?? 600_000, of: slow, log: bench.folder + "/strace", load)
  }

  /// Sends puts and gets to one member, and returns their cells.
  private static func client(
    at member: RunningServer, _ keys: KeySpace, seconds: Int
  ) async throws -> [String] {
    async let puts = send(Methods.put, to: member, seconds: seconds) { number in
      Requests.put(keys.key(number % keys.count), keys.value)
    }
    async let gets = send(Methods.range, to: member, seconds: seconds) { number in
      Requests.range(keys.key(number % keys.count))
    }
    return try await puts.cells + gets.cells
  }

  /// Sends requests at a fixed rate. Unlike a `LoadRun`, it goes on after a failure.
  private static func send(
    _ method: String, to member: RunningServer, seconds: Int, _ request: @Sendable (Int) -> Bytes
  ) async throws -> Outcome {
    var connection = try await member.connect()
    let start = NIODeadline.now()

    return try await withThrowingTaskGroup(of: TimeAmount?.self) { group in
      for number in 0..<seconds * perSecond {
        let due = start + .microseconds(Int64(number * 1_000_000 / perSecond))
        try await Task.sleep(for: .nanoseconds(max(0, (due - .now()).nanoseconds)))
        if !connection.isOpen, let new = try? await member.connect() {
          connection = new
        }
        let message = request(number)
        group.addTask { [connection] in
          let response = try? await connection.unary(
            method, message: message, deadline: due + .seconds(timeoutSeconds))
          return response.flatMap(Responses.revision) == nil ? nil : .now() - due
        }
      }

      var outcome = Outcome()
      for try await latency in group {
        if let latency {
          outcome.latencies.add(latency.nanoseconds)
        } else {
          outcome.latencies.addIncomplete(1)
          outcome.failures += 1
        }
      }
      return outcome
    }
  }
}
