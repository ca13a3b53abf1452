internal import KeelsonAccess
internal import KeelsonEnvironment
internal import KeelsonMVCC
internal import KeelsonPrimitives
internal import KeelsonRaft
internal import KeelsonReplicaCore
internal import KeelsonStorage
internal import Synchronization

extension ReplicaLoop {
  // MARK: Ticks and peer events

  /// Whether Raft needs clock ticks. Even a member that has lost all its peers needs them until it has become leader.
  private var needsTicks: Bool { replica.hasPeers || replica.role != .leader }

  /// Starts Raft's logical clock, if the replica needs ticks.
  mutating func beginTicks(_ now: MonotonicTime) {
    guard nextTick == nil, needsTicks, shared.peers != nil else { return }
    nextTick = now + shared.configuration.tickInterval
  }

  /// Advances Raft by one heartbeat interval. Missed ticks are skipped, so that a paused member does not mistake its
  /// own pause for a failed leader.
  mutating func tick(_ now: MonotonicTime) {
    countLateHeartbeats(now)
    let keepsTicking = needsTicks || !parked.isEmpty || removalDeadline != nil
    nextTick = keepsTicking ? now + shared.configuration.tickInterval : nil
    replica.isDiskStalled = shared.watchdog.stalledStorage != nil
    replica.step(.tick(now), into: &effects)
    reportAvailability()
    reportLeader(now)
    noteFollowers()
    admitParked(at: now)
    continueJoining(now)
    completeTransfers(now)
    if let removalDeadline, removalDeadline <= now {
      self.removalDeadline = nil
      shared.configuration.onRemoved()
    }
  }

  /// Publishes the followers' replication progress to other threads.
  private func noteFollowers() {
    guard replica.role == .leader else { return }
    let followers = replica.followers.map {
      FollowerProgress(member: $0.member, matchIndex: $0.matchIndex, isActive: $0.isActive)
    }
    shared.followers.withLock { $0 = followers }
  }

  /// What keeps this member from serving at present, if anything.
  private var trouble: Availability.Cause? {
    if isRemoved { return .removed }
    if replica.leader == .none { return .leaderless }
    return replica.isLagging ? .lagging : nil
  }

  /// Tells the watchdog that the replica runs, and whether it can serve.
  private mutating func reportAvailability() {
    let hasHung = shared.watchdog.step(.report(trouble, expectsNext: nextTick != nil), shared)
    if hasHung {
      // The watchdog has told the other threads that there is no leader.
      shared.publishPosition(of: replica)
      shared.configuration.log(MemberNotice(.information, "the replica runs again"))
    }
    guard shared.watchdog.isUnavailable else { return }
    // These requests have had no effect, so their clients can repeat them at another member.
    for submission in exchange(&parked, with: []) {
      if case .propose = submission.kind { shared.counters.refused.add(1, ordering: .relaxed) }
      submission.refuse(.noLeader)
    }
  }

  /// Completes the leadership transfers that have succeeded or timed out. With a nil `now` the member is stopping, and
  /// all complete.
  func completeTransfers(_ now: MonotonicTime?) {
    let leader = replica.leader
    let isDone = { (transfer: MembershipChanges.Transfer) in
      transfer.successor == leader || now.map { transfer.deadline <= $0 } ?? true
    }
    let done = shared.transfers.withLock { transfers in
      let done = transfers.filter(isDone)
      transfers.removeAll(where: isDone)
      return done
    }
    for transfer in done {
      transfer.completion(
        transfer.successor == leader ? .success(()) : .failure(now == nil ? .stopped : .timeout))
    }
  }

  mutating func processPeerEvents(_ now: MonotonicTime) {
    if !contents.messages.isEmpty {
      replica.step(.messages(contents.messages, now), into: &effects)
      beginTicks(now)
      // Take clients back before they can see that there is a leader.
      if shared.watchdog.isUnavailable { reportAvailability() }
    }
    for peerEvents in contents.peerEvents {
      switch peerEvents {
      case .unreachable(let member): replica.step(.unreachable(member), into: &effects)
      case .down(let member):
        replica.step(reachesMajority ? .down(member, now) : .cutOff, into: &effects)
      case .logRead(let outcome): replica.step(.logRead(outcome), into: &effects)
      case .again(let submission): park(submission)
      case .forwardRefused(let refusals):
        replica.step(.forwardRefused(refusals), into: &effects)
      case .snapshotSent(let member, let last):
        replica.step(.snapshotSent(to: member, last: last), into: &effects)
      case .snapshotArrived(let incomingSnapshot): snapshotArrived(incomingSnapshot, now)
      case .transferLeadership(let member):
        replica.step(.transferLeadership(to: member), into: &effects)
      case .memberLists(let lists): follow(lists)
      case .removed(let member):
        replica.step(.removalKnown(by: member), into: &effects)
        noteRemoval(now)
      }
    }
    if contents.messages.isEmpty, contents.peerEvents.isEmpty { return }
    // Publish the progress now, so that a learner can be promoted as soon as it has caught up.
    if hasLearners { noteFollowers() }
    // The leader's next append carries the commit index too, so defer the effects to send one message to each follower.
    if contents.peerEvents.isEmpty, replica.role == .leader, replica.canServe, parked.isEmpty,
      !contents.submissions.isEmpty
    {
      return
    }
    executeEffects()
    // Retry the requests that waited for a leader, if these messages have revealed one.
    if replica.canServe, !parked.isEmpty, !contents.messages.isEmpty { admitParked(at: now) }
  }

  private mutating func snapshotArrived(
    _ incomingSnapshot: IncomingRaftSnapshot, _ now: MonotonicTime
  ) {
    do throws(StorageError) {
      if try incomingSnapshot.offer(to: replica, at: now, into: &effects) {
        self.incomingSnapshot = incomingSnapshot
      }
    } catch {
      shared.configuration.log(
        MemberNotice(
          .warning, "a snapshot that the leader sent was dropped, and will be sent again",
          [.init("error", "\(MemberError(error))")]))
    }
  }

  // MARK: Members

  mutating func clusterChanged(_ cluster: ClusterState) {
    let isCorrupt = cluster.hasAlarm(.corrupt, of: shared.id)
    let before = shared.cluster.withLock { state in
      // A thread that sees the alarm must also see the quarantine.
      if isCorrupt { shared.quarantine() }
      defer { state = cluster }
      return state
    }
    let present = Set(cluster.members.map(\.id))
    let gone = before.members.map(\.id).filter { !present.contains($0) }
    let timeline = shared.history.timeline
    shared.peerDirectory.withLock { $0.update(cluster, timeline: timeline) }
    hasLearners = cluster.members.contains(where: \.isLearner)
    shared.noteAttributes()
    // A member that receives its first data only learns the cluster's level.
    if cluster.level > before.level, shared.hasData.load(ordering: .relaxed) {
      shared.configuration.log(
        MemberNotice(
          .information, "the upgrade is final, and a later feature level is in force",
          [.init("feature-level", "\(cluster.level)")]))
    }
    note(cluster)
    reportLostData(cluster, before)
    shared.reportQuotaAlarm(wasRaised: before.hasAlarm(.noSpace))
    if isCorrupt {
      shared.publishPosition(of: replica)
      for observer in shared.quarantineObservers.withLock({ $0 }) { observer() }
    }
    beginTicks(clock.now())
    if !present.contains(shared.id), gone.contains(shared.id) {
      // The replica emits `retired` when the member may exit.
      isRemoved = true
      removalDeadline = nil
      shared.serves.store(false, ordering: .releasing)
      reportAvailability()
    }
    invariant(
      shared.peers != nil || present.isSubset(of: [shared.id]),
      "members without a way to reach them")
    shared.publishRoutes()
  }

  /// Saves a copy of the membership outside the engine. Without it, a corrupt engine cannot be repaired automatically.
  private func note(_ cluster: ClusterState) {
    shared.engineWork.saveMemberList { [directory, log = shared.configuration.log] in
      do throws(StorageError) { try directory.saveCluster(cluster) } catch {
        log(
          MemberNotice(
            .warning, "the backup copy of the member list could not be saved",
            [.init("error", "\(MemberError(error))")]))
      }
    }
  }

  /// Handles a peer's report that this member was removed. Unless the member finds the removal in its own log, it keeps
  /// running for three election timeouts, because peers that have not seen the removal may need its vote.
  private mutating func noteRemoval(_ now: MonotonicTime) {
    if isRemoved { return }
    isRemoved = true
    removalDeadline = now + .milliseconds(3 * shared.configuration.electionTimeoutMilliseconds)
    shared.serves.store(false, ordering: .releasing)
    reportAvailability()
  }

  /// Shuts down a removed member. It cannot restart, because its own data records the removal.
  mutating func retire(isHeard: Bool) {
    hasRetired = true
    if !isHeard {
      shared.configuration.log(
        MemberNotice(
          .warning,
          "this member was removed, and stops. Too few of the others have confirmed that they know of its removal. If they"
            + " have no leader now, start one of them once with --force-new-cluster"))
    }
    shared.configuration.onRemoved()
  }

  // MARK: Data loss

  /// Logs that a member was demoted because it has lost data. Only the leader and the affected member log this.
  private func reportLostData(_ cluster: ClusterState, _ before: ClusterState) {
    for member in cluster.members where replica.role == .leader || member.id == shared.id {
      guard let instance = member.recoveringInstance,
        instance != before.member(member.id)?.recoveringInstance
      else { continue }
      let who = member.id == shared.id ? "this member" : "another member"
      let vote = member.isAutoPromoted ? ", and its vote back when it has caught up" : ""
      shared.configuration.log(
        MemberNotice(
          .warning,
          "\(who) has lost data: it gets a snapshot from the leader\(vote)",
          [.init("member", "\(member.id)"), .init("name", member.name)]))
    }
  }

  /// Logs that a peer was started with an outdated copy of its data directory.
  func noteOldData(of member: MemberID) {
    shared.configuration.log(
      MemberNotice(
        .warning,
        "another member runs with an older copy of its data, and was told to stop. Start it again: it then gets a"
          + " snapshot from the others",
        [.init("member", "\(member)")]))
  }

  /// Stops a member that has lost votes or acknowledged entries. If the peers can send a snapshot, its next start
  /// reinitializes it.
  func reinitialize(_ reason: String) {
    let cluster: ClusterState
    do throws(JoinAdvice) {
      let list = shared.cluster.withLock { $0 }
      cluster = try JoinStateMachine().replaceOlderCopy(of: shared.id, listing: list)
    } catch { return shared.fail("\(reason); \(error)") }
    do throws(StorageError) { try directory.noteReinitialization(cluster) } catch {
      return shared.fail("\(reason); recording that failed: \(MemberError(error))")
    }
    shared.fail(
      "\(reason); start the member again: it then begins anew without a vote, and gets a snapshot from the others"
    )
  }

  /// Handles a conflict between the committed entries of two members. A follower stops serving until its history has
  /// been compared with the others'.
  mutating func contradicted(by member: MemberID, at index: LogIndex) {
    if contradictions.updateValue(index, forKey: member) != nil { return }
    shared.configuration.log(
      MemberNotice(
        .error,
        "another member has other entries where this one's are committed: more disks were lost or set back than the"
          + " cluster tolerates; compare the members' data, and replace those that are wrong",
        [.init("member", "\(member)"), .init("index", "\(index)")]))
    if replica.role == .leader { return }
    shared.quarantine()
    shared.publishPosition(of: replica)
    for observer in shared.quarantineObservers.withLock({ $0 }) { observer() }
  }

  // MARK: Snapshots

  func sendSnapshot(to member: MemberID) {
    let queue = shared.queue
    guard let messenger = shared.peers else { return }
    let isTaken = shared.runLongRead { [shared] in
      do {
        let reader = RaftSnapshotSource(try RaftSnapshotReader(try shared.store.snapshotView()))
        messenger.sendSnapshot(
          to: member, metadata: reader.metadata, next: { try reader.next() },
          completion: { queue.add(.snapshotSent(to: member, last: $0)) })
      } catch {
        shared.configuration.log(
          MemberNotice(
            .error, "the snapshot for another member cannot be read",
            [.init("member", "\(member)"), .init("error", "\(error)")]))
        queue.add(.snapshotSent(to: member, last: nil))
      }
    }
    if !isTaken { queue.add(.snapshotSent(to: member, last: nil)) }
  }

  /// Installs the received snapshot. The log has already been reset to start after it.
  mutating func installSnapshot(_ metadata: SnapshotMetadata) {
    guard let incomingSnapshot = incomingSnapshot.take(), incomingSnapshot.metadata == metadata
    else {
      return shared.fail(
        "the snapshot as of \(metadata.last.index) is gone; start the member again")
    }
    shared.isInstallingSnapshot.store(true, ordering: .relaxed)
    defer { shared.isInstallingSnapshot.store(false, ordering: .relaxed) }
    let last = shared.store.engine
    let lastName: String
    do {
      let users = replica.access.revision
      (replica, lastName) = try incomingSnapshot.install(replacing: replica)
      replica.step(.start(clock.now()), into: &effects)
      shared.notifyAccessObserver(.changed(replica.access.revision == users ? .none : .all))
    } catch ReplicaError.notAMember {
      // This member was removed while the snapshot was in transit.
      return noteRemoval(clock.now())
    } catch ReplicaError.tooOld(let level, let cluster) {
      return shared.fail(ReplicaError.describe(tooOld: level, cluster: cluster))
    } catch {
      return shared.fail(
        "the snapshot that arrived cannot be used: \(error); start the member again")
    }
    shared.engineWork.retire(last, directory.engines, lastName)
    directory.removeDamaged()
    clusterChanged(replica.cluster)
    publish(through: shared.store.completeRevision)
    shared.configuration.log(
      MemberNotice(
        .information, "the snapshot that the leader sent is in place",
        [
          .init("index", "\(metadata.last.index)"),
          .init("revision", "\(shared.store.currentRevision)"),
        ]))
    executeEffects()
  }
}

/// An outgoing snapshot.
///
/// `@unchecked Sendable`: only the transport's snapshot thread reads the chunks, one at a time.
private final class RaftSnapshotSource: @unchecked Sendable {
  private let reader: RaftSnapshotReader

  init(_ reader: RaftSnapshotReader) { self.reader = reader }

  var metadata: SnapshotMetadata { reader.metadata }

  func next() throws -> RaftSnapshotChunk? { try reader.next() }
}
