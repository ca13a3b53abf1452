import Foundation
import KeelsonHTTPServer
import KeelsonHTTPTransport
import NIOCore
import NIOPosix
import Testing

@Suite("Event loop lag") struct EventLoopLagTests {
  @Test("is at least the time for which a due timer was kept waiting")
  func blockedLoop() async throws {
    let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
    let server = HTTPServer(on: group)
    let (samples, continuation) = AsyncStream<Int64>.makeStream()
    group.next().execute {
      server.sampleLag { continuation.yield($0) }
      Thread.sleep(forTimeInterval: 0.7)
    }
    let lag = await samples.first { _ in true }
    #expect(try #require(lag) >= 100_000_000)
    await server.shutdown()
    try await group.shutdownGracefully()
  }
}
