import Foundation
import KeelsonEtcdProtocol
import KeelsonHTTPTransport
import KeelsonMVCC
import KeelsonMemory
import KeelsonPrimitives
import KeelsonReplicaCore
import SwiftProtobuf
import Testing

@testable import KeelsonEtcdAPI
@testable import KeelsonMember

@Suite("Lists of leases and of their keys")
struct LeaseListTests {
  /// Puts 3,000 keys on lease 9, whose owner is root, and one that only root may use on lease 8.
  private static func fill(_ server: AuthServer) async throws -> [String: String] {
    try await server.addUsers(AuthorizationTests.users)
    let root = ["token": try await server.logIn("root")]
    for (id, keys) in [(9, (0..<3_000).map { "k/\($0)" }), (8, ["z"])] as [(Int64, [String])] {
      let grant = Etcdserverpb_LeaseGrantRequest.with {
        $0.id = id
        $0.ttl = 600
      }
      let status = await server.call(
        "Lease/LeaseGrant", AuthorizationTests.encoded(grant), root)
      #expect(status.code == .ok)
      for start in stride(from: 0, to: keys.count, by: 100) {
        let write = Etcdserverpb_TxnRequest.with {
          $0.success = keys[start..<min(keys.count, start + 100)].map { key in
            .with { $0.requestPut = AuthorizationTests.put(key, lease: id) }
          }
        }
        let status = await server.call("KV/Txn", AuthorizationTests.encoded(write), root)
        #expect(status.code == .ok)
      }
    }
    return root
  }

  @Test("are complete, and only for users who may read each of the keys")
  func lists() async throws {
    let server = try await AuthServer()
    let root = try await Self.fill(server)
    let both = ["token": try await server.logIn("both")]
    let end = ReaderThreadUseTests.takeReaders(of: server.member)
    func sendRequest(_ id: Int64) -> Bytes {
      AuthorizationTests.encoded(
        Etcdserverpb_LeaseTimeToLiveRequest.with {
          $0.id = id
          $0.keys = true
        })
    }
    for fields in [root, both] {
      let message = try await server.reply("Lease/LeaseTimeToLive", sendRequest(9), fields)
      let reply = try Etcdserverpb_LeaseTimeToLiveResponse(serializedBytes: message)
      #expect(reply.id == 9 && reply.grantedTtl == 600 && reply.header.revision > 30)
      #expect(Set(reply.keys) == Set((0..<3_000).map { Data("k/\($0)".utf8) }))
    }
    #expect(
      await server.call("Lease/LeaseTimeToLive", sendRequest(8), both).code == .permissionDenied)
    for _ in 0..<3 { end.signal() }
    let message = try await server.reply("Lease/LeaseLeases", [], root)
    let reply = try Etcdserverpb_LeaseLeasesResponse(serializedBytes: message)
    // The others last longer.
    #expect(reply.leases.prefix(2).map(\.id) == [9, 8])
    #expect(await server.call("Lease/LeaseLeases", [], both).code == .permissionDenied)
    await server.stop()
  }

  @Test("another user's lease with many keys can be renewed by users who may write each of them")
  func renewals() async throws {
    let server = try await AuthServer()
    _ = try await Self.fill(server)
    // A renewal must not wait for reader threads: the lease would expire during reads that take minutes.
    let end = ReaderThreadUseTests.takeReaders(of: server.member)
    for (user, isAllowed) in [("both", true), ("point", false)] {
      let stream = try await server.open(
        "Lease/LeaseKeepAlive", ["token": try await server.logIn(user)])
      // Nothing can be sent after a rejected renewal.
      for id in isAllowed ? [9, 77, 9] : [9] as [Int64] {
        let request = Etcdserverpb_LeaseKeepAliveRequest.with { $0.id = id }
        try await stream.send(AuthorizationTests.encoded(request))
      }
      if isAllowed {
        for (id, seconds) in [(9, 600), (77, 0), (9, 600)] as [(Int64, Int64)] {
          let message = try #require(try await stream.receive())
          let reply = try Etcdserverpb_LeaseKeepAliveResponse(serializedBytes: message)
          #expect(reply.id == id && reply.ttl == seconds)
        }
      } else {
        await #expect(throws: (any Error).self) { while try await stream.receive() != nil {} }
      }
    }
    for _ in 0..<3 { end.signal() }
    await server.stop()
  }

  @Test("share a total memory limit")
  func memory() {
    let memory = MemoryBudget(capacity: 1_000_000)
    func fill() -> (LeaseListResponse, isWhole: Bool) {
      let reply = LeaseListResponse(memory)
      for _ in 0..<16_000 {
        if !reply.append({ $0.appendBytesField(5, Bytes(repeating: 1, count: 98)) }) {
          return (reply, false)
        }
      }
      return (reply, reply.end())
    }
    do {
      let first = fill()
      #expect(first.isWhole && first.0.count == 1_600_000)
      #expect(!fill().isWhole)
    }
    #expect(fill().isWhole)
  }
}

extension AuthServer {
  fileprivate func reply(
    _ method: String, _ message: Bytes, _ fields: [String: String]
  ) async throws -> Bytes {
    try await connection.unary(
      "/etcdserverpb." + method, headers: [("token", ByteString(fields["token"] ?? ""))],
      message: message)
  }
}
