internal import KeelsonPrimitives
internal import NIOCore

/// A proxy for HTTP requests. TLS connections pass through it in a tunnel.
public struct HTTPProxy: Hashable, Sendable {
  package enum Scheme: Hashable, Sendable {
    case http
    /// An HTTP proxy behind TLS.
    case https
    case socks5(Login?)
  }

  package struct Login: Hashable, Sendable {
    let user: String
    let password: String

    package init(user: String, password: String) {
      self.user = user
      self.password = password
    }
  }

  public var endpoint: Endpoint
  /// The value of the `Proxy-Authorization` header, if any.
  public var authorization: String?
  package var scheme = Scheme.http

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
    do {
      let handler = TunnelHandler(TunnelHandshake(through: self, to: server), opened)
      try channel.pipeline.syncOperations.addHandler(handler)
    } catch {
      opened.fail(error)
    }
    return opened.futureResult.always { result in
      timer.cancel()
      if case .failure = result { channel.close(promise: nil) }
    }
  }
}

/// Runs a `TunnelHandshake`, and then leaves the pipeline.
private final class TunnelHandler: ChannelInboundHandler, RemovableChannelHandler {
  typealias InboundIn = ByteBuffer
  typealias OutboundOut = ByteBuffer

  private var handshake: TunnelHandshake
  private let opened: EventLoopPromise<Void>

  init(_ handshake: TunnelHandshake, _ opened: EventLoopPromise<Void>) {
    self.handshake = handshake
    self.opened = opened
  }

  func handlerAdded(context: ChannelHandlerContext) {
    guard context.channel.isActive else { return opened.fail(Self.closed) }
    send(handshake.greeting, context)
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    do throws(TransportError) {
      switch try handshake.receive(Bytes(unwrapInboundIn(data).readableBytesView)) {
      case .wait: break
      case .send(let bytes): send(bytes, context)
      case .open: context.pipeline.syncOperations.removeHandler(context: context, promise: opened)
      }
    } catch {
      opened.fail(error)
    }
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    opened.fail(TransportError(ofProxy: error))
  }

  func channelInactive(context: ChannelHandlerContext) { opened.fail(Self.closed) }

  private func send(_ bytes: Bytes, _ context: ChannelHandlerContext) {
    let buffer = context.channel.allocator.buffer(bytes: bytes)
    context.writeAndFlush(wrapOutboundOut(buffer), promise: nil)
  }

  private static let closed = TransportError(.connect, "the proxy closed the connection")
}

extension TransportError {
  /// Converts an error of the connection to a proxy, so that it is not taken for the server's.
  init(ofProxy error: any Error) {
    let reason = TransportError(of: error)
    self.init(reason.code, "cannot connect to the proxy: \(reason.message)")
  }
}
