internal import KeelsonEnvironment
internal import KeelsonPrimitives
internal import KeelsonRaft
internal import KeelsonReplicaCore

/// Stopping the member.
extension ReplicaLoop {
  /// Returns whether shutdown can proceed. A leader first transfers leadership, to avoid an election timeout, and
  /// pending requests get time to complete.
  mutating func canStop(_ now: MonotonicTime) -> Bool {
    guard replica.hasPeers, !replica.hasFailed else { return true }
    // The remaining members may be unable to elect a leader until they learn of the removal. The replica eventually
    // gives up.
    if replica.isAnnouncingRemoval { return hasRetired }
    // A successor may need this member's vote, and its acknowledgement of the term's first entry.
    let isInTransfer = replica.isAvailable && replica.appliedTerm < replica.term
    let isAwaited = waiting.count > free.count || isInTransfer
    if replica.role != .leader, !isAwaited { return true }
    if let stopDeadline { return now >= stopDeadline }
    if replica.role != .leader {
      stopDeadline = now + .milliseconds(shared.configuration.electionTimeoutMilliseconds)
      return false
    }
    guard let successor else { return true }
    stopDeadline = now + .milliseconds(shared.configuration.electionTimeoutMilliseconds)
    replica.step(.prepareStop(now), into: &effects)
    replica.step(.transferLeadership(to: successor), into: &effects)
    executeEffects()
    return false
  }

  /// The voter that can take over soonest. `isActive` alone does not show which voters run: each
  /// quorum check resets it, and until then it holds for a member that has stopped.
  private var successor: MemberID? {
    let disconnected = disconnectedVoters.map(\.id)
    let voters = replica.followers.filter { replica.cluster.member($0.member)?.isLearner == false }
    let connected = voters.filter { !disconnected.contains($0.member) }
    let active = (connected.isEmpty ? voters : connected).filter(\.isActive)
    return (active.isEmpty ? connected : active).max { $0.matchIndex < $1.matchIndex }?.member
  }

  mutating func finish() {
    replica.step(.prepareStop(clock.now()), into: &effects)
    replica.step(.stop, into: &effects)
    executeEffects()
    completeSpareRemovals()
    refuseWaiting()
    for submission in parked { submission.refuse(.stopped) }
    parked = []
    completeTransfers(nil)
    isFinished = true
  }
}
