internal import KeelsonPrimitives

/// What waits for the local disk, and what does not (ADR 40).
///
/// Votes and acknowledgements wait, because they promise durability. So does everything that follows
/// from a change of the voters. Heartbeats, reads, and applying what a quorum has stored do not.
extension RaftNode {
  /// The memory that an entry uses besides its payload.
  private static let entryOverheadBytes = 128
  /// For how many election timeouts a disk may block commits. By then, clients' writes are about to time out.
  private static let blockedTimeouts = 5

  // MARK: Queries

  /// Whether the entries that wait for the disk have reached their limit, so that no more are taken.
  var isDiskBacklogFull: Bool { pendingPersists.bytes >= settings.unsyncedBytes }

  /// Whether the current term, and the vote in it, are durable.
  var isVoteDurable: Bool {
    durableHardState.term == currentTerm && durableHardState.votedFor == votedFor
  }

  /// Whether this is a leader whose disk is stalled or far behind those of a quorum, so that it should hand over.
  public var isDiskFarBehind: Bool {
    guard role == .leader else { return false }
    if isDiskStalled, diskLag.isHandoverDue(electionTicks: settings.electionTicks) { return true }
    return diskLag.isFarBehind(electionTicks: settings.electionTicks)
  }

  /// Whether the disk hangs, and the cluster has committed nothing without it for as long.
  ///
  /// Such a member does not confirm the leader. Otherwise a cluster that cannot write would look healthy.
  var isBlockingCommits: Bool { blockedTicks >= Self.blockedTimeouts * settings.electionTicks }

  /// Counts a tick for the writes that wait.
  mutating func tickDisk() {
    pendingPersists.tick()
    // With a full backlog, the member refuses the entries that would show what the cluster waits for.
    let mayBeNeeded = commitIndex < lastIndex || isDiskBacklogFull
    let isStuck = mayBeNeeded && commitIndex == commitAtLastTick
    blockedTicks = isStuck ? min(blockedTicks + 1, pendingPersists.waitTicks) : 0
    commitAtLastTick = commitIndex
  }

  // MARK: The end of a step

  /// Turns the step's output into effects, holding back messages until the state that they depend on is durable.
  mutating func settle(into effects: inout [Effect]) {
    if hasLostState { return }
    let isNewTerm =
      currentTerm != persistedHardState.term || votedFor != persistedHardState.votedFor
    let learnsVoters = log.committedMembership.map { $0 > persistedHardState.commit } ?? false
    if isNewTerm || learnsVoters || votersPersist != nil {
      // Hold all messages until the term, the vote and the commit of any membership change are durable. A member that
      // learns of its removal exits, so it could not repeat that information after this member crashed.
      heldMessages.append(contentsOf: sends)
      sends.removeAll(keepingCapacity: true)
    }
    // A leader sends its entries in parallel with writing them.
    releaseSends(into: &effects)
    if isNewTerm || truncation != nil || lastIndex > persistedThrough || learnsVoters {
      let persist = makePersist()
      // Only its first vote shows after a restart that a new member was confirmed.
      let becomesVoter = recoveryStatus == .normal && !isConfirmationPersisted
      if learnsVoters || becomesVoter {
        votersPersist = persist.number
      }
      isConfirmationPersisted = recoveryStatus == .normal
      effects.append(.persist(persist))
    } else if !heldMessages.isEmpty {
      if pendingPersists.isEmpty {
        swap(&sends, &heldMessages)
        releaseSends(into: &effects)
      } else {
        pendingPersists.attach(heldMessages)
        heldMessages.removeAll(keepingCapacity: true)
      }
    }
    if !queuedEffects.isEmpty {
      effects.append(contentsOf: queuedEffects)
      queuedEffects.removeAll(keepingCapacity: true)
    }
    handOverCommitted(into: &effects)
  }

  private mutating func releaseSends(into effects: inout [Effect]) {
    if sends.isEmpty { return }
    effects.append(.send(sends))
    sends.removeAll()
  }

  private mutating func makePersist() -> Persist {
    let state = HardState(term: currentTerm, votedFor: votedFor, commit: commitIndex)
    // A new commit index does not trigger a write unless it covers a membership change. It is included in any other
    // write.
    let changed = state != persistedHardState
    persistedHardState = state
    if let truncation {
      if !has(.replacedWrite) { pendingPersists.truncate(from: truncation) }
      persistedThrough = min(persistedThrough, LogIndex(truncation.rawValue - 1))
    }
    let entries =
      lastIndex > persistedThrough ? persistedThrough.next...lastIndex : nil
    persistedThrough = lastIndex

    var bytes = 0
    if let entries {
      for entry in log.entries(entries) {
        bytes += entry.payload.count + Self.entryOverheadBytes
      }
    }
    let number = pendingPersists.add(
      through: lastIndex, hardState: state, bytes: bytes, heldMessages: heldMessages)
    if !heldMessages.isEmpty { heldMessages.removeAll() }
    defer { truncation = nil }
    return Persist(
      number: number, truncateFrom: truncation, entries: entries, hardState: changed ? state : nil)
  }

  /// Releases the committed entries for applying, whether or not they are durable here.
  private mutating func handOverCommitted(into effects: inout [Effect]) {
    var through = commitIndex
    // The old voters must not come back after a crash, so a change waits until its commit is durable.
    let change = log.unappliedMembership.first { $0 > durableHardState.commit }
    if let change, !has(.earlyMembership) {
      through = min(through, LogIndex(change.rawValue - 1))
    }
    guard through > log.handedToApply, installing == nil else { return }
    log.handedToApply = through
    effects.append(.apply(through: through))
  }

  // MARK: Completed writes

  mutating func persisted(_ number: PersistNumber, into effects: inout [Effect]) {
    if let votersPersist, votersPersist <= number { self.votersPersist = nil }
    while let done = pendingPersists.next(through: number) {
      log.stabilize(through: done.through)
      durableHardState = done.hardState
      for message in done.heldMessages {
        if message.to == id {
          receive(message, into: &effects)
        } else {
          sends.append(merging: message)
        }
      }
    }
    if role == .leader { advanceCommit(into: &effects) }
    trimWindow()
  }

  /// Resets the log to start after a snapshot, which makes pending log writes obsolete.
  mutating func resetLog(to mark: EntryID) {
    log.reset(to: mark)
    truncation = nil
    pendingPersists.truncate(from: mark.index.next)
    persistedThrough = mark.index
  }
}
