internal import KeelsonReplicaCore
internal import KeelsonStorage

/// Receives a snapshot from a peer, and passes it to the replica thread when it is complete.
final class RaftSnapshotReceiver: RaftSnapshotSink {
  private let incomingSnapshot: IncomingRaftSnapshot
  private let queue: SubmissionQueue
  private let onFailure: @Sendable (String) -> Void

  /// - Parameter onFailure: is told why the engine has rejected a chunk.
  init(
    _ incomingSnapshot: IncomingRaftSnapshot, queue: SubmissionQueue,
    onFailure: @escaping @Sendable (String) -> Void
  ) {
    self.incomingSnapshot = incomingSnapshot
    self.queue = queue
    self.onFailure = onFailure
  }

  func append(_ chunk: RaftSnapshotChunk) throws(PeerRefusal) {
    do throws(IncomingRaftSnapshot.Refusal) { try incomingSnapshot.append(chunk) } catch {
      if case .transfer(.engine(let reason)) = error { onFailure("\(MemberError(reason))") }
      throw PeerRefusal(error)
    }
  }

  func finish() throws(PeerRefusal) {
    do throws(IncomingRaftSnapshot.Refusal) { try incomingSnapshot.finish() } catch {
      throw PeerRefusal(error)
    }
    queue.add(.snapshotArrived(incomingSnapshot))
  }

  func abandon() { incomingSnapshot.abandon() }
}

extension PeerRefusal {
  fileprivate init(_ refusal: IncomingRaftSnapshot.Refusal) {
    switch refusal {
    case .abandoned:
      self.init(.unavailable, "the snapshot was abandoned: another one replaces it")
    case .incomplete: self.init(.malformed, "the snapshot ends before its last chunk")
    case .transfer(let error): self.init(.failed, "the snapshot cannot be taken: \(error)")
    }
  }
}
