import Foundation
import KeelsonEtcdProtocol
import KeelsonHTTPTransport
import KeelsonMVCC
import KeelsonMember
import KeelsonPrimitives
import SwiftProtobuf
import Testing

@testable import KeelsonEtcdAPI

@Suite("Read-only transactions in the etcd API")
struct ReadTransactionAPITests {
  private static func range(
    _ key: String, _ end: String = "", _ fill: (inout Etcdserverpb_RangeRequest) -> Void = { _ in }
  ) -> Etcdserverpb_RequestOp {
    .with {
      $0.requestRange.key = Data(key.utf8)
      $0.requestRange.rangeEnd = Data(end.utf8)
      fill(&$0.requestRange)
    }
  }

  private static func commit(
    _ server: AuthServer, _ fill: (inout Etcdserverpb_TxnRequest) -> Void
  ) async throws -> Etcdserverpb_TxnResponse {
    let reply = try await server.connection.unary(
      "/etcdserverpb.KV/Txn", message: try Etcdserverpb_TxnRequest.with(fill).serializedBytes())
    return try Etcdserverpb_TxnResponse(serializedBytes: reply)
  }

  /// Writes `keys` keys from `k/0` on, as many at a time as a transaction may.
  private static func fill(_ server: AuthServer, keys: Int) async throws {
    for first in stride(from: 0, to: keys, by: 128) {
      _ = try await commit(server) {
        $0.success = (first..<min(keys, first + 128)).map { number in
          .with { $0.requestPut = AuthorizationTests.put("k/\(number)") }
        }
      }
    }
  }

  @Test("create no log entries, and see earlier writes")
  func noEntries() async throws {
    let server = try await AuthServer()
    try await Self.fill(server, keys: 1)
    let before = server.member.store.appliedIndex
    for _ in 0..<100 {
      let reply = try await Self.commit(server) {
        $0.compare = [.with { ($0.key, $0.target, $0.version) = (Data("k/0".utf8), .version, 1) }]
        $0.success = [Self.range("k/0"), .with { $0.requestTxn.success = [Self.range("k", "l")] }]
      }
      #expect(reply.succeeded && reply.header.revision == 2 && reply.header.memberID != 0)
      #expect(reply.responses[0].responseRange.kvs.first?.value == Data("v".utf8))
      #expect(reply.responses[1].responseTxn.responses[0].responseRange.count == 1)
    }
    // A new member writes a few entries of its own.
    #expect(server.member.store.appliedIndex.rawValue < before.rawValue + 50)
    await server.stop()
  }

  @Test("may be long, but may not visit more keys than the time and memory limits allow")
  func long() async throws {
    let server = try await AuthServer()
    let keys = 8_000
    try await Self.fill(server, keys: keys)
    let all = Self.range("k", "l")
    let reply = try await Self.commit(server) { $0.success = [all, all, all] }
    #expect(reply.responses.count == 3)
    for response in reply.responses {
      #expect(response.responseRange.kvs.count == keys)
      #expect(response.responseRange.header.revision == reply.header.revision)
    }
    let put = Etcdserverpb_RequestOp.with { $0.requestPut = AuthorizationTests.put("new") }
    func refusal(_ fill: (inout Etcdserverpb_TxnRequest) -> Void) async throws -> CallStatus {
      let request = Etcdserverpb_TxnRequest.with(fill)
      return await server.call("KV/Txn", AuthorizationTests.encoded(request))
    }
    #expect(try await refusal { $0.success = [Self.range("new") { $0.countOnly = true }] } == .ok)
    #expect(
      try await Self.commit(server) { $0.success = [Self.range("new")] }
        .responses[0].responseRange.count == 0)
    let counts = Array(repeating: Self.range("k", "l") { $0.countOnly = true }, count: 127)
    #expect(try await refusal { $0.success = counts + [put] } == .ok)
    // Sixty-four times sixty-four.
    let inner = Etcdserverpb_RequestOp.with {
      $0.requestTxn.success = Array(repeating: all, count: 64)
    }
    let many = Array(repeating: inner, count: 64)
    for steps in [many, many.dropLast() + [put]] {
      #expect(
        try await refusal { $0.success = steps } == .readsTooMuch(EtcdLimits.keysReadByTransaction))
    }
    await server.stop()
  }

  @Test("are not executed for clients that disconnect while they are queued")
  func abandoned() async throws {
    let server = try await AuthServer()
    try await Self.fill(server, keys: 1_100)
    let store = server.member.store
    let hasGone = DispatchSemaphore(value: 0)
    for _ in 0..<ReaderPool.memberThreads {
      #expect(server.member.runRead { _ = hasGone.wait(timeout: .now() + 20) })
    }
    let stream = try await server.open("KV/Txn", [:])
    try await stream.send(
      try Etcdserverpb_TxnRequest.with { $0.success = [Self.range("k", "l")] }.serializedBytes())
    stream.halfClose()
    // A later request on the connection gets its response later.
    #expect(
      await server.call("KV/Put", AuthorizationTests.encoded(AuthorizationTests.put("a"))) == .ok)
    stream.cancel()
    #expect(
      await server.call("KV/Put", AuthorizationTests.encoded(AuthorizationTests.put("a"))) == .ok)
    let ranges = store.statistics.ranges
    for _ in 0..<ReaderPool.memberThreads { hasGone.signal() }
    // Stopping first drains the queued work.
    await server.stop()
    #expect(store.statistics.ranges == ranges)
  }

  @Test(
    "need permission to read each key, also in the branch that does not run, and a login at least")
  func permissions() async throws {
    let server = try await AuthServer()
    try await server.addUsers(AuthorizationTests.users)
    let reader = ["token": try await server.logIn("reader")]
    let condition = Etcdserverpb_Compare.with { ($0.key, $0.target) = (Data("z".utf8), .version) }
    let inner = Etcdserverpb_RequestOp.with { $0.requestTxn.compare = [condition] }
    let cases: [(request: Etcdserverpb_TxnRequest, code: StatusCode)] = [
      (.with { $0.success = [Self.range("k"), Self.range("k", "m")] }, .ok),
      (.with { $0.success = [Self.range("k"), Self.range("k", "n")] }, .permissionDenied),
      (.with { $0.failure = [Self.range("z") { $0.serializable = true }] }, .permissionDenied),
      (.with { $0.compare = [condition] }, .permissionDenied),
      (.with { $0.failure = [inner] }, .permissionDenied),
      (Etcdserverpb_TxnRequest(), .ok),
    ]
    for (request, code) in cases {
      let status = await server.call("KV/Txn", AuthorizationTests.encoded(request), reader)
      #expect(status.code == code, "\(request)")
      #expect(await server.call("KV/Txn", AuthorizationTests.encoded(request)) == .userEmpty)
    }
    await server.stop()
  }
}
