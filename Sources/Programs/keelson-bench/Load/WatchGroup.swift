internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import Synchronization

/// Watches that count their events.
final class WatchGroup: @unchecked Sendable {
  private var connections: [ClientConnection] = []
  private var streams: [ClientCallbackStream] = []
  private let counters = Mutex((created: 0, events: 0, ended: 0))
  private let name: String

  private init(_ name: String) { self.name = name }

  /// Opens `count` watches on a prefix, each on its own stream, over connections that `end()` closes.
  static func start(
    _ connections: [ClientConnection], of name: String, prefix: Bytes, count: Int
  ) async throws -> WatchGroup {
    let watchGroup = WatchGroup(name)
    watchGroup.connections = connections
    let request = Requests.watch(prefix, end: KeyRange.prefix(prefix).end)
    for number in 0..<count {
      let stream = connections[number % connections.count].openStream(Methods.watch) {
        [weak watchGroup] message in
        let events = Responses.occurrences(of: 11, message)
        watchGroup?.counters.withLock { counters in
          if events == 0 { counters.created += 1 }
          counters.events += events
        }
      } onEnd: { [weak watchGroup] _ in
        watchGroup?.counters.withLock { $0.ended += 1 }
      }
      stream.send(request)
      watchGroup.streams.append(stream)
    }
    try await watchGroup.wait("watches") { $0.created >= count }
    return watchGroup
  }

  /// Waits until the watches have received exactly `events` events in total.
  func wait(events: Int) async throws {
    try await wait("events, \(events) expected,") { $0.events >= events }
    let seen = counters.withLock { $0.events }
    guard seen == events else { throw BenchError("\(name): \(seen) events, \(events) expected") }
  }

  private func wait(
    _ what: String, _ condition: ((created: Int, events: Int, ended: Int)) -> Bool
  ) async throws {
    let deadline = ProcessClock.now + 20 + Double(streams.count) / 1_000
    while true {
      let now = counters.withLock { $0 }
      if condition(now) { return }
      guard now.ended == 0 else { throw BenchError("\(name) has ended \(now.ended) watches") }
      guard ProcessClock.now < deadline else {
        throw BenchError("\(name): \(what) do not come: \(now)")
      }
      try await Task.sleep(for: .milliseconds(2))
    }
  }

  /// Cancels all watches, and closes their connections.
  func end() async {
    for stream in streams { stream.cancel() }
    for connection in connections { await connection.close() }
  }
}
