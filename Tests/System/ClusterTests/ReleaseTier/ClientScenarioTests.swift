import Foundation
import KeelsonClient
import KeelsonProcessHarness
import KeelsonTestSupport
import Synchronization
import Testing

/// Programs that use the Swift library while members fail: readers, writers, watchers and holders of one lock.
///
/// In the long level each fault happens to every member in turn, and lasts longer than the timeout of a call.
@Suite("Swift clients during member failures", .release, .serialized)
struct ClientScenarioTests {
  private enum Fault: CaseIterable {
    case stop, kill, cut
  }

  @Test(
    "calls finish in time, 99% succeed, watches miss nothing, and a lost lock is always reported",
    .timeLimit(.minutes(15)))
  func scenario() async throws {
    let seconds = TestSettings.size(2.5, long: 12)
    let network = Network.isAvailable ? try Network(count: 3) : nil
    let cluster = try TestCluster(network: network)
    try await cluster.bootstrap()
    let record = ScenarioRecord()
    let endpoints = cluster.nodes.map { "http://\($0.host):\($0.clientPort)" }
    let clients = try (0..<6).map { number in
      // Each client starts at a different member.
      var configuration = Configuration(
        endpoints: (0..<3).map { endpoints[($0 + number) % 3] })
      configuration.requestTimeout = ScenarioRecord.timeout
      return try StoreClient(configuration)
    }
    let first = try await clients[0].put("begin", "").header.revision
    let watches = clients.prefix(2).map { client in
      Task { try await record.watch(client, from: first) }
    }
    let load = clients.enumerated().map { number, client in
      Task {
        await withTaskGroup(of: Void.self) { group in
          group.addTask { await record.read(client) }
          group.addTask { await record.write(client, number) }
          if number < 3 { group.addTask { await record.hold(client) } }
        }
      }
    }
    let faults = Fault.allCases.filter { $0 != .cut || network != nil }
    let plan: [(Fault, Int)] = TestSettings.size(
      Array(zip(faults, 0..<3)), long: faults.flatMap { fault in (0..<3).map { (fault, $0) } })
    defer { for task in load { task.cancel() } }
    try await record.waitForProgress()
    for (fault, place) in plan {
      let node = cluster.nodes[place]
      switch fault {
      case .stop: try await node.pause()
      case .kill: node.process?.kill()
      case .cut: try network?.cut(place)
      }
      try await Task.sleep(for: .seconds(seconds))
      switch fault {
      case .stop: node.process?.signal(SIGCONT)
      case .kill: try cluster.start(node)
      case .cut: try network?.mend(place)
      }
      _ = try await cluster.leader()
      try await record.waitForProgress()
    }
    for task in load { task.cancel() }
    for task in load { await task.value }
    try await clients[0].put("end", "", timeout: .after(.seconds(30)))
    for watch in watches { try await record.check(watch.value) }
    for client in clients { await client.shutdown() }
    record.check()
  }
}

/// Records the operations and observations of the scenario's clients.
private final class ScenarioRecord: Sendable {
  private struct State {
    var calls = 0
    var failures: [KeelsonError] = []
    /// The failures that the client promises to retry.
    var unretried: [KeelsonError] = []
    var longest = Duration.zero
    var written: Set<Revision> = []
    var turns = 0
    /// The acquisitions that hold the lock and have not been notified of its loss.
    var untold: Set<Int> = []
    /// For each such acquisition, the time since which another client holds the lock too.
    var besides: [Int: ContinuousClock.Instant] = [:]
    /// How long each holder overlapped with another before it was notified.
    var overlaps: [Duration] = []
  }

  static let timeout = Duration.seconds(5)
  /// The longest delay with which a busy machine may run a due task.
  private static let slack = Duration.seconds(5)

  private let state = Mutex(State())

  private func call(isWrite: Bool, _ body: () async throws(KeelsonError) -> Revision?) async {
    let begin = ContinuousClock.now
    let outcome: Result<Revision?, KeelsonError>
    do throws(KeelsonError) {
      outcome = .success(try await body())
    } catch {
      outcome = .failure(error)
    }
    let time = ContinuousClock.now - begin
    if Task.isCancelled { return }
    state.withLock { state in
      state.calls += 1
      state.longest = max(state.longest, time)
      switch outcome {
      case .success(let revision): if let revision { state.written.insert(revision) }
      case .failure(let error):
        state.failures.append(error)
        let hasTimedOut = error.code == .deadlineExceeded || time >= Self.timeout
        if !hasTimedOut, !(isWrite && error.outcome == .unknown) { state.unretried.append(error) }
      }
    }
  }

  /// Waits for 1,000 more calls, and until the lock has been taken once more. A fault fails the few calls that are in flight, so
  /// the share of failures does not depend on the speed of the machine.
  func waitForProgress() async throws {
    let (calls, turns) = state.withLock { ($0.calls, $0.turns) }
    try await waitUntil("calls to go on and the lock to change hands", seconds: 120) {
      state.withLock { $0.calls >= calls + 1_000 && $0.turns > turns }
    }
  }

  func read(_ client: StoreClient) async {
    while !Task.isCancelled {
      await call(isWrite: false) { () async throws(KeelsonError) in
        _ = try await client.get("k0")
        return nil
      }
      try? await Task.sleep(for: .milliseconds(10))
    }
  }

  func write(_ client: StoreClient, _ number: Int) async {
    while !Task.isCancelled {
      await call(isWrite: true) { () async throws(KeelsonError) in
        try await client.put("k\(number)", "v").header.revision
      }
      try? await Task.sleep(for: .milliseconds(10))
    }
  }

  /// Repeatedly acquires the lock and holds it briefly.
  func hold(_ client: StoreClient) async {
    while !Task.isCancelled {
      do {
        try await client.withLock("lock", seconds: 3) { lock in
          let turn = self.enter()
          defer { self.leave(turn) }
          await withTaskCancellationHandler {
            try? await Task.sleep(for: .milliseconds(700))
          } onCancel: {
            self.leave(turn)
          }
        }
      } catch {
        try? await Task.sleep(for: .milliseconds(50))
      }
    }
  }

  private func enter() -> Int {
    state.withLock { state in
      // A previous holder that has not been notified yet must be notified at once.
      for turn in state.untold where state.besides[turn] == nil { state.besides[turn] = .now }
      state.turns += 1
      state.untold.insert(state.turns)
      return state.turns
    }
  }

  /// Records that a holder was notified of the loss of the lock, or released it.
  private func leave(_ turn: Int) {
    state.withLock { state in
      guard state.untold.remove(turn) != nil,
        let other = state.besides.removeValue(forKey: turn)
      else { return }
      state.overlaps.append(ContinuousClock.now - other)
    }
  }

  /// Watches all keys until the end of the scenario, and returns the revisions in order.
  func watch(_ client: StoreClient, from first: Revision) async throws -> [Revision] {
    var revisions: [Revision] = []
    for try await response in client.watch(.all, from: first) {
      revisions += response.events.map(\.record.modRevision)
      if response.events.contains(where: { $0.record.keyText == "end" }) { break }
    }
    return revisions
  }

  func check(_ seen: [Revision]) {
    #expect(seen == seen.sorted(), "a watch went back")
    let missing = state.withLock { $0.written }.subtracting(seen)
    #expect(missing.isEmpty, "a watch missed \(missing.count) writes")
  }

  func check() {
    let state = state.withLock { $0 }
    print(
      "\(state.calls) calls, \(state.failures.count) failed, the longest took \(state.longest);"
        + " \(state.turns) turns under the lock")
    #expect(state.written.count > 100)
    #expect(state.failures.count * 100 <= state.calls, "\(state.failures)")
    #expect(
      state.failures.allSatisfy { $0.code == .unavailable || $0.code == .deadlineExceeded },
      "\(state.failures)")
    #expect(state.unretried.isEmpty)
    #expect(state.longest <= Self.timeout + Self.slack)
    // A task that is due may run late on a busy machine.
    #expect(state.overlaps.allSatisfy { $0 < .milliseconds(500) }, "\(state.overlaps)")
  }
}
