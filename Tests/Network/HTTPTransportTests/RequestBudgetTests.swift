import Foundation
import KeelsonMemory
import KeelsonPrimitives
import KeelsonTestSupport
import NIOCore
import Synchronization
import Testing

@testable import KeelsonHTTPServer
@testable import KeelsonHTTPTransport

@Suite("long requests")
struct RequestBudgetTests {
  private static let configuration = {
    var configuration = ServerConfiguration()
    configuration.calls = EchoServer.router()
    configuration.http = Lengths()
    return configuration
  }()

  /// Responds with the length of the body: at once, after eight seconds, or in an endless response.
  private struct Lengths: HTTPHandler {
    func handle(_ request: HTTPRequest, responder: HTTPResponder) {
      let text = Bytes("<\(request.body.count)>".utf8)
      switch request.path {
      case "/late":
        responder.schedule(afterSeconds: 8) { responder.respond(status: 200, body: text) }
      case "/test.Echo/Many":
        responder.begin(status: 200)
        responder.write(text)
      default: responder.respond(status: 200, body: text)
      }
    }
  }

  /// Returns a request with this many bytes, or its first part, without the end of the stream.
  private static func request(
    _ stream: UInt32, _ path: String = "/test.Echo/Unary", bytes: Int, sent: Int? = nil,
    isCall: Bool = true
  ) -> Bytes {
    var body = Bytes(repeating: 7, count: sent ?? bytes)
    if isCall {
      body = [0, 0, UInt8(bytes >> 16), UInt8(bytes >> 8 & 255), UInt8(bytes & 255)] + body
    }
    let head = RawClient.request(path, contentType: isCall ? "application/grpc" : "text/plain")
    return RawClient.frame(1, 4, stream, head) + data(stream, body)
  }

  private static func data(_ stream: UInt32, _ body: Bytes) -> Bytes {
    var frames: Bytes = []
    for start in stride(from: 0, to: body.count, by: 16_384) {
      frames += RawClient.frame(
        0, 0, stream, Bytes(body[start..<min(start + 16_384, body.count)]))
    }
    return frames
  }

  private static func end(_ stream: UInt32) -> Bytes { RawClient.frame(0, 1, stream, []) }

  private static func hasResponded(_ client: RawClient, _ stream: UInt32) -> Bool {
    client.frames.contains { $0.type == 0 && $0.stream == stream && !$0.payload.isEmpty }
  }

  private static func isRefused(_ client: RawClient, _ stream: UInt32) -> Bool {
    client.frames.contains { $0.type == 1 && $0.stream == stream } && !hasResponded(client, stream)
  }

  @Test("wait for budget, in order")
  func order() throws {
    let budget = RequestBudget(limit: 10_000_000)
    func counts() -> [Int] { [budget.memory.statistics.waiting, budget.memory.statistics.delayed] }
    let told = Mutex<[Int]>([])
    let first = try #require(budget.reserve(for: 9_000_000) {})
    var others = (0..<3).compactMap { number in
      budget.reserve(for: 4_000_000) { told.withLock { $0.append(number) } }
    }
    let short = budget.reserve(for: 1) { told.withLock { $0.append(3) } }
    #expect(!first.isWaiting && others.allSatisfy(\.isWaiting) && short?.isWaiting == true)
    #expect(budget.isAwaited() && budget.take(2_000_000) == nil && budget.heldBytes == 9_000_000)
    #expect(counts() == [4, 4])
    // A request that is dropped leaves the queue.
    others.remove(at: 1)
    #expect(counts() == [3, 4])
    withExtendedLifetime(first) {}
    #expect(told.withLock { $0 } == [])
    _ = consume first
    #expect(told.withLock { $0 } == [0, 2, 3] && budget.heldBytes == 8_000_001)
    #expect(counts() == [0, 4])
    others = []
    #expect(!budget.isAwaited() && budget.heldBytes == 1)
    withExtendedLifetime(short) {}
  }

  @Test("are admitted alone if they exceed the whole budget, and are rejected if too many wait")
  func bounds() {
    let budget = RequestBudget(limit: 1_000_000)
    var requests = [budget.reserve(for: 2_000_000) {}]
    #expect(requests[0]?.isWaiting == false)
    for _ in 0..<1_000_000 / budget.windowBytes { requests.append(budget.reserve(for: 1) {}) }
    #expect(requests.allSatisfy { $0 != nil } && budget.reserve(for: 1) {} == nil)
    requests = []
    #expect(budget.heldBytes == 0)
  }

  @Test("of one connection alternate with those of others, and leave them half of the queue")
  func turns() {
    let budget = RequestBudget(limit: 1_000_000)
    let told = Mutex<[Int]>([])
    func sendRequest(_ number: Int, from connection: ObjectIdentifier? = nil) -> RequestAllowance? {
      budget.reserve(for: 1, from: connection) { told.withLock { $0.append(number) } }
    }
    var first = budget.reserve(for: 1_000_000) {}
    let busy = ObjectIdentifier(budget.memory)
    let half = 1_000_000 / budget.windowBytes / 2
    var requests = (0..<half).map { sendRequest($0, from: busy) }
    #expect(sendRequest(-1, from: busy) == nil)
    requests += [sendRequest(100), sendRequest(101)]
    #expect(requests.allSatisfy { $0?.isWaiting == true } && told.withLock { $0 } == [])
    withExtendedLifetime(first) {}
    first = nil
    #expect(told.withLock { $0 } == [0, 100, 101] + Array(1..<half))
    withExtendedLifetime(requests) {}
  }

  @Test("of a connection with several are admitted, however many others arrive meanwhile")
  func newcomers() {
    let budget = RequestBudget(limit: 1_000_000)
    let told = Mutex<[Int]>([])
    var requests: [Int: RequestAllowance] = [:]
    // The budget admits one request at a time.
    func sendRequest(_ number: Int, from connection: ObjectIdentifier? = nil) {
      requests[number] = budget.reserve(for: 1_000_000, from: connection) {
        told.withLock { $0.append(number) }
      }
    }
    let busy = ObjectIdentifier(budget.memory)
    sendRequest(0)
    sendRequest(1, from: busy)
    sendRequest(2, from: busy)
    for newcomer in 3..<7 {
      sendRequest(newcomer)
      let last = told.withLock { $0.last } ?? 0
      requests[last] = nil
    }
    #expect(told.withLock { $0 } == [1, 3, 2, 4])
  }

  @Test("do not wait for unstreamed responses, which are rejected if there are too many")
  func responses() {
    let budget = RequestBudget(limit: 1_400_000)
    #expect(budget.takeForResponse(3_100_000) == nil)
    var response = budget.takeForResponse(2_000_000)
    #expect(response != nil && budget.takeForResponse(2_000_000) == nil)
    // The client may be slow to read the response.
    #expect(budget.reserve(for: 1_000_000) {}?.isWaiting == false)
    withExtendedLifetime(response) {}
    response = nil
    #expect(budget.takeForResponse(3_000_000) != nil)
  }

  @Test("release their budget once a response starts that may last", arguments: [true, false])
  func lastingResponses(isCall: Bool) {
    let budget = RequestBudget(limit: 100_000)
    let client = RawClient(Self.configuration, requests: budget)
    client.send(Self.request(1, "/test.Echo/Many", bytes: 60_000, isCall: isCall))
    #expect(budget.heldBytes >= 60_000)
    client.send(Self.end(1))
    #expect(Self.hasResponded(client, 1) && client.server.openStreams == 1)
    #expect(budget.heldBytes == 0)
  }

  @Test("keep their reservation while their stream sends responses to earlier ones")
  func respondsMeanwhile() {
    let stream = OpenStream()
    var configuration = Self.configuration
    configuration.calls.register("/test.Echo/Open") { call in
      stream.call = call
      call.onMessage = { stream.lengths.append($0.count) }
    }
    let budget = RequestBudget(limit: 100_000)
    let other = RawClient(configuration, requests: budget)
    other.send(Self.request(1, bytes: 95_000, sent: 1_000))
    let client = RawClient(configuration, requests: budget)
    client.send(Self.request(1, "/test.Echo/Open", bytes: 40_000))
    stream.call?.send([1])
    #expect(stream.lengths == [] && budget.isAwaited())
    other.server.connectionLost()
    client.send([])
    #expect(stream.lengths == [40_000] && budget.heldBytes == 0)
  }

  /// The state of a handler. Sessions without a socket run on one thread.
  private final class OpenStream: @unchecked Sendable {
    var call: ServerCall?
    var lengths: [Int] = []
  }

  @Test("that wait for other clients do not block those clients, and have their own limit")
  func waitingForOthers() {
    let waiting = Mutex<[ServerCall]>([])
    var configuration = Self.configuration
    configuration.calls.register("/test.Echo/Lock") { call in
      call.onRequest { _ in
        if call.yieldRequestBudget(), call.yieldRequestBudget() {
          waiting.withLock { $0.append(call) }
        } else {
          call.finish(RequestBudget.refusal)
        }
      }
    }
    let budget = RequestBudget(limit: 100_000)
    let client = RawClient(configuration, requests: budget)
    for stream: UInt32 in [1, 3, 5] {
      client.send(Self.request(stream, "/test.Echo/Lock", bytes: 40_000) + Self.end(stream))
      #expect(Self.isRefused(client, stream) == (stream == 5) && budget.heldBytes == 0)
    }
    let other = RawClient(configuration, requests: budget)
    other.send(Self.request(1, bytes: 90_000) + Self.end(1))
    #expect(Self.hasResponded(other, 1))
    // A request that has completed frees room for another.
    waiting.withLock { $0.removeFirst() }.finish([1])
    client.send(Self.request(7, "/test.Echo/Lock", bytes: 40_000) + Self.end(7))
    #expect(Self.hasResponded(client, 1) && !Self.isRefused(client, 7) && budget.heldBytes == 0)
  }

  @Test("of unknown length release the budget that they did not need")
  func unknownLength() {
    let budget = RequestBudget(limit: 100_000)
    let client = RawClient(Self.configuration, requests: budget)
    client.send(Self.request(1, "/late", bytes: 20_000, isCall: false))
    #expect(budget.heldBytes > 100_000)
    let other = RawClient(Self.configuration, requests: budget)
    other.send(Self.request(1, bytes: 60_000) + Self.end(1))
    #expect(!Self.hasResponded(other, 1))
    client.send(Self.end(1))
    #expect(budget.heldBytes == 80_000)
    other.send([])
    #expect(Self.hasResponded(other, 1) && budget.heldBytes == 20_000)
  }

  @Test("get no more budget than their declared length")
  func longerThanSaid() {
    let budget = RequestBudget(limit: 100_000)
    let client = RawClient(Self.configuration, requests: budget)
    let head =
      RawClient.request("/", contentType: "text/plain")
      + RawClient.block([("content-length", "20000")])
    client.send(RawClient.frame(1, 4, 1, head) + Self.data(1, Bytes(repeating: 7, count: 20_000)))
    #expect(budget.heldBytes == 20_000 && client.server.openStreams == 1)
    client.send(Self.data(1, [7]))
    let resets = client.frames.filter { $0.type == 3 && $0.stream == 1 }
    #expect(resets.map(\.payload) == [[0, 0, 0, 1]])
    #expect(budget.heldBytes == 0 && client.server.openStreams == 0)
  }

  /// Returns a client of a server that buffers too much for other clients.
  private static func crowded(
    _ configuration: ServerConfiguration, _ budget: RequestBudget
  ) -> RawClient {
    let responses = MemoryBudget(unsentBytesMax: 0)
    responses.addUnsent(1)
    return RawClient(configuration, responses: responses, requests: budget)
  }

  /// Makes a client leave so many responses unread that the server stops reading its requests.
  private static func leaveResponses(_ client: RawClient) {
    for number in 0..<UInt32(130) {
      client.send(request(2 * number + 3, bytes: 10_000) + end(2 * number + 3))
    }
  }

  @Test("that were left unread because of pending responses count once they are read")
  func readLate() {
    var configuration = Self.configuration
    configuration.calls.register("/test.Echo/Late") { call in call.onRequest { _ in } }
    let budget = RequestBudget(limit: 100_000)
    let client = Self.crowded(configuration, budget)
    Self.leaveResponses(client)
    client.send(Self.request(1_001, "/test.Echo/Late", bytes: 40_000) + Self.end(1_001))
    #expect(budget.heldBytes == 0)
    // The client opens its window for all responses.
    client.send(RawClient.frame(8, 0, 0, [1, 0, 0, 0]))
    #expect(budget.heldBytes == 40_000)
    client.server.connectionLost()
    #expect(budget.heldBytes == 0)
  }

  @Test("of clients that do not read their responses are rejected while others wait")
  func unreadResponses() {
    let budget = RequestBudget(limit: 100_000)
    let idle = Self.crowded(Self.configuration, budget)
    idle.send(Self.request(1, bytes: 60_000, sent: 1_000))
    Self.leaveResponses(idle)
    let client = RawClient(Self.configuration, requests: budget)
    client.send(Self.request(1, bytes: 50_000) + Self.end(1))
    for second in 0...TransportLimits.stalledRequestSeconds {
      #expect(!Self.isRefused(idle, 1), "\(second)")
      idle.send(Self.data(1, [7]))
      idle.server.endStalledRequests()
      idle.send([])
      idle.clock.now = idle.clock.now + .seconds(1)
    }
    #expect(Self.isRefused(idle, 1))
    client.send([])
    #expect(Self.hasResponded(client, 1) && budget.heldBytes == 0)
  }

  @Test(
    "that are compressed count with their decompressed size, and are rejected without budget for it"
  )
  func compressed() {
    // Most of the data compresses to nothing, and the rest is incompressible.
    var random = SplitMix64(seed: 1)
    let text = (0..<30_000).map { _ in UInt8.random(in: .min ... .max, using: &random) }
    let whole = text + Bytes(repeating: 0, count: 470_000)
    let body = Gzip.compress(whole)
    let length = [24, 16, 8, 0].map { UInt8(truncatingIfNeeded: body.count >> $0) }
    let head =
      RawClient.request("/test.Echo/Unary") + RawClient.block([("grpc-encoding", "gzip")])
    for limit in [1_000_000, 400_000] {
      let budget = RequestBudget(limit: limit)
      let client = RawClient(Self.configuration, requests: budget)
      client.send(RawClient.frame(1, 4, 1, head) + Self.data(1, [1] + length + body))
      let hasRoom = limit > whole.count
      #expect(budget.heldBytes == (hasRoom ? whole.count : 0))
      #expect(Self.isRefused(client, 1) == !hasRoom)
    }
  }

  @Test(
    "of one connection wait for those of others, and do not block short ones",
    arguments: [true, false])
  func streams(isCall: Bool) {
    let budget = RequestBudget(limit: 100_000)
    let other = RawClient(Self.configuration, requests: budget)
    other.send(Self.request(1, bytes: 95_000, sent: 1_000))
    #expect(budget.heldBytes == 95_000)

    let client = RawClient(Self.configuration, requests: budget)
    client.send(Self.request(1, bytes: 40_000, isCall: isCall) + Self.end(1))
    client.send(Self.request(3, bytes: 10_000, isCall: isCall) + Self.end(3))
    #expect(
      !Self.hasResponded(client, 1) && !Self.isRefused(client, 1) && Self.hasResponded(client, 3))

    other.send(Self.data(1, Bytes(repeating: 7, count: 94_000)) + Self.end(1))
    #expect(Self.hasResponded(other, 1))
    client.send([])
    #expect(Self.hasResponded(client, 1) && budget.heldBytes == 0)
    #expect(client.server.openStreams == 0 && client.server.assembledBytes == 0)
  }

  @Test("are rejected when they have waited in vain")
  func timeout() async throws {
    let memory = MemoryBudget(capacity: 800_000, waitMilliseconds: 1)
    let other = memory.hold(100_000, for: .body)
    let server = HTTPServer(memory: memory)
    let address = try await server.bind(
      to: .tcp(host: "127.0.0.1", port: 0), configuration: Self.configuration)
    guard case .tcp(_, let port) = address else { fatalError("\(address) has no port") }
    let body = Bytes(repeating: 7, count: 60_000)

    let plain = try RawSocket(port: port)
    plain.write("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 60000\r\n\r\n")
    plain.write(String(decoding: body, as: UTF8.self))
    #expect(plain.readText(until: "later\n")?.hasPrefix("HTTP/1.1 429 ") == true)

    let connection = try await ClientConnection.connect(to: address, configuration: .patient)
    await #expect(throws: RequestBudget.refusal) {
      try await connection.unary("/test.Echo/Unary", message: body)
    }
    _ = consume other
    #expect(try await connection.unary("/test.Echo/Unary", message: body).isEmpty == false)
    await connection.close()
    await server.shutdown()
  }

  @Test("that stall are rejected while others wait")
  func stalled() {
    let budget = RequestBudget(limit: 100_000)
    let idle = RawClient(Self.configuration, requests: budget)
    // One request lacks bytes, and the other only its end of stream.
    idle.send(Self.request(1, bytes: 40_000, sent: 30_000) + Self.request(3, bytes: 40_000))
    let client = RawClient(Self.configuration, requests: budget)
    client.send(Self.request(1, bytes: 50_000) + Self.end(1))
    for second in 0...TransportLimits.stalledRequestSeconds {
      #expect(!Self.isRefused(idle, 1) && !Self.isRefused(idle, 3), "\(second)")
      idle.server.endStalledRequests()
      idle.send([])
      idle.clock.now = idle.clock.now + .seconds(1)
    }
    #expect(Self.isRefused(idle, 1) && Self.isRefused(idle, 3))
    client.send([])
    #expect(Self.hasResponded(client, 1) && budget.heldBytes == 0)
  }

  @Test("are bounded if each is short, and none is completed")
  func shortRequests() {
    for (limit, expected) in [
      (Int.max, TransportLimits.assembledRequestBytes), (5_000_000, 5_300_000),
    ] {
      let budget = RequestBudget(limit: limit)
      let client = RawClient(Self.configuration, requests: budget)
      for number in 0..<UInt32(expected / 16_000 + 100) {
        client.send(Self.request(2 * number + 1, bytes: 16_000))
        #expect(client.server.assembledBytes <= expected)
      }
      #expect(Self.isRefused(client, 1))
      client.server.connectionLost()
      #expect(budget.heldBytes == 0)
    }
  }

  @Test("over HTTP/1.1 have their own timeout, which is suspended while they wait")
  func patience() async throws {
    var configuration = Self.configuration
    configuration.httpIdleSeconds = 6
    let server = HTTPServer(memory: RequestBudget(limit: 100_000).memory)
    let address = try await server.bind(
      to: .tcp(host: "127.0.0.1", port: 0), configuration: configuration)
    guard case .tcp(_, let port) = address else { fatalError("\(address) has no port") }
    let responses = try await withCheckedThrowingContinuation { done in
      // A thread instead of a task, because concurrent tests may keep the whole cooperative pool busy.
      Thread.detachNewThread { done.resume(with: Result { try Self.talkWithPauses(port) }) }
    }
    #expect(responses == ["<0>", "<60000>", "<60000>"])
    await server.shutdown()
  }

  /// Returns the responses of two clients: one that pauses before and within a request, and one that waits for budget.
  private static func talkWithPauses(_ port: Int) throws -> [String?] {
    func begin(_ client: RawSocket, _ path: String) {
      client.write("POST \(path) HTTP/1.1\r\nContent-Length: 60000\r\n\r\n")
    }
    func response(_ client: RawSocket) -> String? {
      client.readText(until: ">")?.split(separator: "\r\n").last.map(String.init)
    }
    let body = String(repeating: "x", count: 60_000)
    let first = try RawSocket(port: port)
    first.write("GET / HTTP/1.1\r\n\r\n")
    let greeting = response(first)
    Thread.sleep(forTimeInterval: 3.5)
    begin(first, "/late")
    Thread.sleep(forTimeInterval: 3.5)
    first.write(body)
    // The first request holds the budget for eight seconds.
    let second = try RawSocket(port: port)
    begin(second, "/")
    second.write(body)
    return [greeting, response(first), response(second)]
  }

  @Test("over HTTP/1.1 wait as well, and a client that stalls is asked to retry")
  func bodies() async throws {
    let metrics = TransportMetrics()
    var configuration = Self.configuration
    configuration.metrics = metrics
    let memory = RequestBudget(limit: 400_000).memory
    let server = HTTPServer(memory: memory)
    let address = try await server.bind(
      to: .tcp(host: "127.0.0.1", port: 0), configuration: configuration)
    guard case .tcp(_, let port) = address else { fatalError("\(address) has no port") }
    func sendRequest(_ count: Int, lacking: Int = 0, _ fields: String = "") throws -> RawSocket {
      let client = try RawSocket(port: port)
      client.write("POST / HTTP/1.1\r\nHost: a\r\n\(fields)Content-Length: \(count)\r\n\r\n")
      client.write(String(repeating: "x", count: count - lacking))
      return client
    }
    let idle = try sendRequest(390_000, lacking: 1)
    try await waitUntil("the first body") {
      metrics.receivedBytes.load(ordering: .relaxed) >= 389_999
    }
    let waiting = [
      try sendRequest(20_000), try sendRequest(60_000, "Connection: close\r\n"),
      try sendRequest(60_000), try sendRequest(100_000),
    ]
    #expect(try sendRequest(5_000).readText(until: ">")?.hasSuffix("<5000>") == true)
    for (client, count) in zip(waiting, [20_000, 60_000, 60_000, 100_000]) {
      #expect(client.readText(until: ">")?.hasSuffix("<\(count)>") == true)
    }
    // The short request did not wait.
    let delayed = memory.statistics.delayed
    #expect((1...waiting.count).contains(delayed))
    let refusal = idle.readText(until: "later\n") ?? ""
    #expect(refusal.hasPrefix("HTTP/1.1 429 ") && refusal.contains("retry-after: 1\r\n"))
    await server.shutdown()
  }
}
