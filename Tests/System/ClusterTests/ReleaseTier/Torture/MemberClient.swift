import Foundation
import KeelsonClientHistory
import KeelsonEtcdProtocol
import KeelsonHTTPTransport
import KeelsonPrimitives
import KeelsonProcessHarness
import SwiftProtobuf

/// The requests that a round itself sends to one member. Each has a new connection, because the member may have restarted.
struct MemberClient: Sendable {
  let node: Node
  let history: History

  func call<Response: Message>(
    _ method: String, _ request: any Message, headers: Headers = [], seconds: Int64 = 5
  ) async throws -> Response {
    let client = try await node.client(connectSeconds: 3)
    defer { withExtendedLifetime(client) {} }
    return try await client.call(method, request, headers: headers, seconds: seconds)
  }

  /// Writes a unique value followed by `padding` zeros, records that in the history, and returns the revision.
  func put(padding: Int = 0) async throws -> Int64 {
    let (key, value) = (padding > 0 ? "large" : "probe", history.nextValue())
    let request = Etcdserverpb_PutRequest.with {
      $0.key = Data(key.utf8)
      $0.value = Data(value.utf8) + Data(count: padding)
    }
    let action = ClientOperation.Action.write(
      Bytes(key.utf8), value: Bytes(value.utf8), ifModifiedAt: nil)
    let begin = history.now
    do {
      let response: Etcdserverpb_PutResponse = try await call("KV/Put", request)
      let outcome = ClientOperation.Outcome.written(at: Revision(response.header.revision))
      history.add(ClientOperation(action, begin: begin, end: history.now, outcome: outcome))
      return response.header.revision
    } catch {
      history.add(failed: action, begin: begin, error)
      throw error
    }
  }

  /// The member's own revision, from a serializable read, which learners serve too.
  func revision() async throws -> Int64 {
    let request = Etcdserverpb_RangeRequest.with {
      $0.key = Data("probe".utf8)
      $0.serializable = true
    }
    let response: Etcdserverpb_RangeResponse = try await call("KV/Range", request)
    return response.header.revision
  }

  func members() async throws -> [Etcdserverpb_Member] {
    let response: Etcdserverpb_MemberListResponse = try await call(
      "Cluster/MemberList", Etcdserverpb_MemberListRequest.with { $0.linearizable = true })
    return response.members
  }

  func hash(at revision: Int64) async throws -> Etcdserverpb_HashKVResponse {
    try await call("Maintenance/HashKV", Etcdserverpb_HashKVRequest.with { $0.revision = revision })
  }

  func readSnapshot() async throws {
    let stream = try await node.client(connectSeconds: 3).stream("Maintenance/Snapshot")
    try await stream.send([])
    stream.halfClose()
    while try await stream.receive() != nil {}
  }
}
