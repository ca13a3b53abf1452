import KeelsonClientHistory
import KeelsonEngine
import KeelsonEnvironment
import KeelsonMVCC
import KeelsonPrimitives
import KeelsonRaft
import KeelsonReplicaCore
import KeelsonSimulation
import KeelsonStorage
import KeelsonWriteAheadLog

/// A whole cluster in one thread: real replicas, logs and stores on simulated machines, with a lossy network and
/// clients. The seed determines the entire run.
final class SimulatedCluster {
  enum Event {
    case message(Message, PeerIntroduction)
    case greeting(PeerIntroduction, to: MemberID)
    case refusedAsRemoved(MemberID, by: MemberID)
    case reset(MemberID, at: MemberID)
    case down(MemberID, at: MemberID)
    case chunk(RaftSnapshotChunk, SnapshotTransfers.Transfer)
    case chunkTaken(SnapshotTransfers.Transfer, number: UInt32, isTaken: Bool)
    case snapshotArrived(IncomingRaftSnapshot, MemberID, incarnation: Int)
    case chunkOverdue(SnapshotTransfers.Transfer, number: UInt32, attempt: Int)
    case tick(MemberID, incarnation: Int)
    case burst(MemberID)
    case logWrite(LogWrite, MemberID, incarnation: Int)
    case logRead(FollowerRead, MemberID, incarnation: Int)
    case powerLoss(MemberID, incarnation: Int)
    case flushed(MemberID, incarnation: Int)
    case restart(MemberID)
    case strike(MemberID, incarnation: Int)
    case end(MemberID, incarnation: Int, downMilliseconds: Int)
    case client(Int)
    case request(ReplicaRequest, MemberID, incarnation: Int)
    case overdue(RequestID)
    case forwarded(ForwardedCalls.Call)
    case forwardResponse(ReplicaEvent, MemberID, incarnation: Int)
    case watch
    case fault
    case operate
    case heal
  }

  static let id = ClusterID(rawValue: 7)

  let seed: UInt64
  let entropy: SeededEntropy
  let plantedBug: PlantedBug?
  let scenario: Scenario
  let settings: SimulatedSettings
  /// Whether clients write values that mimic WAL records. Only the log's random salt distinguishes them from real ones.
  let hasForgers: Bool
  let plan: FaultPlan
  var network: SimulatedNetwork
  var queue = EventQueue<Event>()
  var now = MonotonicTime(nanoseconds: 1_000_000_000)
  /// Every machine of the run so far. IDs are never reused.
  var members: [SimulatedMember] = []
  var isHealing = false
  private(set) var violation: Violation?
  var report = Report()

  var requests: [RequestID: Request] = [:]
  var nextRequest: UInt64 = 0
  var nextValue: UInt64 = 0
  var known: [Bytes: RevisionHistory.Version?] = [:]
  var isQuiet = false
  var watchers: [Watcher] = []
  var operations: [ClientOperation] = []

  var elections = ElectionSafety()
  var committed = CommittedEntries()
  var logs = LogMatching()
  var machines = StateMachines()
  var leases = LeaseLifetimes()
  var durability = Durability()

  var transfers = SnapshotTransfers()
  var forwardedCalls = ForwardedCalls()
  var overtaking = FigureEight()
  var membership: Membership
  /// The membership that the initial members bootstrap with.
  let initialState: ClusterState
  /// The disk rollback that is pending or in progress.
  var rollback: Rollback?
  /// Initial members with new disks that could bootstrap a cluster together, until a member with data has reached them.
  var unwarnedFounders: [MemberID] = []

  init(
    seed: UInt64, plantedBug: PlantedBug? = nil, joinBug: JoinBug? = nil,
    successionBug: SuccessionBug? = nil
  ) {
    self.seed = seed
    self.plantedBug = plantedBug
    entropy = SeededEntropy(seed: seed)
    network = SimulatedNetwork(entropy: entropy)
    hasForgers = seed % 8 == 7
    scenario = Scenario(seed: seed)
    let isPlain = scenario == Scenario()
    var settings = SimulatedSettings(entropy, forwards: seed % 4 == 1 || !isPlain)
    settings.joinBug = joinBug
    settings.successionBug = successionBug
    if scenario.hasDistantMembers { settings.tuneForDistance() }
    if scenario.isDrill { settings.tuneForDrills() }
    // The values that mimic WAL records target the log's first segment, so make that segment large.
    if hasForgers { (settings.segmentBytes, settings.directIO) = (1 << 20, DirectIOLayout()) }
    self.settings = settings
    plan = FaultPlan(entropy)
    membership = Membership(voters: settings.voters, learners: settings.learners)
    let founders = scenario.origin == .forced ? 3 : settings.voters
    let voters = (1...founders).map {
      Self.description(MemberID(UInt64($0)), isLearner: false)
    }
    initialState = ClusterState(cluster: Self.id, members: voters, level: .newest)
    for voter in voters { addMachine(voter.id, initialState) }
    if scenario.origin == .forced { forceNewCluster() }
    if scenario.hasDistantMembers { mark(.distantMembers) }
    for number in 0..<scenario.clients { queue.plan(.client(number), at: now) }
    queue.plan(.fault, at: now + .milliseconds(500))
    queue.plan(.operate, at: now + .milliseconds(700))
    watchers = [false, false, true].map { Watcher(after: machines.history.base, isNarrow: $0) }
    queue.plan(.watch, at: now)
  }

  deinit { for member in members { member.hub?.close() } }

  static func description(_ id: MemberID, isLearner: Bool, isAutoPromoted: Bool = false)
    -> ClusterMember
  {
    ClusterMember(
      id: id, name: "m\(id)", peerURLs: ["m\(id)"], clientURLs: [], isLearner: isLearner,
      isAutoPromoted: isAutoPromoted)
  }

  /// Adds a machine, as an initial member or as one that joins.
  func addMachine(_ id: MemberID, _ cluster: ClusterState, joins: Bool = false) {
    let member = SimulatedMember(
      id, cluster: cluster, joins: joins, settings: settings, entropy: entropy,
      plantedBug: plantedBug)
    invariant(Int(id.rawValue) == members.count + 1, "machine \(id) after \(members.count)")
    members.append(member)
    if scenario.origin == .restored, !joins { restore(member) }
    if plantedBug == .skippedSync { member.disk.setSkipsSyncs(true) }
    start(member)
  }

  /// Whether fault injection is suspended.
  var areFaultsSuspended: Bool {
    isHealing || scenario.isDrill || rollback != nil || !unwarnedFounders.isEmpty
  }

  func member(_ id: MemberID) -> SimulatedMember { members[Int(id.rawValue) - 1] }
  func below(_ bound: Int) -> Int { Int(entropy.next(below: UInt64(bound))) }
  func mark(_ mark: Mark) { report.marks[mark, default: 0] += 1 }
  func count(_ path: WritableKeyPath<Report, Int>) { report[keyPath: path] += 1 }

  /// The running, unpaused leader with the highest term.
  var leader: SimulatedMember? {
    var newest: SimulatedMember?
    for member in members where member.isUp && member.busyUntil <= now {
      guard let replica = member.replica, replica.role == .leader else { continue }
      if newest?.replica?.term ?? .zero < replica.term { newest = member }
    }
    return newest
  }

  func check(_ problem: Violation?) {
    if let problem, violation == nil { violation = problem }
  }

  func fail(_ property: Violation.Property, _ detail: String) {
    check(Violation(property, detail))
  }

  // MARK: Running

  /// Runs with faults for a while, then heals them and requires progress.
  func run(seconds: Int) -> Report {
    let begin = now
    if scenario.isDrill { runDrills(until: begin + .seconds(seconds)) }
    run(until: begin + .seconds(seconds))
    if violation == nil { heal() }
    if violation == nil { finish() }
    report.seeds = 1
    report.simulatedSeconds = Double((now - begin).saturatingNanoseconds) / 1e9
    report.elections = elections.elections
    report.marks[.leaseExpired] = leases.ended
    report.events = watchers.reduce(0) { $0 + $1.checker.events }
    report.comparisons = logs.compared + machines.compared
    report.lost = network.lost
    report.duplicated = network.duplicated
    report.late = network.late
    return report
  }

  func run(until end: MonotonicTime) {
    while violation == nil, let time = queue.nextTime, time <= end, let (_, next) = queue.next() {
      now = time
      take(next)
    }
    now = max(now, end)
  }

  private func take(_ event: Event) {
    switch event {
    case .message(let message, let sender):
      if !wait(message.to, event) { receive(message, from: sender, at: member(message.to)) }
    case .greeting(let sender, let id):
      if !wait(id, event) { receive(nil, from: sender, at: member(id)) }
    case .refusedAsRemoved(let id, let other):
      if !wait(id, event) { step(member(id), .removalKnown(by: other)) }
    case .reset(let other, let id):
      if !wait(id, event) { step(member(id), .unreachable(other)) }
    case .down(let other, let id):
      if !wait(id, event) { takeReport(ofDown: other, at: member(id)) }
    case .chunk(let chunk, let transfer):
      if wait(transfer.to, event) { return }
      take(chunk, transfer)
    case .snapshotArrived(let incomingSnapshot, let id, let incarnation):
      if wait(id, event) { return }
      snapshotArrived(incomingSnapshot, member(id), incarnation: incarnation)
    case .chunkTaken(let transfer, let number, let isTaken):
      chunkTaken(transfer, number: number, isTaken: isTaken)
    case .chunkOverdue(let transfer, let number, let attempt):
      chunkOverdue(transfer, number: number, attempt: attempt)
    case .tick(let id, let incarnation):
      guard member(id).incarnation == incarnation, member(id).isUp else { return }
      if wait(id, event) { return }
      let period = settings.tick.saturatingNanoseconds
      queue.plan(event, at: now + .nanoseconds(period - period / 1_000 * member(id).drift))
      tick(member(id))
    case .burst(let id):
      if rollback != nil { return }
      mark(.tickBurst)
      let timeout = settings.raft.electionTicks
      for _ in 0..<timeout + below(timeout + 2) { step(member(id), .tick(member(id).time(now))) }
    case .logWrite(let write, let id, let incarnation):
      guard member(id).incarnation == incarnation, member(id).isUp else { return }
      if !wait(id, event) { complete(write, at: member(id)) }
    case .logRead(let read, let id, let incarnation):
      guard member(id).incarnation == incarnation, member(id).isUp else { return }
      if !wait(id, event) { step(member(id), .logRead(read.run())) }
    case .powerLoss(let id, let incarnation):
      if areFaultsSuspended || member(id).incarnation != incarnation { return }
      crash(member(id), losingPower: true, downMilliseconds: 1 + below(300))
    case .flushed(let id, let incarnation):
      let member = member(id)
      guard member.incarnation == incarnation, let index = member.completeFlush() else { return }
      step(member, .engineFlushed(through: index))
    case .restart(let id): if !member(id).isUp { start(member(id)) }
    case .strike(let id, let incarnation):
      if !areFaultsSuspended, member(id).incarnation == incarnation { strike(member(id)) }
    case .end(let id, let incarnation, let downTime):
      if areFaultsSuspended { return }
      network.heal()
      if member(id).incarnation == incarnation {
        crash(member(id), losingPower: false, downMilliseconds: downTime)
      }
    case .client(let number): act(number)
    case .request(let request, let id, let incarnation):
      if wait(id, event) { return }
      if member(id).incarnation == incarnation {
        step(member(id), .requests([request], member(id).time(now)))
      }
    case .overdue(let id): timeOut(id)
    case .forwarded(let call):
      if !wait(call.to, event) { take(call) }
    case .forwardResponse(let response, let id, let incarnation):
      if wait(id, event) { return }
      if member(id).incarnation == incarnation { step(member(id), response) }
    case .watch:
      for watcher in watchers.indices { pull(watcher) }
      queue.plan(.watch, at: now + .milliseconds(5 + below(60)))
    case .fault:
      if isHealing { return }
      if !areFaultsSuspended { injectRandomFault() }
      queue.plan(.fault, at: now + .milliseconds(20 + below(plan.maxIntervalMilliseconds)))
    case .heal: network.heal()
    case .operate:
      operate()
      queue.plan(.operate, at: now + .milliseconds(50 + below(200)))
    }
  }

  /// Defers an event while its member is paused or blocked on its disk. Returns whether it did.
  private func wait(_ id: MemberID, _ event: Event) -> Bool {
    guard member(id).busyUntil > now else { return false }
    queue.plan(event, at: member(id).busyUntil)
    return true
  }

  private func tick(_ member: SimulatedMember) {
    let time = member.time(now)
    if let replica = member.replica, let due = replica.nextTimer, due <= time {
      if replica.role == .leader { renewMeanwhile(at: member) }
      step(member, .timer(time))
    }
    member.replica?.isDiskStalled = member.hungUntil > now && !areFaultsSuspended
    step(member, .tick(time))
    member.hub?.tick(now: time.nanoseconds)
    if member.ticks % (settings.raft.electionTicks / 2) == 0 { dial(from: member) }
    member.ticks += 1
    if below(8) == 0 { feed(member) }
    compare(member)
  }

  /// Runs the checks that are too expensive for every step.
  private func compare(_ member: SimulatedMember) {
    guard let replica = member.replica else { return }
    if member.ticks % 16 == 0 { check(logs.inspect(at: replica, member.id)) }
    if member.ticks % 128 == 0 { check(machines.compareBytes(of: member.id, replica.store)) }
    guard member.comparedIndex < replica.appliedIndex else { return }
    member.comparedIndex = replica.appliedIndex
    check(leases.inspect(at: member.id, replica.store, now: now))
  }

  // MARK: Members

  func start(_ member: SimulatedMember) {
    guard member.isUsable else { return }
    if member.fullUntil <= now { member.disk.setCapacity(.max) }
    member.incarnation += 1
    member.startedAt = now
    member.clockAtStart = MonotonicTime(nanoseconds: entropy.next(below: 1 << 50))
    member.requestBytes = settings.hasSkewedFlags && below(3) == 0 ? 4_000 : 1_000
    member.drift = Int64(below(21)) - 10
    member.busyUntil = now
    committed.forget(member.id)
    logs.forget(member.id)
    leases.forget(member.id)
    if !areFaultsSuspended, below(member.health == .sound ? 6 : 2) == 0 {
      member.disk.inject(faultAtStart())
    }
    switch member.open(entropy, plantedBug: plantedBug, note: { mark($0) }) {
    case .running: if let replica = member.replica { openPeers(of: member, replica) }
    case .removed:
      member.health = .retired
      return mark(.removedMember)
    case .unavailable: return queue.plan(.restart(member.id), at: now + .milliseconds(50))
    case .damaged(let reason): return refused(member, reason)
    case .refused(let reason):
      return fail(.operation, "\(member.id) does not start: \(reason)")
    }
    checkMembershipSurvived(at: member)
    if member.health == .rotten {
      // The damage was in a file that the log no longer needs, but may recycle.
      member.disk.remapBadSectors()
      member.health = .sound
    }
    queue.plan(
      .tick(member.id, incarnation: member.incarnation), at: now + .microseconds(below(10_000)))
    step(member, .start(member.time(now)))
  }

  func crash(_ member: SimulatedMember, losingPower: Bool, downMilliseconds: Int) {
    guard member.isUp else { return }
    if member.replica?.role == .leader { mark(.leaderCrash) }
    if let replica = member.replica, replica.appliedIndex > replica.stableIndex {
      mark(.crashAheadOfLog)
    }
    count(\.crashes)
    interruptLogWrite(at: member, losingPower: losingPower)
    member.close(losingPower: losingPower, entropy)
    if !losingPower { reportEnd(of: member) }
    transfers.readers = transfers.readers.filter { $0.key.from != member.id }
    queue.plan(.restart(member.id), at: now + .milliseconds(downMilliseconds))
  }

  func step(_ member: SimulatedMember, _ event: ReplicaEvent) {
    step(member) { $0.step(event, into: &$1) }
  }

  func step(_ member: SimulatedMember, _ body: (Replica, inout [ReplicaEffect]) -> Void) {
    guard let replica = member.replica else { return }
    var effects: [ReplicaEffect] = []
    let calls = member.disk.calls
    let wasLeader = replica.role == .leader
    let applied = replica.appliedIndex
    let commit = replica.commitIndex
    let knewChange = replica.hasUnappliedMembership
    let cluster = replica.cluster
    let hadWaitingEntries = replica.hasWaitingEntries
    // The wall clock differs by days between members and restarts.
    replica.wallTime = WallTime(nanoseconds: Int64(clamping: member.time(now).nanoseconds))
    body(replica, &effects)
    count(\.steps)
    inspect(at: replica, member.id)
    if !wasLeader, replica.role == .leader, !isHealing { elected(member, in: replica.term) }
    let hasCommitted = wasLeader && replica.role == .leader && replica.commitIndex > commit
    if hasCommitted, !knewChange { checkCommitIsDurable(at: replica, of: cluster) }
    if !hadWaitingEntries, replica.hasWaitingEntries { mark(.slowEngine) }
    if hadWaitingEntries || replica.hasWaitingEntries { member.throttledAt = now }
    if knewChange, cluster.raftConfiguration.voters != replica.cluster.raftConfiguration.voters {
      member.appliedChange = (member.instance, after: applied)
    }
    if replica.stableIndex == replica.logTerms.lastIndex {
      member.hasDroppedChangeOnDisk = false
    } else if knewChange, !replica.hasUnappliedMembership, cluster == replica.cluster {
      member.hasDroppedChangeOnDisk = true
    }
    if !knewChange, replica.hasUnappliedMembership { muteLeader(of: replica) }
    for effect in effects {
      execute(effect, member)
      if member.replica !== replica { return }
    }
    if replica.appliedIndex > applied { check(machines.compareState(of: member.id, replica)) }
    if !wasLeader, replica.role == .leader, plan.strikesNewLeaders, below(3) > 0 {
      let delay = [400, 2_000, 8_000][below(3)]
      queue.plan(
        .strike(member.id, incarnation: member.incarnation), at: now + .microseconds(below(delay)))
    }
    // A step that used the disk itself, as a sole voter's does, has blocked the replica.
    if member.disk.calls != calls {
      member.busyUntil = max(member.busyUntil, now + diskLatency(of: member))
    }
    beginLogWrite(at: member)
  }

  private func inspect(at replica: Replica, _ id: MemberID) {
    check(
      elections.inspect(
        at: id, role: replica.role, term: replica.term, log: replica.logTerms, committed: committed)
    )
    check(
      committed.inspect(
        at: id, commit: replica.commitIndex, term: replica.term, log: replica.logTerms))
  }

  private func execute(_ effect: ReplicaEffect, _ member: SimulatedMember) {
    switch effect {
    case .send(let messages): send(messages, from: member)
    case .sendSnapshot(let to): beginTransfer(from: member, to: to)
    case .installSnapshot: installSnapshot(member)
    case .respond(let id, let result): handleResponse(id, result, member)
    case .publish(let revision):
      compareHistory(member)
      while member.hub?.publish(through: revision) == false {}
    case .flushEngine: beginFlush(member)
    case .prepareLog(let work): work.run()
    case .readLog(let read):
      queue.plan(
        .logRead(read, member.id, incarnation: member.incarnation),
        at: now + diskLatency(of: member))
    case .fatal(let line): died(member, line)
    case .reinitialize(let reason): notice(member, reason)
    case .contradicted(let other, let index):
      fail(.committedEntries, "\(member.id) and \(other) contradict each other at \(index)")
    case .diskFarBehind: mark(.slowLeaderHandedOver)
    case .retired:
      member.close(losingPower: false, entropy)
      // Sometimes the removed member is restarted, and must detect its removal.
      if below(2) == 0 {
        queue.plan(.restart(member.id), at: now + .milliseconds(below(300)))
      } else {
        member.health = .retired
      }
    case .forward(let leader, let proposals): forward(proposals, from: member, to: leader)
    case .clusterChanged(let cluster):
      if let replica = member.replica { member.peers?.update(replica) }
      try? member.directory.saveCluster(cluster)
    case .writeToEngine, .statusChanged, .accessChanged, .tokenIssued, .superseded: break
    }
  }

  private func died(_ member: SimulatedMember, _ line: String) {
    let isPlanned =
      line.contains("(errno ") || line.contains("no space")
      || member.health == .rotten && line.contains("damaged")
    guard isPlanned else { return fail(.operation, "\(member.id) fails fatally: \(line)") }
    mark(.failedDisk)
    crash(member, losingPower: !member.disk.wasKilled, downMilliseconds: 1 + below(500))
  }

  func compareHistory(_ member: SimulatedMember) {
    guard let store = member.replica?.store else { return }
    check(machines.compareHistory(of: member.id, store, from: member.compared.next))
    member.compared = max(member.compared, store.completeRevision)
  }

  func feed(_ member: SimulatedMember) {
    guard let store = member.replica?.store else { return }
    let written = store.writtenDeletions
    var slices = below(8)
    while slices > 0, store.writeTombstones() { slices -= 1 }
    do { try store.writeToEngine() } catch { fail(.operation, "the engine fails: \(error)") }
    _ = store.compactSlice()
    do { _ = try store.purge() } catch { fail(.operation, "the engine fails: \(error)") }
    if store.writtenDeletions != written { step(member, .deletionsWritten) }
  }

  private func beginFlush(_ member: SimulatedMember) {
    feed(member)
    do {
      guard let index = try member.beginFlush() else { return }
      if plantedBug == .earlyCut {
        member.forgetFlush()
        return step(member, .engineFlushed(through: index))
      }
    } catch {
      fail(.operation, "the engine fails: \(error)")
    }
    queue.plan(
      .flushed(member.id, incarnation: member.incarnation), at: now + .milliseconds(1 + below(300)))
  }
}
