internal import NIOCore

/// Detects whether a connection starts with a TLS handshake, on a listener that also serves plain text. If so, it
/// replaces itself with the TLS handler.
final class TLSDetector: ChannelInboundHandler, RemovableChannelHandler {
  typealias InboundIn = ByteBuffer
  typealias InboundOut = ByteBuffer

  /// The content type of a TLS handshake record (RFC 8446, section 5.1). No HTTP method starts with this byte.
  private static let handshake: UInt8 = 22

  private let tls: ReloadingServerTLS
  private var isDone = false

  init(_ tls: ReloadingServerTLS) { self.tls = tls }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    guard !isDone, let first = unwrapInboundIn(data).readableBytesView.first else {
      return context.fireChannelRead(data)
    }
    isDone = true
    let pipeline = context.pipeline.syncOperations
    if first == Self.handshake {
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
