internal import NIOCore

/// Writes the TLS handler's output directly to the socket, bypassing NIO's write queue. See `SocketWriter`.
final class EncryptedOutput: ChannelOutboundHandler {
  typealias OutboundIn = ByteBuffer
  typealias OutboundOut = ByteBuffer

  private let socket: SocketWriter

  init(_ channel: any Channel) { socket = SocketWriter(channel, isPlain: true) }

  /// Delays direct writes until NIO has written the TLS handshake.
  func handlerAdded(context: ChannelHandlerContext) { socket.awaitEarlierWrites(context) }

  func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
    socket.write(unwrapOutboundIn(data), context, promise: promise)
  }

  /// Does nothing, because each write is flushed immediately.
  func flush(context: ChannelHandlerContext) {}
}
