internal import KeelsonEnvironment
internal import KeelsonMVCC
internal import KeelsonPrimitives
public import KeelsonRaft
internal import KeelsonWriteAheadLog

extension Replica {
  /// Passes an event to Raft, and executes the resulting effects until there are no more.
  func stepRaft(_ event: KeelsonRaft.Event, into effects: inout [ReplicaEffect]) {
    let before = (node.role, node.leader)
    stepNode(event, into: &effects)
    var next = 0
    while next < raftEffects.count, !hasFailed {
      applyBeforePersisting(at: next)
      execute(raftEffects[next], into: &effects)
      next += 1
    }
    raftEffects.removeAll(keepingCapacity: true)
    if !hasFailed { sendDueSnapshots(into: &effects) }
    if !hasFailed { raiseCommitIndexForSelfRemoval(in: &effects) }
    if (node.role, node.leader) != before {
      if has(.deniedForward) { failUndecided(before: term.next, into: &effects) }
      effects.append(.statusChanged)
    }
    if !isServing, !hasFailed, let first = node.servedTermStart, first <= node.lastApplied {
      beginServing(into: &effects)
    }
    completeRenewals(into: &effects)
    markLog(into: &effects)
  }

  /// Moves an `apply` effect ahead of a `persist`, so that clients of committed entries do not wait for an unrelated
  /// fsync.
  private func applyBeforePersisting(at position: Int) {
    guard case .persist = raftEffects[position] else { return }
    let apply = raftEffects[(position + 1)...].firstIndex {
      if case .apply = $0 { true } else { false }
    }
    if let apply { raftEffects.insert(raftEffects.remove(at: apply), at: position) }
  }

  /// Passes an event to Raft, and queues its effects in `raftEffects`.
  func stepNode(_ event: KeelsonRaft.Event, into effects: inout [ReplicaEffect]) {
    let wasLeader = node.role == .leader
    let (hadLeader, term) = (node.leader != .none, node.currentTerm)
    node.step(event, into: &raftEffects)
    // A truncation lowers the index, and must do so before the entries that replace it are applied.
    if !has(.engineAhead) { store.loggedIndex = node.stableIndex }
    // After a transfer or a successful first round of pre-votes, the next leader is only a vote away.
    if hadLeader, node.currentTerm != term { successionTicks = configuration.raft.electionTicks }
    if wasLeader, node.role != .leader { endServing(into: &effects) }
  }

  private func execute(_ effect: KeelsonRaft.Effect, into effects: inout [ReplicaEffect]) {
    switch effect {
    case .persist(let changes): persist(changes, into: &effects)
    case .apply(let through):
      // Entries are applied in order, so new ones must queue behind those that are already waiting.
      let mustWait = hasWaitingEntries && through > applyLimit
      applyLimit = through
      if mustWait { return }
      let applied = apply(through: through, into: &effects)
      if hasFailed || applied == node.lastApplied { return }
      stepNode(.applied(through: applied), into: &effects)
      if exposesFirstEntry { stepNode(.truncated(through: LogIndex(1)), into: &effects) }
      completeReads(into: &effects)
    case .send(let messages): effects.append(.send(messages))
    case .load(let member, let from, let through, let maxBytes):
      beginRead(for: member, from: from, through: through, maxBytes: maxBytes, into: &effects)
    case .sendSnapshot(let member):
      snapshotsInFlight[member] = node.lastApplied
      dueSnapshots.append((member, node.lastApplied))
    case .install(let metadata): installSnapshot(metadata, into: &effects)
    case .serveReads(let reads, let index):
      let timeout = configuration.forwardTimeout ?? .seconds(60)
      self.reads.confirm(reads, at: index, deadline: now + timeout)
      completeReads(into: &effects)
    case .memberLostState(let member, let instance): note(member, recovering: instance)
    case .superseded(let member, _): effects.append(.superseded(member))
    case .lostOwnState(let loss):
      hasFailed = true
      effects.append(.reinitialize(loss.description))
    case .contradiction(let member, let index):
      effects.append(.contradicted(by: member, at: index))
    case .refuseReads(let reads):
      for purpose in self.reads.remove(reads) {
        effects.append(.respond(purpose.request, .failure(.noLeader)))
      }
    }
  }

  /// Whether the log could still be replicated from its first entry. The cluster's initial state is in no entry, so an
  /// empty member needs a snapshot. Hiding the first entry from Raft forces that.
  var exposesFirstEntry: Bool { node.terms.base.index == .zero && node.lastApplied > .zero }

  /// Starts the snapshots that were waiting for the log. A snapshot is read from the engine, and must include what
  /// was applied when Raft asked for it, such as the addition of its receiver.
  private func sendDueSnapshots(into effects: inout [ReplicaEffect]) {
    while let first = dueSnapshots.first, first.applied <= node.stableIndex {
      dueSnapshots.removeFirst()
      effects.append(.sendSnapshot(to: first.member))
    }
  }

  /// Installs a received snapshot, which is already durable next to the current engine. Resetting the log is the commit
  /// point: after a crash, the next start completes the switch.
  private func installSnapshot(_ metadata: SnapshotMetadata, into effects: inout [ReplicaEffect]) {
    // The queue may have the current term. Raft need not learn the result, because this replica ends.
    _ = syncLog(into: &effects)
    if hasFailed { return }
    do throws(LogError) {
      // Record a vote for the leader, because the member may have voted in this term before it lost its data.
      var state = log.hardState
      if state.term == node.currentTerm, state.votedFor == .none { state.votedFor = node.leader }
      try log.setHardState(state)
      try log.reset(to: metadata.last.index, term: metadata.last.term)
    } catch {
      return fail("\(error)", into: &effects)
    }
    for purpose in reads.removeAll() {
      effects.append(.respond(purpose.request, .failure(.noLeader)))
    }
    hasFailed = true
    effects.append(.installSnapshot(metadata))
  }

  // MARK: Leading

  private func beginServing(into effects: inout [ReplicaEffect]) {
    isServing = true
    var held = store.leases()
    leases.withClock { [now] clock in
      if has(.oldLeaseClock) { held.removeAll { clock.timeToLive($0.id, now: now) != nil } }
      clock.start(held, now: now)
    }
    effects.append(.statusChanged)
    if lastSuccessor == .none { return }
    // No other member took over. Abort the transfer, because it blocks proposals.
    lastSuccessor = .none
    stepRaft(.transfer(to: configuration.member), into: &effects)
  }

  /// Transfers leadership if this member cannot serve until its engine catches up, or if its disk is far behind the
  /// others'. Members that are also behind decline, so the candidates are tried in rotation.
  func transferLeadershipIfBehind(into effects: inout [ReplicaEffect]) {
    let isEngineBehind = hasWaitingEntries && node.acceptsProposals && awaitsEngine
    let isDiskBehind = node.isDiskFarBehind && !isTransferring
    guard isEngineBehind || isDiskBehind else { return }

    let successors = node.followers.filter {
      $0.isActive && $0.matchIndex >= node.commitIndex && node.configuration.isVoter($0.member)
    }.map(\.member)
    guard let next = successors.first(where: { $0 > lastSuccessor }) ?? successors.first
    else { return }
    lastSuccessor = next
    isTransferring = true
    if isDiskBehind { effects.append(.diskFarBehind(successor: next)) }
    stepRaft(.transfer(to: next), into: &effects)
  }

  /// Leaves the pending proposals to the next leader, and discards the leader's state.
  private func endServing(into effects: inout [ReplicaEffect]) {
    isServing = false
    snapshotsInFlight = [:]
    dueSnapshots = []
    recorded = []
    catchUpRound = nil
    renewsAtOnce = false
    if has(.oldLeaseClock) { leases.setRenewsAtOnce(false) } else { leases.reset() }
    hasQuotaProposal = false
    refusedBytes = 0
    hasTimelineProposal = false
    hasMigrationProposal = false
    lastTimeMark = nil
    for entry in pending[pendingHead...] {
      switch entry.origin {
      case .client(let id): awaitNextLeader(for: entry, id, into: &effects)
      // A renewal is safe to repeat.
      case .renewal(let id, _): effects.append(.respond(id, .failure(.noLeader)))
      case .own: break
      }
    }
    pending.removeAll()
    pendingHead = 0
  }

  /// Returns whether a deliberate bug is enabled. Always false outside test builds.
  @inline(__always)
  func has(_ bug: PlantedBug) -> Bool {
    #if DEBUG || PLANTED_BUGS
      plantedBug == bug
    #else
      false
    #endif
  }
}

extension ClusterState {
  public var raftConfiguration: Configuration {
    let known = members.filter { $0.instance != .unknown }
    return Configuration(
      voters: voters, learners: members.filter(\.isLearner).map(\.id),
      instances: Dictionary(uniqueKeysWithValues: known.map { ($0.id, $0.instance) }))
  }
}
