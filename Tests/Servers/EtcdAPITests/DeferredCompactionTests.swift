import Foundation
import KeelsonEtcdProtocol
import KeelsonHTTPTransport
import KeelsonMVCC
import KeelsonMember
import KeelsonPrimitives
import KeelsonTestSupport
import SwiftProtobuf
import Testing

@Suite("The two marks of a compaction")
struct DeferredCompactionTests {
  private static let wholeHistory = ["keelson-history": "all"]
  private static let key = Data("key".utf8)

  /// What the clients have asked for.
  private struct Model {
    var revision: Int64 = 1
    /// The revision to which an etcd would be compacted.
    var asked: Int64 = 0
    var erased: Int64 = 0
    var announced: Int64?
  }

  private static func outcome(
    _ server: AuthServer, _ method: String, _ request: some Message,
    _ headers: [String: String] = [:]
  ) async throws -> String {
    let status = await server.call(method, try request.serializedBytes(), headers)
    if status.code == .ok { return "ok" }
    return status.message.hasSuffix("has been compacted") ? "compacted" : status.message
  }

  private static func put(_ key: String, _ value: String, _ server: AuthServer) async throws {
    let request = Etcdserverpb_PutRequest.with {
      $0.key = Data(key.utf8)
      $0.value = Data(value.utf8)
    }
    #expect(try await outcome(server, "KV/Put", request) == "ok")
  }

  /// Returns the first response of a watch after its creation.
  private static func watch(from revision: Int64, _ server: AuthServer, _ headers: [String: String])
    async throws -> Etcdserverpb_WatchResponse
  {
    let stream = try await server.open("Watch/Watch", headers)
    defer { stream.cancel() }
    let request = Etcdserverpb_WatchRequest.with {
      $0.createRequest.key = key
      $0.createRequest.startRevision = revision
      $0.createRequest.prevKv = true
    }
    try await stream.send(try request.serializedBytes())
    _ = try await stream.receive()
    return try Etcdserverpb_WatchResponse(serializedBytes: try #require(try await stream.receive()))
  }

  /// Reads a revision in every way, and expects those below `oldest` to be compacted. Writes one revision.
  private static func check(
    _ revision: Int64, oldest: Int64, _ server: AuthServer, _ headers: [String: String],
    _ note: Comment
  ) async throws {
    let expected = revision < oldest ? "compacted" : "ok"
    let range = Etcdserverpb_RangeRequest.with {
      $0.key = key
      $0.revision = revision
    }
    let read = Etcdserverpb_RequestOp.with {
      $0.requestTxn.success = [.with { $0.requestRange = range }]
    }
    let write = Etcdserverpb_RequestOp.with { $0.requestPut.key = key }
    let nothing = Etcdserverpb_RequestOp.with { $0.requestDeleteRange.key = Data("none".utf8) }
    #expect(try await outcome(server, "KV/Range", range, headers) == expected, note)
    #expect(try await outcome(server, "KV/RangeStream", range, headers) == expected, note)
    for steps in [[read], [nothing, read]] {
      let transaction = Etcdserverpb_TxnRequest.with { $0.success = steps }
      #expect(try await outcome(server, "KV/Txn", transaction, headers) == expected, note)
    }

    // A branch that does not run may name any revision.
    let other = Etcdserverpb_TxnRequest.with {
      $0.success = [write]
      $0.failure = [read]
    }
    #expect(try await outcome(server, "KV/Txn", other, headers) == "ok", note)

    let response = try await watch(from: revision, server, headers)
    #expect(response.compactRevision == (revision < oldest ? oldest : 0), note)
    for event in response.events {
      #expect(event.hasPrevKv == (event.kv.version > 1 && event.kv.modRevision > oldest), note)
    }
  }

  @Test(
    "clients of etcd see every compaction, and only those of operators erase",
    arguments: TestSettings.seeds(3, long: 20))
  func model(seed: UInt64) async throws {
    let note = Comment(rawValue: TestSettings.replay(seed: seed, filter: "DeferredCompactionTests"))
    let server = try await AuthServer()
    var random = SplitMix64(seed: seed)
    var model = Model()
    func near(_ revision: Int64) -> Int64 {
      min(model.revision, max(1, revision + Int64(random.next() % 5) - 2))
    }

    for _ in 0..<60 {
      let target = near([model.erased, model.asked, model.revision - 4][Int(random.next() % 3)])
      let choice = random.next() % 6
      if choice < 4 {
        try await Self.put("compact_rev_key", "\(target)", server)
        model.revision += 1
        model.announced = target
      }
      if choice > 0 {
        let request = Etcdserverpb_CompactionRequest.with {
          $0.revision = target
          $0.physical = choice == 3 && random.next() % 2 == 0
        }
        let isKeelsonctl = choice == 5
        let headers = isKeelsonctl ? Self.wholeHistory : [:]
        let expected = target <= (isKeelsonctl ? model.erased : model.asked) ? "compacted" : "ok"
        #expect(try await Self.outcome(server, "KV/Compact", request, headers) == expected, note)

        let isAPIServer =
          model.announced == target && target != model.asked && !request.physical && !isKeelsonctl
        model.erased = isAPIServer ? model.erased : max(model.erased, target)
        model.asked = max(model.asked, target)
      }

      #expect(server.member.store.compactedRevision == Revision(model.erased), note)
      try await Self.check(near(model.asked), oldest: model.asked, server, [:], note)
      try await Self.check(
        near(model.erased), oldest: model.erased, server, Self.wholeHistory, note)
      model.revision += 2
    }
    await server.stop()
  }
}
