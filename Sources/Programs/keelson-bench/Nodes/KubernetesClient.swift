internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import NIOCore

/// One HTTP/2 connection to the Kubernetes API, with a client certificate.
struct KubernetesClient: Sendable {
  /// A response with an error status.
  struct StatusError: Error, CustomStringConvertible {
    let status: Int
    let description: String
  }

  static let json = "application/json"
  static let protobuf = "application/vnd.kubernetes.protobuf"

  private let connection: ClientConnection
  private let loop: any EventLoop

  init(port: Int, tls: TLSConfiguration, on loop: any EventLoop) async throws {
    var configuration = ClientConfiguration(tls: tls)
    configuration.connectSeconds = 60
    connection = try await .connect(
      to: .tcp(host: "127.0.0.1", port: port), configuration: configuration, group: loop)
    self.loop = loop
  }

  /// Sends a request with a JSON body, by default a strategic merge patch for PATCH.
  /// - Returns: the start of the response's body, and its whole size.
  @discardableResult
  func call(
    _ method: String, _ path: String, _ body: String = "", accept: String = protobuf,
    patch: String = "strategic-merge-patch+json"
  )
    async throws -> (start: Bytes, count: Int)
  {
    let type = method == "PATCH" ? "application/\(patch)" : Self.json
    return try await withCheckedThrowingContinuation { continuation in
      loop.execute {
        var (status, start, count) = (0, Bytes(), 0)
        connection.request(
          method, path,
          headers: [
            ("accept", ByteString(accept)), ("content-type", ByteString(type)),
            ("user-agent", "kubelet"),
          ],
          body: Bytes(body.utf8)
        ) {
          status = $0
        } onData: {
          if count < 4_096 { start += $0 }
          count += $0.count
        } onEnd: { end in
          if end.code != .ok { return continuation.resume(throwing: end) }
          if (200..<300).contains(status) { return continuation.resume(returning: (start, count)) }
          let text =
            "\(method) \(path): \(status) \(String(decoding: start.prefix(300), as: UTF8.self))"
          continuation.resume(throwing: StatusError(status: status, description: text))
        }
      }
    }
  }

  /// Sends a request, and returns the first `resourceVersion` of its response.
  func resourceVersion(_ method: String, _ path: String, _ body: String = "") async throws -> String
  {
    let text = String(
      decoding: try await call(method, path, body, accept: Self.json).start, as: UTF8.self)
    let parts = text.split(separator: "\"")
    guard let index = parts.firstIndex(of: "resourceVersion"), index + 2 < parts.count else {
      throw BenchError("\(method) \(path): the response has no resourceVersion")
    }
    return String(parts[index + 2])
  }

  /// Starts a watch in protobuf, and returns once it is established.
  /// - Parameter path: the path and query of a list.
  /// - Parameter onEvent: called on the event loop.
  func watch(_ path: String, after revision: String, onEvent: @escaping @Sendable () -> Void)
    async throws
  {
    let path = "\(path)&watch=1&timeoutSeconds=3600&resourceVersion=\(revision)"
    try await loop.flatSubmit {
      // Only the first result of a promise counts.
      let established = loop.makePromise(of: Void.self)
      var pending = ByteBuffer()
      connection.request("GET", path, headers: [("accept", ByteString(Self.protobuf))], body: []) {
        status in
        if status == 200 { return established.succeed() }
        established.fail(StatusError(status: status, description: "GET \(path): \(status)"))
      } onData: {
        pending.writeBytes($0)
        while pending.readLengthPrefixedSlice(as: UInt32.self) != nil { onEvent() }
        pending.discardReadBytes()
      } onEnd: {
        established.fail($0)
      }
      return established.futureResult
    }.get()
  }

  func close() async { await connection.close() }
}
