import KeelsonEtcdProtocol
import SwiftProtobuf

/// Steps that burden a member with expensive requests.
extension TortureRound {
  /// Defragments, saves a snapshot and compacts at one member at the same time. The requests overlap with the following steps,
  /// and may fail.
  func maintain() async throws -> Bool {
    guard let index = pick(model.running) else { return false }
    let member = client(index)
    // The checkers need every revision, so only those that a watch has recorded may be compacted.
    let revision = max(1, workload.revisions.last - Int64.random(in: 0...50, using: &random))
    note("defragment, snapshot and compact to \(revision) at \(name(index))")
    let compaction = Etcdserverpb_CompactionRequest.with { $0.revision = revision }
    workload.spawn {
      let _: Etcdserverpb_CompactionResponse? = try? await member.call("KV/Compact", compaction)
    }
    workload.spawn {
      let _: Etcdserverpb_DefragmentResponse? = try? await member.call(
        "Maintenance/Defragment", Etcdserverpb_DefragmentRequest())
    }
    workload.spawn { try? await member.readSnapshot() }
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
    do { _ = try await client(index).put(padding: bytes) } catch { note("failed: \(error)") }
    return true
  }

}
