internal import KeelsonEnvironment
internal import KeelsonMVCC
internal import KeelsonPrimitives
internal import KeelsonRaft
internal import KeelsonReplicaCore
internal import Synchronization

/// Passing the requests of clients to the replica, and completing them.
extension ReplicaLoop {
  /// Passes the queued reads to the replica as one request.
  mutating func admitReads(at now: MonotonicTime) {
    if contents.reads.isEmpty { return }
    requests.removeAll(keepingCapacity: true)
    let deadline = now + shared.configuration.requestTimeout
    admit(Submission(kind: .reads(contents.reads), arrived: now, deadline: deadline), at: now)
    contents.reads = []
    if !requests.isEmpty { replica.step(.requests(requests, now), into: &effects) }
  }

  mutating func admit(at now: MonotonicTime) {
    admitReads(at: now)
    requests.removeAll(keepingCapacity: true)
    for submission in contents.submissions { admit(submission, at: now) }
    if requests.isEmpty { return }
    replica.step(.requests(requests, now), into: &effects)
    shared.counters.batches.add(1, ordering: .relaxed)
  }

  /// Retries the requests that were waiting for a leader.
  mutating func admitParked(at now: MonotonicTime) {
    if parked.isEmpty { return }
    let waiting = parked
    parked = []
    requests.removeAll(keepingCapacity: true)
    for submission in waiting { admit(submission, at: now) }
    if !requests.isEmpty { replica.step(.requests(requests, now), into: &effects) }
  }

  private mutating func admit(_ submission: Submission, at now: MonotonicTime) {
    if submission.deadline < now {
      if case .propose = submission.kind { shared.counters.refused.add(1, ordering: .relaxed) }
      return submission.refuse(.timeout)
    }
    if nextTick != nil, !replica.canServe, !replica.hasFailed { return park(submission) }
    switch submission.kind {
    case .propose(var proposal, _):
      proposal.id = wait(for: submission)
      requests.append(.propose(proposal))
    case .renewLease, .leaseTimeToLive, .leases:
      guard replica.role == .leader || replica.hasFailed || nextTick == nil else {
        return forwardLeaseRequest(replica.leader, submission)
      }
      admit(submission, ofLeader: wait(for: submission))
    case .reads where awaitsVote: park(submission)
    case .reads: requests.append(.read(wait(for: submission)))
    }
  }

  private mutating func admit(_ submission: Submission, ofLeader id: RequestID) {
    switch submission.kind {
    case .renewLease(let lease, _): requests.append(.renewLease(id, lease))
    case .leaseTimeToLive(let lease, _): requests.append(.leaseTimeToLive(id, lease))
    case .leases: requests.append(.leases(id))
    case .propose, .reads: break
    }
  }

  /// Holds a request until there is a leader or it times out.
  mutating func park(_ submission: Submission) {
    // A follower's write goes back to that follower, unless this member can still append it.
    if case .propose(let proposal, _) = submission.kind, proposal.isForwarded,
      replica.role != .leader || !proposal.isValid(in: replica.term)
    {
      return submission.refuse(.noLeader)
    }
    guard parked.count < ReplicaLimits.queuedProposals else {
      return submission.refuse(.tooManyRequests)
    }
    parked.append(submission)
  }

  private mutating func wait(for submission: Submission) -> RequestID {
    var taken = submission
    taken.marks.taken = marks.taken
    taken.marks.logged = marks.taken

    let slot = free.popLast() ?? waiting.count
    if slot == waiting.count { waiting.append(nil) }
    waiting[slot] = consume taken
    return RequestID(rawValue: UInt64(slot))
  }

  /// Fails all in-flight requests. The error is a timeout, because a write may or may not be in the log.
  mutating func refuseWaiting() {
    for slot in waiting.indices {
      guard let submission = waiting[slot].take() else { continue }
      free.append(slot)
      submission.refuse(.timeout)
    }
  }

  mutating func completeRequest(_ slot: Int, _ result: Result<ReplicaResponse, ProposalError>) {
    guard var submission = waiting[slot].take() else {
      invariant(false, "request \(slot) got two responses")
      return
    }
    free.append(slot)
    // Hold the request for a retry: it had no effect, and a leader may be elected before its deadline.
    if case .failure(.noLeader) = result, nextTick != nil { return park(submission) }
    if case .success(.readable) = result { noteJoined() }
    if case .propose = submission.kind {
      switch result {
      case .success, .failure(.store): shared.counters.applied.add(1, ordering: .relaxed)
      case .failure: shared.counters.refused.add(1, ordering: .relaxed)
      }
    }
    let applied = marks.applied ?? clock.now()
    marks.applied = applied
    let isOfThisIteration = submission.marks.taken == marks.taken
    if isOfThisIteration { submission.marks.logged = logged }
    submission.complete(
      result, (agreed: isOfThisIteration ? submission.marks.logged : marks.taken, applied: applied))
  }
}
