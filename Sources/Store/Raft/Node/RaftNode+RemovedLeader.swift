internal import KeelsonPrimitives

/// A removed leader's announcement that its removal is committed, which it must deliver before it stops.
struct RemovalNotice: Sendable {
  /// The last committed entry when the leader stepped down. Its removal is at or before this entry.
  let committed: EntryID
  /// The voter with the longest log, which should be the next leader. Nil if the member had already stepped down.
  let successor: MemberID?
  var acknowledgedBy: [MemberID] = []
}

/// Removing the leader from the group.
///
/// The remaining members must learn that the removal is committed, or they may wait for the removed member's vote: of
/// two members, the remaining one would never be elected. So the leader repeats the notice until a quorum has persisted
/// it.
extension RaftNode {
  /// Whether a quorum has yet to acknowledge this member's removal.
  public var isAnnouncingRemoval: Bool { removalNotice != nil }

  mutating func beginRemovalNotice() {
    let voters = progress.filter { configuration.isVoter($0.member) }
    let successor = role == .leader ? voters.max { $0.matchIndex < $1.matchIndex } : nil
    removalNotice = RemovalNotice(committed: log.lastCommitted, successor: successor?.member)
    sendRemovalNotice()
  }

  mutating func sendRemovalNotice() {
    guard let removalNotice else { return }
    for member in configuration.voters where !removalNotice.acknowledgedBy.contains(member) {
      send(.removalNotice(removalNotice.committed), to: member)
    }
  }

  /// Handles a removed leader's notice, and commits the named entry if it is in the log.
  mutating func take(removalNotice committed: EntryID, from member: MemberID) {
    guard recoveryStatus == .normal, installing == nil else { return }
    if committed.index > commitIndex {
      guard role != .leader, log.terms.contains(committed) else { return }
      log.commit(through: committed.index)
    }
    sendWhenDurable(.removalNoticeAcknowledged(committed.index), to: member)
  }

  /// Counts a rejection of this removed member as an acknowledgement: the peer has applied the removal, and will not
  /// respond.
  mutating func noteRemovalKnown(by member: MemberID) {
    guard let removalNotice else { return }
    takeAcknowledgement(ofRemovalNotice: removalNotice.committed.index, from: member)
  }

  mutating func takeAcknowledgement(ofRemovalNotice index: LogIndex, from member: MemberID) {
    guard let removalNotice, removalNotice.committed.index == index,
      !removalNotice.acknowledgedBy.contains(member)
    else {
      return
    }
    self.removalNotice?.acknowledgedBy.append(member)
    // Let the successor campaign without waiting for an election timeout.
    if member == removalNotice.successor { send(.campaignNow, to: member) }
    if configuration.hasQuorum({ $0 == member || removalNotice.acknowledgedBy.contains($0) }) {
      self.removalNotice = nil
    }
  }
}
