import KeelsonEnvironment
import KeelsonPrimitives
import KeelsonRaft

@testable import KeelsonReplicaCore

/// The abstract log, and the invariants.
extension JoinModel {
  /// Elects leaders by Raft's rules. Each brings its followers up to date, and takes a write.
  mutating func replicate() throws(Violation) {
    groups = []
    for leader in machines.indices where !groups.joined().contains(leader) {
      guard let voters = electors(of: leader) else { continue }
      if self[disk: leader].timeline == nil {
        try checkBootstrap(by: voters)
        self[disk: leader].timeline = TimelineID(rawValue: draw(leader))
        refresh(leader)
      }
      try checkElection(of: leader)
      try step(leader, .admitted)

      var group = [leader]
      for member in self[disk: leader].list.members {
        guard case (let follower, .accepted)? = connection(from: leader, to: member) else {
          continue
        }
        try overwrite(follower, from: leader)
        group.append(follower)
      }
      groups.append(group)
      let disks = group.map { self[disk: $0] }
      commit(in: group) { list in
        for disk in disks {
          _ = list.setInstance(disk.identity.member, disk.instance, isParticipating: true)
          _ = list.change(.promote(disk.identity.member))
        }
      }
    }
    for index in machines.indices where machines[index].process?.joining.state == .waiting {
      machines[index].advice = machines[index].advice ?? JoinAdvice.noLeader.remedy
    }
  }

  /// Returns the machines that vote for a candidate, if they are a majority of its list.
  private func electors(of candidate: Int) -> [Int]? {
    guard machines[candidate].process != nil, case let disk = self[disk: candidate],
      disk.state == .member, disk.list.voters.contains(disk.identity.member)
    else { return nil }
    let others = disk.list.members.compactMap { member -> Int? in
      guard !member.isLearner, let (voter, _) = connection(from: candidate, to: member),
        self[disk: voter].state == .member, holdsAll(candidate, of: voter),
        [.unknown, self[disk: voter].instance].contains(member.instance)
      else { return nil }
      return voter
    }
    return 2 * (others.count + 1) > disk.list.voters.count ? [candidate] + others : nil
  }

  private mutating func overwrite(_ follower: Int, from leader: Int) throws(Violation) {
    // Damaged data no longer says which history it belongs to.
    let isExcused =
      self[disk: follower].content == .damagedData
      && writes.contains {
        $0.holders.contains(follower) && $0.timeline != self[disk: leader].timeline
      }
    if replaceWrites(of: follower, by: leader), !isExcused {
      throw Violation(.lastCopy, "\(leader) overwrites \(follower)")
    }
    let disk = self[disk: follower]
    let recorded = self[disk: leader].list.member(disk.identity.member)?.instance ?? .unknown
    if disk.snapshot != nil, ![.unknown, disk.instance].contains(recorded) {
      throw Violation(.restoreTakesEffect, "\(leader) undoes the restore of \(follower)")
    }
    if self[disk: follower].state != .member {
      self[disk: follower].flushedList = self[disk: leader].list
    }
    try step(follower, .admitted)
  }

  mutating func commit(in group: [Int], _ change: (inout ClusterState) -> Void) {
    var (list, timeline) = (self[disk: group[0]].list, self[disk: group[0]].timeline!)
    change(&list)
    histories[timeline] = list
    writes.insert(Write(timeline: timeline, holders: Set(group)))
    for index in group {
      var disk = self[disk: index]
      (disk.list, disk.timeline, disk.state) = (list, timeline, .member)
      (disk.content, disk.contacts, disk.wasWarned) = (.nothing, [], false)
      (disk.snapshot, disk.isFromFlags) = (nil, false)
      machines[index].hasRecord = installation != .flags
      if recordsVoters {
        machines[index].recordedURLs = list.members.filter { !$0.isLearner }.flatMap(\.peerURLs)
      }
      if machines[index].advice != .chooseHistory { machines[index].advice = nil }
      if disk == self[disk: index] { continue }
      self[disk: index] = disk
      refresh(index)
      if list.member(disk.identity.member) == nil { retire(index) }
    }
  }

  private mutating func refresh(_ index: Int) {
    let disk = self[disk: index]
    machines[index].process?.directory.update(disk.list, timeline: disk.timeline)
  }

  // MARK: Invariants

  /// An empty store starts beside an earlier history only if an assumption of ADR 15 is broken.
  private func checkBootstrap(by voters: [Int]) throws(Violation) {
    if self[disk: voters[0]].snapshot != nil { return try checkRestore(by: voters) }
    if histories.isEmpty { return }
    let wasUnnoticed = !voters.contains { self[disk: $0].wasWarned }
    let isUnrecorded = !machines.prefix(founders).contains(where: \.hasRecord)
    if !wasUnnoticed || !isUnrecorded { throw Violation(.oneHistory, "\(voters) bootstrap again") }
  }

  /// Restored data starts a cluster only among the members in the flags, and not beside the old one.
  private func checkRestore(by voters: [Int]) throws(Violation) {
    if self[disk: voters[0]].list.members.count < site.count {
      throw Violation(.oneHistory, "\(voters) ignores the other initial members")
    }
    for old in machines.indices where machines[old].disk?.timeline != nil {
      let listed = self[disk: old].list.members.map { Self.index($0.peerURLs) }
      // A member that has agreed to the new cluster earlier cannot take that back.
      let warned = voters.filter {
        listed.contains($0) && reaches($0, old) && machines[$0].hasJustAgreed
      }
      if warned.count == voters.count {
        throw Violation(.oneHistory, "\(voters) start beside \(old)")
      }
    }
  }

  private func checkElection(of leader: Int) throws(Violation) {
    let timeline = self[disk: leader].timeline
    if groups.contains(where: { self[disk: $0[0]].timeline == timeline }) {
      throw Violation(.oneHistory, "\(leader) is a second leader")
    }
    if writes.contains(where: { $0.timeline == timeline && !$0.holders.contains(leader) }) {
      throw Violation(.lastCopy, "the leader \(leader) lacks a write")
    }
  }

  func checkLiveness() throws(Violation) {
    for (timeline, list) in histories.sorted(by: { $0.key.rawValue < $1.key.rawValue }) {
      let group = groups.first { self[disk: $0[0]].timeline == timeline }
      let enabled = list.members.map { ($0, machines[Self.index($0.peerURLs)]) }.filter(
        \.1.isEnabled)
      for side in [false, true] where group == nil {
        let intact = enabled.count { member, machine in
          !member.isLearner && machine.isCutOff == side && machine.disk?.timeline == timeline
            && machine.disk?.instance == member.instance && machine.disk?.isDamaged == false
        }
        if 2 * intact > list.voters.count { throw Violation(.majorityServes, "no leader") }
      }
      guard let group else { continue }
      for (member, machine) in enabled where machine.advice == .restoreBackup && member.hasRun {
        guard machine.disk?.timeline == timeline else { continue }
        throw Violation(.soundAdvice, "\(member.peerURLs[0]) advises a restore beside \(group)")
      }
      for (member, _) in enabled where isOwedAdmission(member, by: group) {
        throw Violation(.memberJoins, "\(member.peerURLs[0]) does not join \(group)")
      }
    }
    let initial = site.map { machines[$0] }
    guard initial.allSatisfy({ $0.isEnabled && !$0.isCutOff && !$0.isForceArmed }),
      machines.indices.allSatisfy({ site.contains($0) || machines[$0].process == nil }),
      Set(initial.map { $0.disk?.snapshot }).count == 1
    else { return }
    if histories.isEmpty || initial[0].disk?.snapshot != nil {
      throw Violation(.majorityServes, "the founders do not bootstrap")
    }
  }

  /// Returns whether a listed member is left out although it has nothing that conflicts.
  private func isOwedAdmission(_ member: ClusterMember, by group: [Int]) -> Bool {
    let (index, leader) = (Self.index(member.peerURLs), self[disk: group[0]])
    let machine = machines[index]
    if group.contains(index) || !reaches(index, group[0]) { return false }
    // It exits until the flag is removed.
    if machine.isForceArmed { return false }
    // A new member's flags must describe the cluster.
    if machine.advice == .correctFlags, !member.hasRun { return false }
    guard let disk = machine.disk else {
      // With a record, the manual promises that the flags need no updates.
      if isAged, machine.hasRecord { return true }
      return machine.settings.otherURLs.contains { group.contains(Self.index([$0])) }
    }
    if disk.timeline != nil {
      return disk.timeline == leader.timeline && disk.identity.member == member.id
    }
    // Restored data is meant to replace the cluster in which the member has run.
    if disk.snapshot != nil, member.hasRun { return false }
    if disk.identity == .init(cluster: leader.list.cluster, member: member.id) { return true }
    // After a cluster has given it an identity, it asks only the peers that it knows.
    let known = machine.settings.otherURLs + disk.contacts.flatMap(\.peerURLs)
    if !disk.contacts.isEmpty, !group.contains(where: { known.contains(Self.urls($0)[0]) }) {
      return false
    }
    let hasRival = machines.indices.contains {
      reaches(index, $0) && ![nil, leader.timeline].contains(self[disk: $0].timeline)
    }
    return disk.content == .nothing && !hasRival
  }
}
