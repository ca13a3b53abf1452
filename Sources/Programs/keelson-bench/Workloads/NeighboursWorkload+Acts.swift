internal import HTTPTransport
internal import NIOCore
internal import Primitives

/// The large requests, and the data that they need.
extension NeighboursWorkload {
  /// The timeout of a large request.
  private static let longest = TimeAmount.minutes(3)

  static func act(
    _ neighbour: Neighbour, on connection: ClientConnection, to server: RunningServer,
    in group: any EventLoopGroup, _ keys: KeySpace, _ lease: Int64, _ amounts: Amounts
  ) async throws {
    let end = NIODeadline.now() + longest
    switch neighbour {
    case .quiet: break
    case .list:
      for first in stride(from: 0, to: keys.count, by: 100_000) {
        _ = try await connection.unary(
          Methods.range, message: Requests.range(keys.key(first), end: keys.end, limit: 100_000),
          deadline: end)
      }
    case .silent: try await neverRead(server, group, keys)
    case .snapshot:
      let stream = try await connection.openStream(Methods.snapshot, deadline: end)
      try await stream.send([])
      stream.halfClose()
      while try await stream.receive() != nil {}
    case .connect:
      var connections: [ClientConnection] = []
      for _ in 0..<amounts.connections {
        connections.append(try await ClientConnection.connect(to: server.endpoint, group: group))
      }
      for connection in connections { await connection.close() }
    case .delete:
      _ = try await connection.unary(
        Methods.deleteRange, message: Requests.deleteRange(keys.prefix, end: keys.end),
        deadline: end)
    case .compact:
      let revision = try await server.revision()
      _ = try await connection.unary(
        Methods.compact, message: Requests.compact(revision), deadline: end)
    case .revoke:
      // LeaseRevoke and LeaseKeepAlive requests have the same encoding.
      _ = try await connection.unary(
        Methods.leaseRevoke, message: Requests.leaseKeepAlive(lease), deadline: end)
    }
  }

  /// Requests large ranges on many connections, and reads nothing for two seconds.
  private static func neverRead(
    _ server: RunningServer, _ group: any EventLoopGroup, _ keys: KeySpace
  ) async throws {
    var connections: [ClientConnection] = []
    var streams: [ClientStream] = []
    let request = Requests.range(keys.prefix, end: keys.end, limit: 20_000)
    for _ in 0..<50 {
      let connection = try await ClientConnection.connect(to: server.endpoint, group: group)
      connections.append(connection)
      connection.stopReading()
      for _ in 0..<10 {
        let stream = try await connection.openStream(Methods.range)
        try await stream.send(request)
        stream.halfClose()
        streams.append(stream)
      }
    }
    try await Task.sleep(for: .seconds(2))
    for stream in streams { stream.cancel() }
    for connection in connections { await connection.close() }
  }

  /// Puts all keys of a key space, in batches.
  static func fill(_ bench: Bench, _ server: RunningServer, _ keys: KeySpace) async throws {
    try await put(bench, server, BatchTraffic(keys), count: keys.count)
  }

  /// Grants a lease and attaches `count` keys to it.
  static func lease(
    _ bench: Bench, _ server: RunningServer, _ count: Int
  ) async throws -> Int64 {
    let response = try await server.call(Methods.leaseGrant, Requests.leaseGrant(seconds: 36_000))
    guard let lease = Responses.number(2, response) else { throw BenchError("no lease is granted") }
    // Batch the puts, because etcd iterates over all keys of the lease before each single put.
    let keys = KeySpace("leased", count: count, valueBytes: 10)
    try await put(bench, server, BatchTraffic(keys, lease: lease), count: count)
    return lease
  }

  private static func put(
    _ bench: Bench, _ server: RunningServer, _ traffic: BatchTraffic, count: Int
  ) async throws {
    let connections = try await server.connect(8)
    let run = LoadRun(connections: connections, loop: bench.loop, clients: 64, traffic: traffic)
    try await run.start(requests: count / BatchTraffic.keysAtOnce)
    try await run.drain(seconds: 300)
    for connection in connections { await connection.close() }
  }
}

/// Gets of one key, whose value changes meanwhile.
final class GetOneTraffic: Traffic {
  private let message: Bytes
  let writes = 0

  init(_ message: Bytes) { self.message = message }

  func request(_ client: Int) -> (method: String, message: Bytes) { (Methods.range, message) }

  func isCorrect(_ response: Bytes, _ client: Int) -> Bool { Responses.number(4, response) == 1 }
}

/// Puts of new keys, many in one transaction.
private final class BatchTraffic: Traffic {
  static let keysAtOnce = 100

  private let lease: Int64
  private let keys: KeySpace
  private var next = 0
  private(set) var writes = 0

  /// Creates puts that attach their keys to `lease`, unless it is 0.
  init(_ keys: KeySpace, lease: Int64 = 0) { (self.keys, self.lease) = (keys, lease) }

  func request(_ client: Int) -> (method: String, message: Bytes) {
    defer { next += Self.keysAtOnce }
    let puts = (next..<next + Self.keysAtOnce).map {
      Requests.put(keys.key($0), keys.value, lease: lease)
    }
    return (Methods.transaction, Requests.transaction(of: puts))
  }

  func isCorrect(_ response: Bytes, _ client: Int) -> Bool {
    writes += 1
    return Responses.revision(response) != nil
  }
}
