import Documents
import NIOCore
import NIOHTTP1
import NIOPosix
import NIOSSL
import Primitives

/// A persistent connection to a test's own Kubernetes API, as the user whose token is `secret`.
final class APIConnection: Sendable {
  struct Response: Sendable {
    var status = 0
    var warnings: [String] = []
    var object = Value.null
  }

  private let channel: any Channel
  private let handler: NIOLoopBound<ResponseCollector>

  init(port: Int) async throws {
    var configuration = TLSConfiguration.makeClientConfiguration()
    configuration.certificateVerification = .none
    let context = try NIOSSLContext(configuration: configuration)
    let channel = try await ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton)
      .connect(host: "127.0.0.1", port: port).get()
    self.channel = channel
    handler = try await channel.eventLoop.submit {
      let (pipeline, handler) = (channel.pipeline.syncOperations, ResponseCollector())
      try pipeline.addHandler(NIOSSLClientHandler(context: context, serverHostname: nil))
      try pipeline.addHTTPClientHandlers()
      try pipeline.addHandler(handler)
      return NIOLoopBound(handler, eventLoop: channel.eventLoop)
    }.get()
  }

  deinit { channel.close(promise: nil) }

  /// Sends a request, and waits for its response. Calls must not overlap.
  func send(
    _ method: HTTPMethod, _ path: String, _ body: Value? = nil, type: String = "application/json"
  ) async throws -> Response {
    let bytes = body?.json ?? []
    let headers: HTTPHeaders = [
      "Host": "127.0.0.1", "Authorization": "Bearer secret", "User-Agent": "test",
      "Content-Type": type, "Content-Length": "\(bytes.count)",
    ]
    let head = HTTPRequestHead(version: .http1_1, method: method, uri: path, headers: headers)
    return try await channel.eventLoop.flatSubmit { [channel, handler] in
      let promise = channel.eventLoop.makePromise(of: Response.self)
      handler.value.promise = promise
      channel.write(HTTPClientRequestPart.head(head), promise: nil)
      let buffer = channel.allocator.buffer(bytes: bytes)
      channel.write(HTTPClientRequestPart.body(.byteBuffer(buffer)), promise: nil)
      channel.writeAndFlush(HTTPClientRequestPart.end(nil)).cascadeFailure(to: promise)
      return promise.futureResult
    }.get()
  }
}

private final class ResponseCollector: ChannelInboundHandler {
  typealias InboundIn = HTTPClientResponsePart

  var promise: EventLoopPromise<APIConnection.Response>?
  private var response = APIConnection.Response()
  private var body: [UInt8] = []

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    switch unwrapInboundIn(data) {
    case .head(let head):
      response = .init(status: Int(head.status.code), warnings: head.headers["Warning"])
      body = []
    case .body(let bytes): body += bytes.readableBytesView
    case .end:
      response.object = (try? Value(json: body)) ?? .null
      promise.take()?.succeed(response)
    }
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) { promise.take()?.fail(error) }

  func channelInactive(context: ChannelHandlerContext) { promise.take()?.fail(ChannelError.eof) }
}
