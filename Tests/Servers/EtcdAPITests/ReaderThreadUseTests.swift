import Foundation
import KeelsonEtcdProtocol
import KeelsonHTTPServer
import KeelsonHTTPTransport
import KeelsonMVCC
import KeelsonMember
import KeelsonPrimitives
import KeelsonReplicaCore
import KeelsonTestSupport
import NIOCore
import NIOPosix
import SwiftProtobuf
import Synchronization
import Testing

@testable import KeelsonEtcdAPI

@Suite("Reads on reader threads")
struct ReaderThreadUseTests {
  /// Writes keys below `k/`, bypassing the request limits.
  private static func fill(_ member: Member, keys: Int) async {
    for first in stride(from: 0, to: keys, by: 20_000) {
      var transaction = TransactionOperation()
      transaction.success = (first..<min(keys, first + 20_000)).map {
        .put(PutOperation(key: Bytes("k/\($0)".utf8), value: []))
      }
      await withCheckedContinuation { continuation in
        member.propose(.store(.transaction(transaction)), by: .member) { result, _ in
          if case .failure(let error) = result { Issue.record("\(error)") }
          continuation.resume()
        }
      }
    }
  }

  /// Blocks all threads for long reads, or all of the member's reader threads, until the returned semaphore is
  /// signalled once for each.
  static func takeReaders(of member: Member, all: Bool = false) -> DispatchSemaphore {
    let (begun, end) = (DispatchSemaphore(value: 0), DispatchSemaphore(value: 0))
    for number in 0..<(all ? ReaderPool.memberThreads : 3) {
      let read: @Sendable () -> Void = {
        begun.signal()
        _ = end.wait(timeout: .now() + 600)
      }
      #expect(member.readers.run(in: number < 3 ? .long : .short, read))
    }
    for _ in 0..<(all ? ReaderPool.memberThreads : 3) {
      #expect(begun.wait(timeout: .now() + 60) == .success)
    }
    return end
  }

  private static func put(_ server: AuthServer, _ key: String) async {
    #expect(
      await server.call("KV/Put", AuthorizationTests.encoded(AuthorizationTests.put(key))) == .ok)
  }

  @Test("serve other users while one holds its whole share")
  func users() async throws {
    let server = try await AuthServer()
    await Self.fill(server.member, keys: APIContext.bulkRangeKeys)
    try await server.addUsers(AuthorizationTests.users)
    let (busy, other) = (try await server.logIn("reader"), try await server.logIn("both"))
    let (readers, end) = (server.member.readers, DispatchSemaphore(value: 0))
    for _ in 1..<ReaderPool.memberThreads {
      _ = readers.run(of: .init(user: "reader")) { end.wait() }
    }
    try await waitUntil("the held threads") { readers.waitingCount == 0 }

    let range = AuthorizationTests.encoded(
      Etcdserverpb_RangeRequest.with { ($0.key, $0.rangeEnd) = (Data("k".utf8), Data("l".utf8)) })
    async let waiting = server.call("KV/Range", range, ["token": busy])
    try await waitUntil("the waiting range") { readers.waitingCount == 1 }
    #expect(await server.call("KV/Range", range, ["token": other]) == .ok)
    try await waitUntil("the same range") { readers.waitingCount == 1 }
    for _ in 1..<ReaderPool.memberThreads { end.signal() }
    #expect(await waiting == .ok)
    await server.stop()
  }

  @Test("encode a user's large responses and events within that user's share")
  func encoding() async throws {
    let server = try await AuthServer()
    let put = Etcdserverpb_PutRequest.with {
      ($0.key, $0.value) = (Data("kk".utf8), Data(repeating: 1, count: 70_000))
    }
    #expect(await server.call("KV/Put", try put.serializedBytes()) == .ok)
    try await server.addUsers(AuthorizationTests.users)
    let token = try await server.logIn("reader")
    let watch = try await server.open("Watch/Watch", ["token": token])
    let creation = Etcdserverpb_WatchRequest.with {
      $0.createRequest = .with { ($0.key, $0.rangeEnd) = (Data("k".utf8), Data("l".utf8)) }
    }
    try await watch.send(AuthorizationTests.encoded(creation))
    _ = try await watch.receive()
    let (readers, end) = (server.member.readers, DispatchSemaphore(value: 0))
    for _ in 1..<ReaderPool.memberThreads {
      _ = readers.run(of: .init(user: "reader")) { end.wait() }
    }
    try await waitUntil("the held threads") { readers.waitingCount == 0 }

    let status = Mutex<Int?>(nil)
    var request = HTTP1Request("POST", "/v3/kv/range")
    request.headers.append("authorization", ByteString(token))
    request.body = Bytes(#"{"key":"a2s="}"#.utf8)
    request.send(to: server.address, trusting: nil, seconds: 60, limit: 1_000_000) { result in
      status.withLock { $0 = (try? result.get())?.status ?? 0 }
    }
    await Self.fill(server.member, keys: APIContext.shortRangeKeys + 1)
    try await waitUntil("both responses to wait") { readers.waitingCount == 2 }
    for _ in 1..<ReaderPool.memberThreads { end.signal() }
    let batch = try Etcdserverpb_WatchResponse(
      serializedBytes: try #require(try await watch.receive()))
    #expect(batch.events.count == APIContext.shortRangeKeys + 1)
    try await waitUntil("the JSON response") { status.withLock { $0 } == 200 }
    await server.stop()
  }

  @Test("convert no response to JSON for a client that has left")
  func abandonedResponses() async throws {
    let server = try await AuthServer()
    for number in 0..<APIContext.shortRangeKeys / 2 {
      let put = Etcdserverpb_PutRequest.with {
        ($0.key, $0.value) = (
          Data("k\(number)".utf8), Data(count: 1_000_000 / APIContext.shortRangeKeys)
        )
      }
      #expect(await server.call("KV/Put", try put.serializedBytes()) == .ok)
    }
    guard case .tcp(let host, let port) = server.address else { fatalError("no TCP address") }
    let body = #"{"key":"aw==","range_end":"bA=="}"#
    let request = "POST /v3/kv/range HTTP/1.1\r\nContent-Length: \(body.count)\r\n\r\n\(body)"
    let readers = server.member.readers

    /// Returns the CPU time that the queued responses of forty clients take.
    func cost(clientsLeave: Bool) async throws -> Int {
      let end = DispatchSemaphore(value: 0)
      for _ in 0..<ReaderPool.memberThreads { #expect(server.member.runRead { end.wait() }) }
      try await waitUntil("the held threads") { readers.waitingCount == 0 }
      var clients: [any Channel] = []
      for _ in 0..<40 {
        let client = try await ClientBootstrap(group: .singletonMultiThreadedEventLoopGroup)
          .connect(host: host, port: port).get()
        try await client.writeAndFlush(ByteBuffer(string: request))
        clients.append(client)
      }
      try await waitUntil("the queued responses") { readers.waitingCount == clients.count }
      if clientsLeave {
        for client in clients { try await client.close() }
        try await waitUntil("the disconnections") {
          server.transport.openConnections.load(ordering: .relaxed) == 1
        }
      }
      let start = clock()
      for _ in 0..<ReaderPool.memberThreads { end.signal() }
      try await waitUntil("an empty queue") { readers.waitingCount == 0 }
      return clock() - start
    }
    let (abandoned, served) = (
      try await cost(clientsLeave: true), try await cost(clientsLeave: false)
    )
    #expect(abandoned < served / 3)
    await server.stop()
  }

  @Test("leave a thread free while a stream counts very many keys at a past revision")
  func streamOfThePast() async throws {
    let server = try await AuthServer()
    let keys = APIContext.longRangeKeys + 1
    await Self.fill(server.member, keys: keys)
    let revision = server.member.store.currentRevision.rawValue
    await Self.put(server, "a")
    let end = Self.takeReaders(of: server.member)
    let ranges = server.member.store.statistics.ranges
    let stream = try await server.open("KV/RangeStream", [:])
    let request = Etcdserverpb_RangeRequest.with {
      ($0.key, $0.rangeEnd) = (Data("k".utf8), Data("l".utf8))
      ($0.revision, $0.limit) = (revision, 5)
    }
    try await stream.send(try request.serializedBytes())
    stream.halfClose()
    // A later request on the connection gets its response later, and one thread handles the chunks of streams in order.
    await Self.put(server, "b")
    let short = DispatchSemaphore(value: 0)
    #expect(server.member.readers.run(in: .bulk) { short.signal() })
    #expect(short.wait(timeout: .now() + 60) == .success)
    #expect(server.member.store.statistics.ranges == ranges)
    for _ in 0..<3 { end.signal() }
    let reply = try #require(try await stream.receive())
    let part = try Etcdserverpb_RangeStreamResponse(serializedBytes: reply).rangeResponse
    #expect(part.kvs.count == 5 && part.count == keys)
    await server.stop()
  }

  @Test("leave a thread free while a large response is converted to JSON")
  func longJSON() async throws {
    let server = try await AuthServer()
    let put = Etcdserverpb_PutRequest.with {
      ($0.key, $0.value) = (Data("k".utf8), Data(repeating: 1, count: 1_200_000))
    }
    #expect(await server.call("KV/Put", try put.serializedBytes()) == .ok)
    let end = Self.takeReaders(of: server.member)
    let status = Mutex<Int?>(nil)
    var request = HTTP1Request("POST", "/v3/kv/range")
    request.body = Bytes(#"{"key":"aw=="}"#.utf8)
    request.send(
      to: server.address, trusting: nil, seconds: 60, limit: 10_000_000
    ) { result in
      status.withLock { $0 = (try? result.get())?.status ?? 0 }
    }
    // A request that did not wait would complete during this time.
    try await Task.sleep(for: .milliseconds(500))
    #expect(status.withLock { $0 } == nil)
    for _ in 0..<3 { end.signal() }
    try await waitUntil("the response") { status.withLock { $0 } != nil }
    #expect(status.withLock { $0 } == 200)
    await server.stop()
  }

  @Test("are not followed by a deletion that its client cancelled while it waited for them")
  func abandonedDeletion() async throws {
    let server = try await AuthServer()
    let member = server.member
    await Self.fill(member, keys: 1_100)
    let end = Self.takeReaders(of: member, all: true)
    let request = Etcdserverpb_DeleteRangeRequest.with {
      ($0.key, $0.rangeEnd, $0.prevKv) = (Data("k".utf8), Data("l".utf8), true)
    }
    let deletion = try await server.open("KV/DeleteRange", [:])
    try await deletion.send(try request.serializedBytes())
    deletion.halfClose()
    await Self.put(server, "k/later")
    deletion.cancel()
    await Self.put(server, "a")
    // One thread runs the jobs in order.
    end.signal()
    let behind = DispatchSemaphore(value: 0)
    #expect(member.runRead { behind.signal() })
    #expect(behind.wait(timeout: .now() + 60) == .success)
    await Self.put(server, "b")
    let keys = KeyRange(Bytes("k".utf8), end: Bytes("l".utf8))
    #expect(try member.store.range(RangeOperation(keys)).count == 1_101)
    for _ in 1..<ReaderPool.memberThreads { end.signal() }
    await server.stop()
  }

  @Test("are rejected, and not executed, if the server stops while they are queued")
  func stop() async throws {
    let server = try await AuthServer()
    let member = server.member
    await Self.fill(member, keys: 1_100)
    let end = Self.takeReaders(of: member, all: true)
    let all = Etcdserverpb_RangeRequest.with {
      ($0.key, $0.rangeEnd) = (Data("k".utf8), Data("l".utf8))
    }
    let ranges = member.store.statistics.ranges
    let requests = [
      ("KV/Range", try all.serializedBytes() as Bytes),
      ("KV/RangeStream", try all.serializedBytes()), ("Maintenance/HashKV", []),
    ]
    var streams: [ClientStream] = []
    for (method, message) in requests {
      let stream = try await server.open(method, [:])
      try await stream.send(message)
      stream.halfClose()
      streams.append(stream)
    }
    await Self.put(server, "a")
    server.services.endStreams()
    for _ in 0..<ReaderPool.memberThreads { end.signal() }
    for stream in streams {
      await #expect(throws: CallStatus.stopped) { try await stream.receive() }
    }
    #expect(member.store.statistics.ranges == ranges)
    await server.stop()
  }
}
