import Foundation
import KeelsonEtcdProtocol
import KeelsonHTTPTransport
import KeelsonProcessHarness
import KeelsonTestSupport
import SwiftProtobuf
import Synchronization
import Testing

@Suite(
  "a member with little memory", .release,
  .enabled(if: MemoryGroup.isAllowed, "no memory groups here, or no right to make one"),
  .serialized)
struct SmallMemoryTests {
  /// How long the load lasts. Only the long run fills the 512 MiB; the short one is a smoke test.
  private static let seconds = TestSettings.size(5.0, long: 60.0)

  @Test(
    "of 512 MiB is not killed by heavy and hostile clients, and serves others meanwhile",
    .timeLimit(.minutes(20)))
  func pressure() async throws {
    let group = try MemoryGroup(bytes: 512 << 20)
    defer { group.remove() }
    let server = try ServerProcess(
      .keelson,
      flags: [
        "--quota-backend-bytes", "8000000000", "--auto-compaction-mode", "revision",
        "--auto-compaction-retention", "1000",
      ])
    defer { server.kill() }
    try await server.start(wrapper: group.entering)
    let crowd = Crowd(port: server.clientPort, end: .now + .seconds(Self.seconds))
    let served = try await withThrowingTaskGroup(of: Void.self) { tasks in
      for number in 0..<4 { tasks.addTask { await crowd.repeating { try await $0.write(number) } } }
      for _ in 0..<4 { tasks.addTask { await crowd.repeating { try await $0.list() } } }
      for _ in 0..<10 { tasks.addTask { await crowd.repeating { try await $0.sendRequest() } } }
      for _ in 0..<4 { tasks.addTask { await crowd.repeating { try await $0.watch() } } }
      let served = try await crowd.live()
      try await tasks.waitForAll()
      return served
    }
    #expect(server.process?.hasEnded == false, "\(server.log.suffix(2_000))")
    #expect(try group.kills() == 0)
    #expect(served > 0)
    print(
      "small memory: \(served) small requests served, \(crowd.summary), peak \((group.peakBytes ?? 0) >> 20) MiB"
    )
  }
}

/// The clients of one server, which run until a deadline.
private final class Crowd: Sendable {
  private let port: Int
  private let end: ContinuousClock.Instant
  private let counts = Mutex((rounds: 0, refusals: 0))

  init(port: Int, end: ContinuousClock.Instant) {
    self.port = port
    self.end = end
  }

  private var isOver: Bool { ContinuousClock.now >= end }

  var summary: String {
    counts.withLock { "\($0.rounds) rounds of heavy clients, \($0.refusals) of them cut short" }
  }

  /// Repeats `body`. It is acceptable for a heavy client to be rejected or disconnected.
  func repeating(_ body: (Crowd) async throws -> Void) async {
    while !isOver {
      do {
        try await body(self)
        counts.withLock { $0.rounds += 1 }
      } catch {
        counts.withLock { $0 = ($0.rounds + 1, $0.refusals + 1) }
        try? await Task.sleep(for: .milliseconds(50))
      }
    }
  }

  /// Runs a light client, whose every request must succeed.
  /// - Returns: the number of successful requests.
  func live() async throws -> Int {
    let client = try await WireClient(port: port)
    var served = 0
    while !isOver {
      let key = Data("small/\(served % 100)".utf8)
      let put = Etcdserverpb_PutRequest.with {
        $0.key = key
        $0.value = Data("\(served)".utf8)
      }
      let _: Etcdserverpb_PutResponse = try await client.call("KV/Put", put, seconds: 30)
      let response: Etcdserverpb_RangeResponse = try await client.call(
        "KV/Range", Etcdserverpb_RangeRequest.with { $0.key = key }, seconds: 30)
      #expect(response.kvs.first?.value == put.value)
      served += 1
      try await Task.sleep(for: .milliseconds(20))
    }
    await client.connection.close()
    return served
  }

  /// Puts of 100 KB, 200 MB of keys in all, so that most values have to be left on disk.
  func write(_ number: Int) async throws {
    let client = try await WireClient(port: port)
    var generator = SeededGenerator(seed: UInt64(number))
    // Values are slices of one buffer: generating each in unoptimised code would limit the load.
    let noise = (0..<25_000).map { _ in generator.next() }.withUnsafeBytes { Data($0) }
    for key in 0..<500 where !isOver {
      let value = noise.dropFirst(key * 200).prefix(100_000)
      let _: Etcdserverpb_PutResponse = try await client.call(
        "KV/Put",
        Etcdserverpb_PutRequest.with {
          $0.key = Data("large/\(number)/\(key)".utf8)
          $0.value = Data(value)
        }, seconds: 30)
    }
    await client.connection.close()
  }

  /// Lists all keys in pages of up to 50 MB.
  func list() async throws {
    let client = try await WireClient(port: port)
    for writer in 0..<4 where !isOver {
      let _: Etcdserverpb_RangeResponse = try await client.call(
        "KV/Range", Self.everything(of: "large/\(writer)/"), seconds: 60)
    }
    await client.connection.close()
  }

  /// Requests all keys many times, and reads no response for two seconds.
  func sendRequest() async throws {
    let client = try await WireClient(port: port)
    var streams: [ClientStream] = []
    let request: [UInt8] = try Self.everything(of: "large/").serializedBytes()
    for _ in 0..<10 {
      let stream = try await client.stream("KV/Range")
      try await stream.send(request)
      stream.halfClose()
      streams.append(stream)
    }
    try await Task.sleep(for: .seconds(2))
    for stream in streams { stream.cancel() }
    await client.connection.close()
  }

  /// Watches all keys for a while, slowly.
  func watch() async throws {
    let client = try await WireClient(port: port)
    let watches = try await client.watches()
    try await watches.create {
      $0.key = Data([0])
      $0.rangeEnd = Data([0])
      $0.prevKv = true
    }
    for _ in 0..<50 where !isOver {
      _ = try await watches.next()
      try await Task.sleep(for: .milliseconds(50))
    }
    await client.connection.close()
  }

  private static func everything(of prefix: String) -> Etcdserverpb_RangeRequest {
    .with {
      $0.key = Data(prefix.utf8)
      $0.rangeEnd = Data((String(prefix.dropLast()) + "0").utf8)
    }
  }
}
