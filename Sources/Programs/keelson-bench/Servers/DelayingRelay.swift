internal import NIOCore
internal import NIOPosix

/// Relays the connections of one loopback port to another, and delays data and closures in each direction.
enum DelayingRelay {
  /// Returns the listener, which the caller closes.
  static func listen(
    on port: Int, to target: Int, delay: TimeAmount, group: any EventLoopGroup
  ) async throws -> any Channel {
    try await ServerBootstrap(group: group)
      .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
      .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
      .childChannelInitializer { client in
        ClientBootstrap(group: client.eventLoop)
          .channelOption(.tcpOption(.tcp_nodelay), value: 1)
          .channelInitializer { $0.pipeline.addHandler(Forwarder(to: client, delay: delay)) }
          .connect(host: "127.0.0.1", port: target)
          .flatMap { client.pipeline.addHandler(Forwarder(to: $0, delay: delay)) }
          // A refusal takes a round trip too.
          .recover { _ in hangUp(client, after: delay * 2) }
      }
      .bind(host: "127.0.0.1", port: port).get()
  }

  /// Shuts a connection down before closing it, because a member that was started just as it was
  /// accepted has inherited its socket.
  private static func hangUp(_ channel: any Channel, after delay: TimeAmount) {
    channel.eventLoop.scheduleTask(in: delay) {
      channel.close(mode: .output).whenComplete { _ in channel.close(promise: nil) }
    }
  }

  /// It buffers what arrives within one delay, and what the receiver has not read, which Raft's flow
  /// control bounds.
  private final class Forwarder: ChannelInboundHandler, Sendable {
    typealias InboundIn = ByteBuffer

    private let receiver: any Channel
    private let delay: TimeAmount

    init(to receiver: any Channel, delay: TimeAmount) {
      self.receiver = receiver
      self.delay = delay
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
      let bytes = unwrapInboundIn(data)
      context.eventLoop.scheduleTask(in: delay) { self.receiver.writeAndFlush(bytes, promise: nil) }
    }

    func channelInactive(context: ChannelHandlerContext) {
      hangUp(receiver, after: delay)
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
      context.close(promise: nil)
    }
  }
}
