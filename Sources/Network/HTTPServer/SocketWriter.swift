internal import Glibc
internal import NIOCore

/// Writes a connection's output directly to its socket, and falls back to NIO for whatever the socket does not accept.
///
/// NIO's write queue costs a small call a seventh of its instructions, and is rarely needed. After a short write or an
/// error NIO gets the rest, and waits or closes the channel. All output goes through NIO until those writes complete,
/// to preserve the order.
///
/// `@unchecked Sendable`: confined to the connection's event loop.
final class SocketWriter: @unchecked Sendable {
  private let channel: any Channel
  /// The socket, or nil if a handler such as TLS must process the output.
  private let descriptor: NIOBSDSocket.Handle?
  /// The number of incomplete writes in NIO's queue.
  private(set) var pendingWrites = 0

  init(_ channel: any Channel, isPlain: Bool) {
    self.channel = channel
    descriptor =
      isPlain
      ? (try? channel.pipeline.syncOperations.withUnsafeTransportIfAvailable(
        of: NIOBSDSocket.Handle.self
      ) { $0 }) ?? nil
      : nil
  }

  /// Writes bytes after all earlier output.
  func write(
    _ bytes: ByteBuffer, _ context: ChannelHandlerContext, promise: EventLoopPromise<Void>? = nil
  ) {
    guard let descriptor else {
      context.writeAndFlush(NIOAny(bytes), promise: promise)
      return
    }
    var rest = bytes
    // The descriptor of an inactive channel may have been reused. NIO clears `isActive` before it notifies any handler.
    if pendingWrites == 0, channel.isActive {
      let count = unsafe bytes.withUnsafeReadableBytes {
        unsafe send(descriptor, $0.baseAddress, $0.count, Self.flags)
      }
      if count == bytes.readableBytes {
        promise?.succeed()
        return
      }
      if count > 0 { rest.moveReaderIndex(forwardBy: count) }
    }
    leave(rest, to: context, promise)
  }

  /// Disables direct writes until NIO has completed its earlier writes.
  func awaitEarlierWrites(_ context: ChannelHandlerContext) {
    leave(ByteBuffer(), to: context, nil)
  }

  private func leave(
    _ bytes: ByteBuffer, to context: ChannelHandlerContext, _ promise: EventLoopPromise<Void>?
  ) {
    context.eventLoop.assertInEventLoop()
    pendingWrites += 1
    let written = context.eventLoop.makePromise(of: Void.self)
    written.futureResult.whenComplete { _ in self.pendingWrites -= 1 }
    if let promise { written.futureResult.cascade(to: promise) }
    // Copy a mostly empty buffer: TLS and HTTP/2 use large ones, and thousands may be queued.
    let content =
      bytes.readableBytes < bytes.storageCapacity / 4
      ? ByteBuffer(bytes: bytes.readableBytesView) : bytes
    context.writeAndFlush(NIOAny(content), promise: written)
  }

  /// Do not block, and do not raise SIGPIPE.
  private static let flags = CInt(MSG_DONTWAIT) | CInt(MSG_NOSIGNAL)
}
