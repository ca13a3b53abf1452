internal import Primitives
internal import Raft
internal import WriteAheadLog

/// How far a member that was removed is with going.
struct SelfRemoval: Sendable {
  /// Ticks since it applied the change that removed it.
  var ticks = 0
  /// Whether its owner was told that it may end.
  var isOver = false
}

/// A member that was removed goes on for a while, so that others hear from it what is committed if the leader fails: they may
/// need its vote until they know that they do not. One that led goes on until the majority that is left has written the
/// change down, or for longer where that does not answer.
extension Replica {
  /// Election timeouts for which it goes on. An election begins within two, and its votes tell what is committed.
  private static let lingering = 3
  /// The same for one that led, and has no answer.
  private static let patience = 10

  func depart(into effects: inout [ReplicaEffect]) {
    // One that joins does not know yet who belongs to the cluster.
    guard !cluster.members.isEmpty, cluster.member(configuration.member) == nil, !selfRemoval.isOver
    else { return }
    selfRemoval.ticks += 1
    let isHeard = !node.isAnnouncingRemoval || has(.hastyDeparture)
    let timeouts = has(.hastyDeparture) ? 1 : isHeard ? Self.lingering : Self.patience
    guard selfRemoval.ticks >= timeouts * configuration.raft.electionTicks else { return }
    selfRemoval.isOver = true
    effects.append(.retired(isHeard: isHeard))
  }
}

/// How the leader of two voters removes itself.
///
/// The other voter can never be elected unless it knows that the removal is committed, so it learns that first. An entry
/// of the leader's term is committed once both have it on disk. The leader therefore syncs the removal before it sends
/// it, with a commit index that covers it. Once the other voter has acknowledged it, the leader may stop.
extension Replica {
  /// Whether this member leads two voters and has an unapplied membership change, which may be its removal.
  var mayBeRemovingItself: Bool {
    node.hasUnappliedMembership && node.role == .leader && node.configuration.voters.count == 2
  }

  /// The entry with which this leader's removal is committed; nil if it is not leaving a cluster of two voters.
  ///
  /// Meanwhile the other voter may apply more than this leader knows to be committed, so the leader confirms no reads.
  var selfRemovalIndex: LogIndex? {
    guard mayBeRemovingItself, !has(.hastyDeparture), let index = node.nextMembershipIndex,
      let entry = try? entriesToApply(from: index, through: index).first,
      let (command, _) = try? Command.decodeAuthored(entry.payload),
      command == .membership(.remove(configuration.member))
    else { return nil }
    return max(index, node.termStart)
  }

  /// Raises the commit index in the appends that carry the removal to the other voter. The log must be synced.
  func raiseCommitIndexForSelfRemoval(in effects: inout [ReplicaEffect]) {
    guard let index = selfRemovalIndex, index <= node.stableIndex else { return }
    for position in effects.indices {
      guard case .send(let messages) = effects[position] else { continue }
      effects[position] = .send(messages.map { committing(index, in: $0) })
    }
  }

  private func committing(_ index: LogIndex, in message: Message) -> Message {
    guard case .append(var request) = message.content, message.term == node.currentTerm,
      node.configuration.isVoter(message.to),
      request.entries.last?.index ?? request.previous.index >= index
    else { return message }
    request.commit = max(request.commit, index)
    var message = message
    message.content = .append(request)
    return message
  }
}
