internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import Synchronization

/// How far a quorum can rely on a member (ADR 56). The raw value is the wire code.
enum MemberStanding: UInt8, Comparable, Sendable {
  /// The member does not respond, or its storage is stalled.
  case absent = 0
  /// The member stores entries, but is starting, stopping, lagging or without a leader.
  case storing = 1
  case serving = 2

  static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }

  init(_ response: Result<Bytes, PeerCallError>) {
    switch response {
    case .success(let bytes): self = bytes.first.flatMap(Self.init) ?? .absent
    // Release 0.4.0 lacks the method, so its response is all that is known of it.
    case .failure(.refused(let refusal)):
      self = [.unknownMethod, .notLeader].contains(refusal.code) ? .serving : .absent
    case .failure: self = .absent
    }
  }
}

extension SharedMemberState {
  /// Short enough to leave time for a membership change within a client's usual five seconds.
  private static let standingTimeout = Duration.seconds(2)

  var standing: MemberStanding {
    if watchdog.stalledStorage != nil || watchdog.isHung { return .absent }
    let isReady = serves.load(ordering: .acquiring) && hasJoined.load(ordering: .acquiring)
    let isLeaving =
      watchdog.isUnavailable || isStopping.load(ordering: .relaxed)
      || isAboutToStop.load(ordering: .relaxed)
    return isReady && !isLeaving ? .serving : .storing
  }

  /// Asks members, which may include this one, for their standing. The completion runs on any thread.
  func askStandings(
    of members: [MemberID], _ completion: @escaping @Sendable ([MemberID: MemberStanding]) -> Void
  ) {
    let responses = Responses()
    let note: @Sendable (MemberID, MemberStanding) -> Void = { member, standing in
      let all = responses.standings.withLock { standings in
        standings[member] = standing
        return standings
      }
      if all.count == members.count { completion(all) }
    }

    if members.isEmpty { completion([:]) }
    for member in members {
      if member != id, let peers {
        peers.call(member, .standing, [], timeout: Self.standingTimeout) {
          note(member, MemberStanding($0))
        }
      } else {
        note(member, member == id ? standing : .absent)
      }
    }
  }

  private final class Responses: Sendable {
    let standings = Mutex<[MemberID: MemberStanding]>([:])
  }
}

extension Member {
  /// Stops counting as a member that others can rely on, although it serves until `stop`.
  package func announceStop() { shared.isAboutToStop.store(true, ordering: .relaxed) }

  /// Finds out whether the cluster would go on without this member: a quorum of the other voters serves,
  /// and makes writes durable. The completion gets the reason if not, and runs on any thread.
  package func checkSafeToStop(_ completion: @escaping @Sendable (_ obstacle: String?) -> Void) {
    let voters = members.filter { !$0.isLearner }.map(\.id)
    guard voters.contains(id) else { return completion(nil) }

    let quorum = voters.count / 2 + 1
    shared.askStandings(of: voters.filter { $0 != id }) { standings in
      let serving = standings.values.count { $0 == .serving }
      let obstacle =
        "the quorum is \(quorum), and \(serving) of the other voters can serve and write"
      completion(serving < quorum ? obstacle : nil)
    }
  }
}
