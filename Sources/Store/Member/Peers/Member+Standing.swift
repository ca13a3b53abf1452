package import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import Synchronization

extension Member {
  /// Stops counting as a member that others can rely on, although it serves until `stop`.
  package func announceStop() { shared.isAboutToStop.store(true, ordering: .relaxed) }

  /// Asks members, which may include this one, to prove their progress. Takes up to two seconds.
  package func standings(of members: [MemberID]) async -> [MemberID: MemberStanding] {
    await shared.standings(of: members)
  }

  /// Returns why the cluster would not go on without this member, or nil if it would.
  package func obstacleToStop() async -> String? {
    let voters = members.filter { !$0.isLearner }
    guard voters.contains(where: { $0.id == id }) else { return nil }

    let others = voters.filter { $0.id != id }
    let standings = await standings(of: others.map(\.id))
    return MemberStanding.obstacleToStop(
      others: others.map { ($0.name.isEmpty ? "\($0.id)" : $0.name, standings[$0.id] ?? .silent) })
  }
}

extension SharedMemberState {
  /// Short enough to leave time for a membership change within a client's usual five seconds.
  private static let standingTimeout = Duration.seconds(2)
  /// Shorter still, so that the caller learns what is missing.
  private static let proofTimeout = Duration.milliseconds(1_750)
  private static let proofPolling = Backoff(from: .milliseconds(1), to: .milliseconds(50))

  /// Asks members, which may include this one, for the entries that this one knows to be committed.
  func standings(of members: [MemberID]) async -> [MemberID: MemberStanding] {
    let index = LogIndex(commitIndex.load(ordering: .relaxed))
    return await withTaskGroup(of: (MemberID, MemberStanding).self) { group in
      for member in members {
        group.addTask { (member, await self.standing(of: member, at: index)) }
      }

      var standings: [MemberID: MemberStanding] = [:]
      for await (member, standing) in group {
        standings[member] = standing
      }
      return standings
    }
  }

  private func standing(of member: MemberID, at index: LogIndex) async -> MemberStanding {
    if member == id { return await proveProgress(through: index) }
    guard let peers else { return .silent }

    let request = PeerCallCodec.encode([Int64(bitPattern: index.rawValue)])
    return await withCheckedContinuation { continuation in
      peers.call(member, .standing, request, timeout: Self.standingTimeout) {
        continuation.resume(returning: MemberStanding($0))
      }
    }
  }

  /// Waits briefly until this member has the index, and its disks have completed a write.
  ///
  /// It polls, because each thread that could signal the progress may be the one that hangs.
  func proveProgress(through index: LogIndex) async -> MemberStanding {
    let deadline = ContinuousClock.now + Self.proofTimeout
    let probes = [logProbe, dataProbe]
    let writesBefore = probes.map(\.completedWrites)
    for probe in probes { probe.request() }

    var polling = Self.proofPolling
    while true {
      let hasWritten = zip(probes, writesBefore).allSatisfy { $0.completedWrites > $1 }
      let evidence = evidence(for: index, hasWritten: hasWritten)
      let isWaiting = evidence.isIncomplete && ContinuousClock.now < deadline && !Task.isCancelled
      guard isWaiting else { return evidence.standing }
      try? await Task.sleep(for: polling.next())
    }
  }

  private func evidence(for index: LogIndex, hasWritten: Bool) -> ProgressEvidence {
    ProgressEvidence(
      isStopping: isStopping.load(ordering: .relaxed) || isAboutToStop.load(ordering: .relaxed),
      isStalled: watchdog.stalledStorage != nil || watchdog.isHung,
      hasWritten: hasWritten,
      hasStored: durableIndex.load(ordering: .relaxed) >= index.rawValue,
      hasApplied: appliedIndex.load(ordering: .relaxed) >= index.rawValue,
      isReady: serves.load(ordering: .acquiring) && hasJoined.load(ordering: .acquiring)
        && !watchdog.isUnavailable,
      hasFullDisk: logProbe.isFull || dataProbe.isFull)
  }
}
