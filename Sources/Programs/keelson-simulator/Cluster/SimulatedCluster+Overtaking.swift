import KeelsonEnvironment
import KeelsonPrimitives
import KeelsonRaft
import KeelsonReplicaCore
import KeelsonSimulation

/// Stages figure 8 of the Raft paper, which random faults almost never produce. A leader fails with unreplicated
/// entries, and so does its successor. The first leader returns, replicates its old entries, and fails again as the
/// second returns. None of those entries may be committed before an entry of the first leader's new term is.
struct FigureEight {
  enum Stage {
    case none
    /// The next leader other than `first` is cut off with an unreplicated entry.
    case awaitsSecond(first: MemberID)
    /// The next leader other than `second` crashes soon after its election.
    case awaitsFirst(second: MemberID)
    /// The leader of this term replicates only the entries of earlier terms, until it crashes.
    case replicatesOldEntries(term: Term)
  }

  var stage = Stage.none
  var since = MonotonicTime(nanoseconds: 0)
}

extension SimulatedCluster {
  func beginOvertaking() -> Bool {
    guard overtaking.since + .seconds(3) < now, let leader else { return false }
    network.heal()
    silence(leader)
    overtaking = FigureEight(stage: .awaitsSecond(first: leader.id), since: now)
    let timeout = settings.electionMilliseconds
    end(
      leader, inMicroseconds: timeout * (200 + below(1_500)),
      downMilliseconds: 3 * timeout + below(2 * timeout))
    return true
  }

  /// Called when a member has been elected, before any of its messages are sent.
  func elected(_ member: SimulatedMember, in term: Term) {
    let timeout = settings.electionMilliseconds
    switch overtaking.stage {
    case .awaitsSecond(let first) where member.id != first:
      silence(member)
      overtaking.stage = .awaitsFirst(second: member.id)
      // It lives long enough to sync its entry, also on a slow disk.
      end(
        member, inMicroseconds: timeout * (100 + below(900)),
        downMilliseconds: 3 * timeout + below(3 * timeout))
    case .awaitsFirst(let second) where member.id != second:
      mark(.overtaking)
      overtaking.stage = .replicatesOldEntries(term: term)
      end(
        member, inMicroseconds: timeout * (100 + below(900)),
        downMilliseconds: 4 * timeout + below(6 * timeout))
    default: break
    }
  }

  /// Shortens an append as the stage requires. A leader with a lower size limit would send the same.
  func withholdingNewEntries(_ message: Message) -> Message {
    guard case .replicatesOldEntries(message.term) = overtaking.stage, !areFaultsSuspended,
      case .append(var request) = message.content
    else { return message }

    request.entries.removeAll { $0.term == message.term }
    var shortened = message
    shortened.content = .append(request)
    return shortened
  }

  func silence(_ member: SimulatedMember) {
    for other in members where other.id != member.id {
      network.cut(.init(from: member.id, to: other.id))
    }
  }

  private func end(_ member: SimulatedMember, inMicroseconds delay: Int, downMilliseconds: Int) {
    queue.plan(
      .end(member.id, incarnation: member.incarnation, downMilliseconds: downMilliseconds),
      at: now + .microseconds(delay))
  }
}
