internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import NIOCore
internal import Synchronization

/// The channel handler of an HTTP/2 server connection. It passes input to the session, and writes the session's output
/// once per read.
///
/// `@unchecked Sendable`: confined to the channel's event loop.
final class HTTP2ServerHandler: ChannelInboundHandler, Flushable, ReadConsumer, ServerConnection,
  @unchecked Sendable
{
  typealias InboundIn = ByteBuffer
  typealias OutboundOut = ByteBuffer

  private let session: HTTP2ServerSession
  private let channel: any Channel
  private let registry: ConnectionRegistry
  private let metrics: TransportMetrics
  private let mailbox: EventLoopMailbox
  private let socket: SocketWriter
  private let isSecure: Bool
  private let delivery: StalledClientMonitor
  private let readScheduler: ReadScheduler
  private let log: ConnectionLog
  private var context: ChannelHandlerContext?
  private var wake: ConnectionTimers.Timer?
  private var wakeAt = NIODeadline.distantFuture
  private var isClosing = false
  /// Whether the connection is queued for closing.
  private var isLeaving = false
  /// Whether the connection has yielded the event loop, and is queued to continue writing.
  private var waitsForSlice = false
  /// Runs while the server's SETTINGS are held back. gRPC sends no call on a connection before it has them.
  private var settingsDelay: ConnectionTimers.Timer?

  /// The number of bytes passed to the session at a time, because it cannot be paused.
  private static let readBytes = 8_192
  /// A write may exceed this size by one frame.
  private static let smallWriteBytes = 8_192
  private static let manyConnections = 256
  /// The delay between the two GOAWAY frames of a graceful shutdown: about one round trip.
  private static let shutdownNotice = TimeAmount.milliseconds(20)

  init(
    channel: any Channel, acceptor: ConnectionAcceptor, peer: PeerIdentity,
    mailbox: EventLoopMailbox, log: ConnectionLog
  ) {
    self.channel = channel
    registry = acceptor.registry
    metrics = acceptor.configuration.metrics
    self.mailbox = mailbox
    isSecure = acceptor.tls != nil
    socket = SocketWriter(channel, isPlain: !isSecure)
    session = HTTP2ServerSession(
      configuration: acceptor.configuration, peer: peer, mailbox: mailbox, budget: acceptor.budget,
      requests: acceptor.requests)
    self.log = log
    delivery = acceptor.delivery(to: channel, log)
    readScheduler = ReadScheduler(channel, mailbox)
  }

  func handlerAdded(context: ChannelHandlerContext) {
    self.context = context
    session.connection = self
    delivery.endUnreadStreams = { [weak session] in session?.resetUnreadStreams() ?? false }
    guard registry.add(self) else { return beginShutdown() }
    guard registry.isSendingAway else { return }
    let end = NIODeadline.now() + .lasting(session.configuration.settingsDelaySeconds)
    settingsDelay = mailbox.timers.set(for: end) {
      self.settingsDelay = nil
      self.flush()
    }
  }

  func handlerRemoved(context: ChannelHandlerContext) {
    self.context = nil
    session.connection = nil
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    let bytes = unwrapInboundIn(data)
    metrics.receivedBytes.add(bytes.readableBytes, ordering: .relaxed)
    if isClosing { return }
    mailbox.noteRead(self)
    readScheduler.receive(bytes, by: self)
  }

  func take(_ bytes: inout ByteBuffer) -> Bool {
    let count = min(bytes.readableBytes, Self.readBytes)
    unsafe bytes.withUnsafeReadableBytes {
      unsafe session.receive(UnsafeRawBufferPointer(rebasing: $0[..<count]))
    }
    bytes.moveReaderIndex(forwardBy: count)
    return true
  }

  func didEndSlice() { flush() }

  func channelReadComplete(context: ChannelHandlerContext) { flush() }

  func channelWritabilityChanged(context: ChannelHandlerContext) {
    if context.channel.isWritable { flush() }
    context.fireChannelWritabilityChanged()
  }

  func flush() { flush(isInSlice: false) }

  private func flush(isInSlice: Bool) {
    mailbox.assertInEventLoop()
    guard let context, !isClosing, !waitsForSlice else { return }
    if settingsDelay != nil {
      // A client that has sent a request has already chosen this server.
      guard session.openStreams > 0 || session.isOver || session.closesAfterFlush else { return }
      endSettingsDelay()
    }
    if session.hasRefusedRequest {
      session.hasRefusedRequest = false
      if registry.isSendingAway { askClientToLeave() }
    }

    var written = 0
    let limit = writeLimit
    while channel.isWritable, session.produce(limit: limit) {
      let count = session.gathered
      written += count
      socket.write(session.output, context)
      // A short write means that the session has no more output. Producing again while NIO holds the buffer would
      // allocate a new one.
      if count < limit { break }
      let bound = isInSlice ? WriteScheduler.sliceBytes : mailbox.writeScheduler.bytesAtOnce
      if written >= bound {
        awaitSlice()
        break
      }
    }
    if written > 0 { metrics.sentBytes.add(written, ordering: .relaxed) }
    delivery.note(sent: session.movedBytes, waiting: session.bufferedBytes)
    if waitsForSlice { return }
    session.releaseOutput()
    if session.isOver || (session.closesAfterFlush && context.channel.isWritable) {
      close(context)
    } else {
      scheduleWake()
    }
  }

  /// NIOSSL keeps a buffer of the size of a connection's largest write. With many connections, more system calls cost
  /// less than those buffers.
  private var writeLimit: Int {
    isSecure && session.bufferedBytes > Self.smallWriteBytes
      && registry.count > Self.manyConnections
      ? Self.smallWriteBytes : WriteScheduler.writeBytes
  }

  private func awaitSlice() {
    // A write can change the channel's writability and re-enter `flush`, which may already have queued the connection
    // to write later.
    if waitsForSlice { return }
    waitsForSlice = true
    mailbox.writeScheduler.wait {
      self.waitsForSlice = false
      self.flush(isInSlice: true)
    }
  }

  /// Closes the connection, gracefully unless the session has failed.
  private func close(_ context: ChannelHandlerContext) {
    // A write can re-enter `flush`, which may already have closed the connection.
    if isClosing { return }
    isClosing = true
    if let limit = session.failure ?? session.exceededLimit {
      log.closing(atLimit: limit)
    } else {
      log.closing(because: "the client sent GOAWAY, or violated HTTP/2")
    }
    if session.failure != nil { channel.close(promise: nil) } else { leave() }
    session.connectionLost()
  }

  private func leave() {
    if isLeaving { return }
    isLeaving = true
    mailbox.closeScheduler.wait { self.delivery.finish() }
  }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    if event as? ChannelEvent == .inputClosed {
      log.closingByClient()
      leave()
    }
    context.fireUserInboundEventTriggered(event)
  }

  func channelInactive(context: ChannelHandlerContext) {
    isClosing = true
    mailbox.timers.cancel(wake)
    endSettingsDelay()
    registry.remove(self)
    delivery.end()
    session.connectionLost()
    session.connection = nil
    context.fireChannelInactive()
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    log.closing(after: error)
    if isClientGone(error) { return }
    context.close(promise: nil)
  }

  private func scheduleWake() {
    let next = session.nextWake
    guard next < wakeAt else { return }
    mailbox.timers.cancel(wake)
    wakeAt = next
    wake = mailbox.timers.set(for: next) { self.wakeUp() }
  }

  private func wakeUp() {
    wakeAt = .distantFuture
    guard !isClosing else { return }
    session.tick()
    flush()
  }

  func sendAway() {
    channel.eventLoop.execute {
      self.askClientToLeave()
      self.flush()
    }
  }

  func beginShutdown() { sendAway() }

  func takeBack() {
    channel.eventLoop.execute {
      self.endSettingsDelay()
      self.flush()
    }
  }

  /// Sends GOAWAY twice, so that the requests in transit are still served.
  private func askClientToLeave() {
    if session.isShuttingDown { return }
    log.closingOnRequest()
    endSettingsDelay()
    session.announceShutdown()
    channel.eventLoop.scheduleTask(in: Self.shutdownNotice) {
      self.session.refuseNewStreams()
      self.flush()
    }
  }

  private func endSettingsDelay() {
    mailbox.timers.cancel(settingsDelay)
    settingsDelay = nil
  }

  func endStalledRequests() {
    channel.eventLoop.execute {
      self.session.endStalledRequests()
      self.flush()
    }
  }

  func closeNow() { channel.closeAtOnce() }
}
