internal import KeelsonPrimitives
internal import NIOCore
internal import NIOHTTP1

/// An HTTP/1.1 client connection, which carries one request at a time.
///
/// `@unchecked Sendable`: confined to its event loop, except for `close`.
final class HTTP1ClientConnection: ChannelInboundHandler, @unchecked Sendable {
  typealias InboundIn = HTTPClientResponsePart
  typealias OutboundOut = HTTPClientRequestPart

  /// The connection closed before any part of a response arrived.
  struct NoResponse: Error {
    var reason: any Error
    var wasSent = true
  }

  private struct Exchange {
    let promise: EventLoopPromise<HTTPResponse>
    let limit: Int
    let room: (@Sendable (Int) -> Bool)?
    let acceptsUncleanEnd: Bool
    let stream: HTTP1ResponseBody?
    var response = HTTPResponse(status: 0)
    /// Whether all of the request has been written.
    var isSent = false
    /// Whether the connection can be reused after the response.
    var isReusable = false

    /// Returns why `count` more body bytes must be rejected, or nil.
    func rejection(about count: Int) -> String? {
      if response.body.count + count > limit { return "the response is larger than \(limit) bytes" }
      return room?(count) == false ? "there is no room for the response" : nil
    }
  }

  let server: HTTP1Server
  let channel: any Channel
  /// The pool that holds the connection between requests, if any.
  private weak var connections: HTTP1ConnectionPool?
  private var context: ChannelHandlerContext?
  private var exchange: Exchange?
  /// Why the connection is no longer usable.
  private var end: (any Error)?
  private var idleTimer: Scheduled<Void>?

  init(_ server: HTTP1Server, _ channel: any Channel, stayingIn connections: HTTP1ConnectionPool?) {
    self.server = server
    self.channel = channel
    self.connections = connections
  }

  /// Thread-safe.
  func close() { channel.close(promise: nil) }

  // MARK: Requests

  /// Sends a request. No other request may be in flight.
  /// - Parameter limit: the size limit of the response body.
  func send(_ request: HTTP1Request, limit: Int, _ promise: EventLoopPromise<HTTPResponse>) {
    channel.eventLoop.assertInEventLoop()
    idleTimer?.cancel()
    idleTimer = nil
    guard let context, end == nil else {
      return promise.fail(NoResponse(reason: end ?? Self.closed, wasSent: false))
    }
    exchange = Exchange(
      promise: promise, limit: limit, room: request.room,
      acceptsUncleanEnd: request.acceptsUncleanEnd, stream: request.responseBody)
    request.responseBody?.attach(to: channel)
    var headers: HTTPHeaders = [
      "host": request.host ?? server.endpoint.authority, "user-agent": "keelson",
    ]
    if connections == nil { headers.add(name: "connection", value: "close") }
    for field in request.headers.fields {
      headers.add(name: String(field.name), value: String(field.value))
    }
    // Without a length, an empty body of these methods would be chunked, which many servers reject.
    if !request.body.isEmpty || ["POST", "PUT"].contains(request.method) {
      headers.add(name: "content-length", value: "\(request.body.count)")
    }
    var target = request.path
    if let proxy = server.proxy, !server.isTunneled {
      target = "http://\(request.host ?? server.endpoint.authority)\(target)"
      if let credentials = proxy.authorization {
        headers.add(name: "proxy-authorization", value: credentials)
      }
    }
    let head = HTTPRequestHead(
      version: .http1_1, method: HTTPMethod(rawValue: request.method), uri: target,
      headers: headers)
    context.write(wrapOutboundOut(.head(head)), promise: nil)
    if !request.body.isEmpty {
      let body = context.channel.allocator.buffer(bytes: request.body)
      context.write(wrapOutboundOut(.body(.byteBuffer(body))), promise: nil)
    }
    let sent = context.eventLoop.makePromise(of: Void.self)
    sent.futureResult.whenSuccess { self.exchange?.isSent = true }
    context.writeAndFlush(wrapOutboundOut(.end(nil)), promise: sent)
  }

  private static let closed = TransportError(.closed, "the server closed the connection")

  private func finish(_ reason: any Error) {
    end = end ?? reason
    idleTimer?.cancel()
    connections?.remove(self)
    guard let exchange = exchange.take() else { return }
    let hasBegun = exchange.response.status != 0
    exchange.promise.fail(hasBegun ? reason : NoResponse(reason: reason))
  }

  /// Returns the connection to the pool, and starts its idle timer.
  private func returnToPool(in connections: HTTP1ConnectionPool) {
    idleTimer = channel.eventLoop.scheduleTask(in: .lasting(connections.idleSeconds)) {
      [weak connections] in
      // Do not close a connection that was just taken from the pool for a request.
      if connections?.remove(self) != false { self.close() }
    }
    connections.keep(self)
  }

  // MARK: The channel

  func handlerAdded(context: ChannelHandlerContext) { self.context = context }

  func handlerRemoved(context: ChannelHandlerContext) { self.context = nil }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    switch unwrapInboundIn(data) {
    case .head(let head):
      exchange?.response.status = Int(head.status.code)
      for (name, value) in head.headers {
        exchange?.response.headers.append(ByteString(name), ByteString(value))
      }
      exchange?.isReusable = head.isKeepAlive && head.hasEnd
    case .body(let bytes): take(bytes)
    case .end:
      guard let done = exchange.take() else { return }
      if let connections, done.isReusable, done.isSent, end == nil {
        returnToPool(in: connections)
      } else {
        context.close(promise: nil)
      }
      done.promise.succeed(done.response)
    }
  }

  private func take(_ bytes: ByteBuffer) {
    if let stream = exchange?.stream, exchange?.response.status == 200 {
      return stream.deliver(bytes, from: channel)
    }
    if let rejection = exchange?.rejection(about: bytes.readableBytes) {
      finish(TransportError(.closed, rejection))
      return close()
    }
    exchange?.response.body.append(contentsOf: bytes.readableBytesView)
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    if exchange?.acceptsUncleanEnd == true, isClientGone(error) { return }
    finish(error)
    context.close(promise: nil)
  }

  func channelInactive(context: ChannelHandlerContext) {
    finish(Self.closed)
    context.fireChannelInactive()
  }
}

extension HTTPResponseHead {
  /// Whether the response is self-delimiting. Otherwise it ends when the connection closes.
  fileprivate var hasEnd: Bool {
    headers.contains(name: "content-length") || headers.contains(name: "transfer-encoding")
      || status == .noContent || status == .notModified
  }
}
