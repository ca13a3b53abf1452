internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import NIOCore
internal import NIOWebSocket

/// A WebSocket on which only the server sends messages. It handles the client's control frames.
final class WebSocketSession: ChannelInboundHandler, UpgradedProtocol {
  typealias InboundIn = WebSocketFrame
  typealias OutboundOut = WebSocketFrame

  /// Makes the encoded frames the response's body, which has back-pressure and time slices.
  private final class Output: ChannelOutboundHandler {
    typealias OutboundIn = ByteBuffer

    let connection: HTTP1ServerHandler
    var frames: Bytes = []

    init(_ connection: HTTP1ServerHandler) { self.connection = connection }

    func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
      frames += Bytes(buffer: unwrapOutboundIn(data))
      promise?.succeed()
    }

    func flush(context: ChannelHandlerContext) { connection.write(exchange(&frames, with: [])) }
  }

  private let connection: HTTP1ServerHandler
  private var context: ChannelHandlerContext?

  /// Returns nil if the connection has closed.
  init?(on connection: HTTP1ServerHandler) {
    self.connection = connection
    let decoder = WebSocketFrameDecoder(maxFrameSize: TransportLimits.webSocketFrameBytes)
    try? connection.context?.pipeline.syncOperations.addHandlers(
      Output(connection), WebSocketFrameEncoder(), ByteToMessageHandler(decoder), self)
    if context == nil { return nil }
  }

  func handlerAdded(context: ChannelHandlerContext) { self.context = context }

  func handlerRemoved(context: ChannelHandlerContext) { self.context = nil }

  func receive(_ bytes: ByteBuffer) {
    if connection.responder != nil { connection.context?.fireChannelRead(NIOAny(bytes)) }
  }

  func willEnd() { sendClose(.normalClosure) }

  func send(_ messages: [ArraySlice<UInt8>], isText: Bool) {
    send(isText ? .text : .binary, messages.map { ByteBuffer(bytes: $0) })
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    let frame = unwrapInboundIn(data)
    // Clients mask all frames, and no extension is negotiated.
    guard connection.responder != nil, frame.maskKey != nil, frame.reservedBits.isEmpty else {
      return end(.protocolError)
    }
    switch frame.opcode {
    // Skipping pongs bounds the output for a client that pings without reading.
    case .ping: if connection.isWritable { send(.pong, [frame.unmaskedData]) }
    case .connectionClose: end(.normalClosure)
    case .text, .binary, .continuation, .pong: break
    default: end(.protocolError)
    }
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    end(error as? NIOWebSocketError == .invalidFrameLength ? .messageTooLarge : .protocolError)
  }

  private func end(_ code: WebSocketErrorCode) {
    guard let responder = connection.responder.take() else { return }
    responder.peerLost()
    sendClose(code)
    connection.end()
  }

  private func sendClose(_ code: WebSocketErrorCode) {
    var payload = ByteBuffer()
    payload.write(webSocketErrorCode: code)
    send(.connectionClose, [payload])
  }

  private func send(_ opcode: WebSocketOpcode, _ payloads: [ByteBuffer]) {
    for payload in payloads {
      let frame = WebSocketFrame(fin: true, opcode: opcode, data: payload)
      context?.write(wrapOutboundOut(frame), promise: nil)
    }
    context?.flush()
  }
}
