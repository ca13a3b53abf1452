internal import KeelsonPrimitives

extension RaftNode {
  // MARK: Entries

  mutating func append(_ request: AppendRequest, from leader: MemberID) {
    if installing != nil { return }
    commitLag.note(committed: request.commit)
    var request = request
    // Committed entries are identical on all members, so continue after the commit index.
    if request.previous.index < commitIndex {
      if let index = contradiction(of: request) {
        queuedEffects.append(.contradiction(with: leader, at: index))
        return send(.contradicts(index), to: leader)
      }
      request.previous = log.lastCommitted
      request.entries.removeAll { [commitIndex] in $0.index <= commitIndex }
    }

    let previous = request.previous
    guard log.terms.contains(previous) || has(.uncheckedAppend) && previous.index <= lastIndex
    else {
      let hint = log.terms.lastEntry(through: previous.index, ofTermAtMost: previous.term)
      let response = AppendResponse.rejected(
        previous: previous.index, hint: hint, attempt: request.attempt)
      return send(.appendResponse(response), to: leader)
    }
    var known = 0
    while known < request.entries.count {
      let entry = request.entries[known]
      guard log.terms.term(at: entry.index) == entry.term else { break }
      known += 1
    }
    if known < request.entries.count {
      // The leader treats the message as lost, and sends the entries again.
      if isDiskBacklogFull { return }
      let first = request.entries[known].index
      if first <= lastIndex {
        log.truncate(from: first)
        truncation = min(truncation ?? first, first)
      }
      log.reserve(request.entries.count - known)
      for entry in request.entries[known...] { log.append(entry) }
    }
    let last = request.entries.last?.index ?? previous.index
    let commit = min(request.commit, last)
    let accepted = AcceptedAppend(term: currentTerm, attempt: request.attempt, last: last)
    let isRepeated = accepted == acceptedAppend
    let onlyCommits = isRepeated && known == request.entries.count && commit > commitIndex
    acceptedAppend = accepted
    log.commit(through: commit)
    answerProbe(request.attempt, matching: last, from: leader)

    // A response would tell the leader nothing. If the earlier one was lost, the leader asks again
    // after a heartbeat, with a commit index that is no longer new.
    if onlyCommits { return }
    sendWhenDurable(.appendResponse(.accepted(last)), to: leader)
  }

  /// While the disk is slow, acknowledges what is durable already, once for each start of replication.
  ///
  /// Until its first acknowledgement, a follower gets only one message for each heartbeat. That would
  /// make its clients wait for its disk after all.
  private mutating func answerProbe(
    _ attempt: UInt32, matching last: LogIndex, from leader: MemberID
  ) {
    // In the step that enters a term, all messages are held.
    guard pendingPersists.waitTicks > 0, persistedHardState.term == currentTerm else { return }
    if let answeredProbe, answeredProbe == (currentTerm, attempt) { return }
    answeredProbe = (currentTerm, attempt)

    // After a crash in a term that is not durable, an earlier leader could replace uncommitted entries.
    let kept = isVoteDurable ? stableIndex : min(stableIndex, durableHardState.commit)
    send(.appendResponse(.accepted(min(kept, last))), to: leader)
  }

  /// Returns the first index at which a request conflicts with a locally committed entry.
  private func contradiction(of request: AppendRequest) -> LogIndex? {
    let marks =
      [request.previous] + request.entries.map { EntryID(index: $0.index, term: $0.term) }
    return marks.first { metadata in
      metadata.index <= commitIndex
        && log.terms.term(at: metadata.index).map { $0 != metadata.term } ?? false
    }?.index
  }

  // MARK: Snapshots

  /// Handles a completely received snapshot.
  mutating func take(
    _ metadata: SnapshotMetadata, from leader: MemberID, into effects: inout [Effect]
  ) {
    if installing != nil { return }
    if metadata.last.index <= commitIndex {
      return sendWhenDurable(.appendResponse(.accepted(commitIndex)), to: leader)
    }
    if log.terms.contains(metadata.last) {
      // The log already has all of the snapshot's entries, and applying them is faster.
      log.commit(through: metadata.last.index)
      return sendWhenDurable(.appendResponse(.accepted(metadata.last.index)), to: leader)
    }
    installing = metadata
    queuedEffects.append(.install(metadata))
  }

  mutating func installed(_ metadata: SnapshotMetadata) {
    invariant(
      installing == metadata, "\(metadata) is in place, \(String(describing: installing)) was asked"
    )
    installing = nil
    recoveryStatus = .normal
    bootstrap = Bootstrap()
    resetLog(to: metadata.last)
    configuration = metadata.configuration
    currentTerm = max(currentTerm, metadata.last.term)
    if votedFor == .none { votedFor = leader }
    if leader != .none, leader != id {
      sendWhenDurable(.appendResponse(.accepted(metadata.last.index)), to: leader)
    }
  }
}
