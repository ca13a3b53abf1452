internal import KeelsonPrimitives

/// Linearizable reads with ReadIndex (section 6.4 of Ongaro's dissertation). They do not depend on clocks: a round
/// confirms only the reads that arrived before it started, however long a process pauses.
extension RaftNode {
  // MARK: As a leader

  mutating func take(_ read: ReadID, into effects: inout [Effect]) {
    if role == .leader {
      guard rounds.count < settings.waitingReads else { return refuse([read], into: &effects) }
      rounds.add(.local(read))
      beginRound(into: &effects)
    } else {
      guard leader != .none, forwarded.count < settings.waitingReads else {
        return refuse([read], into: &effects)
      }
      forwarded.add(read)
      if !forwarded.isInProgress { requestReadIndex() }
    }
  }

  /// Handles a follower's ReadIndex request. The follower retries requests that are lost or dropped here.
  ///
  /// All of its reads arrived before the request was sent, when the follower was still in this term. If the leader and
  /// that follower form a quorum, no later leader had been elected by then, so no heartbeat round is needed.
  mutating func take(
    _ context: ReadContext, confirms: Bool, from member: MemberID, into effects: inout [Effect]
  ) {
    guard role == .leader, rounds.count < settings.waitingReads else { return }
    if confirms, commitIndex >= termStart,
      configuration.hasQuorum({ $0 == id || $0 == member })
    {
      return send(.readResponse(context, index: commitIndex), to: member)
    }
    rounds.add(.remote(member, context))
    beginRound(into: &effects)
  }

  /// Starts a heartbeat round if reads are waiting, none is in progress, and an entry of this term is committed.
  mutating func beginRound(into effects: inout [Effect]) {
    guard role == .leader, commitIndex >= termStart, !rounds.isInProgress, !rounds.waiting.isEmpty
    else { return }
    rounds.begin(at: commitIndex)
    if isAlone || has(.unconfirmedRead) { return endRound(into: &effects) }
    sendHeartbeats()
  }

  /// Finishes the current heartbeat round if a quorum has confirmed it.
  mutating func confirm(_ round: HeartbeatRound, into effects: inout [Effect]) {
    guard rounds.isInProgress, round >= rounds.number else { return }
    let isConfirmed = configuration.hasQuorum { member in
      member == id || progress.contains { $0.member == member && $0.round >= rounds.number }
    }
    if isConfirmed { endRound(into: &effects) }
  }

  private mutating func endRound(into effects: inout [Effect]) {
    let index = rounds.index
    var reads: [ReadID] = []
    for reader in rounds.confirm() {
      switch reader {
      case .local(let read): reads.append(read)
      case .remote(let member, let context): send(.readResponse(context, index: index), to: member)
      }
    }
    if !reads.isEmpty { effects.append(.serveReads(reads, at: index)) }
    beginRound(into: &effects)
  }

  // MARK: As a follower

  private mutating func requestReadIndex() {
    forwarded.begin()
    sendRequest()
  }

  /// Sends the current ReadIndex request. Without a leader, it is retried on later ticks until it times out.
  private mutating func sendRequest() {
    if leader == .none { return }
    send(.readRequest(forwarded.context, confirms: recoveryStatus == .normal), to: leader)
  }

  /// Resends a ReadIndex request that may have been lost, and fails its reads after two election timeouts.
  mutating func retryReads(into effects: inout [Effect]) {
    guard forwarded.isInProgress else { return }
    forwarded.age += 1
    if forwarded.age >= 2 * settings.electionTicks {
      refuse(forwarded.removeAll(), into: &effects)
    } else if forwarded.age % max(2, settings.electionTicks / 3) == 0 {
      sendRequest()
    }
  }

  mutating func take(_ context: ReadContext, index: LogIndex, into effects: inout [Effect]) {
    guard role == .follower, forwarded.isInProgress, context == forwarded.context else { return }
    commitLag.note(committed: index)
    effects.append(.serveReads(forwarded.confirm(), at: index))
    if !forwarded.waiting.isEmpty { requestReadIndex() }
  }

  func refuse(_ reads: [ReadID], into effects: inout [Effect]) {
    if !reads.isEmpty { effects.append(.refuseReads(reads)) }
  }
}
