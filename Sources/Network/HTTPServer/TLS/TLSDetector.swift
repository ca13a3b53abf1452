internal import NIOCore

/// Detects whether a connection starts with a TLS handshake. If so, it replaces itself with the TLS handler.
///
/// Plain text is served, or else gets a response that says what is wrong.
final class TLSDetector: ChannelInboundHandler, RemovableChannelHandler {
  typealias InboundIn = ByteBuffer
  typealias InboundOut = ByteBuffer

  /// The content type of a TLS handshake record (RFC 8446, section 5.1). No HTTP method starts with this byte.
  private static let handshake: UInt8 = 22

  private let tls: ReloadingServerTLS
  private let acceptsPlainText: Bool
  private var isDone = false

  private static let refusal =
    "HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n"

  init(_ tls: ReloadingServerTLS, acceptsPlainText: Bool) {
    (self.tls, self.acceptsPlainText) = (tls, acceptsPlainText)
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    guard !isDone, let first = unwrapInboundIn(data).readableBytesView.first else {
      return context.fireChannelRead(data)
    }
    if !acceptsPlainText, (UInt8(ascii: "A")...UInt8(ascii: "Z")).contains(first) {
      context.writeAndFlush(NIOAny(ByteBuffer(string: Self.refusal)), promise: nil)
      return context.close(promise: nil)
    }
    isDone = true
    let pipeline = context.pipeline.syncOperations
    if first == Self.handshake || !acceptsPlainText {
      do {
        try pipeline.addHandler(tls.makeHandler(for: context.channel), position: .after(self))
      } catch {
        return context.close(promise: nil)
      }
    }
    context.fireChannelRead(data)
    pipeline.removeHandler(self, promise: nil)
  }
}
