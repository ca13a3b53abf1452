internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import NIOCore
internal import NIOPosix
internal import NIOSSL

/// A pre-encoded request to the Kubernetes API, which can be sent repeatedly.
struct KubernetesRequest: Sendable {
  /// The bytes before and after the authorization header.
  private let start: Bytes
  private let rest: Bytes

  init(
    _ method: String, _ path: String, accept: String = "application/json",
    contentType: String = "application/json", body: String = ""
  ) {
    start = Bytes(
      ("\(method) \(path) HTTP/1.1\r\nhost: kubernetes\r\naccept: \(accept)\r\n"
        + "content-type: \(contentType)\r\ncontent-length: \(body.utf8.count)").utf8)
    rest = Bytes(("\r\n\r\n" + body).utf8)
  }

  /// Writes the request with a bearer token, or without one if a client certificate authenticates the connection.
  func write(token: String?, to buffer: inout ByteBuffer) {
    buffer.writeBytes(start)
    if let token { buffer.writeString("\r\nauthorization: Bearer \(token)") }
    buffer.writeBytes(rest)
  }
}

/// A TLS connection to the Kubernetes API, with one request at a time. Confined to its event loop unless noted.
final class KubernetesConnection: ChannelInboundHandler, @unchecked Sendable {
  typealias InboundIn = ByteBuffer
  typealias OutboundOut = ByteBuffer

  private let channel: any Channel
  private let token: String?
  private var reader = KubernetesResponseReader()
  /// Called with the response, or with nil if the connection closes.
  private var onResponse: ((KubernetesResponse?) -> Void)?
  /// Called with each piece of a body.
  var onPiece: (ByteBufferView) -> Void = { _ in }

  /// Whether a response is partly received.
  var isResponding: Bool { reader.isWithinResponse }

  private init(_ channel: any Channel, token: String?) {
    self.channel = channel
    self.token = token
  }

  /// Opens a connection.
  /// - Parameter tls: verifies the server, and may have a client certificate.
  /// - Parameter token: the bearer token to send with each request.
  static func connect(
    port: Int, tls: NIOSSLContext, token: String?, on loop: any EventLoop
  ) async throws -> KubernetesConnection {
    let channel = try await ClientBootstrap(group: loop)
      .channelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          let pipeline = channel.pipeline.syncOperations
          try pipeline.addHandler(NIOSSLClientHandler(context: tls, serverHostname: nil))
          try pipeline.addHandler(KubernetesConnection(channel, token: token))
        }
      }.connect(host: "127.0.0.1", port: port).get()
    return try await channel.eventLoop.submit {
      try channel.pipeline.syncOperations.handler(type: KubernetesConnection.self)
    }.get()
  }

  /// Sends a request, and calls `completion` with its response.
  func send(_ request: KubernetesRequest, _ completion: @escaping (KubernetesResponse?) -> Void) {
    guard channel.isActive else { return completion(nil) }
    onResponse = completion
    var buffer = channel.allocator.buffer(capacity: 2_048)
    request.write(token: token, to: &buffer)
    channel.writeAndFlush(buffer, promise: nil)
  }

  /// Sends a request and awaits its response. Callable from any thread.
  func call(_ request: KubernetesRequest) async throws -> KubernetesResponse {
    let response = try await channel.eventLoop.flatSubmit {
      let promise = self.channel.eventLoop.makePromise(of: KubernetesResponse?.self)
      self.send(request) { promise.succeed($0) }
      return promise.futureResult
    }.get()
    guard let response else { throw BenchError("the Kubernetes API has closed a connection") }
    return response
  }

  /// Closes the connection. Callable from any thread.
  func close() { channel.close(promise: nil) }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    reader.add(unwrapInboundIn(data))
    while let response = reader.next(onPiece) { end(response) }
  }

  func channelInactive(context: ChannelHandlerContext) { end(nil) }

  func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }

  private func end(_ response: KubernetesResponse?) {
    let completion = onResponse
    onResponse = nil
    completion?(response)
  }
}
