internal import KeelsonHTTPTransport
internal import KeelsonMemory
internal import KeelsonPrimitives
internal import NIOCore
internal import NIOSSL
internal import Synchronization

/// Sets up the pipeline of each accepted connection of one listener.
final class ConnectionAcceptor: Sendable {
  let configuration: ServerConfiguration
  let registry: ConnectionRegistry
  let budget: MemoryBudget
  let requests: RequestBudget
  private let mailboxes: [ObjectIdentifier: EventLoopMailbox]
  private let descriptors: DescriptorReserve
  let tls: ReloadingServerTLS?
  let limitNotices = NoticeThrottle()

  init(
    configuration: ServerConfiguration, mailboxes: [ObjectIdentifier: EventLoopMailbox],
    registry: ConnectionRegistry, budget: MemoryBudget,
    requests: RequestBudget = RequestBudget()
  ) throws(TransportError) {
    self.requests = requests
    self.configuration = configuration
    self.budget = budget
    descriptors = DescriptorReserve(configuration.reservedDescriptors)
    self.mailboxes = mailboxes
    self.registry = registry
    if let options = configuration.tls {
      tls = try ReloadingServerTLS(configuration, options)
    } else {
      tls = nil
    }
  }

  func mailbox(for loop: any EventLoop) -> EventLoopMailbox {
    guard let mailbox = mailboxes[ObjectIdentifier(loop)] else {
      fatalError("a connection runs on a loop of another server")
    }
    return mailbox
  }

  /// Creates the monitor that disconnects a client that stops reading.
  func delivery(to channel: any Channel, _ log: ConnectionLog) -> StalledClientMonitor {
    StalledClientMonitor(channel, budget: budget) { [metrics = configuration.metrics] in
      metrics.stalledConnections.add(1, ordering: .relaxed)
      log.closing(atLimit: "the client does not read its pending responses")
    }
  }

  /// Makes room in the event loop's heap for the next connections, by allocating and freeing one
  /// large block. glibc would otherwise make a system call for each of their buffers.
  private func growHeap() {
    // The period is prime, so that all event loops get their turn.
    guard configuration.metrics.openConnections.load(ordering: .relaxed) % 31 == 30 else { return }
    withExtendedLifetime(ByteBufferAllocator().buffer(capacity: 4 << 20)) {}
  }

  func accept(_ channel: any Channel) -> EventLoopFuture<Void> {
    channel.eventLoop.makeCompletedFuture {
      guard descriptors.hasRoom(for: channel) else {
        configuration.metrics.refusedConnections.add(1, ordering: .relaxed)
        if let notice = descriptors.notice() { configuration.onConnectionProblem?(notice) }
        throw ChannelError.ioOnClosedChannel
      }
      growHeap()
      let handler = ProtocolSelector(acceptor: self, channel: channel)
      let pipeline = channel.pipeline.syncOperations
      if let tls {
        let isPlain = configuration.acceptsPlainText
        try pipeline.addHandler(
          isPlain || configuration.explainsTLSToPlainText
            ? TLSDetector(tls, acceptsPlainText: isPlain) : tls.makeHandler(for: channel))
      }
      try pipeline.addHandler(handler)
    }
  }
}

/// Detects HTTP/1.1 or HTTP/2 from the first bytes after any TLS handshake, and replaces itself with that protocol's
/// handler. It closes a connection that stays silent for too long.
///
/// `@unchecked Sendable`: confined to the channel's event loop.
final class ProtocolSelector: ChannelInboundHandler, RemovableChannelHandler, ServerConnection,
  @unchecked Sendable
{
  typealias InboundIn = ByteBuffer
  typealias InboundOut = ByteBuffer

  private let acceptor: ConnectionAcceptor
  private let channel: any Channel
  private let log: ConnectionLog
  private var received = ByteBuffer()
  private var timer: ConnectionTimers.Timer?
  private var isDone = false

  /// The first line of the HTTP/2 connection preface (RFC 9113, section 3.4), which is enough to detect the protocol.
  private static let preface = Array("PRI * HTTP/2.0\r\n".utf8)

  init(acceptor: ConnectionAcceptor, channel: any Channel) {
    self.acceptor = acceptor
    self.channel = channel
    log = ConnectionLog(channel, acceptor)
  }

  func handlerAdded(context: ChannelHandlerContext) {
    let metrics = acceptor.configuration.metrics
    metrics.acceptedConnections.add(1, ordering: .relaxed)
    metrics.openConnections.add(1, ordering: .relaxed)
    log.opened()
    context.channel.closeFuture.whenComplete { [log] _ in
      metrics.openConnections.subtract(1, ordering: .relaxed)
      log.closed()
    }
    guard acceptor.registry.add(self) else {
      acceptor.registry.remove(self)
      closeNow()
      return
    }
    let timeout = TimeAmount.lasting(acceptor.configuration.handshakeSeconds)
    let channel = channel
    timer = acceptor.mailbox(for: context.eventLoop).timers.set(for: .now() + timeout) { [log] in
      log.closing(because: "the client sent no request in time")
      channel.close(promise: nil)
    }
  }

  func channelInactive(context: ChannelHandlerContext) {
    leave()
    context.fireChannelInactive()
  }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    guard !isDone, event as? ChannelEvent == .inputClosed else {
      return context.fireUserInboundEventTriggered(event)
    }
    log.closingByClient()
    let channel = channel
    // The input is already closed, so closing the output closes the channel.
    acceptor.mailbox(for: channel.eventLoop).closeScheduler.wait {
      channel.close(mode: .output, promise: nil)
    }
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    log.closing(after: error)
    if isClientGone(error) { return }
    acceptor.tls?.report(error, on: channel)
    context.close(promise: nil)
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    var bytes = unwrapInboundIn(data)
    if isDone {
      context.fireChannelRead(wrapInboundOut(bytes))
      return
    }
    received.writeBuffer(&bytes)
    let start = received.readableBytesView.prefix(Self.preface.count)
    guard Self.preface.starts(with: start) else {
      select(context, isHTTP2: false)
      return
    }
    if start.count == Self.preface.count { select(context, isHTTP2: true) }
  }

  private func select(_ context: ChannelHandlerContext, isHTTP2: Bool) {
    isDone = true
    leave()
    guard let peer = peerIdentity(context) else {
      log.closing(because: "the client's certificate is not valid")
      context.close(promise: nil)
      return
    }
    let pipeline = context.pipeline.syncOperations
    let mailbox = acceptor.mailbox(for: context.eventLoop)
    do {
      if peer.isSecure { try pipeline.addHandler(EncryptedOutput(channel), position: .first) }
      if isHTTP2 {
        let handler = HTTP2ServerHandler(
          channel: channel, acceptor: acceptor, peer: peer, mailbox: mailbox, log: log)
        try pipeline.addHandler(handler, position: .after(self))
      } else {
        let handler = HTTP1ServerHandler(
          channel: channel, acceptor: acceptor, peer: peer, mailbox: mailbox, log: log)
        try pipeline.addHandlers(
          [HTTP1RequestReader(handler, peer), handler], position: .after(self))
      }
    } catch {
      context.close(promise: nil)
      return
    }
    let first = received
    received = ByteBuffer()
    context.fireChannelRead(wrapInboundOut(first))
    context.fireChannelReadComplete()
    pipeline.removeHandler(self, promise: nil)
  }

  /// Returns the client's identity, or nil if its certificate is no longer valid.
  private func peerIdentity(_ context: ChannelHandlerContext) -> PeerIdentity? {
    let address = log.address
    guard let tls = acceptor.tls else { return PeerIdentity(remoteAddress: address) }
    guard
      let handler = try? context.pipeline.syncOperations.handler(type: NIOSSLServerHandler.self)
    else {
      return acceptor.configuration.acceptsPlainText ? PeerIdentity(remoteAddress: address) : nil
    }
    let client = tls.client(of: handler, on: channel, at: address)
    if let client, !client.certificates.isEmpty,
      let onClose = acceptor.configuration.onClientCertificate?(client)
    {
      channel.closeFuture.whenComplete { _ in onClose() }
    }
    return client
  }

  private func leave() {
    channel.eventLoop.assertInEventLoop()
    acceptor.mailbox(for: channel.eventLoop).timers.cancel(timer)
    timer = nil
    acceptor.registry.remove(self)
  }

  func beginShutdown() { closeNow() }

  /// Does nothing, because no request has started yet.
  func endStalledRequests() {}

  func closeNow() { channel.closeAtOnce() }
}
