import KeelsonEngine
import KeelsonEnvironment
import KeelsonMVCC
import KeelsonPrimitives
import KeelsonRaft
import KeelsonReplicaCore
import KeelsonSimulation
import KeelsonStorage
import KeelsonWriteAheadLog

/// One machine of a simulated cluster: a disk with a data directory, and the real replica on it while it runs.
final class SimulatedMember {
  enum Opening {
    case running
    /// The member has been removed from the cluster.
    case removed
    /// A disk error, after which the start can be retried.
    case unavailable
    /// The log or the engine is damaged, and the member cannot reinitialize.
    case damaged(String)
    /// An unexpected failure, which is a violation.
    case refused(String)
  }

  /// The persistent condition of a machine.
  enum Health {
    case sound
    /// The log has bit rot or an unreadable sector.
    case rotten
    case damagedEngine
    /// The disk was rolled back to an older image.
    case setBack
    /// The member has reinitialized, and has lost its votes and log entries.
    case recovering
    /// The disk is lost permanently.
    case lost
    /// The member was removed from the cluster.
    case retired
  }

  typealias Image = (disk: SimulatedDisk.Image, engines: [MemoryEngine])

  let id: MemberID
  let disk: SimulatedDisk
  let engines: MemoryEngineFactory
  let directory: DataDirectory
  let settings: SimulatedSettings
  var health = Health.sound
  var incomingSnapshot: IncomingRaftSnapshot?
  var replica: Replica?
  var hub: WatchHub?
  var peers: SimulatedPeers?
  /// The member's peer URL.
  var address: String
  /// The member's size limit for client requests.
  var requestBytes = 0
  /// The number of times the member has started. Events scheduled before its latest start are dropped.
  var incarnation = 0
  /// The drift of the machine's clock, in parts per thousand.
  var drift: Int64 = 0
  /// The simulation time and the machine's own time at the last start.
  var startedAt = MonotonicTime(nanoseconds: 0)
  var clockAtStart = MonotonicTime(nanoseconds: 0)
  /// The member is paused or blocked on its disk until this time.
  var busyUntil = MonotonicTime(nanoseconds: 0)
  /// The disk is slow, hangs, or is full, until these times.
  var slowUntil = MonotonicTime(nanoseconds: 0)
  var hungUntil = MonotonicTime(nanoseconds: 0)
  var fullUntil = MonotonicTime(nanoseconds: 0)
  /// When a removed member stops.
  var retiresAt: MonotonicTime?
  /// The write of the log that has begun, and has not reached the disk.
  var logWrite: LogWrite?
  /// The flush in progress, and its last entry.
  private var flush: (engine: MemoryEngine, through: LogIndex)?
  /// The applied index before the last change of the voters that the member has applied.
  var appliedChange: (instance: MemberInstance, after: LogIndex)?
  /// Whether a crash would bring back a membership change that the log has replaced only in memory.
  var hasDroppedChangeOnDisk = false
  /// When committed entries last waited for its engine.
  var throttledAt: MonotonicTime?
  var ticks = 0
  /// The revision up to which the store has been compared with the other members' stores.
  var compared = Revision(1)
  var comparedIndex = LogIndex.zero
  /// The cluster to bootstrap or join while the member has no data.
  var cluster: ClusterState
  var joins: Bool
  var forcesNewCluster = false
  private var lock: (any DirectoryLock)?
  /// The images of the disk and engines at the last two shutdowns. None is taken of an unhealthy member, or of a sole
  /// voter, which would elect itself from the stale image before any peer could detect the rollback.
  var images: (before: Image?, now: Image?)

  init(
    _ id: MemberID, cluster: ClusterState, joins: Bool, settings: SimulatedSettings,
    entropy: SeededEntropy, plantedBug: PlantedBug?
  ) {
    self.id = id
    self.settings = settings
    self.cluster = cluster
    self.joins = joins
    address = "m\(id)"
    var directIO = settings.directIO
    #if DEBUG || PLANTED_BUGS
      directIO.splitsInsideBlocks = plantedBug == .unalignedPieces
    #endif
    disk = SimulatedDisk(directIO: directIO)
    engines = MemoryEngineFactory(on: disk)
    var layout = LogConfiguration(segmentBytes: settings.segmentBytes, spareSegments: 1, salt: 0)
    layout.batchBytes = 4_096
    #if DEBUG || PLANTED_BUGS
      layout.plantedBug = plantedBug
    #endif
    directory = DataDirectory(
      "/data", separateLog: id.rawValue % 3 == 0 ? "/log" : nil, layout: layout, files: disk,
      engines: engines, entropy: entropy)
  }

  var isUp: Bool { replica != nil }
  /// The ID of the data directory, while the member runs.
  var instance: MemberInstance { replica?.configuration.instance ?? .unknown }
  /// Whether the machine can be started.
  var isUsable: Bool { health != .lost && health != .retired }

  // MARK: Time

  /// The time on the machine's own clock.
  func time(_ now: MonotonicTime) -> MonotonicTime {
    let elapsed = (now - startedAt).saturatingNanoseconds
    return clockAtStart + .nanoseconds(elapsed + elapsed / 1_000 * drift)
  }

  // MARK: Starting and stopping

  /// Opens or creates the data directory, as the server does. `note` is called for each rare path taken.
  func open(
    _ entropy: SeededEntropy, plantedBug: PlantedBug?, note: (Mark) -> Void
  ) -> Opening {
    let before = Stage(self)
    var notices: [StorageOpener.Notice] = []
    let opening = open(entropy, plantedBug) { notices.append($0) }
    var damage: StorageOpener.Damage?
    for notice in notices {
      switch notice {
      case .tornTail: note(.tornTail)
      case .reinitializing(let found, _): damage = found
      }
    }
    if let damage {
      switch health {
      case .rotten: note(.damagedLog)
      case .damagedEngine: note(.damagedEngine)
      default: return end(.refused("it finds damage where there is none: \(damage)"), entropy)
      }
    }
    if disk.wasKilled { note(.killedWhileStarting) }
    if disk.hasLostPower || disk.wasKilled {
      if let mark = before.markOfCrash(Stage(self)) { note(mark) }
      return end(.unavailable, entropy)
    }
    guard case .running = opening else { return end(opening, entropy) }
    if before.isBeginningAnew { note(.finishedBeginning) }
    // The member may have reinitialized during an earlier start that then failed.
    if health != .sound, replica?.isRecovering == true { health = .recovering }
    if !before.isBeginningAnew, damage == nil, let engine = before.engine,
      engine != Stage(self).engine
    {
      note(.finishedExchange)
    }
    return opening
  }

  private func open(
    _ entropy: SeededEntropy, _ plantedBug: PlantedBug?,
    notify: @escaping (StorageOpener.Notice) -> Void
  ) -> Opening {
    do {
      let lock = try directory.lock()
      if try directory.identity() == nil {
        if joins {
          try directory.join(cluster, as: id)
        } else {
          try directory.begin(cluster, as: id)
        }
      }
      var opening = StorageOpener(directory, member: id)
      opening.storeConfiguration = { [id] _ in Self.storeConfiguration(id, plantedBug) }
      opening.notify = notify
      let stored = try opening.open()
      var configuration = settings.replica(id, seed: entropy.next())
      configuration.instance = stored.instance
      if forcesNewCluster {
        try Replica.forceNewCluster(configuration, stored.log, stored.store, now: clockAtStart)
      }
      let replica = try Replica(
        configuration: configuration, log: stored.log, store: stored.store,
        engine: stored.store.engine)
      directory.note(startOf: replica)
      self.lock = lock
      hub = WatchHub(source: stored.store)
      #if DEBUG || PLANTED_BUGS
        hub = WatchHub(source: stored.store, plantedBug: plantedBug)
      #endif
      resume(with: replica, plantedBug: plantedBug)
      return .running
    } catch StorageError.damaged(let reason) {
      return .damaged(reason)
    } catch StorageError.file {
      return .unavailable
    } catch ReplicaError.notAMember {
      return .removed
    } catch {
      return .refused("\(error)")
    }
  }

  func resume(with replica: Replica, plantedBug: PlantedBug?) {
    #if DEBUG || PLANTED_BUGS
      replica.plantedBug = plantedBug
      replica.joinBug = settings.joinBug
      replica.successionBug = settings.successionBug
    #endif
    self.replica = replica
  }

  private static func storeConfiguration(
    _ id: MemberID, _ plantedBug: PlantedBug?
  ) -> StoreConfiguration {
    var configuration = StoreConfiguration()
    // Some members write the tombstones of range deletions lazily, which clients must not be able to observe.
    if id.rawValue.isMultiple(of: 2) { configuration.keysDeletedAtOnce = 0 }
    configuration.tombstoneSliceKeys = 1
    // Members reclaim the space of old versions at different thresholds.
    configuration.droppedBytes = [0, 2_000, 100_000][Int(id.rawValue / 2 % 3)]
    // Load values lazily, as a large store does.
    configuration.wholeLoadBytes = -1
    configuration.minEvictedValueBytes = 1
    // Vary the memory budget by member, so that a store caches all of its values, a few, or none.
    configuration.memoryBytes = [Int.max, 100_000, 0][Int(id.rawValue % 3)]
    if id.rawValue / 3 % 2 == 1 { configuration.smallStoreBytes = 0 }
    #if DEBUG || PLANTED_BUGS
      configuration.plantedBug = plantedBug
    #endif
    return configuration
  }

  /// Closes everything after a failed start.
  private func end(_ opening: Opening, _ entropy: SeededEntropy) -> Opening {
    close(losingPower: disk.hasLostPower, entropy)
    return opening
  }

  /// Stops the process. A power loss also discards unsynced writes.
  func close(losingPower: Bool, _ entropy: SeededEntropy) {
    let hasOthers = replica.map { $0.cluster.members.count { !$0.isLearner } > 1 } ?? false
    let isHealthy = health == .sound && replica?.isRecovering == false && hasOthers
    replica = nil
    hub?.close()
    hub = nil
    peers = nil
    logWrite = nil
    flush = nil
    incomingSnapshot = nil
    lock = nil
    compared = Revision(1)
    comparedIndex = .zero
    disk.inject(nil)
    if losingPower { disk.crash(seed: entropy.next()) } else { disk.detach() }
    engines.crash { entropy.next(below: $0) }
    images = (images.now, isHealthy ? (disk.image(), engines.image()) : nil)
  }

  // MARK: The engine

  /// Starts flushing the applied entries; nil if a flush is already in progress.
  func beginFlush() throws -> LogIndex? {
    guard flush == nil, let store = replica?.store, let engine = store.engine as? MemoryEngine
    else { return nil }
    try store.writeToEngine()
    store.beginPeriod()
    while store.evictValues() {}
    try engine.beginFlush()
    flush = (engine, store.engineIndex)
    return store.engineIndex
  }

  func forgetFlush() { flush = nil }

  /// Completes the flush in progress, even if its engine has been replaced, and returns its last entry.
  func completeFlush() -> LogIndex? {
    guard let (engine, index) = flush.take() else { return nil }
    engine.completeFlush()
    return index
  }

  // MARK: Damage

  /// Flips a bit in the log before the last write. Returns false if there is no such data.
  ///
  /// The fault model excludes bit rot in the last write, which is indistinguishable from a torn write.
  func rot(_ entropy: SeededEntropy) -> Bool {
    guard let replica else { return false }
    let files = ((try? disk.list(directory.logPath)) ?? []).filter { $0.hasSuffix(".wal") }
    guard !files.isEmpty else { return false }
    let name = files[Int(entropy.next(below: UInt64(files.count)))]
    let path = "\(directory.logPath)/\(name)"
    guard let content = disk.content(of: path) else { return false }
    var end = content.count
    if name == files.last {
      guard let last = replica.lastWrite, last.path == path else { return false }
      end = last.offset
    }
    while end > 0, content[end - 1] == 0 { end -= 1 }
    guard end > 0 else { return false }
    disk.flip(bit: Int(entropy.next(below: 8)), at: Int(entropy.next(below: UInt64(end))), of: path)
    return true
  }

  /// Corrupts the current engine of a stopped member.
  func damageEngine() {
    guard let name = try? directory.engines.currentName() else { return }
    engines.last(in: directory.engines.path(name))?.setFault {
      $0 == .read ? .corrupt(detail: "a block does not match") : nil
    }
  }
}

/// The lifecycle stage of a data directory, derived from its files.
private struct Stage {
  /// The contents of `engine.current`: empty if that file is missing, and nil if the directory has not been created.
  var engine: [UInt8]?
  var isMade: Bool
  var isBeginningAnew: Bool

  init(_ member: SimulatedMember) {
    let path = member.directory.memberPath
    isMade = member.disk.content(of: path + "/version") != nil
    isBeginningAnew = member.disk.content(of: path + "/anew") != nil
    engine = isMade ? member.disk.content(of: path + "/engine.current") ?? [] : nil
  }

  /// Returns the coverage point for a crash between this lifecycle stage and a later one.
  func markOfCrash(_ later: Stage) -> Mark? {
    if !isMade { return .crashWhileCreating }
    return isBeginningAnew || later.isBeginningAnew ? .crashWhileBeginningAnew : .crashWhileOpening
  }
}
