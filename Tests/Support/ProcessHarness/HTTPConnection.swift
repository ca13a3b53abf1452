import KeelsonTestSupport
import NIOCore
public import NIOHTTP1
import NIOPosix
public import NIOSSL
import Synchronization

/// An HTTP/1.1 connection, for one request at a time. A response can be read while it streams.
///
/// It uses SwiftNIO's client, so that it shares no mistake with the server under test.
public final class HTTPConnection: Sendable {
  /// The response received so far.
  public struct Response: Sendable {
    public var status = 0
    public var headers = HTTPHeaders()
    public var body: [UInt8] = []
    public var hasEnded = false
    /// The error, if the response ended prematurely.
    public var failure: String?

    public var text: String { String(decoding: body, as: UTF8.self) }
  }

  private let channel: any Channel
  private let collector = ResponseCollector()
  private let address: String

  public init(host: String = "127.0.0.1", port: Int, tls: NIOSSLContext? = nil) async throws {
    address = "\(host):\(port)"
    channel = try await ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton)
      .channelInitializer { [collector] channel in
        channel.eventLoop.makeCompletedFuture {
          let pipeline = channel.pipeline.syncOperations
          if let tls {
            try pipeline.addHandler(NIOSSLClientHandler(context: tls, serverHostname: nil))
          }
          try pipeline.addHTTPClientHandlers(leftOverBytesStrategy: .dropBytes)
          try pipeline.addHandler(collector)
        }
      }.connect(host: host, port: port).get()
  }

  deinit { channel.close(promise: nil) }

  /// Gets a page over a new connection without TLS.
  public static func get(_ path: String, host: String = "127.0.0.1", port: Int) async throws
    -> Response
  {
    try await HTTPConnection(host: host, port: port).response(to: "GET", path)
  }

  /// Sends a request, and waits for its whole response.
  public func response(
    to method: String, _ path: String, headers: HTTPHeaders = [:], body: [UInt8] = []
  ) async throws -> Response {
    // The timeout only ends a test that hangs.
    let timeout = channel.eventLoop.scheduleTask(in: .seconds(120)) {
      self.channel.close(promise: nil)
    }
    defer { timeout.cancel() }
    let response = try await begin(method, path, headers: headers, body: body).get()
    guard response.hasEnded else {
      throw HarnessError("\(method) \(path): \(response.failure ?? "")")
    }
    return response
  }

  /// Sends a request, whose response `wait` returns.
  /// - Parameter headers: all headers except the host and the content length.
  public func send(_ method: String, _ path: String, headers: HTTPHeaders = [:], body: [UInt8] = [])
  {
    _ = begin(method, path, headers: headers, body: body)
  }

  /// Waits until the response is complete, `isEnough` accepts it, or the timeout expires.
  /// - Returns: the response received so far.
  /// - Throws: if the connection closes before the response.
  public func wait(
    seconds: Double, until isEnough: (Response) -> Bool = { _ in false }
  ) async throws -> Response {
    let deadline = ContinuousClock.now + .seconds(seconds)
    return try await eventually("a response", seconds: seconds) { () throws -> Response? in
      let found = collector.state.withLock { $0.response }
      if found.hasEnded || isEnough(found) || ContinuousClock.now >= deadline { return found }
      if let failure = found.failure { throw HarnessError(failure) }
      return nil
    }
  }

  private func begin(
    _ method: String, _ path: String, headers: HTTPHeaders, body: [UInt8]
  ) -> EventLoopFuture<Response> {
    var head = HTTPRequestHead(
      version: .http1_1, method: HTTPMethod(rawValue: method), uri: path, headers: headers)
    head.headers.add(name: "Host", value: address)
    if !body.isEmpty || ["POST", "PUT", "PATCH"].contains(method) {
      head.headers.add(name: "Content-Length", value: "\(body.count)")
    }

    let end = channel.eventLoop.makePromise(of: Response.self)
    collector.state.withLock { $0 = (Response(), end) }
    channel.write(HTTPClientRequestPart.head(head), promise: nil)
    if !body.isEmpty {
      channel.write(HTTPClientRequestPart.body(.byteBuffer(ByteBuffer(bytes: body))), promise: nil)
    }
    channel.writeAndFlush(HTTPClientRequestPart.end(nil)).whenFailure { [collector] error in
      // A server may respond and close before it has read the body, so only a closed channel ends the wait.
      if error as? ChannelError == .ioOnClosedChannel { collector.fail(error) }
    }
    return end.futureResult
  }
}

/// Collects a server's response, and the reason why it ended.
private final class ResponseCollector: ChannelInboundHandler, Sendable {
  typealias InboundIn = HTTPClientResponsePart
  typealias Response = HTTPConnection.Response

  let state = Mutex<(response: Response, end: EventLoopPromise<Response>?)>((Response(), nil))

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    update { response in
      switch unwrapInboundIn(data) {
      case .head(let head):
        (response.status, response.headers) = (Int(head.status.code), head.headers)
      case .body(let bytes): response.body.append(contentsOf: bytes.readableBytesView)
      case .end: response.hasEnded = true
      }
    }
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    fail(error)
    context.close(promise: nil)
  }

  func channelInactive(context: ChannelHandlerContext) { fail(ChannelError.eof) }

  func fail(_ error: any Error) { update { $0.failure = $0.failure ?? "\(error)" } }

  private func update(_ change: (inout Response) -> Void) {
    state.withLock { state in
      change(&state.response)
      if state.response.hasEnded || state.response.failure != nil {
        state.end.take()?.succeed(state.response)
      }
    }
  }
}
