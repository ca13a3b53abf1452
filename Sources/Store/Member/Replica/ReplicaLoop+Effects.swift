internal import KeelsonEnvironment
internal import KeelsonMVCC
internal import KeelsonPrimitives
internal import KeelsonRaft
internal import KeelsonReplicaCore
internal import KeelsonWriteAheadLog

/// Executing the effects of the replica.
extension ReplicaLoop {
  /// The end of the last log sync for the current batch, or the time that the batch was dequeued if there was none.
  var logged: MonotonicTime { max(marks.taken, logSyncs.lastEnd) }

  /// Executes the effects of the steps so far, in their order.
  mutating func executeEffects() {
    if effects.isEmpty { return }
    // Publish the term and the indexes first: a client may read them as soon as its write completes.
    shared.publishPosition(of: replica)
    // The responses share one timestamp, which the first of them takes.
    marks.applied = nil

    var hasUnwrittenRecords = false
    var metadata: SnapshotMetadata?
    var outgoing: [Message] = []
    for effect in effects {
      switch effect {
      case .respond(let id, let result): completeRequest(Int(id.rawValue), result)
      case .publish(let revision): publish(through: revision)
      case .writeToEngine: hasUnwrittenRecords = true
      case .flushEngine: shared.engineWork.requestFlush()
      case .prepareLog(let work): shared.engineWork.prepare(work)
      case .readLog(let read): shared.followerReader.add(read)
      case .clusterChanged(let cluster): clusterChanged(cluster)
      case .accessChanged(let tokens): shared.notifyAccessObserver(.changed(tokens))
      case .tokenIssued(let token, let user):
        shared.notifyAccessObserver(.tokenIssued(token, user: user))
      case .statusChanged: break
      case .send(let messages): outgoing.append(contentsOf: messages)
      case .sendSnapshot(let member): sendSnapshot(to: member)
      case .forward(let leader, let proposals): forward(proposals, to: leader)
      case .installSnapshot(let new): metadata = new
      case .superseded(let member): noteOldData(of: member)
      case .reinitialize(let reason): reinitialize(reason)
      case .contradicted(let member, let index): contradicted(by: member, at: index)
      case .diskFarBehind(let successor): reportSlowDisk(successor: successor)
      case .retired(let isHeard): retire(isHeard: isHeard)
      case .fatal(let line): shared.fail(line)
      }
    }
    effects.removeAll(keepingCapacity: true)

    send(&outgoing)
    if replica.hasFailed { refuseWaiting() }
    if let metadata { installSnapshot(metadata) }
    if hasUnwrittenRecords { noteUnwritten() }
  }

  /// Notifies the engine and deletion threads of unwritten changes.
  private mutating func noteUnwritten() {
    countSlowApply(from: logged, to: marks.applied ?? clock.now())
    shared.engineWork.noteUnwritten(by: shared.store)
    // A flush or a hash may have written the tombstones of a range deletion since the replica last checked. The
    // deletion thread then has nothing to do, and would not trigger the watches.
    let complete = shared.store.completeRevision
    if complete > lastPublication { publish(through: complete) }
  }

  /// Publishes events to watches. If there are too many, the following iterations continue.
  mutating func publish(through revision: Revision) {
    lastPublication = revision
    unpublished = shared.watches.publish(through: revision) ? nil : revision
  }

  /// Sends messages, skipping empty appends that a later message to the same peer makes redundant.
  private mutating func send(_ outgoing: inout [Message]) {
    if outgoing.isEmpty { return }
    var index = 0
    while index < outgoing.count {
      if outgoing[index].isRepeated(in: outgoing[(index + 1)...]) {
        outgoing.remove(at: index)
      } else {
        index += 1
      }
    }
    logElection(outgoing)
    shared.peers?.send(outgoing)
    outgoing.removeAll()
  }
}

extension Message {
  /// Returns whether this is an empty append whose commit index a later message also carries. Dropping it is safe,
  /// because Raft tolerates message loss.
  fileprivate func isRepeated(in later: ArraySlice<Message>) -> Bool {
    guard case .append(let request) = content, request.entries.isEmpty else { return false }
    return later.contains { message in
      guard message.to == to, message.term == term, case .append(let next) = message.content else {
        return false
      }
      return next.previous == request.previous && next.commit >= request.commit
        && next.attempt == request.attempt
    }
  }
}
