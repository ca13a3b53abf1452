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
          .flatMapError { error in
            // A refusal takes a round trip too.
            client.eventLoop.scheduleTask(in: delay * 2) { throw error }.futureResult
          }
      }
      .bind(host: "127.0.0.1", port: port).get()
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
      context.eventLoop.scheduleTask(in: delay) { self.receiver.close(promise: nil) }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
      context.close(promise: nil)
    }
  }
}
