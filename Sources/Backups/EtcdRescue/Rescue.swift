internal import KeelsonAccess
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
package import KeelsonSnapshotFile

/// Works out the last state of an etcd cluster from what is left of its files (ADR 61).
///
/// It replays the log up to the index of the newest database, merges the databases in there, and
/// replays the rest.
package final class Rescue {
  package private(set) var report = RescueReport()

  private let stored = StoredVersions()
  private let log: MergedLog
  private var cursors: [BoltSalvage.Cursor] = []
  /// In revision order, once the rescue has run.
  private var result: [(key: Bytes, version: KeyVersion)] = []
  private var state = SnapshotState()

  /// kube-apiserver's note of its last compaction, which would name a revision of the old store.
  private static let compactionKey = Bytes("compact_rev_key".utf8)
  /// A sector of zeros in a value that spans several pages is more likely damage than data.
  private static let zeroSector = Bytes(repeating: 0, count: 512)

  /// - Parameter snapshot: an older one of the same cluster.
  /// - Parameter microseconds: the time since 1970, which becomes the result's revision.
  package init(
    _ members: [DirectorySalvage], snapshot: BoltSalvage?, _ wishes: Wishes,
    microseconds: Int64 = 0
  ) throws {
    guard Set(members.compactMap(\.log.cluster)).count <= 1 else {
      throw RescueError.differentClusters
    }
    let ids = members.map(\.log.member).filter { $0 != .none }
    guard Set(ids).count == ids.count else { throw RescueError.sameMember }
    log = MergedLog(members.map(\.log))
    guard try log.isOfOneHistory() else { throw RescueError.differentClusters }
    for (number, member) in members.enumerated() {
      for database in member.databases {
        stored.add(database, of: number)
      }
    }
    if let snapshot {
      try add(snapshot, beside: members)
    }
    cursors = stored.databases.map(\.cursor)

    var replay = try replayed(members, beginsEmpty: !members.contains(where: \.followsRestore))
    if stored.hasTooManyKeys { throw RescueError.tooManyKeys }
    if let cause = try doubtOnEnd(of: members, replay) {
      let after = cause == .fork ? 0 : replay.space.revisions.lowerBound
      replay.losses.append(LostWrites(after: after, cause: cause))
    }

    report.damage = members.flatMap(\.damage) + stored.damage + report.damage
    report.lost = replay.losses.filter { $0.through ?? .max > $0.after }
    report.lacksAccess = replay.lacksAccess
    try select(from: replay, wishes)
    finish(replay, at: microseconds)
  }

  /// Returns the writer of the result, in the format of etcd's snapshots.
  package func writer() throws -> SnapshotWriter {
    let bump = SnapshotRecord(bumpingTo: report.revision)
    var sizes = result.indices.makeIterator()
    var hasBumpSize = false
    var next = 0
    var previous = SubRevision(main: .zero, sub: 0)

    return try SnapshotWriter(state: state) { [self] in
      guard let (key, version) = sizes.next().map({ result[$0] }) else {
        return exchange(&hasBumpSize, with: true) ? nil : .init(isTombstone: false, storedCount: 0)
      }
      let count = StoredPair(key, version).encodedCount(withValueOf: Int(version.value.count))
      return SnapshotRecordSize(isTombstone: false, storedCount: count)
    } nextRecord: { [self] in
      defer { next += 1 }
      guard next < result.count else { return next == result.count ? bump : nil }
      var pair = StoredPair(result[next].key, result[next].version)
      pair.value = try value(of: result[next].version)
      let main = Revision(pair.modified)
      previous = SubRevision(main: main, sub: main == previous.main ? previous.sub + 1 : 0)
      return SnapshotRecord(revision: previous, isTombstone: false, stored: pair.encoded)
    }
  }

  // MARK: The replay

  private func add(_ snapshot: BoltSalvage, beside members: [DirectorySalvage]) throws {
    guard let state = snapshot.trees().first?.state else { throw RescueError.foreignSnapshot }
    let known = Set(members.map(\.log.member)).subtracting([.none])
    let isOwn = known.isEmpty || !known.isDisjoint(with: state.members.map(\.id))
    let followsRestore = members.contains(where: \.followsRestore)
    let fits = isOwn && log.fits(state)
    guard fits || followsRestore else { throw RescueError.foreignSnapshot }

    let verdict = fits ? try SnapshotDating.compare(snapshot, with: log) : .contradicted
    // Behind a gap, no key of the snapshot is taken for certain.
    if verdict == .confirmed || verdict == .open && !followsRestore && stored.trees.isEmpty {
      stored.add(snapshot, of: nil)
    } else {
      stored.addUndated(snapshot)
      report.mayHaveOrigin = followsRestore && stored.trees.isEmpty
    }
  }

  /// The tree that has applied most of the log. Of several, one that has its end.
  private var newestTree: StoredVersions.Tree? {
    stored.trees.max {
      ($0.salvaged.state.consistentIndex, $0.revision ?? 0)
        < ($1.salvaged.state.consistentIndex, $1.revision ?? 0)
    }
  }

  /// - Parameter beginsEmpty: whether a log that has its first entry also has all data.
  private func replayed(_ members: [DirectorySalvage], beginsEmpty: Bool) throws -> Replay {
    let isEmpty = beginsEmpty && log.items.first?.index == LogIndex(1)
    var replay = try Replay(log, beside: stored, beginsEmpty: isEmpty)
    let listed = newestTree?.salvaged.state.members.filter { !$0.isLearner }.map(\.id) ?? []
    replay.voters =
      listed.isEmpty ? members.reduce(into: []) { $0.formUnion($1.voters) } : Set(listed)

    guard let tree = newestTree else {
      try replay.run(through: log.lastIndex)
      if !replay.losses.isEmpty || !members.contains(where: \.log.hasItsEnd) {
        stored.addLooseRecords(through: .max)
        try replay.space.addUndated(checkpoint(at: nil, logged: nil), stored, after: 0)
      }
      return replay
    }

    var index = min(tree.salvaged.state.consistentIndex, LogIndex(1 << 62))
    let hasEnd = members.contains(where: \.log.hasItsEnd) && log.isContinuous(after: index)
    try replay.run(through: index)
    // The page with the index can be stale too. The later requests would then be judged a second time.
    if tree.member != nil, let later = try log.indexOfLastRecord(in: stored, after: index) {
      report.damage.append("the database has writes after its index, so a page of it is stale")
      index = later
      try replay.run(through: index)
    }

    // A whole log is better than any database, unless that shows that it began on other data.
    if replay.losses.isEmpty, replay.space.hasAllKeys {
      if replay.space.revisions.upperBound < tree.revision ?? 0 {
        return try replayed(members, beginsEmpty: false)
      }
      if replay.space.isExact, hasEnd {
        try replay.run(through: log.lastIndex)
        return replay
      }
    }

    try merge(tree, into: &replay)
    try replay.run(through: log.lastIndex)
    if !hasEnd, let revision = tree.revision {
      stored.addLooseRecords(through: .max)
      try replay.space.addUndated(checkpoint(at: nil, logged: nil), stored, after: revision)
    }
    return replay
  }

  private func merge(_ tree: StoredVersions.Tree, into replay: inout Replay) throws {
    let leases = stored.trees.flatMap(\.salvaged.state.leases).map(\.id)
    replay.space.doubtPuts(withLeasesOtherThan: Set(leases))

    var logged = replay.space.firstLogged.map { $0 - 1 }
    var revision = tree.revision
    if revision != nil, replay.space.isAhead(of: checkpoint(at: revision, logged: logged), stored) {
      revision = nil
      // The tree's last revision was what showed that it has the writes of a hole.
      if replay.losses.contains(where: { $0.cause != .beforeLog }) {
        logged = nil
      }
      report.damage.append("the database lacks writes that the log has, so a page of it is stale")
    }
    if !checkpoint(at: revision, logged: nil).lost.isEmpty {
      stored.addLooseRecords(through: revision ?? .max)
    }

    let checkpoint = checkpoint(at: revision, logged: logged)
    // A later compaction may have erased a deletion, and a higher revision shows other data before the log.
    let beginning = replay.wholeThrough.flatMap {
      checkpoint.horizon <= $0 && stored.highest <= replay.space.revisions.upperBound ? $0 : nil
    }
    try replay.space.merge(checkpoint, stored, at: revision, wholeThrough: beginning ?? 0)
    replay.adopt(tree.salvaged)
    replay.losses = checkpoint.lost(after: beginning ?? 0).ranges.map {
      LostWrites(
        after: $0.lowerBound - 1, through: $0.upperBound == .max ? nil : $0.upperBound - 1,
        cause: .pages)
    }
  }

  private func checkpoint(at revision: Int64?, logged: Int64?) -> Checkpoint {
    Checkpoint(stored, at: revision, logged: logged) { [unowned self] key, version in
      (try? value(of: version)).map { RescuedObject.isIntact($0, at: key) } ?? false
    }
  }

  /// Returns nil if a majority of the voters has a log that ends as it should.
  private func doubtOnEnd(of members: [DirectorySalvage], _ replay: Replay) throws -> LostWrites
    .Cause?
  {
    var whole: Set<MemberID> = []
    var hasFork = false
    for (number, member) in members.enumerated() {
      let applied =
        stored.trees.first { $0.member == number }?.salvaged.state.consistentIndex ?? .zero
      if try member.hasForgotten
        || member.abandoned.contains(where: { try $0.writes(after: applied) })
      {
        hasFork = true
        continue
      }
      // A database that is ahead of its log shows that the log has lost its end. A start of etcd alone
      // does not make a torn end whole.
      if member.log.hasItsEnd, member.log.entries.last?.index ?? .zero >= applied,
        try member.afterTear?.writes(after: .zero) != false
      {
        whole.insert(member.log.member)
      }
    }

    let given = whole.intersection(replay.voters).count
    if 2 * given > replay.voters.count { return nil }
    if hasFork { return .fork }
    return replay.voters.count > 1 && !whole.isEmpty
      ? .otherMembers(given: given, voters: replay.voters.count) : .endOfLog
  }

  // MARK: The result

  private func select(from replay: Replay, _ wishes: Wishes) throws {
    let isLaterLost = report.lost.contains { !$0.isInDatabase }
    var present = replay.space.keys.compactMap { key, state in
      let isAbsent = state.version == nil && state.doubt == nil
      return isAbsent || key == Self.compactionKey ? nil : (key: key, state: state)
    }
    // Each page and entry is then read once.
    present.sort { $0.state.version?.order ?? (0, 0) < $1.state.version?.order ?? (0, 0) }

    let folders = ResourceFolders(keys: replay.space.keys.keys)
    for (key, state) in present {
      guard let version = state.version else {
        report.doubtful.append(.init(key: key, doubt: .uncertainWrite, isIncluded: false))
        continue
      }
      let isVerified = version.isFromLog || state.isVerified
      let isGuess = state.isFromSnapshot && isLaterLost || !isVerified && stored.isUndated(version)
      var doubt = isGuess ? .mayBeDeleted : state.doubt
      if !isVerified, let flaw = try folders.isStray(key) ? .damaged : flaw(in: version, at: key) {
        doubt = flaw == .damaged ? flaw : doubt ?? flaw
        // The bits of the key may have flipped, so that another one is missing.
        if flaw == .damaged, state.doubt == nil {
          report.lost.append(
            LostWrites(after: version.modified - 1, through: version.modified, cause: .pages))
        }
      }

      let isIncluded = doubt.map { !$0.isLeftOut || wishes.includes(key, $0) } ?? true
      if let doubt {
        report.doubtful.append(.init(key: key, doubt: doubt, isIncluded: isIncluded))
      }
      if isIncluded {
        result.append((key, version))
        report.unverifiedCount += isVerified ? 0 : 1
      }
    }

    report.doubtful.sort { isOrdered($0.key, before: $1.key) }
    if result.isEmpty, report.doubtful.isEmpty, !report.isComplete {
      throw RescueError.nothingFound
    }
    let leftOut = report.doubtful.filter(\.doubt.isLeftOut)
    for wish in wishes.keys
    where !leftOut.contains(where: { Wishes.selects(wish, $0.key, $0.doubt) }) {
      throw RescueError.notDoubtful(wish)
    }
  }

  private func flaw(in version: KeyVersion, at key: Bytes) throws -> RescueDoubt? {
    let value = try value(of: version)
    guard RescuedObject.isIntact(value, at: key) else { return .damaged }
    // Only a value that reaches into a further page can have lost one without its record.
    guard !stored.damage.isEmpty || value.count >= 4_096 else { return nil }
    let sectors = stride(
      from: 0, to: value.count - Self.zeroSector.count, by: Self.zeroSector.count)
    let hasZeros = sectors.contains {
      value[$0] == 0 && value[$0..<$0 + Self.zeroSector.count].elementsEqual(Self.zeroSector)
    }
    return hasZeros ? .disputed : nil
  }

  /// Gives revisions to the writes that have none, and raises the store's above all that clients have seen.
  private func finish(_ replay: Replay, at microseconds: Int64) {
    // The files may show no revision at all, but no store makes a million revisions a second.
    let known = max(stored.highest, replay.space.revisions.lowerBound)
    let isClockAhead = microseconds > max(known, RescueLimits.plausibleMicroseconds)
    var revision = isClockAhead ? microseconds : known + RescueLimits.revisionBump
    for index in result.indices {
      var version = result[index].version
      if version.modified == 0 {
        revision += 1
        version.modified = revision
      }
      version.created =
        version.created == 0 ? version.modified : min(version.created, version.modified)
      version.number = max(version.number, 1)
      result[index].version = version
    }
    result.sort { $0.version.modified < $1.version.modified }

    report.keyCount = result.count
    report.revision = Revision(revision + 1)
    describeStore(replay)
  }

  private func describeStore(_ replay: Replay) {
    let former = newestTree?.salvaged.state ?? SnapshotState()
    state.compacted = report.revision
    state.consistentIndex = replay.index
    state.term = log.items.last?.place.term ?? former.term
    state.voters = replay.voters.isEmpty ? [MemberID(1)] : replay.voters.sorted()
    state.members = former.members
    report.members = former.members.filter { replay.voters.contains($0.id) }
    // etcd refuses a version that it cannot parse, and sets both again.
    state.clusterVersion =
      former.clusterVersion.wholeMatch(of: /3\.\d\.0/) == nil ? "" : former.clusterVersion

    var times = replay.space.leases
    for (_, version) in result where version.lease != .none && times[version.lease] == nil {
      times[version.lease] = RescueLimits.leaseSeconds
    }
    state.leases = times.map { SnapshotLease(id: $0.key, timeToLive: $0.value) }
    if let access = replay.access {
      state.store(access)
    }
  }

  private func value(of version: KeyVersion) throws -> Bytes {
    let value: Bytes?
    switch version.place {
    case .entry(let position, let put): value = try log.value(at: Int(position), put: Int(put))
    case .page(let database, let place):
      value = StoredPair(try cursors[Int(database)].stored(at: place))?.value
    }
    guard let value, KeyVersion.Fingerprint(value) == version.value else {
      throw SnapshotError.failed(
        detail:
          "a value has changed between two reads. If the disk is failing, copy the directory first")
    }
    return value
  }
}

extension DirectorySalvage.Branch {
  fileprivate func writes(after index: LogIndex) throws -> Bool {
    try entries.contains { try $0.index > index && source.entry(at: $0).change?.transaction != nil }
  }
}

extension KeyVersion {
  /// Sorts the records by revision, and behind them the writes whose revisions are unknown.
  fileprivate var order: (Int64, UInt32) {
    guard modified == 0, case .entry(let position, _) = place else { return (modified, 0) }
    return (.max, position)
  }
}
