import KeelsonEnvironment
import KeelsonPrimitives
import KeelsonRaft

@testable import KeelsonReplicaCore

/// What operators and failures do.
extension JoinModel {
  struct Event: CustomStringConvertible {
    enum Kind: CaseIterable {
      /// The first start of the founders is the bootstrap.
      case start
      /// Restores the usual snapshot on all founders at once, with member flags.
      case restore
      case restoreWithoutFlags
      /// Restores the usual snapshot on one founder after the other, while the rest keep running.
      case restoreInTurn
      /// Restores the usual or the other snapshot on one founder, while the rest keep running.
      case restoreOne, restoreOneDifferently
      /// Restarts a member with the flag, and leaves the flag in its settings.
      case restartWithForceFlag
      /// Starts a member once with the flag.
      case force
      case add, remove, readd, wipe, damage, stop, partition, heal, followAdvice
    }

    var kind: Kind
    var machines: [Int]

    var description: String { "\(kind) \(machines)" }
  }

  /// The possible events, without those that differ only in which untouched founder they choose.
  var events: [Event] {
    if isAged { return disasters }
    let all = Array(machines.indices)
    let distinct = all.filter { $0 <= named || $0 >= founders }
    func each(_ kind: Event.Kind, where isPossible: (Machine) -> Bool = { _ in true }) -> [Event] {
      distinct.filter { isPossible(machines[$0]) }.map { Event(kind: kind, machines: [$0]) }
    }

    var events = [Event(kind: .start, machines: all), Event(kind: .stop, machines: all)]
    // A founder that was added again has the flags of a later member.
    let restorable = (0..<founders).filter { machines[$0].settings.allowsBootstrap }
    events.append(Event(kind: .restore, machines: site))
    events.append(Event(kind: .restoreWithoutFlags, machines: restorable))
    if !groups.isEmpty { events.append(Event(kind: .restoreInTurn, machines: site)) }
    events += (each(.restoreOne) + each(.restoreOneDifferently)).filter {
      $0.machines[0] < founders
    }
    events += each(.restartWithForceFlag) { $0.disk != nil }
    events += each(.start) { $0.process == nil } + each(.stop, where: \.isEnabled) + each(.force)
    events += each(.wipe) { $0.disk != nil } + each(.damage) { $0.disk?.timeline != nil }
    events += each(.followAdvice) { $0.advice != nil }
    if !groups.isEmpty {
      events += each(.remove) + each(.readd)
      if all.count < Self.machinesMax { events.append(Event(kind: .add, machines: [all.count])) }
    }

    if machines.contains(where: \.isCutOff) { events.append(Event(kind: .heal, machines: [])) }
    for bits in 1..<1 << all.count where 2 * bits.nonzeroBitCount <= all.count {
      let side = all.filter { bits >> $0 & 1 == 1 }
      guard side.allSatisfy({ distinct.contains($0) || side.contains($0 - 1) }) else { continue }
      events.append(Event(kind: .partition, machines: side))
    }
    return events
  }

  mutating func perform(_ event: Event) throws(Violation) {
    let chosen = event.machines.filter { $0 < founders }
    if chosen.count < founders, let last = chosen.last { named = max(named, last + 1) }
    if event.kind == .partition || event.kind == .heal {
      for index in machines.indices { machines[index].isCutOff = event.machines.contains(index) }
    }

    for index in event.machines {
      switch event.kind {
      case .start: enable(index)
      case .stop: stop(index)
      case .restore, .restoreOne, .restoreOneDifferently, .restoreInTurn, .restoreWithoutFlags:
        try restore(index, event.kind)
      case .restartWithForceFlag:
        machines[index].settings.forcesNewCluster = true
        stop(index)
        enable(index)
      case .force: try force(index)
      case .add: add(index, withNewFlags: true)
      case .remove: remove(index)
      case .readd: try readd(index, withNewFlags: false)
      case .wipe:
        wipe(index)
        machines[index].isForceSpent = false
        if installation == .recordOnDataDisk { machines[index].hasRecord = false }
      case .damage:
        stop(index)
        self[disk: index].isDamaged = true
      case .followAdvice: try followAdvice(index)
      case .partition, .heal: break
      }
    }
    try settle()
    try checkLiveness()
    // A member that has exited for a good reason is not expected back.
    for index in machines.indices where machines[index].hasRetired {
      machines[index].isEnabled = false
    }
  }

  private mutating func enable(_ index: Int) {
    (machines[index].isEnabled, machines[index].hasRetired) = (true, false)
  }

  private mutating func stop(_ index: Int) {
    (machines[index].process, machines[index].isEnabled, machines[index].advice) = (nil, false, nil)
  }

  private mutating func wipe(_ index: Int) {
    stop(index)
    replaceWrites(of: index)
    machines[index].disk = nil
  }

  private mutating func restore(_ index: Int, _ kind: Event.Kind) throws(Violation) {
    wipe(index)
    if kind == .restoreWithoutFlags {
      createLoneDisk(index, from: .usual)
    } else {
      createFounderDisk(index, from: kind == .restoreOneDifferently ? .other : .usual)
    }
    enable(index)
    if kind == .restoreInTurn { try settle() }
  }

  private mutating func force(_ index: Int) throws(Violation) {
    stop(index)
    enable(index)
    let disk = machines[index].disk
    let areOthersStopped = !machines.indices.contains { reaches(index, $0) }
    (machines[index].settings.forcesNewCluster, machines[index].isForceSpent) = (true, false)
    try start(index)
    machines[index].settings.forcesNewCluster = false
    let mustServe = areOthersStopped || machines[index].process != nil
    try settle()

    guard mustServe, let disk, !disk.isDamaged, disk.list.member(disk.identity.member) != nil,
      disk.timeline != nil || disk.content == .restoredData
    else { return }
    if !groups.contains([index]) { throw Violation(.majorityServes, "\(index) is not alone") }
  }

  // MARK: Membership changes, at the first leader

  private mutating func add(_ index: Int, withNewFlags: Bool) {
    guard let group = groups.first else { return }
    let members = self[disk: group[0]].list.members.map(\.peerURLs)
    if members.contains(Self.urls(index)) { return }
    var settings = Self.settings(of: index, among: members + [Self.urls(index)])
    settings.allowsBootstrap = false
    if index == machines.count { machines.append(Machine(settings: settings)) }
    if withNewFlags { machines[index].settings = settings }

    let member = ClusterMember(
      id: MemberID(draw(index)), name: "", peerURLs: Self.urls(index), clientURLs: [],
      isLearner: true, isAutoPromoted: true)
    commit(in: group) { _ = $0.change(.add(member)) }
    enable(index)
  }

  private mutating func remove(_ index: Int) {
    guard let group = groups.first else { return }
    commit(in: group) { list in
      for member in list.members where member.peerURLs == Self.urls(index) {
        _ = list.change(.remove(member.id))
      }
    }
  }

  private mutating func readd(_ index: Int, withNewFlags: Bool) throws(Violation) {
    remove(index)
    wipe(index)
    try settle()
    let leader = groups.first?.first
    add(index, withNewFlags: withNewFlags)
    guard withNewFlags, machines[index].isEnabled, let leader, reaches(index, leader),
      groups[0].count == machines[index].settings.otherURLs.count
    else { return }

    try settle()
    if machines[index].disk?.timeline != self[disk: leader].timeline {
      throw Violation(.memberJoins, "\(index) is not in the cluster that has added it")
    }
  }

  // MARK: Advice

  private mutating func followAdvice(_ index: Int) throws(Violation) {
    switch machines[index].advice {
    case .addMember, .correctFlags:
      // A member that is told to give up its data must not be the only one to have a write.
      let timeline = machines[index].disk?.timeline
      let isOnlyHolder = writes.contains { $0.holders == [index] && $0.timeline == timeline }
      if isOnlyHolder, groups.contains(where: { self[disk: $0[0]].timeline == timeline }) {
        throw Violation(.lastCopy, "\(index) is advised to start anew")
      }
      try readd(index, withNewFlags: true)
    case .chooseHistory:
      // Each side gives this advice, so both choices are explored.
      let unwanted = machines[index].disk?.timeline
      for other in machines.indices where machines[other].disk?.timeline == unwanted { wipe(other) }
    case .recoverQuorum where groups.isEmpty:
      let survivors = machines.indices.filter {
        machines[$0].disk?.timeline != nil && !self[disk: $0].isDamaged
      }
      guard
        let newest = survivors.first(where: { one in survivors.allSatisfy { holdsAll(one, of: $0) }
        })
      else { return }
      for other in machines.indices { stop(other) }
      try force(newest)
    case .completeRestore:
      for other in machines.indices { stop(other) }
      try perform(Event(kind: .restore, machines: site))
    case .restoreBackup where groups.isEmpty:
      try perform(Event(kind: .restore, machines: site))
    default: break
    }
  }
}
