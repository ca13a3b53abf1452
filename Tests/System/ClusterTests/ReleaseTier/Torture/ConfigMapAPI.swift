import Foundation
import KeelsonHTTPTransport
import KeelsonPrimitives
import KeelsonProcessHarness
import Synchronization

/// The ConfigMaps of the namespace `default`, through the Kubernetes API of each machine.
final class ConfigMapAPI: Sendable {
  /// The fields of a ConfigMap, a list or a Status that the campaign uses.
  struct Object: Codable {
    struct Metadata: Codable {
      var name: String?
      var resourceVersion: String?
    }

    var metadata: Metadata
    var data: [String: String]?
    var items: [Object]?
    var code: Int?

    var revision: Revision { Revision(metadata.resourceVersion.flatMap { Int64($0) } ?? 0) }
  }

  struct Event: Decodable {
    var type: String
    var object: Object
  }

  /// A response whose status is not a success.
  struct StatusError: Error {
    var status: Int
    var body: String
  }

  /// The bearer token of an administrator.
  static let token = "torture"

  private let hosts: [String]
  private let timeoutSeconds: Double
  private let ports: [Int]
  private let serverTrust = Mutex<ServerTrust?>(nil)
  private let connections = HTTP1ConnectionPool(countMax: 16, idleSeconds: 30)

  init(hosts: [String], timeoutSeconds: Double = 4) {
    self.timeoutSeconds = timeoutSeconds
    self.hosts = hosts
    ports = hosts.map { _ in LoopbackPorts.next() }
  }

  var machines: Range<Int> { hosts.indices }

  func url(of index: Int) -> String { "https://\(hosts[index]):\(ports[index])" }

  /// Sets the cluster's CA, which exists only after the bootstrap.
  func trust(_ authority: Bytes) throws {
    let trust = try ServerTrust(authorities: authority)
    serverTrust.withLock { $0 = trust }
  }

  /// Reads one ConfigMap as a list, because a list has the revision of the store.
  func list(at index: Int, name: String) async throws -> Object {
    let body = try await send("GET", "?fieldSelector=metadata.name%3D\(name)", at: index)
    return try JSONDecoder().decode(Object.self, from: body)
  }

  /// Updates a ConfigMap if it has a resource version, and creates it otherwise.
  func write(_ object: Object, at index: Int) async throws -> Object {
    let (method, suffix) =
      object.revision == .zero ? ("POST", "") : ("PUT", "/" + (object.metadata.name ?? ""))
    let body = try await send(method, suffix, at: index, body: JSONEncoder().encode(object))
    return try JSONDecoder().decode(Object.self, from: body)
  }

  /// Watches for a second.
  func watch(at index: Int, after revision: Revision) async throws -> [Event] {
    let query = "?watch=1&allowWatchBookmarks=true&timeoutSeconds=1&resourceVersion=\(revision)"
    return try await send("GET", query, at: index).split(separator: UInt8(ascii: "\n")).map {
      try JSONDecoder().decode(Event.self, from: $0)
    }
  }

  private func send(
    _ method: String, _ suffix: String, at index: Int, body: Data = Data()
  ) async throws -> Data {
    var request = HTTP1Request(method, "/api/v1/namespaces/default/configmaps" + suffix)
    request.headers = [
      ("authorization", ByteString("Bearer " + Self.token)), ("content-type", "application/json"),
    ]
    request.body = Bytes(body)
    let trust = serverTrust.withLock { $0 }
    let response = try await withCheckedContinuation { continuation in
      request.send(
        to: .tcp(host: hosts[index], port: ports[index]), trusting: trust, seconds: timeoutSeconds,
        limit: 1 << 24, over: connections
      ) { continuation.resume(returning: $0) }
    }.get()
    guard response.status < 300 else {
      throw StatusError(
        status: response.status, body: String(decoding: response.body, as: UTF8.self))
    }
    return Data(response.body)
  }
}
