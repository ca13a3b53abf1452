internal import Glibc
internal import KeelsonEngine
internal import KeelsonEnvironment
internal import KeelsonLinuxEnvironment
internal import KeelsonMVCC
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import KeelsonStorage
internal import KeelsonWriteAheadLog
internal import Synchronization

/// Opens the components of a member in dependency order.
struct MemberOpener {
  let clock: any Clock = LinuxClock()
  let identity: DataDirectory.Identity
  let lock: any DirectoryLock
  let replica: Replica
  let budgets: StorageBudgets
  let shared: SharedMemberState
  let directory: DataDirectory
  let logSyncs: SyncDurations

  /// How long background work sleeps when the store's lock is contended, in microseconds: about as long as a range read
  /// holds that lock at a time.
  private static let slicePause: UInt32 = 50

  init(_ configuration: MemberConfiguration) throws(MemberError) {
    logSyncs = SyncDurations(
      slowNanoseconds: configuration.slowSyncNanoseconds, configuration.log)
    let directory = DataDirectory(
      configuration.dataDirectory, separateLog: configuration.logDirectory,
      segmentBytes: configuration.logSegmentBytes, syncsLog: configuration.syncsLog,
      isTemporary: configuration.isTemporary)
    self.directory = directory
    if let source = configuration.initialData?() {
      var options = RestoreOptions()
      options.bumpRevision = 0
      _ = try DataDirectory.create(directory, from: source, options: options)
    }

    let known: DataDirectory.Identity?
    do throws(StorageError) {
      lock = try directory.lock()
      known = try directory.identity()
      if known != nil { try directory.checkLogIdentity() }
      if !configuration.forcesNewCluster { try directory.setForceSpent(false) }
    } catch {
      throw MemberError(error)
    }
    var joining = JoinStateMachine(configuration.joinSettings)
    if joining.settings.isForceSpent {
      configuration.log(MemberNotice(.warning, JoinAdvice.spentForce.description))
    }
    if let known {
      try directory.checkRestoredVoters(configuration)
      identity = try directory.foundCluster(configuration, joining) ?? known
    } else {
      identity = try directory.create(configuration, joining)
    }

    let stored: OpenedStorage
    let trimming = HeapTrimming(clock)
    do throws(StorageError) {
      stored = try Self.opening(
        directory, configuration, durations: logSyncs, clock: clock, member: identity.member,
        joining: joining, trimming: trimming
      ).open()
    } catch {
      throw MemberError(error)
    }
    HeapPreallocation.endLoading()

    // Ignore errors, because a full disk must not prevent the member from starting.
    try? directory.labelLog()
    if !configuration.isTemporary { try Self.fence(directory, log: configuration.log) }
    let (store, log) = (stored.store, stored.log)
    var settings = ReplicaConfiguration(
      member: identity.member, quotaBytes: configuration.quotaBytes,
      snapshotCount: configuration.snapshotCount,
      snapshotLogBytes: configuration.snapshotLogBytes,
      catchUpEntries: configuration.catchUpEntries, catchUpBytes: configuration.catchUpBytes,
      raft: configuration.raftSettings, seed: LinuxEntropy().next())
    settings.forwardTimeout = configuration.requestTimeout
    settings.instance = stored.instance
    settings.level = configuration.newestLevel
    settings.keepsJournal = configuration.keepsJournal
    settings.learnersMax = configuration.maxLearners
    settings.quotaCountsHistory = configuration.autoCompaction.quotaCountsHistory
    settings.retentionSeconds = configuration.autoCompaction.retentionSeconds
    settings.quotaReserve = configuration.quotaReserve
    budgets = StorageBudgets(store, decode: configuration.decodeQuota)
    settings.budgets = budgets
    // This limit for followers exceeds the one for client writes, so that the leader applies backpressure first.
    settings.unwrittenBytes = 3 * configuration.engineBacklogBytes
    let found: Replica
    let contacts: [ClusterMember]
    do throws(ReplicaError) {
      found = try Replica(configuration: settings, log: log, store: store, engine: store.engine)
      contacts = found.cluster.members.isEmpty ? try ClusterTable.contacts(store.engine) : []
    } catch { throw Self.explain(error, directory) }

    let content = directory.content(of: found)
    let opening: JoinStateMachine.Opening
    do throws(JoinAdvice) {
      opening = try joining.open(
        .init(cluster: identity.cluster, member: identity.member), in: .init(of: found),
        holding: content, contacts: contacts, peers: configuration.runningPeers)
    } catch {
      // Otherwise a supervisor's restarts would force as soon as the others are down for a moment.
      if error == .majorityRuns { try Self.spendForce(in: directory) }
      throw .file(reason: error.description)
    }

    if opening == .forceNewCluster {
      let survivor: Survivor
      do throws(LogError) { survivor = try Survivor(found, log, store) } catch {
        throw MemberError(StorageError(error, directory: directory.path))
      }
      if let reason = configuration.objectionToForcing(survivor, store) {
        throw .file(reason: reason)
      }
    }

    do throws(ReplicaError) {
      switch opening {
      case .run: replica = found
      case .forceNewCluster:
        try Replica.forceNewCluster(settings, log, store, now: clock.now())
        // This follows the log, which may still have had an update of the old address. With DNS
        // discovery, the records name the member, and not its flags.
        if joining.settings.advertisesPeerURLs, configuration.listsAllMembers {
          try ClusterTable.move(identity.member, to: configuration.peerURLs, in: store.engine)
        }
        replica = try Replica(configuration: settings, log: log, store: store, engine: store.engine)
      }
    } catch {
      throw Self.explain(error, directory)
    }
    if opening == .forceNewCluster {
      try Self.spendForce(in: directory)
      configuration.log(MemberNotice(forcing: found.cluster, by: identity.member))
    }
    if configuration.connect == nil, replica.hasPeers || !contacts.isEmpty {
      throw .damaged(
        reason:
          "the member in \(configuration.dataDirectory) belongs to a cluster of several, and is started "
          + "without a way to reach them")
    }
    directory.note(startOf: replica)
    let watches = WatchHub(
      source: store, progressInterval: .seconds(configuration.watchProgressSeconds))
    shared = SharedMemberState(
      configuration: configuration, id: identity.member, instance: stored.instance, store: store,
      watches: watches,
      cluster: replica.cluster, contacts: contacts, access: replica.access,
      history: replica.history, trimming: trimming, joining: joining)
    let isRestored = content == .restoredData && replica.isInitialMember
    shared.peerDirectory.withLock { $0.isRestored = isRestored }
  }

  private static func fence(_ directory: DataDirectory, log: (MemberNotice) -> Void)
    throws(MemberError)
  {
    do throws(StorageError) {
      guard try directory.fence() else { return }
      let text = "an etcd has run in this data directory. Its files were moved aside, unread"
      let folder = directory.path + "/" + DataDirectoryState.etcdFolder
      log(MemberNotice(.warning, text, [.init("folder", folder)]))
    } catch {
      // A full disk must not prevent the member from starting. The next start tries again.
      guard case .file(let reason) = error else { throw MemberError(error) }
      let text = "the file that keeps etcd from starting in this data directory cannot be written"
      log(MemberNotice(.warning, text, [.init("error", reason)]))
    }
  }

  private static func spendForce(in directory: DataDirectory) throws(MemberError) {
    do throws(StorageError) { try directory.setForceSpent(true) } catch { throw MemberError(error) }
  }

  /// Converts an error from creating the replica to one for the operator.
  private static func explain(_ error: ReplicaError, _ directory: DataDirectory) -> MemberError {
    switch error {
    case .notAMember: .removed
    case .tooOld(let level, let cluster): .tooOld(level, cluster: cluster)
    default:
      .damaged(
        reason: "the engine in \(directory.memberPath) does not describe this member: \(error)")
    }
  }

  /// Creates the peer transport, if one is configured.
  func connect() throws(MemberError) {
    guard let connect = shared.configuration.connect else { return }
    let peerHandler = MemberPeerHandler(shared: shared, directory: directory, clock: clock)
    do {
      let messenger = try connect(
        PeerSetup(
          cluster: identity.cluster, member: identity.member,
          instance: replica.configuration.instance, peerHandler: peerHandler))
      shared.messenger.withLock { $0 = messenger }
      shared.publishRoutes()
    } catch {
      throw .file(reason: "\(error)")
    }
  }

  private static func opening(
    _ directory: DataDirectory, _ configuration: MemberConfiguration, durations: SyncDurations,
    clock: any Clock, member: MemberID, joining: JoinStateMachine, trimming: HeapTrimming
  ) -> StorageOpener {
    var opening = StorageOpener(directory, member: member)
    opening.joining = configuration.connect == nil ? nil : joining
    opening.logFiles = TimedLogFileSystem(
      directory.files, clock: clock, durations: durations, syncs: configuration.syncsLog)
    opening.storeConfiguration = { engine in
      var settings = StoreConfiguration()
      settings.memoryBytes = configuration.memoryBytes
      if !configuration.keepsUnusedValues { settings.smallStoreBytes = StoreLimits.smallStoreBytes }
      settings.requestMemory = configuration.requestMemory
      let limits = ResourceLimits.present
      settings.engineReadBytes = limits.memoryPlan.commandReadBytes
      settings.recentRecordBytes = min(settings.recentRecordBytes, limits.budgetBytes / 16)
      settings.historyReadBytes = min(settings.historyReadBytes, limits.budgetBytes / 256)
      settings.canReleaseMore = { trimming.look($0) }
      settings.pause = { _ = usleep(Self.slicePause) }
      settings.onLostValue = { line in configuration.onFatal(line) }
      // A record takes slightly more space in memory than on disk, hence the factor 5/4.
      settings.concurrently = ParallelLoad.loop(bytes: engine.sizeOnDisk * 5 / 4)
      settings.snapshotLoop = ParallelLoad.yieldingLoop
      return settings
    }
    opening.readLog = { BackgroundLogRead($0) }
    opening.notify = { configuration.log(MemberNotice($0)) }
    return opening
  }
}

extension MemberNotice {
  fileprivate init(forcing former: ClusterState, by member: MemberID) {
    let removed = former.members.filter { $0.id != member }.flatMap(\.peerURLs)
    self.init(
      .warning,
      "--force-new-cluster: this member continues alone, in a new history. Remove the flag, and "
        + "move the data of the other members aside before they start again",
      [.init("removed-members", removed.joined(separator: ","))])
  }

  fileprivate init(_ notice: StorageOpener.Notice) {
    switch notice {
    case .tornTail(let tail):
      self.init(
        .warning,
        "an unfinished write at the end of the log was cut off; nothing in it had "
          + "been acknowledged",
        [
          .init("file", tail.file), .init("offset", "\(tail.offset)"),
          .init("bytes", "\(tail.bytes)"),
        ])
    case .reinitializing(let damage, let kept):
      var details: [Detail] = [.init("file", damage.file)]
      if let offset = damage.offset { details.append(.init("offset", "\(offset)")) }
      details += [.init("reason", damage.reason), .init("kept", kept)]
      self.init(
        .warning,
        "this member's data is damaged: it begins anew without a vote, and gets a snapshot from the others",
        details)
    }
  }
}
