internal import NIOCore
internal import NIOSSL
internal import NIOTLS

/// Waits until a client connection is established and, with TLS, has negotiated HTTP/2. It then replaces itself with
/// the HTTP/2 handler.
///
/// `@unchecked Sendable`: confined to the channel's event loop.
final class ClientHandshakeHandler: ChannelInboundHandler, RemovableChannelHandler,
  @unchecked Sendable
{
  typealias InboundIn = ByteBuffer

  /// The TLS options, or nil for plain text.
  private let tls: TLSConfiguration?
  private let host: String?
  private let seconds: Double
  private let ready: EventLoopPromise<HTTP2ClientHandler>
  private let makeHandler: () -> HTTP2ClientHandler
  private var timer: Scheduled<Void>?
  private var isDone = false

  /// - Parameter host: the server's name or address, for error messages.
  init(
    tls: TLSConfiguration?, host: String?, seconds: Double,
    ready: EventLoopPromise<HTTP2ClientHandler>,
    makeHandler: @escaping () -> HTTP2ClientHandler
  ) {
    self.tls = tls
    self.host = host
    self.seconds = seconds
    self.ready = ready
    self.makeHandler = makeHandler
  }

  func channelActive(context: ChannelHandlerContext) {
    if tls == nil {
      open(context)
    } else {
      let channel = context.channel
      timer = context.eventLoop.scheduleTask(in: .lasting(seconds)) {
        self.fail(TransportError(.tls, "the TLS handshake took too long"))
        channel.close(promise: nil)
      }
    }
    context.fireChannelActive()
  }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    if case .handshakeCompleted(let chosen)? = event as? TLSUserEvent {
      if let chosen, chosen != "h2" {
        fail(TransportError(.tls, "the server speaks \(chosen), not HTTP/2"))
        context.close(promise: nil)
      } else {
        open(context)
      }
    }
    context.fireUserInboundEventTriggered(event)
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    let reason = TLSFailure.ofClient(error, tls, at: host, context)
    fail(
      TransportError(
        tls == nil ? .connect : .tls, reason ?? TransportError(of: error).message))
    context.close(promise: nil)
  }

  func channelInactive(context: ChannelHandlerContext) {
    fail(TransportError(tls == nil ? .connect : .tls, "the server closed the connection"))
    context.fireChannelInactive()
  }

  private func open(_ context: ChannelHandlerContext) {
    ready.futureResult.eventLoop.assertInEventLoop()
    guard !isDone else { return }
    isDone = true
    timer?.cancel()
    let handler = makeHandler()
    do {
      try context.pipeline.syncOperations.addHandler(handler, position: .after(self))
      ready.succeed(handler)
      context.pipeline.syncOperations.removeHandler(self, promise: nil)
    } catch {
      handler.close(CallStatus(.unavailable, "the connection failed: \(error)"))
      ready.fail(error)
      context.close(promise: nil)
    }
  }

  private func fail(_ error: TransportError) {
    ready.futureResult.eventLoop.assertInEventLoop()
    guard !isDone else { return }
    isDone = true
    timer?.cancel()
    ready.fail(error)
  }
}
