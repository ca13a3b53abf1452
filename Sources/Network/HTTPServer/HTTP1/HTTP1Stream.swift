package import KeelsonHTTPTransport
package import KeelsonPrimitives
internal import NIOCore
internal import NIOHTTP1
internal import NIOPosix
internal import NIOSSL

/// One HTTP/1.1 request on a connection of its own, whose response arrives in parts. After a 101
/// response it carries bytes in both directions.
///
/// `@unchecked Sendable`: confined to its event loop.
package final class HTTP1Stream: @unchecked Sendable {
  package enum Event {
    case head(status: Int, Headers)
    case data(Bytes)
    /// `isWritable` has become true again.
    case writable
    /// The last event, with an error if the response is incomplete.
    case end(TransportError?)
  }

  /// Nil once the stream has ended.
  private var onEvent: ((Event) -> Void)?
  /// The position in the pipeline between TLS and HTTP.
  private var context: ChannelHandlerContext?
  private var status: Int?
  /// The data of the current read. A kubelet sends each line of a log as a chunk.
  private var received: Bytes = []

  private static let descriptors = DescriptorReserve(2 * TransportLimits.reservedDescriptors)
  /// How long a closed tunnel may take to deliver its last bytes.
  private static let linger = TimeAmount.seconds(10)

  package init(onEvent: @escaping (Event) -> Void) { self.onEvent = onEvent }

  /// Sends the request to the first of these IP addresses that accepts a connection.
  package func send(
    _ request: HTTP1Request, to addresses: ArraySlice<String>, port: Int,
    trusting trust: ServerTrust?, connectSeconds: Double, on loop: CallLoop
  ) {
    guard onEvent != nil, let eventLoop = loop.mailbox.eventLoop, let host = addresses.first,
      let address = try? SocketAddress(ipAddress: host, port: port)
    else { return end(TransportError(.connect, "there is no usable address")) }

    ClientBootstrap(group: eventLoop).connectTimeout(.lasting(connectSeconds))
      .channelOption(.socketOption(.so_keepalive), value: 1)
      // A channel keeps this many receive buffers, also while it is idle.
      .channelOption(.maxMessagesPerRead, value: 1)
      .channelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          if Self.descriptors.hasRoom(for: channel) { return }
          throw TransportError(.connect, "too many open files")
        }
      }
      .connect(to: address).whenComplete { result in
        switch result {
        case .success(let channel):
          do { try self.send(request, to: host, on: channel, trust) } catch {
            channel.close(promise: nil)
            self.end(TransportError(of: error))
          }
        case .failure where addresses.count > 1:
          self.send(
            request, to: addresses.dropFirst(), port: port, trusting: trust,
            connectSeconds: connectSeconds, on: loop)
        case .failure(let error): self.end(TransportError(of: error))
        }
      }
  }

  private func send(
    _ request: HTTP1Request, to host: String, on channel: any Channel, _ trust: ServerTrust?
  ) throws {
    guard onEvent != nil else { return channel.close(promise: nil) }
    let pipeline = channel.pipeline.syncOperations
    if let trust { try pipeline.addHandler(trust.handler(for: request.serverName ?? host)) }
    try pipeline.addHandler(Input(self))
    try pipeline.addHTTPClientHandlers()
    try pipeline.addHandler(Response(self))

    var headers = HTTPHeaders(
      [("host", request.host ?? "")] + request.headers.fields.map { (String($0), String($1)) })
    if !headers.contains(name: "upgrade") { headers.add(name: "connection", value: "close") }
    if !request.body.isEmpty || ["POST", "PUT", "PATCH"].contains(request.method) {
      headers.add(name: "content-length", value: "\(request.body.count)")
    }
    let head = HTTPRequestHead(
      version: .http1_1, method: HTTPMethod(rawValue: request.method), uri: request.path,
      headers: headers)
    let parts: [HTTPClientRequestPart] = [
      .head(head), .body(.byteBuffer(ByteBuffer(bytes: request.body))), .end(nil),
    ]
    // The body of a head that was rejected must not be sent: it would be parsed as a request.
    for part in parts where onEvent != nil { pipeline.write(NIOAny(part), promise: nil) }
    pipeline.flush()
  }

  package var isWritable: Bool { context?.channel.isWritable ?? true }

  /// Sends bytes, if the server has switched protocols.
  package func write(_ bytes: Bytes) {
    if status == 101 { context?.writeAndFlush(NIOAny(ByteBuffer(bytes: bytes)), promise: nil) }
  }

  package func setReading(_ isReading: Bool) {
    try? context?.channel.syncOptions?.setOption(.autoRead, value: isReading)
  }

  /// Closes the connection. No event follows.
  package func close() {
    onEvent = nil
    guard let context = context.take() else { return }
    let channel = context.channel
    guard status == 101, channel.isActive else { return channel.closeAtOnce() }

    let timer = channel.eventLoop.scheduleTask(in: Self.linger) { channel.closeAtOnce() }
    channel.closeFuture.whenComplete { _ in timer.cancel() }
    context.writeAndFlush(NIOAny(ByteBuffer())).whenComplete { _ in channel.close(promise: nil) }
  }

  private func append(_ bytes: ByteBuffer) {
    if onEvent != nil { unsafe bytes.withUnsafeReadableBytes { unsafe received += $0 } }
  }

  private func deliver() {
    if !received.isEmpty { onEvent?(.data(exchange(&received, with: []))) }
  }

  private func end(_ error: TransportError?) {
    deliver()
    let last = onEvent
    close()
    last?(.end(error))
  }

  /// Keeps the bytes after a 101 response from the HTTP parser, which would drop them at an EOF.
  private final class Input: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    let stream: HTTP1Stream

    init(_ stream: HTTP1Stream) { self.stream = stream }

    func handlerAdded(context: ChannelHandlerContext) { stream.context = context }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
      var bytes = unwrapInboundIn(data)
      while stream.status == nil, stream.onEvent != nil,
        let end = bytes.readableBytesView.firstIndex(of: UInt8(ascii: "\n")),
        let line = bytes.readSlice(length: end + 1 - bytes.readerIndex)
      {
        context.fireChannelRead(NIOAny(line))
      }
      if stream.received.isEmpty { stream.received.reserveCapacity(bytes.readableBytes) }
      if stream.status == 101 {
        stream.append(bytes)
      } else {
        context.fireChannelRead(NIOAny(bytes))
      }
    }
  }

  private final class Response: ChannelInboundHandler {
    typealias InboundIn = HTTPClientResponsePart

    let stream: HTTP1Stream

    init(_ stream: HTTP1Stream) { self.stream = stream }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
      switch unwrapInboundIn(data) {
      case .head(let head):
        var headers = Headers()
        for (name, value) in head.headers { headers.append(ByteString(name), ByteString(value)) }
        stream.status = Int(head.status.code)
        stream.onEvent?(.head(status: Int(head.status.code), headers))
      case .body(let bytes): stream.append(bytes)
      case .end: if stream.status != 101 { stream.end(nil) }
      }
    }

    func channelReadComplete(context: ChannelHandlerContext) { stream.deliver() }

    func channelWritabilityChanged(context: ChannelHandlerContext) {
      if context.channel.isWritable { stream.onEvent?(.writable) }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
      if isClientGone(error) { return }
      // A tunnel's own protocol shows whether it is complete.
      stream.end(stream.status == 101 ? nil : TransportError(of: error))
    }

    func channelInactive(context: ChannelHandlerContext) {
      let error = TransportError(.closed, "the server closed the connection")
      stream.end(stream.status == 101 ? nil : error)
    }
  }
}
