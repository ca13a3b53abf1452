internal import KeelsonPrimitives

/// Log replication on the leader (section 5.3 of the Raft paper), with pipelining, batching and flow control.
extension RaftNode {
  // MARK: Appending

  mutating func propose(_ entries: [ProposedEntry]) {
    if entries.isEmpty { return }
    log.reserve(entries.count)
    var bytes = 0
    for entry in entries {
      invariant(
        entry.kind != .membership || log.unappliedMembership.isEmpty,
        "a membership change was proposed while one is under way")
      log.append(
        LogEntry(
          index: lastIndex.next, term: currentTerm, kind: entry.kind, payload: entry.payload))
      bytes += entry.payload.count
    }
    uncommitted.add(through: lastIndex, bytes: bytes)
    diskLag.proposed(lastIndex)
    sendEntriesToAll()
  }

  /// Commits the entries of this term that a quorum has, and notifies the followers.
  mutating func advanceCommit(into effects: inout [Effect]) {
    let reached = configuration.quorumIndex { member in
      if member == id { return has(.earlyOwnCount) ? lastIndex : stableIndex }
      return progress.first { $0.member == member }?.matchIndex ?? .zero
    }
    // Only entries of its own term are committed by counting (section 5.4.2).
    guard reached > commitIndex, reached >= termStart || has(.oldTermCommit) else { return }
    log.commit(through: reached)
    uncommitted.remove(through: reached)
    // Send the new commit index to the followers, in an empty append if necessary.
    sendEntriesToAll(evenIfEmpty: true)
    beginRound(into: &effects)
  }

  /// Evicts the in-memory entries that are no longer needed for replication, on a leader, or for applying, on a
  /// follower.
  mutating func trimWindow() {
    let durable = stableIndex.next
    if log.windowBytes > settings.windowBytes { return log.trimWindow(before: durable) }
    let needed = role == .leader ? firstNeededIndex : lastApplied.next
    log.trimWindow(before: min(needed, durable))
  }

  // MARK: Sending

  private mutating func sendEntriesToAll(evenIfEmpty: Bool = false) {
    for slot in progress.indices { sendEntries(to: slot, evenIfEmpty: evenIfEmpty) }
  }

  /// Sends a follower as many entries as flow control allows.
  mutating func sendEntries(to slot: Int, evenIfEmpty: Bool = false) {
    var mayBeEmpty = evenIfEmpty
    while !progress[slot].isPaused(settings) {
      guard sendOnce(to: slot, evenIfEmpty: mayBeEmpty) else { return }
      mayBeEmpty = false
    }
  }

  /// Sends one append message. Returns false if there is nothing to send, or entries must be loaded first.
  private mutating func sendOnce(to slot: Int, evenIfEmpty: Bool) -> Bool {
    let next = progress[slot].nextIndex
    let before = LogIndex(next.rawValue - 1)
    guard let term = log.terms.term(at: before) else {
      return beginSnapshot(for: slot)
    }
    let previous = EntryID(index: before, term: term)
    // A probe is sent even without entries, to find where the logs match.
    guard next <= lastIndex || evenIfEmpty || progress[slot].state == .probe else { return false }
    let hasEntries = next <= lastIndex && !progress[slot].probesWithoutEntries
    if hasEntries, next < log.windowFirst {
      requestLoad(for: slot, from: next)
      return false
    }
    let entries = hasEntries ? batch(from: next) : []
    send(entries, after: previous, to: slot)
    return !entries.isEmpty
  }

  /// Returns as many in-memory entries from `next` on as fit in one message.
  private func batch(from next: LogIndex) -> [LogEntry] {
    var bytes = 0
    var count = 0
    let rest = log.entries(next...lastIndex)
    for entry in rest {
      bytes += entry.payload.count
      if bytes > settings.appendBytes, count > 0 { break }
      count += 1
    }
    return Array(rest.prefix(count))
  }

  private mutating func send(_ entries: [LogEntry], after previous: EntryID, to slot: Int) {
    if let first = entries.first, first.payload.count > RaftLimits.raftAppendBytes {
      progress[slot].largeEntry = first.index
    }
    let entries = progress[slot].probesWithoutEntries ? [] : entries
    let request = AppendRequest(
      previous: previous, entries: entries, commit: commitIndex, attempt: progress[slot].attempt)
    send(.append(request), to: progress[slot].member)
    var bytes = 0
    for entry in entries { bytes += entry.payload.count }
    progress[slot].sent(
      through: entries.last?.index ?? previous.index, bytes: bytes, isEmpty: entries.isEmpty)
  }

  /// Requests a read of entries that are only on disk, unless `loadedBytes` are already in flight. A lagging follower
  /// must not make the leader read a whole flow-control window in one step.
  private mutating func requestLoad(for slot: Int, from next: LogIndex) {
    if progress[slot].isLoading || progress[slot].inFlight.bytes >= settings.loadedBytes {
      return
    }
    progress[slot].isLoading = true
    queuedEffects.append(
      .load(
        for: progress[slot].member, from: next,
        through: min(stableIndex, LogIndex(log.windowFirst.rawValue - 1)),
        maxBytes: min(settings.appendBytes, settings.loadBytes)))
  }

  mutating func sendLoaded(
    _ entries: [LogEntry], to member: MemberID, into effects: inout [Effect]
  ) {
    guard role == .leader, let slot = slot(of: member), progress[slot].isLoading else { return }
    progress[slot].isLoading = false
    // The loaded entries may be stale by now. If so, `sendEntries` requests them again.
    if let first = entries.first, first.index == progress[slot].nextIndex,
      log.terms.term(at: first.index) == first.term,
      let term = log.terms.term(at: LogIndex(first.index.rawValue - 1)),
      !progress[slot].isPaused(settings)
    {
      send(
        entries, after: EntryID(index: LogIndex(first.index.rawValue - 1), term: term), to: slot)
    }
    sendEntries(to: slot)
  }

  // MARK: Snapshots

  /// Starts a snapshot for a follower whose next entries were truncated, if the follower is active.
  private mutating func beginSnapshot(for slot: Int) -> Bool {
    guard progress[slot].isActive else { return false }
    progress[slot].becomeSnapshot()
    queuedEffects.append(.sendSnapshot(to: progress[slot].member))
    return false
  }

  mutating func snapshotSent(
    to member: MemberID, last: LogIndex?, into effects: inout [Effect]
  ) {
    guard role == .leader, let slot = slot(of: member), progress[slot].state == .snapshot else {
      return
    }
    progress[slot].becomeProbe()
    if let last {
      progress[slot].nextIndex = max(progress[slot].nextIndex, min(last, lastIndex).next)
      sendEntries(to: slot)
    } else {
      // Pause until the next heartbeat response, which retries the snapshot.
      progress[slot].hasProbe = true
    }
  }

  mutating func unreachable(_ member: MemberID) {
    guard role == .leader, let slot = slot(of: member), progress[slot].state == .replicate
    else { return }
    progress[slot].becomeProbe()
  }

  // MARK: Responses

  mutating func take(
    _ response: AppendResponse, from member: MemberID, into effects: inout [Effect]
  ) {
    guard role == .leader, let slot = slot(of: member) else { return }
    if case .accepted(let index) = response, !progress[slot].acknowledgementCounts(index) {
      if progress[slot].advanceNextIndex(at: min(index, lastIndex)) { sendEntries(to: slot) }
      return
    }
    progress[slot].isActive = true
    switch response {
    case .accepted(let index):
      // The follower has committed entries that this leader never had.
      if index > lastIndex { return effects.append(.contradiction(with: member, at: index)) }
      accepted(index, at: slot, into: &effects)
    case .rejected(let previous, let hint, let attempt):
      // Use the terms in the hint to skip the indexes at which the logs cannot match.
      let agreeing = log.terms.lastEntry(through: hint.index, ofTermAtMost: hint.term)
      if progress[slot].rejected(previous, agreeing: agreeing.index, attempt: attempt) {
        if progress[slot].state == .replicate { progress[slot].becomeProbe() }
        sendEntries(to: slot)
      }
    }
  }

  private mutating func accepted(
    _ index: LogIndex, at slot: Int, into effects: inout [Effect]
  ) {
    let wasPaused = progress[slot].isPaused(settings)
    let hasAdvanced = progress[slot].accepted(index)
    switch progress[slot].state {
    case .probe where hasAdvanced || index.next == progress[slot].nextIndex:
      progress[slot].becomeReplicate()
    case .snapshot where index >= log.terms.base.index: progress[slot].becomeReplicate()
    case .replicate: progress[slot].inFlight.remove(through: index)
    default: break
    }
    if hasAdvanced { advanceCommit(into: &effects) }
    if wasPaused || progress[slot].nextIndex <= lastIndex { sendEntries(to: slot) }
    trimWindow()
    let member = progress[slot].member
    if member == transferee, progress[slot].matchIndex == lastIndex {
      send(.campaignNow, to: member)
    }
  }

  mutating func take(
    _ round: HeartbeatRound, from member: MemberID, _ instance: MemberInstance,
    into effects: inout [Effect]
  ) {
    guard role == .leader, let slot = slot(of: member) else { return }
    progress[slot].instance = instance
    progress[slot].isActive = true
    progress[slot].hasProbe = false
    progress[slot].round = max(progress[slot].round, round)
    // Drop the oldest in-flight append, or a flow-control window full of lost messages would never reopen.
    if progress[slot].state == .replicate, isThrottled(slot) {
      progress[slot].inFlight.removeFirst()
    }
    if progress[slot].matchIndex < lastIndex || progress[slot].state == .probe {
      sendEntries(to: slot, evenIfEmpty: true)
    }
    // Resend TimeoutNow: the transferee may have been too far behind to campaign the last time.
    if member == transferee, progress[slot].matchIndex == lastIndex {
      send(.campaignNow, to: member)
    }
    confirm(round, into: &effects)
  }

  /// Returns whether flow control prevents sending a follower more entries.
  private func isThrottled(_ slot: Int) -> Bool {
    let member = progress[slot]
    return member.isPaused(settings)
      || member.nextIndex < log.windowFirst && member.inFlight.bytes >= settings.loadedBytes
  }

  // MARK: Heartbeats

  mutating func sendHeartbeats() {
    for member in progress {
      // If the last acknowledged entry was truncated, its term is unknown, so the heartbeat omits it.
      let term = log.terms.term(at: member.matchIndex)
      let acknowledged = term.map { EntryID(index: member.matchIndex, term: $0) } ?? .zero
      send(
        .heartbeat(
          commit: min(commitIndex, acknowledged.index), round: rounds.number,
          acknowledged: acknowledged),
        to: member.member)
    }
  }

  func slot(of member: MemberID) -> Int? { progress.firstIndex { $0.member == member } }
}
