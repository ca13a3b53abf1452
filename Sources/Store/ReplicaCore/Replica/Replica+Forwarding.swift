internal import KeelsonEnvironment
public import KeelsonPrimitives
internal import KeelsonRaft

/// A client's proposal that a follower forwards to the leader.
public struct ForwardedProposal: Hashable, Sendable {
  /// The number that identifies the proposal in `ReplicaEvent.forwardRefused`.
  public var number: UInt64
  /// The log entry's payload: the encoded command, prefixed with this member's ID and the request number.
  public var payload: Bytes
  /// The only term in which the leader may append the proposal.
  public var term: Term
}

/// Forwarding proposals to the leader. The follower responds once it has applied the entry itself, so that its client
/// can read its own write there.
extension Replica {
  /// Queues a proposal for forwarding, or fails it.
  func forward(
    _ proposal: Proposal, _ proposals: inout [ForwardedProposal],
    into effects: inout [ReplicaEffect]
  ) {
    // Never forward a proposal twice. The origin member will learn of the new leader itself.
    guard node.leader != .none, node.leader != configuration.member,
      let timeout = configuration.forwardTimeout,
      !proposal.isForwarded
    else { return effects.append(.respond(proposal.id, .failure(.noLeader))) }
    guard undecided.count < ReplicaLimits.queuedProposals else {
      return effects.append(.respond(proposal.id, .failure(.tooManyRequests)))
    }
    let number = undecided.add(.init(id: proposal.id, term: term, deadline: now + timeout))
    let envelope = Envelope(origin: configuration.member, number: number)
    proposals.append(
      ForwardedProposal(number: number, payload: envelope.around(proposal.payload), term: term))
  }

  func send(_ proposals: [ForwardedProposal], into effects: inout [ReplicaEffect]) {
    if !proposals.isEmpty { effects.append(.forward(to: node.leader, proposals)) }
  }

  /// Fails forwarded proposals that the leader rejected. If it does not know the outcome, the log
  /// will show it.
  func refuse(
    _ refusals: [(number: UInt64, error: ProposalError)], into effects: inout [ReplicaEffect]
  ) {
    for (number, error) in refusals where error != .leaderChanged && error != .timeout {
      if let write = undecided.remove(number) {
        effects.append(.respond(write.id, .failure(error)))
      }
    }
  }

  /// Lets a client wait for an entry that this member appended before it stepped down.
  func awaitNextLeader(for entry: Pending, _ id: RequestID, into effects: inout [ReplicaEffect]) {
    // A follower waits for its own writes, and a removed member gets no further entries.
    guard let timeout = configuration.forwardTimeout, !entry.proposal.isForwarded, isVoter else {
      return effects.append(.respond(id, .failure(.leaderChanged)))
    }
    // Raft may be in the next term already. A serving leader has applied an entry of its own.
    let appended = EntryID(index: entry.index, term: appliedTerm)
    undecided.add(
      .init(id: id, term: appliedTerm, entry: appended, deadline: entry.proposedAt + timeout))
  }

  /// Responds to the client if this member is waiting for an entry that it has now applied.
  func respond(
    _ entry: LogEntry, _ result: Result<CommandResult, ProposalError>,
    into effects: inout [ReplicaEffect]
  ) {
    guard let write = undecided.remove(entry, of: configuration.member) else { return }
    effects.append(.respond(write.id, result.map(ReplicaResponse.command)))
  }

  /// Fails the writes of terms before that of an applied entry. Terms never decrease along the
  /// log, so a write that is bound to one of them will never be applied, and is safe to repeat.
  func failUndecided(before term: Term, into effects: inout [ReplicaEffect]) {
    for write in undecided.remove(where: { $0.term < term }) {
      effects.append(.respond(write.id, .failure(.noLeader)))
    }
  }

  func expireUndecided(into effects: inout [ReplicaEffect]) {
    for write in undecided.remove(where: { $0.deadline <= now }) {
      effects.append(.respond(write.id, .failure(.timeout)))
    }
  }
}
