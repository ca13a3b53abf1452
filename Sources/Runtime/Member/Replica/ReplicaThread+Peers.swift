internal import Access
internal import Environment
internal import MVCC
internal import Primitives
internal import Raft
internal import ReplicaCore
internal import Storage
internal import Synchronization

/// What the replica thread does about other members.
extension ReplicaThread {
  // MARK: What comes

  /// Whether time matters to the replica. One that is left alone leads only after an election timeout.
  private var needsTicks: Bool { replica.hasPeers || replica.role != .leader }

  /// Has ticks come from now on, if the replica needs them.
  func beginTicks(_ now: MonotonicTime) {
    guard nextTick == nil, needsTicks, shared.peers != nil else { return }
    nextTick = now + shared.configuration.tickInterval
  }

  /// A heartbeat's time has passed. A thread that was held up for longer does not make up for it: a member that was
  /// paused must not take its own pause for the leader's.
  func tick(_ now: MonotonicTime) {
    let goesOn = needsTicks || !parked.isEmpty || removalDeadline != nil
    nextTick = goesOn ? now + shared.configuration.tickInterval : nil
    replica.step(.tick(now), into: &effects)
    watchLeader()
    reportLeader(now)
    noteFollowers()
    admitParked(at: now)
    goOnJoining(now)
    completeTransfers(now)
    if let removalDeadline, removalDeadline <= now {
      self.removalDeadline = nil
      shared.configuration.onRemoved()
    }
  }

  /// Shows how far the others are.
  private func noteFollowers() {
    guard replica.role == .leader else { return }
    let followers = replica.followers.map {
      FollowerProgress(member: $0.member, matchIndex: $0.matchIndex, isActive: $0.isActive)
    }
    shared.followers.withLock { $0 = followers }
  }

  /// Tells whoever cares when there has been no leader for three election timeouts, as etcd does.
  private func watchLeader() {
    let patience = 3 * shared.configuration.raftSettings.electionTicks
    if replica.leader == .none {
      leaderlessTicks += 1
      if leaderlessTicks == patience { shared.leaderObserver.withLock { $0 }?(false) }
    } else {
      if leaderlessTicks >= patience { shared.leaderObserver.withLock { $0 }?(true) }
      leaderlessTicks = 0
    }
  }

  /// Answers those who wait for another leader, if it leads or their time is over; without a time all of them, because the
  /// member stops.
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

  func takeNews(_ now: MonotonicTime) {
    if !contents.messages.isEmpty {
      replica.step(.messages(contents.messages, now), into: &effects)
      beginTicks(now)
    }
    for news in contents.news {
      switch news {
      case .unreachable(let member): replica.step(.unreachable(member), into: &effects)
      case .again(let submission): park(submission)
      case .forwardRefused(let refusals):
        replica.step(.forwardRefused(refusals), into: &effects)
      case .snapshotSent(let member, let last):
        replica.step(.snapshotSent(to: member, last: last), into: &effects)
      case .snapshotArrived(let incomingSnapshot): snapshotArrived(incomingSnapshot, now)
      case .transferLeadership(let member):
        replica.step(.transferLeadership(to: member), into: &effects)
      case .removed(let member):
        replica.step(.removalKnown(by: member), into: &effects)
        noteRemoval(now)
      }
    }
    if contents.messages.isEmpty, contents.news.isEmpty { return }
    // A learner may be promoted as soon as it has caught up.
    if hasLearners { noteFollowers() }
    // What a leader is about to propose tells the others, in one message each, what is committed by now too.
    if contents.news.isEmpty, replica.role == .leader, replica.canServe, parked.isEmpty,
      !contents.submissions.isEmpty
    {
      return
    }
    carryOut()
    // A leader may have become known.
    if replica.canServe, !parked.isEmpty, contents.news.isEmpty { admitParked(at: now) }
  }

  private func snapshotArrived(_ incomingSnapshot: IncomingRaftSnapshot, _ now: MonotonicTime) {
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

  func clusterChanged(_ cluster: ClusterState) {
    let before = shared.cluster.withLock { state in
      defer { state = cluster }
      return state
    }
    let present = Set(cluster.members.map(\.id))
    let gone = before.members.map(\.id).filter { !present.contains($0) }
    let timeline = shared.history.timeline
    shared.peerDirectory.withLock { $0.update(cluster, timeline: timeline) }
    hasLearners = cluster.members.contains(where: \.isLearner)
    shared.noteAttributes()
    if cluster.level > before.level {
      shared.configuration.log(
        MemberNotice(
          .information, "all members understand a later feature level, which is in force now",
          [.init("level", "\(cluster.level)")]))
    }
    note(cluster)
    reportLostData(cluster, before)
    shared.reportQuotaAlarm(wasRaised: before.hasAlarm(.noSpace))
    if cluster.hasAlarm(.corrupt, of: shared.id) {
      shared.isQuarantined.store(true, ordering: .releasing)
      shared.publishPosition(of: replica)
      shared.doubtObserver.withLock { $0 }?()
    }
    beginTicks(clock.now())
    if !present.contains(shared.id), gone.contains(shared.id) {
      // The replica says when it may go.
      isRemoved = true
      removalDeadline = nil
      shared.serves.store(false, ordering: .releasing)
    }
    invariant(
      shared.peers != nil || present.isSubset(of: [shared.id]),
      "members without a way to reach them")
    shared.publishRoutes()
  }

  /// A copy for when the engine cannot be read any more; without it a damaged engine needs a person.
  private func note(_ cluster: ClusterState) {
    do throws(StorageError) { try directory.noteCluster(cluster) } catch {
      shared.configuration.log(
        MemberNotice(
          .warning, "who belongs to the cluster could not be noted beside the engine",
          [.init("error", "\(MemberError(error))")]))
    }
  }

  /// Others say that this member does not belong to the cluster any more. If it finds that in its own log, it goes by
  /// that. If not, it goes on for as long: those who have not heard of it yet may need its vote.
  private func noteRemoval(_ now: MonotonicTime) {
    if isRemoved { return }
    isRemoved = true
    removalDeadline = now + .milliseconds(3 * shared.configuration.electionTimeoutMilliseconds)
    shared.serves.store(false, ordering: .releasing)
  }

  /// The member was removed, and has nothing left to do. It cannot come back: its own data say that it was removed.
  func retire(isHeard: Bool) {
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

  // MARK: Lost memory

  /// Says whose vote was taken away because it has lost what it had promised: the leader does, and that member itself.
  private func reportLostData(_ cluster: ClusterState, _ before: ClusterState) {
    for member in cluster.members where replica.role == .leader || member.id == shared.id {
      guard let instance = member.recoveringInstance,
        instance != before.member(member.id)?.recoveringInstance
      else { continue }
      let who = member.id == shared.id ? "this member" : "another member"
      let vote = member.gainsVote ? ", and its vote back when it has caught up" : ""
      shared.configuration.log(
        MemberNotice(
          .warning,
          "\(who) has lost data: it gets a snapshot from the leader\(vote). You need not do anything",
          [.init("member", "\(member.id)"), .init("name", member.name)]))
    }
  }

  /// Another member was started with a data directory that it had before its present one.
  func noteOldData(of member: MemberID) {
    shared.configuration.log(
      MemberNotice(
        .warning,
        "another member runs with an older copy of its data, and was told to stop. Start it again: it then gets a"
          + " snapshot from the others",
        [.init("member", "\(member)")]))
  }

  /// The member has promised what it does not know any more: its next start begins anew, if the others can give it the
  /// snapshot.
  func reinitialize(_ reason: String) {
    let cluster = shared.cluster.withLock { $0 }
    if case .refuse(let advice) = DamageRepair.repair(for: shared.id, in: cluster) {
      return shared.fail("\(reason); \(advice)")
    }
    do throws(StorageError) { try directory.noteReinitialization(cluster) } catch {
      return shared.fail("\(reason); that could not be noted: \(MemberError(error))")
    }
    shared.fail(
      "\(reason); start the member again: it then begins anew without a vote, and gets a snapshot from the others"
    )
  }

  /// Two members know different entries to be committed. One that does not lead shows nothing more until its history
  /// has been compared with the others'.
  func contradicted(by member: MemberID, at index: LogIndex) {
    if contradictions.updateValue(index, forKey: member) != nil { return }
    shared.configuration.log(
      MemberNotice(
        .error,
        "another member has other entries where this one's are committed: more disks were lost or set back than the"
          + " cluster bears; compare the members' data, and replace those that are wrong",
        [.init("member", "\(member)"), .init("index", "\(index)")]))
    if replica.role == .leader { return }
    shared.isQuarantined.store(true, ordering: .releasing)
    shared.publishPosition(of: replica)
    shared.doubtObserver.withLock { $0 }?()
  }

  // MARK: States

  /// Sends a member what the store holds.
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

  /// Goes on with the snapshot that arrived: the log begins behind it already.
  func installSnapshot(_ metadata: SnapshotMetadata) {
    guard let incomingSnapshot = incomingSnapshot.take(), incomingSnapshot.metadata == metadata
    else {
      return shared.fail(
        "the snapshot as of \(metadata.last.index) is gone; start the member again")
    }
    shared.isTakingState.store(true, ordering: .relaxed)
    defer { shared.isTakingState.store(false, ordering: .relaxed) }
    let last = shared.store.engine
    let lastName: String
    do {
      let users = replica.access.revision
      (replica, lastName) = try incomingSnapshot.takePlace(of: replica)
      setHook()
      replica.step(.start(clock.now()), into: &effects)
      shared.tellOfAccess(.changed(replica.access.revision == users ? .none : .all))
    } catch ReplicaError.notAMember {
      // It was removed while the snapshot was on its way.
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
    carryOut()
  }
}

/// A snapshot on its way out.
///
/// `@unchecked`: the link asks for one chunk after the other.
private final class RaftSnapshotSource: @unchecked Sendable {
  private let reader: RaftSnapshotReader

  init(_ reader: RaftSnapshotReader) { self.reader = reader }

  var metadata: SnapshotMetadata { reader.metadata }

  func next() throws -> RaftSnapshotChunk? { try reader.next() }
}
