internal import KeelsonPrimitives
internal import KeelsonRaft
internal import KeelsonWriteAheadLog

/// The shutdown progress of a removed member.
struct SelfRemoval: Sendable {
  /// The number of ticks since the member applied its own removal.
  var ticks = 0
  /// Whether the `retired` effect has been emitted, which allows the member to stop.
  var isFinished = false
}

/// A removed member keeps running for a while, so that if the leader fails, the others can learn from it what is
/// committed. Until then they may need its vote. A removed leader runs until the remaining quorum has persisted the
/// removal, or until a longer timeout.
extension Replica {
  /// How many election timeouts a removed member keeps running. An election starts within two, and its votes carry the
  /// commit index.
  private static let lingerTimeouts = 3
  /// How many election timeouts a removed leader keeps running if no quorum acknowledges its removal.
  private static let leaderLingerTimeouts = 10

  func depart(into effects: inout [ReplicaEffect]) {
    // A joining member has no member list yet.
    guard !cluster.members.isEmpty, cluster.member(configuration.member) == nil,
      !selfRemoval.isFinished
    else { return }
    selfRemoval.ticks += 1
    let isHeard = !node.isAnnouncingRemoval || has(.hastyDeparture)
    let timeouts =
      has(.hastyDeparture) ? 1 : isHeard ? Self.lingerTimeouts : Self.leaderLingerTimeouts
    guard selfRemoval.ticks >= timeouts * configuration.raft.electionTicks else { return }
    selfRemoval.isFinished = true
    effects.append(.retired(isHeard: isHeard))
  }
}

/// How the leader of two voters removes itself.
///
/// The other voter can never be elected unless it knows that the removal is committed, so it learns that first. An entry
/// of the leader's term is committed once both have it on disk. The leader therefore syncs the removal before it sends
/// it, with a commit index that covers it. Once the other voter has acknowledged it, the leader may stop.
extension Replica {
  /// Whether this member is the leader of two voters and has an unapplied membership change, which may be its removal.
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
