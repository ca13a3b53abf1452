import ClientHistory
import EtcdProtocol
import Foundation
import HTTPTransport
import Primitives
import ProcessHarness
import SwiftProtobuf

/// The requests that the campaign itself sends, beside those of the workload.
extension TortureRound {
  // MARK: Steps

  /// Defragments, saves a snapshot and compacts at one member at the same time. The requests overlap with the following steps,
  /// and may fail.
  func maintain() async throws -> Bool {
    guard let index = pick(model.running) else { return false }
    let node = cluster.nodes[index]
    // The checkers need every revision, so only those that a watch has recorded may be compacted.
    let revision = max(1, workload.revisions.last - Int64.random(in: 0...50, using: &random))
    note("defragment, snapshot and compact to \(revision) at \(node.name)")
    let compaction = Etcdserverpb_CompactionRequest.with { $0.revision = revision }
    workload.spawn {
      let _: Etcdserverpb_CompactionResponse? = try? await node.call("KV/Compact", compaction)
    }
    workload.spawn {
      let _: Etcdserverpb_DefragmentResponse? = try? await node.call(
        "Maintenance/Defragment", Etcdserverpb_DefragmentRequest())
    }
    workload.spawn { try? await node.readSnapshot() }
    if chance(30) {
      try await sleep(upToMilliseconds: 200)
      try kill(index)
      try start(index)
    }
    return true
  }

  /// Writes a value that is close to the request limit of one member, and may exceed that of others.
  func putLarge() async -> Bool {
    guard let index = pick(model.running, favouring: await leader()) else { return false }
    let bytes = model[index].maxRequestBytes / 100 * Int.random(in: 60...99, using: &random)
    note("put \(bytes) bytes at \(name(index))")
    do { try await put(at: index, padding: bytes) } catch { note("failed: \(error)") }
    return true
  }

  // MARK: Requests

  /// The running member that claims to lead in the highest term.
  func leader() async -> Int? {
    var found: (index: Int, term: UInt64)?
    for index in model.running {
      guard let status = await cluster.nodes[index].status(seconds: 1),
        status.leader == status.header.memberID, status.raftTerm > found?.term ?? 0
      else { continue }
      found = (index, status.raftTerm)
    }
    return found?.index
  }

  /// Writes at a member, and checks at once that it continues the cluster's history.
  func write(at index: Int) async throws {
    let revision = try await put(at: index, padding: 0)
    guard revision > checkedRevision else {
      throw Violation(
        .durability,
        "\(name(index)) acknowledged a write at revision \(revision), after \(checkedRevision) had"
          + " been acknowledged")
    }
    checkedRevision = revision
  }

  func listMembers(at index: Int) async throws -> [Etcdserverpb_Member] {
    let response: Etcdserverpb_MemberListResponse = try await cluster.nodes[index].call(
      "Cluster/MemberList", Etcdserverpb_MemberListRequest.with { $0.linearizable = true })
    return response.members
  }

  @discardableResult
  private func put(at index: Int, padding: Int) async throws -> Int64 {
    let history = workload.history
    let (key, value) = (padding > 0 ? "large" : "probe", history.nextValue())
    let request = Etcdserverpb_PutRequest.with {
      $0.key = Data(key.utf8)
      $0.value = Data(value.utf8) + Data(count: padding)
    }
    let action = ClientOperation.Action.write(
      Bytes(key.utf8), value: Bytes(value.utf8), ifModifiedAt: nil)
    let begin = history.now
    do {
      let response: Etcdserverpb_PutResponse = try await cluster.nodes[index].call(
        "KV/Put", request)
      let outcome = ClientOperation.Outcome.written(at: Revision(response.header.revision))
      history.add(ClientOperation(action, begin: begin, end: history.now, outcome: outcome))
      return response.header.revision
    } catch {
      history.add(failed: action, begin: begin, error)
      throw error
    }
  }
}

extension Node {
  /// Makes one call on a new connection, which closes when the call returns.
  func call<Response: Message>(
    _ method: String, _ request: any Message, headers: Headers = [], seconds: Int64 = 5
  ) async throws -> Response {
    let client = try await client(connectSeconds: 3)
    defer { withExtendedLifetime(client) {} }
    return try await client.call(method, request, headers: headers, seconds: seconds)
  }

  fileprivate func readSnapshot() async throws {
    let stream = try await client(connectSeconds: 3).stream("Maintenance/Snapshot")
    try await stream.send([])
    stream.halfClose()
    while try await stream.receive() != nil {}
  }
}
