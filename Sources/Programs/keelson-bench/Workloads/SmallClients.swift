internal import HTTPTransport
internal import NIOCore
internal import Primitives
internal import Synchronization

/// Clients with small reads and writes on both APIs, which must be served under any load.
struct SmallClients: Sendable {
  let endpoint: Endpoint
  let connector: KubernetesConnector
  let loop: any EventLoop
  let client: SteadyClient
  private let acknowledged = LastValues()

  /// The last acknowledged value of each key.
  private final class LastValues: Sendable {
    let byKey = Mutex<[Int: Bytes]>([:])
  }

  private static let keys = KeySpace("small", count: 100, valueBytes: 100)
  private static let map = KubernetesObjects.namespace + "/configmaps/small"
  /// The timeout of one attempt, in seconds.
  private static let timeout: Int64 = 5

  init(
    endpoint: Endpoint, connector: KubernetesConnector, loop: any EventLoop, client: SteadyClient
  ) {
    (self.endpoint, self.connector, self.loop, self.client) = (endpoint, connector, loop, client)
  }

  /// Creates the key and the ConfigMap that are read.
  func prepare() async throws {
    let connection = try await ClientConnection.connect(to: endpoint, group: loop)
    _ = try await connection.unary(Methods.put, message: Self.keys.putTemplate)
    await connection.close()
    let objects = try await connector.connect(on: loop)
    _ = try await objects.call(
      KubernetesObjects.creation(
        "v1", "ConfigMap", "small", in: KubernetesObjects.namespace + "/configmaps"))
    objects.close()
  }

  /// Runs all clients until they are stopped.
  func run() async -> [(title: String, finding: SteadyClient.Finding)] {
    async let gets = get()
    async let puts = put()
    async let objectGets = call { _ in KubernetesRequest("GET", Self.map) }
    async let patches = call { number in
      KubernetesRequest(
        "PATCH", Self.map, contentType: "application/merge-patch+json",
        body: #"{"data":{"a":"\#(number)"}}"#)
    }
    return await [
      ("get", gets), ("put", puts), ("Kubernetes API: get a ConfigMap", objectGets),
      ("change it", patches),
    ]
  }

  private func get() async -> SteadyClient.Finding {
    var connection: ClientConnection?
    return await client.run { _ in
      let response = try await call(&connection, Methods.range, Requests.range(Self.keys.key(0)))
      guard Responses.number(4, response) == 1 else { throw BenchError("a key is not there") }
    }
  }

  private func put() async -> SteadyClient.Finding {
    var connection: ClientConnection?
    return await client.run { number in
      let key = number % Self.keys.count
      let value = Bytes("value \(number).".utf8)
      // The key's value is unknown if this put fails.
      acknowledged.byKey.withLock { $0[key] = nil }
      _ = try await call(&connection, Methods.put, Requests.put(Self.keys.key(key), value))
      acknowledged.byKey.withLock { $0[key] = value }
    }
  }

  /// Makes a call, reconnecting after a failure.
  private func call(
    _ connection: inout ClientConnection?, _ method: String, _ message: Bytes
  ) async throws -> Bytes {
    let present: ClientConnection
    if let connection {
      present = connection
    } else {
      present = try await ClientConnection.connect(to: endpoint, group: loop)
    }
    connection = nil
    let response = try await present.unary(
      method, message: message, deadline: .now() + .seconds(Self.timeout))
    connection = present
    return response
  }

  /// Runs a client of the Kubernetes API, reconnecting after a failure.
  private func call(_ request: (Int) -> KubernetesRequest) async -> SteadyClient.Finding {
    var connection: KubernetesConnection?
    return await client.run { number in
      let present: KubernetesConnection
      if let connection {
        present = connection
      } else {
        present = try await connector.connect(on: loop)
      }
      connection = nil
      let end = loop.scheduleTask(in: .seconds(Self.timeout)) { present.close() }
      let response = try await present.call(request(number))
      end.cancel()
      guard response.status == 200 else {
        present.close()
        throw BenchError("the status is \(response.status)")
      }
      connection = present
    }
  }

  /// Checks that no acknowledged put was lost.
  func expectLastValues() async throws {
    let connection = try await ClientConnection.connect(to: endpoint, group: loop)
    for (key, value) in acknowledged.byKey.withLock({ $0 }) {
      let response = try await connection.unary(
        Methods.range, message: Requests.range(Self.keys.key(key)))
      guard Responses.contains(value, response) else {
        throw BenchError("an acknowledged put is lost")
      }
    }
    await connection.close()
  }
}
