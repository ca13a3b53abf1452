import KeelsonEnvironment
import KeelsonPrimitives
import KeelsonRaft

@testable import KeelsonReplicaCore

/// What the server does around the state machine: it starts members and connects them.
extension JoinModel {
  /// Runs the members until nothing changes.
  mutating func settle() throws(Violation) {
    for _ in 0..<12 {
      let before = self
      for index in machines.indices { try start(index) }
      for index in machines.indices { try dial(from: index) }
      for seconds in [0, 10] {
        try exchangeOffers(at: MonotonicTime(nanoseconds: 0) + .seconds(seconds))
        // Refused members call again every second, which matters only to a restored member.
        guard machines.contains(where: { $0.process?.joining.holdsRestoredData == true }) else {
          continue
        }
        for index in machines.indices { try dial(from: index) }
      }
      try replicate()
      for index in machines.indices { machines[index].hasJustAgreed = false }
      if self == before { return }
    }
    throw Violation(.memberJoins, "the members never come to rest")
  }

  mutating func start(_ index: Int) throws(Violation) {
    let machine = machines[index]
    guard machine.isEnabled, machine.process == nil, !machine.hasRetired else { return }
    var settings = machine.settings
    settings.isForceSpent = machine.isForceSpent && settings.forcesNewCluster
    machines[index].isForceSpent = settings.isForceSpent
    if machine.hasRecord { settings.allowsBootstrap = false }
    var joining = JoinStateMachine(settings)
    joining.plantedBug = bug

    machines[index].advice = nil
    let opening: JoinStateMachine.Opening
    do throws(JoinAdvice) {
      guard try prepareDisk(index, joining) else { return }
      opening = try open(index, joining)
    } catch {
      if error == .majorityRuns { machines[index].isForceSpent = true }
      machines[index].advice = error.remedy
      return
    }

    guard opening == .forceNewCluster else { return }
    if settings.isForceSpent { throw Violation(.oneHistory, "\(index) is forced again") }
    if isInLiveCluster(index, knownTo: machine) {
      throw Violation(.oneHistory, "\(index) is forced beside a quorum")
    }
    machines[index].isForceSpent = true
  }

  /// Returns whether a cluster lists a machine, and has a quorum among the peers that it can ask.
  private func isInLiveCluster(_ index: Int, knownTo machine: Machine) -> Bool {
    let known = machine.settings.otherURLs + (machine.disk?.list.members.flatMap(\.peerURLs) ?? [])
    return groups.contains { group in
      let asked = group.filter { reaches(index, $0) && known.contains(Self.urls($0)[0]) }
      guard let list = asked.first.map({ self[disk: $0].list }) else { return false }
      return list.members.contains { $0.peerURLs == Self.urls(index) }
        && 2 * asked.count > list.voters.count
    }
  }

  /// Creates or repairs the disk if necessary. Returns false if the member waits without one.
  private mutating func prepareDisk(_ index: Int, _ joining: JoinStateMachine) throws(JoinAdvice)
    -> Bool
  {
    guard let disk = machines[index].disk else {
      let named = joining.settings.otherURLs
      let urls = named + machines[index].recordedURLs.filter { !named.contains($0) }
      switch try joining.create(lists: lists(at: urls, for: index)) {
      case .wait: return false
      case .propose: createFounderDisk(index)
      case .join(let place): createJoiningDisk(index, as: place.identity.member, in: place.list)
      }
      return true
    }
    if disk.isDamaged {
      let member = disk.identity.member
      let list = try joining.repair(member, saved: disk.list, flushed: disk.flushedList)
      createJoiningDisk(index, as: member, in: list)
      self[disk: index].content = .damagedData
    } else if let snapshot = disk.snapshot, disk.list.members.count == 1, !disk.isFromFlags,
      joining.takesMembersFromFlags(restoredWith: disk.list, isFromFlags: false)
    {
      createFounderDisk(index, from: snapshot)
      self[disk: index].isFromFlags = true
      if founders == 1 { self[disk: index].state = .proposing(to: []) }
    }
    return true
  }

  private mutating func open(_ index: Int, _ joining: JoinStateMachine) throws(JoinAdvice)
    -> JoinStateMachine.Opening
  {
    var (joining, disk) = (joining, self[disk: index])
    let id = disk.identity.member
    if !disk.list.members.isEmpty, disk.list.member(id) == nil { throw .removed }
    let asked = joining.forces ? joining.urlsToAskBeforeForcing(id, saved: disk.list) : []
    let peers = asked.flatMap { url in
      lists(at: [url], for: index).map { JoinStateMachine.PeerResponse(url: url, list: $0) }
    }
    let opening = try joining.open(
      disk.identity, in: disk.state, holding: disk.content, contacts: disk.contacts, peers: peers)
    if opening == .forceNewCluster {
      disk.list = disk.list.reduced(to: id, instance: disk.instance)!
      (disk.state, disk.flushedList, disk.snapshot) = (.member, disk.list, nil)
      disk.timeline = TimelineID(rawValue: draw(index))
      self[disk: index] = disk
    }

    var directory = PeerDirectory(
      member: id, instance: disk.instance, advertisedURLs: Self.urls(index), cluster: disk.list,
      timeline: disk.timeline, contacts: disk.contacts)
    directory.joinBug = bug
    directory.isRestored = disk.snapshot != nil
    machines[index].process = Process(joining: joining, directory: directory)
    return opening
  }

  private func lists(at urls: [String], for index: Int) -> [ClusterState] {
    urls.map { Self.index([$0]) }.filter { reaches(index, $0) }
      .map { self[disk: $0].list.withoutInstances }
  }

  // MARK: Connections

  private mutating func dial(from index: Int) throws(Violation) {
    for route in machines[index].process?.directory.routes ?? [] {
      let other = Self.index(route.peerURLs)
      guard let hello = machines[index].process?.directory.introduction, reaches(index, other)
      else { continue }
      for (one, peer) in [(index, other), (other, index)] where self[disk: peer].timeline != nil {
        if self[disk: one].state != .member { self[disk: one].wasWarned = true }
      }

      let (cluster, found) = (self[disk: index].identity.cluster, self[disk: other].identity)
      guard found == .init(cluster: cluster, member: route.id) else {
        try step(other, .handshake(hello, isMisaddressed: true))
        try step(index, .refused(by: route.id, found.cluster == cluster ? .other : .otherCluster))
        continue
      }
      let hasLeader = groups.contains { $0.contains(other) }
      let verdict = machines[other].process!.directory.admit(hello, hasLeader: hasLeader)
      try step(other, .handshake(hello, isMisaddressed: verdict == .otherHistory))
      guard verdict.isRefusal else { continue }
      if verdict == .otherHistory {
        for side in [index, other] { machines[side].advice = JoinAdvice.twoHistories.remedy }
      }
      try step(index, .refused(by: route.id, verdict == .removed ? .removed : .other))
    }
  }

  /// Returns a member's machine if the two exchange messages, and how it treats those of `index`.
  func connection(from index: Int, to member: ClusterMember) -> (Int, PeerVerdict)? {
    let other = Self.index(member.peerURLs)
    guard let own = machines[index].process?.directory, reaches(index, other),
      self[disk: other].identity
        == .init(cluster: self[disk: index].list.cluster, member: member.id)
    else { return nil }
    let theirs = machines[other].process!.directory
    let verdict = theirs.verdict(on: own.introduction)
    return verdict.isRefusal || own.verdict(on: theirs.introduction).isRefusal
      ? nil : (other, verdict)
  }

  /// Gives each proposing member the responses of Raft's bootstrap protocol.
  private mutating func exchangeOffers(at now: MonotonicTime) throws(Violation) {
    for index in machines.indices where machines[index].process?.joining.awaited != nil {
      let responses = self[disk: index].list.members.compactMap { member -> Message? in
        guard let (other, _) = connection(from: index, to: member) else { return nil }
        let isNew = self[disk: other].timeline == nil && self[disk: other].state != .waiting
        return Message(
          from: member.id, to: self[disk: index].identity.member, term: Term(1),
          content: isNew ? .bootstrap(isNormal: false) : .hasBegun)
      }
      try step(index, .messages(responses, at: now))
    }
  }

  mutating func step(_ index: Int, _ event: JoinStateMachine.Event) throws(Violation) {
    for action in machines[index].process?.joining.step(event) ?? [] {
      switch action {
      case .deliver(let messages):
        // The disk changes only through what Raft is told.
        guard case .proposing(let others) = self[disk: index].state else { break }
        if messages.contains(where: { $0.content == .hasBegun }) {
          self[disk: index].state = .waiting
        } else if !messages.isEmpty, 2 * (messages.count + 1) > others.count + 1 {
          self[disk: index].state = .member
          machines[index].hasJustAgreed = true
        }
      case .fetchMemberLists(let urls): try step(index, .memberLists(lists(at: urls, for: index)))
      case .rejoin(let place):
        if replaceWrites(of: index) || self[disk: index].content != .nothing {
          throw Violation(.lastCopy, "\(index) discards data to rejoin")
        }
        createJoiningDisk(index, as: place.identity.member, in: place.list)
        machines[index].process = nil
      case .report(let advice): machines[index].advice = advice.remedy
      case .exit: retire(index)
      }
    }
  }

  mutating func retire(_ index: Int) {
    (machines[index].process, machines[index].hasRetired) = (nil, true)
    machines[index].advice = JoinAdvice.removed.remedy
  }
}
