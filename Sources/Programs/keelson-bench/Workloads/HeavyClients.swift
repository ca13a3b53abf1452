internal import HTTPTransport
internal import NIOCore
internal import Primitives

/// Clients that overload one member with all kinds of heavy requests at once.
struct HeavyClients: Sendable {
  let server: RunningServer
  let connector: KubernetesConnector
  let loop: any EventLoop
  /// The data that the member holds.
  let keys: KeySpace
  let counts = HeavyRequestCounts()

  /// The request timeout, in seconds.
  static let timeout: Int64 = 60
  /// How long a stalling client keeps its connections open.
  static let idleTime = Duration.seconds(10)
  /// The keys that are repeatedly created and deleted.
  private static let changing = KeySpace("changing", count: 20_000, valueBytes: 1_024)
  private static let watched = KeySpace("watched", count: 1, valueBytes: 100)
  private static let long = KeySpace("long", count: 20, valueBytes: 1_500_000)
  private static let tooLong = KeySpace("long", count: 1, valueBytes: 1_600_000)
  private static let open = KeySpace("open", count: 1, valueBytes: 1_400_000)
  private static let packed = KeySpace("packed", count: 128, valueBytes: 10_240)

  /// Makes requests of all kinds until the task is cancelled.
  func run() async {
    await withTaskGroup(of: Void.self) { tasks in
      for request in HeavyRequest.allCases {
        tasks.addTask {
          var round = 0
          while !Task.isCancelled {
            do { try await act(request, round) } catch {
              if !Task.isCancelled { counts.note(request, refused: Self.reason(error)) }
            }
            round += 1
            try? await Task.sleep(for: .milliseconds(100))
          }
        }
      }
    }
  }

  private static func reason(_ error: any Error) -> String {
    switch error {
    case let status as CallStatus: "\(status.code)"
    case is TransportError: "no connection"
    default: "\(error)"
    }
  }

  private func act(_ request: HeavyRequest, _ round: Int) async throws {
    switch request {
    case .list: try await beNeighbour(.list, request)
    case .unreadList: try await beNeighbour(.silent, request)
    case .connection: try await beNeighbour(.connect, request)
    case .compaction: try await beNeighbour(.compact, request)
    case .watch: try await watch()
    case .unreadWatch:
      try await hold(request, Methods.watch, Requests.watch([0], end: [0]), on: 50, streams: 2)
    case .openPut:
      try await hold(
        request, Methods.put, Self.open.putTemplate, on: 10, streams: 50, readsResponses: true)
    case .transaction:
      let puts = (0..<Self.packed.count).map {
        Requests.put(Self.packed.key($0), Self.packed.value)
      }
      try await repeating(request, Methods.transaction, [Requests.transaction(of: puts)], count: 20)
    case .creation, .deletion: try await change(request)
    case .lease: try await grant()
    case .put:
      let puts = (0..<Self.long.count).map { Requests.put(Self.long.key($0), Self.long.value) }
      try await repeating(request, Methods.put, puts, count: puts.count)
    case .longPut: try await repeating(request, Methods.put, [Self.tooLong.putTemplate], count: 4)
    case .snapshot: try await readSnapshots()
    case .longHeader:
      let token = String(repeating: "t", count: 40_000 + round % 100)
      try await repeating(
        request, Methods.range, [Requests.range(keys.key(0))], count: 100,
        headers: [("token", ByteString(token))])
    default: try await actOnObjects(request, round)
    }
  }

  // MARK: The etcd API

  private func beNeighbour(
    _ neighbour: NeighboursWorkload.Neighbour, _ request: HeavyRequest
  ) async throws {
    let amounts = NeighboursWorkload.Amounts(keys: keys.count, leased: 0, connections: 3_000)
    let connection = try await server.connect()
    do {
      try await NeighboursWorkload.act(
        neighbour, on: connection, to: server, in: loop, keys, 0, amounts)
      await connection.close()
      counts.recordResponse(request)
    } catch {
      await connection.close()
      throw error
    }
  }

  /// Makes one call, and records the outcome.
  @discardableResult
  private func call(
    _ request: HeavyRequest, _ connection: ClientConnection, _ method: String, _ message: Bytes,
    headers: Headers = []
  ) async -> Bytes? {
    do throws(CallStatus) {
      let response = try await connection.unary(
        method, headers: headers, message: message,
        deadline: .now() + .seconds(Self.timeout))
      counts.recordResponse(request)
      return response
    } catch {
      if !Task.isCancelled { counts.note(request, refused: "\(error.code)") }
      return nil
    }
  }

  /// Runs `body` `count` times, eight at a time on four connections.
  private func each(
    _ count: Int, _ body: @escaping @Sendable (Int, ClientConnection) async -> Void
  ) async throws {
    let connections = try await server.connect(4)
    await withTaskGroup(of: Void.self) { tasks in
      for client in 0..<8 {
        tasks.addTask {
          for number in stride(from: client, to: count, by: 8) where !Task.isCancelled {
            await body(number, connections[client % connections.count])
          }
        }
      }
    }
    for connection in connections { await connection.close() }
  }

  private func repeating(
    _ request: HeavyRequest, _ method: String, _ messages: [Bytes], count: Int,
    headers: Headers = []
  ) async throws {
    try await each(count) { number, connection in
      await call(request, connection, method, messages[number % messages.count], headers: headers)
    }
  }

  /// Starts calls and leaves them unfinished.
  private func hold(
    _ request: HeavyRequest, _ method: String, _ message: Bytes, on connectionCount: Int,
    streams: Int, readsResponses: Bool = false
  ) async throws {
    let connections = try await server.connect(connectionCount)
    var calls: [ClientCallbackStream] = []
    for connection in connections {
      if !readsResponses { connection.stopReading() }
      for _ in 0..<streams {
        let call = connection.openStream(method) { _ in
        } onEnd: { status in
          if status.code == .cancelled {
            counts.recordResponse(request)
          } else {
            counts.note(request, refused: "\(status.code)")
          }
        }
        call.send(message)
        calls.append(call)
      }
    }
    try? await Task.sleep(for: Self.idleTime)
    for call in calls { call.cancel() }
    for connection in connections { await connection.close() }
  }

  private func watch() async throws {
    let count = 5_000
    let key = Self.watched
    let watchGroup = try await WatchGroup.start(server, prefix: key.prefix, count: count, on: 10)
    do {
      _ = try await server.call(Methods.put, key.putTemplate)
      try await watchGroup.wait(events: count)
      await watchGroup.end()
      counts.recordResponse(.watch)
    } catch {
      await watchGroup.end()
      throw error
    }
  }

  /// Creates many keys, or deletes them.
  private func change(_ request: HeavyRequest) async throws {
    let keys = Self.changing
    if request == .creation {
      let puts = (0..<keys.count / 100).map { part in
        Requests.transaction(
          of: (part * 100..<part * 100 + 100).map { Requests.put(keys.key($0), keys.value) })
      }
      return try await repeating(request, Methods.transaction, puts, count: puts.count)
    }
    try await Task.sleep(for: .seconds(1))
    try await repeating(
      request, Methods.deleteRange, [Requests.deleteRange(keys.prefix, end: keys.end)], count: 1)
  }

  private func grant() async throws {
    try await each(2_000) { _, connection in
      let response = await call(
        .lease, connection, Methods.leaseGrant, Requests.leaseGrant(seconds: 600))
      // LeaseRevoke and LeaseKeepAlive requests have the same encoding.
      if let lease = response.flatMap({ Responses.number(2, $0) }) {
        await call(.lease, connection, Methods.leaseRevoke, Requests.leaseKeepAlive(lease))
      }
    }
  }

  /// Reads more snapshots concurrently than a member allows.
  private func readSnapshots() async throws {
    try await each(6) { _, connection in
      do throws(CallStatus) {
        let stream = try await connection.openStream(Methods.snapshot)
        try await stream.send([])
        stream.halfClose()
        for _ in 0..<1_000 where !Task.isCancelled {
          guard try await stream.receive() != nil else { break }
          try? await Task.sleep(for: .milliseconds(10))
        }
        stream.cancel()
        counts.recordResponse(.snapshot)
      } catch { counts.note(.snapshot, refused: "\(error.code)") }
    }
  }
}
