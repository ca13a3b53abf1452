internal import KeelsonPrimitives
internal import NIOCore

/// The channel handler of an HTTP/2 client connection. It moves bytes between the socket and the session.
///
/// `@unchecked Sendable`: confined to the channel's event loop.
final class HTTP2ClientHandler: ChannelInboundHandler, Flushable, @unchecked Sendable {
  typealias InboundIn = ByteBuffer
  typealias OutboundOut = ByteBuffer

  let session: HTTP2ClientSession
  private let connectionState: ClientConnectionState
  private let tls: TLSConfiguration?
  private var context: ChannelHandlerContext?
  private var wake: Scheduled<Void>?
  private var wakeAt = NIODeadline.distantFuture
  private var isClosing = false
  private var lastError: String?
  private var hasReceivedBytes = false
  /// Fulfilled when the server's SETTINGS arrive, because an accepted connection is not necessarily served.
  private let greeting: EventLoopPromise<Void>
  private var isGreeted = false

  private static let writeBytes = 131_072
  /// The first byte of a TLS alert record (RFC 8446, section 5.1), which a plain-text client gets from a TLS server. No
  /// real SETTINGS frame is long enough to start with this byte.
  private static let alert: UInt8 = 21

  init(
    session: HTTP2ClientSession, tls: TLSConfiguration?, connectionState: ClientConnectionState,
    greeting: EventLoopPromise<Void>
  ) {
    self.session = session
    self.tls = tls
    self.connectionState = connectionState
    self.greeting = greeting
  }

  func handlerAdded(context: ChannelHandlerContext) {
    self.context = context
    session.connection = self
    if context.channel.isActive { flush() }
  }

  func handlerRemoved(context: ChannelHandlerContext) {
    self.context = nil
    session.connection = nil
  }

  func channelActive(context: ChannelHandlerContext) {
    flush()
    context.fireChannelActive()
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    if isClosing { return }
    let bytes = unwrapInboundIn(data)
    if !hasReceivedBytes, bytes.readableBytesView.first == Self.alert {
      lastError = "the server speaks TLS there"
    }
    hasReceivedBytes = true
    unsafe bytes.withUnsafeReadableBytes { unsafe session.receive($0) }
    if !isGreeted, session.hasSettings {
      isGreeted = true
      connectionState.limitStreams(to: session.peerStreamsMax)
      greeting.succeed()
    }
  }

  func channelReadComplete(context: ChannelHandlerContext) { flush() }

  func channelWritabilityChanged(context: ChannelHandlerContext) {
    if context.channel.isWritable { flush() }
    context.fireChannelWritabilityChanged()
  }

  func flush() {
    session.mailbox.assertInEventLoop()
    guard let context, !isClosing else { return }
    var hasWritten = false
    while context.channel.isWritable, session.produce(limit: Self.writeBytes) {
      context.write(wrapOutboundOut(session.output), promise: nil)
      hasWritten = true
      if session.output.readableBytes >= Self.writeBytes { context.flush() }
    }
    if hasWritten { context.flush() }
    if let goAway = session.goAway { connectionState.close(because: goAway.message) }
    if session.isUnresponsive { connectionState.close(because: HTTP2ClientSession.unresponsive) }
    if session.isOver || (session.closesAfterFlush && context.channel.isWritable) {
      close(
        session.goAway ?? CallStatus(.unavailable, session.failure ?? "the connection is closed"))
    } else {
      scheduleWake(context)
    }
  }

  /// Ends all calls with `status` and closes the socket.
  func close(_ status: CallStatus) {
    session.mailbox.assertInEventLoop()
    if isClosing { return }
    isClosing = true
    connectionState.close(because: status.message)
    if !isGreeted {
      isGreeted = true
      greeting.fail(TransportError(.connect, status.message))
    }
    wake?.cancel()
    session.connectionLost(status)
    context?.close(promise: nil)
  }

  func channelInactive(context: ChannelHandlerContext) {
    let hint =
      hasReceivedBytes
      ? "" : " before it sent anything: it may expect TLS, or a client's certificate"
    let reason = lastError ?? "the server closed the connection" + hint
    close(session.goAway ?? CallStatus(.unavailable, reason))
    session.connection = nil
    context.fireChannelInactive()
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    // In TLS 1.3, the server rejects a client certificate after the client's handshake has completed.
    let reason =
      TLSFailure.ofClient(error, tls, at: nil, context) ?? TransportError(of: error).message
    lastError = reason
    close(CallStatus(.unavailable, reason))
  }

  private func scheduleWake(_ context: ChannelHandlerContext) {
    let next = session.nextWake
    guard next < wakeAt else { return }
    wake?.cancel()
    wakeAt = next
    wake = context.eventLoop.scheduleTask(deadline: next) {
      self.wakeAt = .distantFuture
      guard !self.isClosing else { return }
      self.session.tick()
      self.flush()
    }
  }
}
