import KeelsonEnvironment
import KeelsonPrimitives
import KeelsonRaft
import KeelsonReplicaCore
import KeelsonSimulation

extension SimulatedCluster {
  func injectRandomFault() {
    let fault = plan.next(entropy)
    guard inject(fault, victim()) else { return }
    count(\.faults)
    report.injected[fault, default: 0] += 1
  }

  /// Injects a fault. Returns false if it is not possible now.
  private func inject(_ fault: FaultPlan.Fault, _ victim: SimulatedMember) -> Bool {
    switch fault {
    case .crash:
      guard victim.isUp else { return false }
      let downTime = below(3) == 0 ? below(2_000) : below(200)
      crash(victim, losingPower: below(3) > 0, downMilliseconds: 1 + downTime)
    case .powerLoss:
      // The power fails during one of the next disk operations.
      guard victim.isUp else { return false }
      victim.disk.inject(DiskFault(call: 1 + below(12), duration: .permanent, kind: .powerLoss))
    case .diskError:
      guard victim.isUp else { return false }
      let kind: DiskFault.Kind = below(2) == 0 ? .inputOutput : .noSpace
      victim.disk.inject(DiskFault(call: 1 + below(30), duration: .once, kind: kind))
    case .fullDisk:
      mark(.fullDisk)
      victim.fullUntil = now + .milliseconds(below(2_000))
      victim.disk.setCapacity(below(40_000))
    case .slowDisk:
      mark(.slowDisk)
      victim.slowUntil = now + .milliseconds(below(3_000))
    case .hungDisk: hangDisk(of: victim)
    case .pause:
      mark(.pause)
      victim.busyUntil = now + .milliseconds(below(1_500))
    case .clockJump: return jump(victim)
    case .tickBurst: queue.plan(.burst(victim.id), at: now)
    case .isolation: isolate(victim)
    case .reset: resetConnections(of: below(2) == 0 ? leader ?? victim : victim)
    case .split: split()
    case .weather:
      network.weather = SimulatedNetwork.Conditions(
        lossPerMille: below(200), duplicatesPerMille: below(100), stragglersPerMille: below(60),
        delay: .microseconds(50 + below(2_000)), jitter: .microseconds(1 + below(4_000)),
        stragglerDelay: .milliseconds(1 + below(500)))
    case .transfer:
      guard let leader else { return false }
      mark(.leaderTransfer)
      step(leader, .transferLeadership(to: members[below(members.count)].id))
    case .duel: duel()
    case .overtaking: return beginOvertaking()
    case .massCrash:
      guard below(3) == 0 else { return false }
      for member in members { crash(member, losingPower: true, downMilliseconds: below(400)) }
    case .rot, .engineDamage, .unreadableSector, .wipe: return damage(victim, fault)
    case .newDisk: return replaceDisk(of: victim)
    case .newDisks: return replaceDisksOfMinority()
    case .absence: return beginAbsence(of: victim)
    case .move: return beginMove(of: victim)
    case .powerCut: return cutPower(andDiskOf: victim)
    case .oldImage: return beginRollback()
    case .replaceMember: return replaceMember()
    case .resize:
      membership.voters = SimulatedSettings.drawVoters(entropy)
      membership.learners = below(3)
    case .healing:
      network.heal()
      if below(2) == 0 { network.weather = .calm }
    }
    return true
  }

  private func victim() -> SimulatedMember {
    if below(3) == 0, let leader { return leader }
    let usable = members.filter(\.isUsable)
    return usable.isEmpty ? members[0] : usable[below(usable.count)]
  }

  /// Makes a machine's clock jump. A leader's clock only jumps backwards, or leases would expire early.
  private func jump(_ victim: SimulatedMember) -> Bool {
    guard victim.isUp else { return false }
    mark(.clockJump)
    let jump = Duration.milliseconds(below(20_000))
    if victim.replica?.role == .leader || below(2) == 0 {
      victim.clockAtStart = victim.clockAtStart + (.zero - jump)
    } else {
      victim.clockAtStart = victim.clockAtStart + jump
    }
    return true
  }

  func isolate(_ victim: SimulatedMember) {
    let mood = below(3)
    for other in members where other.id != victim.id {
      if mood != 1, below(5) > 0 { network.cut(.init(from: victim.id, to: other.id)) }
      if mood != 2, below(5) > 0 { network.cut(.init(from: other.id, to: victim.id)) }
    }
    if mood > 0 { mark(.oneWayCut) }
  }

  private func split() {
    mark(.partition)
    let sides = members.map { _ in below(2) }
    for (one, side) in zip(members, sides) {
      for (other, otherSide) in zip(members, sides) where side != otherSide {
        network.cut(.init(from: one.id, to: other.id))
      }
    }
  }

  /// Crashes or isolates a newly elected leader, or crashes a voter during an election. The voter restarts within
  /// milliseconds.
  func strike(_ member: SimulatedMember) {
    count(\.faults)
    if member.replica?.role != .leader {
      crash(member, losingPower: true, downMilliseconds: below(3))
    } else if below(3) == 0 {
      isolate(member)
    } else {
      crash(member, losingPower: below(2) == 0, downMilliseconds: 1 + below(300))
    }
  }

  /// Crashes the leader, makes two members campaign at once, and crashes voters during the election.
  private func duel() {
    // Start the campaigns just before the followers would elect a successor in their order.
    let begin = settings.electionMilliseconds * 800
    if let leader { crash(leader, losingPower: true, downMilliseconds: 60 + below(300)) }
    let voters = members.filter { $0.isUp && $0.busyUntil <= now }
    guard voters.count > 1 else { return }
    for _ in 0..<2 {
      queue.plan(
        .burst(voters[below(voters.count)].id), at: now + .microseconds(begin + below(4_000)))
    }
    for voter in voters where below(2) == 0 {
      queue.plan(
        .strike(voter.id, incarnation: voter.incarnation),
        at: now + .microseconds(begin + below(9_000)))
    }
  }
}
