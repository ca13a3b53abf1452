import Foundation
import KeelsonEtcdProtocol
import KeelsonProcessHarness
import KeelsonTestSupport
import Synchronization
import Testing

/// The followers' election timeout is longer than any request waits, so only what they learn from their
/// connections can replace the leader.
@Suite("the leader of three members")
struct LeaderCrashTests {
  /// Relays the connections of one port to another, and resets all of them every second.
  private static let resettingRelay = """
    import asyncio, socket, struct, sys
    writers = set()

    async def copy(reader, writer):
        writers.add(writer)
        try:
            while data := await reader.read(65536):
                writer.write(data)
        except OSError:
            pass
        writers.discard(writer)
        writer.close()

    async def relay(reader, writer):
        try:
            backend = await asyncio.open_connection("127.0.0.1", int(sys.argv[2]))
        except OSError:
            return writer.close()
        await asyncio.gather(copy(reader, backend[1]), copy(backend[0], writer))

    async def main():
        server = await asyncio.start_server(relay, "127.0.0.1", int(sys.argv[1]))
        for _ in range(600):
            await asyncio.sleep(1)
            for writer in [writer for writer in writers if not writer.is_closing()]:
                linger = struct.pack("ii", 1, 0)
                writer.get_extra_info("socket").setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, linger)
                writer.transport.abort()

    asyncio.run(main())
    """

  private let cluster: TestCluster
  private var leader: Node { cluster.nodes[0] }
  private var followers: [Node] { Array(cluster.nodes.dropFirst()) }

  init() throws { cluster = try TestCluster(3) }

  @Test("is replaced when it is killed, and each write at another member succeeds, once")
  func crash() async throws {
    try await start { _ in [] }
    let first = try await followers[0].client().put("first", "value").header.revision
    let progress = Progress()
    let writers = (0..<8).map { number in
      Task { [node = followers[number % 2]] in
        let client = try await node.client()
        while !progress.isDone.load(ordering: .relaxed) {
          _ = try await client.put("key\(number)", "value")
          progress.writes.add(1, ordering: .relaxed)
        }
      }
    }

    try await waitUntil("some writes") { progress.writes.load(ordering: .relaxed) > 100 }
    leader.process?.kill()
    for node in followers { _ = try await node.client().put("after", "value") }
    progress.isDone.store(true, ordering: .relaxed)
    for writer in writers { try await writer.value }

    let last = try await followers[0].client().put("last", "value").header.revision
    #expect(Int(last - first) == progress.writes.load(ordering: .relaxed) + 3)
  }

  @Test("stays while all connections between members are reset every second")
  func resets() async throws {
    var relays: [ChildProcess] = []
    defer { for relay in relays { relay.kill() } }
    try await start { node in
      let port = LoopbackPorts.next()
      let words = ["python3", "-c", Self.resettingRelay, "\(node.peerPort)", "\(port)"]
      relays.append(try ChildProcess("/usr/bin/env", words, in: cluster.folder.path))
      return ["--listen-peer-urls", "http://127.0.0.1:\(port)"]
    }
    let before = try #require(await leader.status())

    func resets(at node: Node) -> Int {
      node.log.components(separatedBy: "the connection ended").count
    }
    let goals = followers.map { resets(at: $0) + 16 }
    try await waitUntil("eight resets of each connection", seconds: 120) {
      zip(followers, goals).allSatisfy { resets(at: $0) >= $1 }
    }
    for node in cluster.nodes {
      let status = try #require(await node.status())
      #expect(status.raftTerm == before.raftTerm)
      #expect(status.leader == before.header.memberID)
    }
  }

  /// Starts the members so that the first one leads.
  private func start(flags: (Node) throws -> [String]) async throws {
    for node in cluster.nodes {
      let timeout = node === leader ? "3000" : "50000"
      try cluster.start(node, extra: ["--election-timeout", timeout] + flags(node))
    }
    try await cluster.waitUntilReady()
    try await cluster.moveLeader(to: leader, among: cluster.nodes)
  }

  private final class Progress: Sendable {
    let writes = Atomic(0)
    let isDone = Atomic(false)
  }
}
