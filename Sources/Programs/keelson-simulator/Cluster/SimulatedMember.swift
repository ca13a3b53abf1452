import Engine
import Environment
import MVCC
import Primitives
import Raft
import ReplicaCore
import Simulation
import Storage
import WriteAheadLog

/// One machine of a simulated cluster: a disk with a data directory, and the real replica on it while it runs.
final class SimulatedMember {
  /// What became of a start.
  enum Opening {
    case running
    /// The member finds that it does not belong to the cluster any more.
    case removed
    /// The disk refuses; it may be tried again.
    case unavailable
    /// The log or the engine is damaged, and the member cannot begin anew.
    case damaged(String)
    /// The member does not start, and should.
    case refused(String)
  }

  /// What has befallen a machine for good.
  enum Health {
    case sound
    /// Bits of its log have rotted.
    case rotten
    case damagedEngine
    /// Its disk has come back as it was some time ago.
    case setBack
    /// It has begun anew, without what it had promised.
    case recovering
    /// Its disk is gone.
    case lost
    /// It was removed from the cluster, and stops sooner or later.
    case retired
  }

  typealias Image = (disk: SimulatedDisk.Image, engines: [MemoryEngine])

  let id: MemberID
  let disk: SimulatedDisk
  let engines: MemoryEngineFactory
  let directory: DataDirectory
  let settings: SimulatedSettings
  var health = Health.sound
  /// The snapshot that takes the place of the replica's own.
  var incomingSnapshot: IncomingRaftSnapshot?
  var replica: Replica?
  var hub: WatchHub?
  var peers: SimulatedPeers?
  /// The peer URL at which it listens.
  var address: String
  /// Its limit for client requests.
  var requestBytes = 0
  /// How often it has started; what was planned for an earlier life does not happen.
  var incarnation = 0
  /// Of a thousand ticks of the world's clock, how many more or fewer this machine's has.
  var drift: Int64 = 0
  /// When it last started, and what its own clock showed.
  var startedAt = MonotonicTime(nanoseconds: 0)
  var clockAtStart = MonotonicTime(nanoseconds: 0)
  /// Until when it does nothing: a pause, or a slow disk.
  var busyUntil = MonotonicTime(nanoseconds: 0)
  /// Until when each write takes long, and until when there is no more room.
  var slowUntil = MonotonicTime(nanoseconds: 0)
  var fullUntil = MonotonicTime(nanoseconds: 0)
  /// When it stops because it was removed.
  var retiresAt: MonotonicTime?
  /// The flush that is under way, and the last entry in it.
  private var flush: (engine: MemoryEngine, through: LogIndex)?
  var ticks = 0
  /// Up to where its store has been compared with the others'.
  var compared = Revision(1)
  var comparedIndex = LogIndex.zero
  /// The cluster that it begins, or joins, while it has no data.
  var cluster: ClusterState
  var joins: Bool
  private var lock: (any DirectoryLock)?
  /// What disk and engines held when the process last ended, and the time before that; nil where the member was not
  /// whole then, or alone: from such an image it would lead at once, and nobody it knows of could tell it better.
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
  /// The number of its data directory, while it runs.
  var instance: MemberInstance { replica?.configuration.instance ?? .unknown }
  /// Whether it may be started.
  var isUsable: Bool { health != .lost && health != .retired }

  // MARK: Time

  /// The time on the machine's own clock.
  func time(_ now: MonotonicTime) -> MonotonicTime {
    let elapsed = (now - startedAt).saturatingNanoseconds
    return clockAtStart + .nanoseconds(elapsed + elapsed / 1_000 * drift)
  }

  // MARK: Starting and ending

  /// Opens the data directory, or makes it, as a member does; `note` is told of rare paths.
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
      case .beginsAnew(let found, _): damage = found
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
    // It may have begun anew at an earlier start, which then failed.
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
      let replica = try Replica(
        configuration: configuration, log: stored.log, store: stored.store,
        engine: stored.store.engine)
      directory.note(startOf: replica)
      self.lock = lock
      hub = WatchHub(source: stored.store)
      #if DEBUG || PLANTED_BUGS
        hub = WatchHub(source: stored.store, plantedBug: plantedBug)
      #endif
      goOn(with: replica, plantedBug: plantedBug)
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

  func goOn(with replica: Replica, plantedBug: PlantedBug?) {
    #if DEBUG || PLANTED_BUGS
      replica.plantedBug = plantedBug
    #endif
    self.replica = replica
  }

  private static func storeConfiguration(
    _ id: MemberID, _ plantedBug: PlantedBug?
  ) -> StoreConfiguration {
    var configuration = StoreConfiguration()
    // Some members write deletions down later than others; nobody may see a difference.
    if id.rawValue.isMultiple(of: 2) { configuration.keysDeletedAtOnce = 0 }
    configuration.tombstoneSliceKeys = 1
    // Some give the space of old versions back at once, some late.
    configuration.droppedBytes = [0, 2_000, 100_000][Int(id.rawValue / 2 % 3)]
    // As in a large store.
    configuration.wholeLoadBytes = -1
    configuration.leftValueBytes = 1
    // Some have room for all values, some for few, some for none.
    configuration.memoryBytes = [Int.max, 100_000, 0][Int(id.rawValue % 3)]
    #if DEBUG || PLANTED_BUGS
      configuration.plantedBug = plantedBug
    #endif
    return configuration
  }

  /// A start that failed leaves nothing open.
  private func end(_ opening: Opening, _ entropy: SeededEntropy) -> Opening {
    close(losingPower: disk.hasLostPower, entropy)
    return opening
  }

  /// Ends the process; with the power, unsynced writes go as well.
  func close(losingPower: Bool, _ entropy: SeededEntropy) {
    let hasOthers = replica.map { $0.cluster.members.count { !$0.isLearner } > 1 } ?? false
    let isWhole = health == .sound && replica?.isRecovering == false && hasOthers
    replica = nil
    hub?.close()
    hub = nil
    peers = nil
    flush = nil
    incomingSnapshot = nil
    lock = nil
    compared = Revision(1)
    comparedIndex = .zero
    disk.inject(nil)
    if losingPower { disk.crash(seed: entropy.next()) } else { disk.detach() }
    engines.crash { entropy.next(below: $0) }
    images = (images.now, isWhole ? (disk.image(), engines.image()) : nil)
  }

  // MARK: The engine

  /// Begins to flush what the store has applied; nil if a flush is under way already.
  func beginFlush() throws -> LogIndex? {
    guard flush == nil, let store = replica?.store, let engine = store.engine as? MemoryEngine
    else { return nil }
    try store.writeToEngine()
    while store.evictValues() {}
    try engine.beginFlush()
    flush = (engine, store.fedIndex)
    return store.fedIndex
  }

  /// Leaves a flush that is under way unfinished.
  func forgetFlush() { flush = nil }

  /// Completes the flush that is under way, in whatever engine that was; returns the last entry in it.
  func completeFlush() -> LogIndex? {
    guard let (engine, index) = flush.take() else { return nil }
    engine.completeFlush()
    return index
  }

  // MARK: Damage

  /// Flips a bit of the log somewhere before the last write; false if there is nothing there.
  ///
  /// A last write that rots cannot be told from one that was never finished: that this does not happen is assumed.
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

  /// Damages the engine in use, of a member that does not run.
  func damageEngine() {
    guard let name = try? directory.engines.currentName() else { return }
    engines.last(in: directory.engines.path(name))?.setFault {
      $0 == .read ? .corrupt(detail: "a block does not match") : nil
    }
  }
}

/// How far a data directory is, by its files.
private struct Stage {
  /// The file that names the engine in use; nil if the first one is, or there is none.
  var engine: [UInt8]?
  var isMade: Bool
  var isBeginningAnew: Bool

  init(_ member: SimulatedMember) {
    let path = member.directory.memberPath
    isMade = member.disk.content(of: path + "/version") != nil
    isBeginningAnew = member.disk.content(of: path + "/anew") != nil
    engine = isMade ? member.disk.content(of: path + "/engine.current") ?? [] : nil
  }

  /// What a crash interrupted that came between this stage and another one.
  func markOfCrash(_ later: Stage) -> Mark? {
    if !isMade { return .crashWhileCreating }
    return isBeginningAnew || later.isBeginningAnew ? .crashWhileBeginningAnew : .crashWhileOpening
  }
}
