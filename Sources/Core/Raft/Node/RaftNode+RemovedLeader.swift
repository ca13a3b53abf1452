internal import Primitives

/// What a leader that was removed still has to say, and to whom.
struct RemovalNotice: Sendable {
  /// The last entry that was committed when it left; the change that removes it lies there or before.
  let committed: EntryID
  /// Who is to lead next: the one that has most of the log. Nil if the member had ceased to lead, and does not know.
  let successor: MemberID?
  /// Those that know.
  var heard: [MemberID] = []
}

/// How a leader goes that a change of the membership removes.
///
/// Those that remain must know that the change is committed, or they may need the vote of the one that is gone: of two
/// members, the one left would never lead. So the leader repeats it until a majority of them has written it down.
extension RaftNode {
  /// Whether the others still have to hear of the change that removed this member.
  public var isAnnouncingRemoval: Bool { removalNotice != nil }

  mutating func beginRemovalNotice() {
    let voters = progress.filter { configuration.isVoter($0.member) }
    let successor = role == .leader ? voters.max { $0.matchIndex < $1.matchIndex } : nil
    removalNotice = RemovalNotice(committed: log.lastCommitted, successor: successor?.member)
    sendRemovalNotice()
  }

  mutating func sendRemovalNotice() {
    guard let removalNotice else { return }
    for member in configuration.voters where !removalNotice.heard.contains(member) {
      send(.removalNotice(removalNotice.committed), to: member)
    }
  }

  /// A leader leaves: what it says is committed is so, if it is in this log.
  mutating func take(removalNotice committed: EntryID, from member: MemberID) {
    guard recoveryStatus == .normal, installing == nil else { return }
    if committed.index > commitIndex {
      guard role != .leader, log.terms.contains(committed) else { return }
      log.commit(through: committed.index)
    }
    promise(.removalNoticeAcknowledged(committed.index), to: member)
  }

  /// Who refuses this member because it was removed has applied the change, and would never answer a notice of it.
  mutating func noteRemovalKnown(by member: MemberID) {
    guard let removalNotice else { return }
    takeAcknowledgement(ofRemovalNotice: removalNotice.committed.index, from: member)
  }

  mutating func takeAcknowledgement(ofRemovalNotice index: LogIndex, from member: MemberID) {
    guard let removalNotice, removalNotice.committed.index == index,
      !removalNotice.heard.contains(member)
    else {
      return
    }
    self.removalNotice?.heard.append(member)
    // No election timeout has to pass.
    if member == removalNotice.successor { send(.campaignNow, to: member) }
    if configuration.hasQuorum({ $0 == member || removalNotice.heard.contains($0) }) {
      self.removalNotice = nil
    }
  }
}
