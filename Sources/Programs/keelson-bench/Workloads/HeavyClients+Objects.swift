internal import NIOCore

/// The heavy requests to the Kubernetes API.
extension HeavyClients {
  private static let maps = KubernetesObjects.namespace + "/configmaps"
  private static let mapCount = 1_000

  private static func map(_ name: String, text: Int) -> KubernetesRequest {
    KubernetesObjects.creation(
      "v1", "ConfigMap", name, in: maps, #","data":{"a":"\#(String(repeating: "x", count: text))"}"#
    )
  }

  /// Creates the objects that are listed and patched.
  func prepareObjects() async throws {
    let connection = try await connector.connect(on: loop)
    defer { connection.close() }
    try await KubernetesObjects.prepare(connection)
    for number in 0..<Self.mapCount {
      let response = try await connection.call(Self.map("m\(number)", text: 100_000))
      guard response.status == 201 else {
        throw BenchError(
          "the Kubernetes API responds to the creation of a ConfigMap with \(response.status)")
      }
    }
  }

  func actOnObjects(_ request: HeavyRequest, _ round: Int) async throws {
    let protobuf = "application/vnd.kubernetes.protobuf"
    switch request {
    case .objectList:
      let lists = [
        KubernetesRequest("GET", Self.maps, acceptsGzip: true),
        KubernetesRequest("GET", Self.maps, accept: protobuf),
      ]
      await callAll(request, lists + lists)
    case .unreadObjectList:
      let list = KubernetesRequest("GET", Self.maps, accept: protobuf)
      try await hold(request, [KubernetesRequest](repeating: list, count: 50))
    case .unreadObjectWatch:
      let watch = KubernetesRequest(
        "GET", Self.maps + "?watch=1&timeoutSeconds=600", accept: protobuf, acceptsGzip: true)
      try await hold(request, [KubernetesRequest](repeating: watch, count: 50))
    case .objectWatch: try await watchObjects(round)
    case .object, .longObject, .openObject:
      // Padding with spaces enlarges the body, but not the object.
      let data = #"{"data":{"a":"\#(String(repeating: "y", count: 900_000))"}"#
      let bodyBytes = 3 * 1_048_576 + (request == .longObject ? 1 : 0)
      let rest = String(repeating: " ", count: bodyBytes - data.utf8.count - 1) + "}"
      let isOpen = request == .openObject
      let changes = (0..<(isOpen ? 100 : 8)).map { number in
        KubernetesRequest(
          "PATCH", "\(Self.maps)/m\(number)", contentType: "application/merge-patch+json",
          body: data + rest.dropLast(isOpen ? 1 : 0), missingBytes: isOpen ? 1 : 0)
      }
      if isOpen {
        try await hold(request, changes, readsResponses: true)
      } else {
        await callAll(request, changes)
      }
    case .patch:
      let operations = (0..<10_000).map {
        #"{"op":"add","path":"/data/k\#($0)","value":"\#(round)"}"#
      }
      let patch = KubernetesRequest(
        "PATCH", Self.maps + "/m999", contentType: "application/json-patch+json",
        body: "[" + operations.joined(separator: ",") + "]")
      await callAll(request, [patch, patch, patch, patch])
    case .token:
      let get = KubernetesRequest("GET", Self.maps + "/m0")
      let token = "\(round)." + String(repeating: "t", count: 30_000) + ".s"
      await callAll(
        request, [KubernetesRequest](repeating: get, count: 20), connector.with(token: token))
    default: break
    }
  }

  /// Sends each request on its own connection, and records the outcome.
  private func callAll(
    _ request: HeavyRequest, _ messages: [KubernetesRequest],
    _ connector: KubernetesConnector? = nil
  ) async {
    let connector = connector ?? self.connector
    await withTaskGroup(of: Void.self) { tasks in
      for message in messages {
        tasks.addTask {
          guard let connection = try? await connector.connect(on: loop) else {
            return counts.note(request, refused: "no connection")
          }
          let end = loop.scheduleTask(in: .seconds(Self.timeout)) { connection.close() }
          let response = await withTaskCancellationHandler {
            try? await connection.call(message)
          } onCancel: {
            connection.close()
          }
          end.cancel()
          connection.close()
          if !Task.isCancelled { note(request, response) }
        }
      }
    }
  }

  private func note(_ request: HeavyRequest, _ response: KubernetesResponse?) {
    switch response?.status {
    case 200?, 201?: counts.recordResponse(request)
    case let status?: counts.note(request, refused: "status \(status)")
    case nil: counts.note(request, refused: "cut off")
    }
  }

  /// Holds the flag that is set when the client closes its stalled connections. Confined to the event loop.
  private final class HeldConnections: @unchecked Sendable {
    var isFinished = false
  }

  /// Sends each request on its own connection, and then stalls for a while.
  private func hold(
    _ request: HeavyRequest, _ messages: [KubernetesRequest], readsResponses: Bool = false
  ) async throws {
    let connections = try await connector.connect(messages.count, on: loop)
    defer { for connection in connections { connection.close() } }
    if !readsResponses {
      // Complete the TLS handshake first: a connection that stops reading before that never sends its request.
      for connection in connections {
        _ = try await connection.call(KubernetesRequest("GET", "/readyz"))
      }
    }
    let held = HeldConnections()
    try await loop.submit {
      for (connection, message) in zip(connections, messages) {
        if !readsResponses { connection.stopReading() }
        connection.send(message) { response in
          if held.isFinished { counts.recordResponse(request) } else { note(request, response) }
        }
      }
    }.get()
    try? await Task.sleep(for: Self.idleTime)
    try await loop.submit { held.isFinished = true }.get()
  }

  private func watchObjects(_ round: Int) async throws {
    let connections = try await connector.connect(201, on: loop)
    defer { for connection in connections { connection.close() } }
    let writer = connections[0]
    let watchGroup = try await KubernetesWatchGroup.start(Array(connections.dropFirst()), on: loop)
    try await watchGroup.tell(of: 5, from: round * 5, by: writer)
    counts.recordResponse(.objectWatch)
    // Delete the Secrets, because a new watch gets an event for each existing one.
    _ = try await writer.call(KubernetesRequest("DELETE", KubernetesObjects.namespace + "/secrets"))
  }
}
