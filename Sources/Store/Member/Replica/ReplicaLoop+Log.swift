internal import KeelsonEnvironment
internal import KeelsonPrimitives
internal import KeelsonRaft
internal import KeelsonReplicaCore
internal import KeelsonWriteAheadLog

/// The request slots of a leader's proposals that are not yet durable in its log, for `WriteTimings`.
struct UnloggedProposals {
  var slots: [Int] = []
  /// How many of them the log's current write includes.
  var countInWrite = 0
}

/// Starting the log's writes, and reporting them to the replica.
extension ReplicaLoop {
  /// Returns the log's next write, which the caller must run outside of the lock.
  mutating func beginLogWrite() -> LogWrite? {
    guard replica.needsLogWrite else { return nil }
    let write = replica.beginLogWrite(into: &effects)
    unlogged.countInWrite = unlogged.slots.count
    executeEffects()
    return write
  }

  /// Passes a completed write to the replica. Its effects are executed with the rest of the iteration.
  mutating func finishLogWrite(_ now: MonotonicTime) {
    guard replica.isLogWriteDone else { return }
    noteLogged(first: unlogged.countInWrite)
    replica.step(.logWritten(now), into: &effects)
  }

  /// Remembers the proposals that this iteration has appended, and that now wait for a quorum.
  mutating func noteProposals() {
    for case .propose(let proposal) in requests where replica.role == .leader {
      let slot = Int(proposal.id.rawValue)
      if waiting[slot] != nil { unlogged.slots.append(slot) }
    }
    if replica.stableIndex == replica.lastIndex { noteLogged(first: unlogged.slots.count) }
  }

  private mutating func noteLogged(first count: Int) {
    let end = logSyncs.lastEnd
    for slot in unlogged.slots.prefix(count) {
      // A quorum may have been faster, so that the slot is free or has a later request.
      guard let taken = waiting[slot]?.marks.taken else { continue }
      waiting[slot]?.marks.logged = max(taken, end)
    }
    unlogged.slots.removeFirst(count)
    unlogged.countInWrite = 0
  }

  func reportSlowDisk(successor: MemberID) {
    shared.configuration.log(
      MemberNotice(
        .warning, "this member's disk is much slower than the others', so it hands over leadership",
        [.init("successor", "\(successor)")]))
  }

  /// Completes the requests to remove the log's spare files, once the files are gone.
  mutating func completeSpareRemovals() {
    guard !spareRemovals.isEmpty, !replica.isRemovingSpareLogFiles else { return }
    for completion in exchange(&spareRemovals, with: []) { completion() }
  }
}

extension SharedMemberState {
  /// Deletes the log's recycled and preallocated segment files, to free disk space. The completion runs
  /// on any thread, when that is done or the member stops.
  func releaseSpareLogFiles(completion: @escaping @Sendable () -> Void) {
    if !queue.add(spareRemoval: completion) { completion() }
  }
}
