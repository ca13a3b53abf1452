internal import KeelsonPrimitives

/// Membership changes and leadership transfer.
///
/// Only one member is added, removed, promoted or demoted at a time, so any old and new quorums overlap (section 4.1 of
/// Ongaro's dissertation). A change takes effect when it is applied. That is safe because the leader proposes the next
/// change only after applying the last one. So a member that has the next change in its log knows that the last one is
/// committed, and does not campaign until it has applied it.
extension RaftNode {
  mutating func reconfigure(_ new: Configuration, into effects: inout [Effect]) {
    let isRemoved = configuration.isVoter(id) && !new.contains(id)
    configuration = new
    guard role == .leader else {
      // The member may have committed its removal as leader, and stepped down or restarted before applying it. Its vote
      // for itself is the only durable sign that it was the leader.
      if isRemoved, votedFor == id { beginRemovalNotice() }
      if role != .follower, !new.isVoter(id) {
        becomeFollower(term: currentTerm, leader: .none, &effects)
      }
      return
    }
    if !new.isVoter(id) {
      // The followers must learn that the change is committed before the leader steps down.
      for slot in progress.indices { sendEntries(to: slot, evenIfEmpty: true) }
      sendHeartbeats()
      beginRemovalNotice()
      return becomeFollower(term: currentTerm, leader: .none, &effects)
    }
    progress.removeAll { !new.contains($0.member) }
    for member in new.members where member != id && slot(of: member) == nil {
      progress.append(Progress(member: member, nextIndex: lastIndex.next, isActive: true))
    }
    progress.sort { $0.member < $1.member }
    if transferee != .none, !new.isVoter(transferee) { transferee = .none }
    // With fewer voters, more entries may have a quorum.
    advanceCommit(into: &effects)
    // Recheck the quorum for pending ReadIndex requests too. If the leader is now the only member, no heartbeat
    // response will arrive to trigger that check.
    confirm(rounds.number, into: &effects)
    for slot in progress.indices { sendEntries(to: slot) }
  }

  mutating func transfer(to member: MemberID) {
    // A transfer to the leader itself aborts the current transfer.
    if member == id { transferee = .none }
    guard role == .leader, member != id, configuration.isVoter(member),
      let slot = slot(of: member)
    else { return }
    transferee = member
    // If the transfer fails, the disk must fall behind anew before it causes another one.
    diskLag = DiskLag()
    // The target has an election timeout to catch up.
    electionElapsed = 0
    if progress[slot].matchIndex == lastIndex {
      send(.campaignNow, to: member)
    } else {
      sendEntries(to: slot)
    }
  }
}
