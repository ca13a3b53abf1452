internal import NIOCore

/// An HTTP proxy. TLS connections pass through it in a CONNECT tunnel (RFC 9110, section 9.3.6).
public struct HTTPProxy: Hashable, Sendable {
  public var endpoint: Endpoint
  /// The value of the `Proxy-Authorization` header, if any.
  public var authorization: String?

  public init(_ endpoint: Endpoint, authorization: String? = nil) {
    self.endpoint = endpoint
    self.authorization = authorization
  }

  /// Opens a tunnel on a new connection to the proxy, which is closed on failure. Call it on the channel's event loop.
  func openTunnel(
    to server: Endpoint, on channel: any Channel, until deadline: NIODeadline
  ) -> EventLoopFuture<Void> {
    let opened = channel.eventLoop.makePromise(of: Void.self)
    let timer = channel.eventLoop.scheduleTask(deadline: deadline) { channel.close(promise: nil) }
    do { try channel.pipeline.syncOperations.addHandler(TunnelHandler(opened)) } catch {
      opened.fail(error)
    }
    let credentials = authorization.map { "proxy-authorization: \($0)\r\n" } ?? ""
    let request = "CONNECT \(server) HTTP/1.1\r\nhost: \(server)\r\n\(credentials)\r\n"
    channel.writeAndFlush(channel.allocator.buffer(string: request)).cascadeFailure(to: opened)
    return opened.futureResult.always { result in
      timer.cancel()
      if case .failure = result { channel.close(promise: nil) }
    }
  }
}

/// Reads the response to CONNECT. No bytes follow it, because in TLS the client speaks first.
private final class TunnelHandler: ChannelInboundHandler, RemovableChannelHandler {
  typealias InboundIn = ByteBuffer

  private static let responseBytesMax = 16_384
  private let opened: EventLoopPromise<Void>
  private var response: [UInt8] = []

  init(_ opened: EventLoopPromise<Void>) { self.opened = opened }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    response += unwrapInboundIn(data).readableBytesView
    guard response.firstRange(of: "\r\n\r\n".utf8) != nil || response.count > Self.responseBytesMax
    else { return }
    let status = response.prefix(100).drop { $0 != 0x20 }.dropFirst().prefix {
      $0 >= 0x20 && $0 < 0x7f
    }
    guard status.first == UInt8(ascii: "2") else {
      let reason = String(decoding: status, as: UTF8.self)
      return opened.fail(TransportError(.connect, "the proxy refused the connection: \(reason)"))
    }
    context.pipeline.syncOperations.removeHandler(context: context, promise: opened)
  }

  func channelInactive(context: ChannelHandlerContext) {
    opened.fail(TransportError(.connect, "the proxy closed the connection"))
  }
}
