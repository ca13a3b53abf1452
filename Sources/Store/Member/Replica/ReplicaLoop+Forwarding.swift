internal import KeelsonEnvironment
internal import KeelsonMVCC
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import Synchronization

/// Forwards the requests of a follower's clients to the leader.
extension ReplicaLoop {
  func forward(_ proposals: [ForwardedProposal], to leader: MemberID) {
    var batch: [ForwardedProposal] = []
    var bytes = 0
    for proposal in proposals {
      // Send a large proposal alone: the leader may delay it for its engine, and sends one response for the whole call.
      if 2 * proposal.payload.count > EngineWork.shortBytes {
        call(leader, [proposal])
        continue
      }
      if bytes + proposal.payload.count > MemberLimits.forwardBytes, !batch.isEmpty {
        call(leader, batch)
        batch = []
        bytes = 0
      }
      batch.append(proposal)
      bytes += proposal.payload.count
    }
    if !batch.isEmpty { call(leader, batch) }
  }

  private func call(_ leader: MemberID, _ proposals: [ForwardedProposal]) {
    let numbers = proposals.map(\.number)
    let queue = shared.queue
    guard let messenger = shared.peers else { return }
    let payload = PeerCallCodec.encode(proposals.lazy.map(\.payload), term: proposals[0].term)
    messenger.call(leader, .proposeInTerm, payload, timeout: shared.configuration.requestTimeout) {
      result in
      switch result {
      case .success(let bytes):
        let refusals = (try? PeerCallCodec.decodeRefusals(bytes)) ?? []
        let known = refusals.filter { numbers.indices.contains($0.index) }
        // Accepted proposals are completed when this member applies them.
        if !known.isEmpty {
          queue.add(.forwardRefused(known.map { (numbers[$0.index], $0.error) }))
        }
      case .failure(let error):
        // If the call may have arrived, the log will show its outcome.
        guard ProposalError(error) == .noLeader else { return }
        queue.add(.forwardRefused(numbers.map { ($0, .noLeader) }))
      }
    }
  }

  /// Forwards a lease request, because only the leader tracks lease expiry.
  mutating func forwardLeaseRequest(_ leader: MemberID, _ submission: Submission) {
    guard let messenger = shared.peers, leader != .none else { return park(submission) }
    let (method, payload): (PeerMethod, Bytes)
    switch submission.kind {
    case .renewLease(let lease, _):
      (method, payload) = (.renewLease, PeerCallCodec.encode([lease.rawValue]))
    case .leaseTimeToLive(let lease, _):
      (method, payload) = (.leaseTimeToLive, PeerCallCodec.encode([lease.rawValue]))
    case .leases: (method, payload) = (.leases, [])
    case .propose, .reads: return
    }
    let term = replica.term
    let left = submission.deadline - clock.now()
    messenger.call(leader, method, payload, timeout: left) { [shared] result in
      let numbers: Result<[Int64], ProposalError>
      switch result {
      case .success(let bytes):
        numbers = (try? PeerCallCodec.decodeResult(bytes)) ?? .failure(.connectionLost)
      case .failure(let error): numbers = .failure(ProposalError(error))
      }
      switch numbers {
      // Lease requests are idempotent, so they are repeated until their deadline.
      case .failure(.noLeader), .failure(.leaderChanged), .failure(.connectionLost),
        .failure(.timeout):
        if shared.term.load(ordering: .relaxed) == term.rawValue {
          shared.queue.add(.again(submission))
        } else if let refusal = shared.queue.add(submission) {
          submission.refuse(refusal)
        }
      default: submission.complete(numbers: numbers)
      }
    }
  }
}

extension ProposalError {
  /// Converts the error of a peer call to the error of the forwarded request.
  init(_ error: PeerCallError) {
    switch error {
    // The request had no effect, so it can be retried once there is a leader or a connection.
    case .unreachable: self = .noLeader
    case .refused(let refusal): self = refusal.code == .failed ? .connectionLost : .noLeader
    case .lost: self = .connectionLost
    case .timeout: self = .timeout
    }
  }
}

extension Submission {
  /// Completes a lease request with the leader's response.
  fileprivate func complete(numbers: Result<[Int64], ProposalError>) {
    switch (kind, numbers) {
    case (_, .failure(let error)): refuse(error)
    case (.renewLease, .success(let numbers)) where numbers.count == 1:
      complete(.success(.leaseRenewed(seconds: numbers[0])))
    case (.leaseTimeToLive, .success(let numbers)) where numbers.count == 2:
      complete(
        .success(.leaseTimeToLive(grantedSeconds: numbers[0], remainingSeconds: numbers[1])))
    case (.leases, .success(let numbers)):
      complete(.success(.leases(numbers.map { LeaseID($0) })))
    default: refuse(.connectionLost)
    }
  }
}
