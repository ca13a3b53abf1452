import Glibc
import NIOCore
import NIOPosix
import Testing

@testable import KeelsonHTTPTransport

/// With a real event loop: an embedded one has no sockets, and frees each task before it runs the next.
@Suite("Long work on an event loop")
struct TimeSlicerTests {
  /// Takes longer to free than a slice's delay, as some connections do.
  private final class Remains: Sendable {
    deinit { usleep(2_000) }
  }

  /// Writes a byte to a socket in each time slice, and counts how often the loop reads at the other end.
  private final class Work: ChannelInboundHandler, @unchecked Sendable {
    typealias InboundIn = ByteBuffer

    let reads: EventLoopPromise<Int>
    private let turns: TimeSlicer
    private let socket: Int32
    private var count = 0

    init(on loop: any EventLoop, socket: Int32) {
      reads = loop.makePromise()
      // The default suits an optimised event loop.
      turns = TimeSlicer(loop, delay: .microseconds(300))
      self.socket = socket
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) { count += 1 }

    func take(turns left: Int) {
      if left == 0 { return reads.succeed(count) }
      _ = unsafe write(socket, "x", 1)
      turns.eventLoop?.execute { [remains = Remains()] in withExtendedLifetime(remains) {} }
      turns.wait { self.take(turns: left - 1) }
    }
  }

  @Test("leaves time for the sockets, even if a time slice's leftovers take long to free")
  func slowToFree() async throws {
    let loop = MultiThreadedEventLoopGroup.singleton.next()
    var sockets: [Int32] = [-1, -1]
    let result = unsafe socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue), 0, &sockets)
    try #require(result == 0)
    defer { close(sockets[1]) }
    let work = Work(on: loop, socket: sockets[1])
    let channel = try await ClientBootstrap(group: loop)
      .channelInitializer { $0.pipeline.addHandler(work) }
      .withConnectedSocket(sockets[0]).get()
    loop.execute { work.take(turns: 100) }
    // Not all of them: a preempted thread finds the next time slice already due.
    #expect(try await work.reads.futureResult.get() >= 50)
    try await channel.close()
  }
}
