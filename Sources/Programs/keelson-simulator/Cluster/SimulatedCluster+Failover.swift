import KeelsonClientHistory
import KeelsonEnvironment
import KeelsonPrimitives
import KeelsonRaft
import KeelsonReplicaCore
import KeelsonSimulation

/// What connections tell members about each other, rightly or wrongly, and what must follow from it.
extension SimulatedCluster {
  /// When the transport's first attempts to reconnect fail, after the end of a process.
  private static let reconnectMilliseconds = [0, 20, 60, 140]

  // MARK: Reports

  /// Lets the others find that a process has ended. The reports may be lost, or arrive after its restart.
  func reportEnd(of victim: SimulatedMember) {
    for other in members where other.id != victim.id {
      for delay in Self.reconnectMilliseconds {
        let link = SimulatedNetwork.Link(from: victim.id, to: other.id)
        let refusal = now + .milliseconds(delay) + scenario.delay(to: other.id)
        for time in network.arrivals(on: link, now: refusal) {
          queue.plan(.down(victim.id, at: other.id), at: time)
        }
      }
    }
  }

  /// Resets the connections of a running member. Some of the others then cannot connect to it either.
  func resetConnections(of victim: SimulatedMember) {
    for other in members where other.id != victim.id && below(4) > 0 {
      queue.plan(.reset(victim.id, at: other.id), at: now)
      queue.plan(.reset(other.id, at: victim.id), at: now)
      if below(3) > 0 {
        queue.plan(.down(victim.id, at: other.id), at: now + .microseconds(below(5_000)))
      }
    }
  }

  func takeReport(ofDown id: MemberID, at observer: SimulatedMember) {
    if observer.replica?.leader == id, member(id).isUp { mark(.falseReport) }
    step(observer, .down(id, observer.time(now)))
  }

  // MARK: Drills

  /// Injects one fault after another into a healthy cluster, where the outcome of each is certain.
  func runDrills(until end: MonotonicTime) {
    var number = 0
    while now < end, violation == nil {
      run(until: now + .milliseconds(2 * settings.electionMilliseconds + below(100)))
      guard let leader, let voters = leader.replica?.cluster.raftConfiguration.voters else {
        continue
      }
      let followers = voters.filter { $0 != leader.id }.map(member)
      // A founder that no leader has confirmed yet cannot vote.
      guard followers.allSatisfy({ $0.replica?.isRecovering == false }) else { continue }

      switch number % 4 {
      case 0: drillCrash(of: leader)
      case 1: drillFalseReports(about: leader, at: followers)
      case 2: drillFreeze(of: leader)
      default: drillCrash(of: followers[below(followers.count)], under: leader)
      }
      number += 1
    }
  }

  private func drillCrash(of leader: SimulatedMember) {
    let term = leader.replica?.term ?? .zero
    crash(leader, losingPower: false, downMilliseconds: settings.electionMilliseconds)
    // If the last messages of the leader arrive late, only the third report leads to an election.
    expectSuccessor(after: term, withinTimeouts: 0.25, "crash")
  }

  private func drillFreeze(of leader: SimulatedMember) {
    let term = leader.replica?.term ?? .zero
    leader.busyUntil = now + .milliseconds(settings.electionMilliseconds * 3 / 2)
    expectSuccessor(after: term, withinTimeouts: 1.15, "freeze")
  }

  private func drillCrash(of follower: SimulatedMember, under leader: SimulatedMember) {
    expectToStay(leader, "a follower's crash") {
      crash(follower, losingPower: false, downMilliseconds: settings.electionMilliseconds / 2)
    }
  }

  /// Reports the leader down at one follower after another, with heartbeats in between.
  private func drillFalseReports(about leader: SimulatedMember, at followers: [SimulatedMember]) {
    expectToStay(leader, "false reports") {
      for follower in followers {
        takeReport(ofDown: leader.id, at: follower)
        run(until: now + settings.tick * 3)
      }
    }
  }

  private func expectToStay(_ leader: SimulatedMember, _ cause: String, _ inject: () -> Void) {
    let term = leader.replica?.term
    inject()
    run(until: now + .milliseconds(settings.electionMilliseconds))
    if leader.replica?.role != .leader || leader.replica?.term != term {
      fail(.progress, "\(leader.id) is deposed after \(cause)")
    }
  }

  private func expectSuccessor(after term: Term, withinTimeouts timeouts: Double, _ cause: String) {
    let milliseconds = Int(timeouts * Double(settings.electionMilliseconds))
    run(until: now + .milliseconds(milliseconds))
    if members.compactMap(\.replica).contains(where: { $0.isServing && $0.term == term.next }) {
      return mark(.promptSuccessor)
    }
    // Among more than two survivors, unequal delays can still split the vote.
    if settings.voters == 3 {
      fail(
        .progress,
        "term \(term.next) has no leader \(milliseconds) ms after a \(cause): \(recoveryStatus)")
    }
  }
}
