import NIOCore
import NIOHTTP1
import NIOPosix
import NIOSSL
import ProcessHarness
import Synchronization
import TestSupport

/// One request to a member's Kubernetes API, on its own connection. The response can be read while it streams.
final class HTTPCall: Sendable {
  /// The response received so far.
  struct Response: Sendable {
    var status = 0
    var headers = HTTPHeaders()
    var body: [UInt8] = []
    var hasEnded = false
    /// The error, if the response ended prematurely.
    var failure: String?
  }

  private let response: Mutex<Response>
  private let channel: any Channel

  /// Connects, and sends the request.
  /// - Parameter headers: all headers except the host and the content length.
  init(
    _ method: String, _ path: String, headers: HTTPHeaders, body: [UInt8], port: Int,
    _ context: NIOSSLContext
  ) async throws {
    var head = HTTPRequestHead(
      version: .http1_1, method: HTTPMethod(rawValue: method), uri: path, headers: headers)
    head.headers.add(name: "Host", value: "127.0.0.1:\(port)")
    if !body.isEmpty || ["POST", "PUT", "PATCH"].contains(method) {
      head.headers.add(name: "Content-Length", value: "\(body.count)")
    }
    let request = head
    response = Mutex(Response())
    channel = try await ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton)
      .connect(host: "127.0.0.1", port: port).get()
    try await channel.eventLoop.submit { [weak self, channel] in
      let pipeline = channel.pipeline.syncOperations
      try pipeline.addHandler(NIOSSLClientHandler(context: context, serverHostname: nil))
      try pipeline.addHTTPClientHandlers(leftOverBytesStrategy: .dropBytes)
      try pipeline.addHandler(ResponseHandler { self?.take($0) })
      channel.write(HTTPClientRequestPart.head(request), promise: nil)
      if !body.isEmpty {
        let bytes = channel.allocator.buffer(bytes: body)
        channel.write(HTTPClientRequestPart.body(.byteBuffer(bytes)), promise: nil)
      }
      channel.writeAndFlush(HTTPClientRequestPart.end(nil), promise: nil)
    }.get()
  }

  deinit { channel.close(promise: nil) }

  private func take(_ part: Result<HTTPClientResponsePart, any Error>) {
    response.withLock { response in
      switch part {
      case .success(.head(let head)):
        response.status = Int(head.status.code)
        response.headers = head.headers
      case .success(.body(let bytes)): response.body.append(contentsOf: bytes.readableBytesView)
      case .success(.end): response.hasEnded = true
      case .failure(let error): response.failure = response.failure ?? "\(error)"
      }
    }
  }

  /// Waits until the response is complete, `isEnough` accepts it, or the timeout expires.
  /// - Returns: the response received so far.
  /// - Throws: if the connection closes before the response.
  func wait(seconds: Double, until isEnough: (Response) -> Bool = { _ in false }) async throws
    -> Response
  {
    let deadline = ContinuousClock.now + .seconds(seconds)
    return try await eventually("a response", seconds: seconds) { () throws -> Response? in
      let found = response.withLock { $0 }
      if found.hasEnded || isEnough(found) || ContinuousClock.now >= deadline { return found }
      if let failure = found.failure { throw HarnessError(failure) }
      return nil
    }
  }
}

/// Forwards a server's response, and the reason why it ended.
private final class ResponseHandler: ChannelInboundHandler {
  typealias InboundIn = HTTPClientResponsePart

  private let take: (Result<HTTPClientResponsePart, any Error>) -> Void

  init(_ take: @escaping (Result<HTTPClientResponsePart, any Error>) -> Void) { self.take = take }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    take(.success(unwrapInboundIn(data)))
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    take(.failure(error))
    context.close(promise: nil)
  }

  func channelInactive(context: ChannelHandlerContext) {
    take(.failure(ChannelError.eof))
    context.fireChannelInactive()
  }
}
