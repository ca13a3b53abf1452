public import Engine
public import Environment
public import MVCC
public import Primitives
public import Raft
internal import ReplicaCore
public import WriteAheadLog

/// What lies in a data directory, open.
public struct OpenedStorage {
  /// The store, in the engine that is in use.
  public let store: Store
  /// The log, which goes on where the store ends, or reaches back before that.
  public let log: WriteAheadLog
  /// The number of the data directory.
  public let instance: MemberInstance
}

/// A log that is being read while something else is done.
public protocol PendingLogRead: Sendable {
  /// Waits until the log is read, and hands it over. Once.
  func take() throws(LogError) -> ScannedLog

  /// Waits until the log is read, and lets go of it, the lock on its directory included.
  func drop()
}

/// Opens what lies in a data directory, and first finishes what a crash interrupted: beginning anew, and putting a
/// snapshot in place that another member sent. Where log or engine is damaged and others hold what is lost, it begins
/// anew without. Otherwise damage is an error, and no file has been changed.
public struct StorageOpener {
  /// What was found damaged.
  public struct Damage: Hashable, Sendable {
    /// The file or directory.
    public var file: String
    /// Where in the file, if that is known.
    public var offset: Int64?
    /// What is wrong.
    public var reason: String
  }

  /// What an operator may want to know.
  public enum Notice: Hashable, Sendable {
    /// An unfinished write at the log's end was cut off; nothing in it had been acknowledged.
    case tornTail(TornTail)
    /// The member begins anew; what it had is kept in the directory named.
    case beginsAnew(Damage, kept: String)
  }

  /// Reads a log on a thread of its own, or at once.
  public typealias ReadLog = (
    @escaping @Sendable () throws(LogError) -> ScannedLog
  ) -> any PendingLogRead

  /// Why an attempt to open has failed.
  private struct Failure: Error {
    var refusal: StorageError
    /// Nil if a repair would not help, or might destroy data.
    var damage: Damage?
    /// The membership according to the engine, if that is intact.
    var cluster: ClusterState?

    init(_ refusal: StorageError) { self.refusal = refusal }

    init(_ refusal: StorageError, in path: String) {
      self.refusal = refusal
      guard case .damaged(let reason) = refusal else { return }
      damage = Damage(file: path, offset: nil, reason: reason)
    }

    init(_ error: LogError, directory: String) {
      refusal = StorageError(error, directory: directory)
      guard case .damaged(let file, let offset, let reason) = error else { return }
      damage = Damage(file: file, offset: offset, reason: reason)
    }
  }

  /// A store whose engine is still read-only.
  private struct LoadedEngine {
    var name: String
    var path: String
    var store: Store
    var cluster: ClusterState?
  }

  private let directory: DataDirectory
  private let member: MemberID
  /// Whether there may be others that hold what is lost here.
  public var mayAskOthers = true
  /// What the log is read and written through.
  public var logFiles: any FileSystem
  /// How a store in an engine is set up.
  public var storeConfiguration: (any Engine) -> StoreConfiguration = { _ in StoreConfiguration() }
  /// How the log is read while the engine is opened.
  public var readLog: ReadLog = { ImmediateLogRead($0) }
  /// Takes what an operator may want to know.
  public var notify: (Notice) -> Void = { _ in }

  /// Describes how to open the directory of a member.
  public init(_ directory: DataDirectory, member: MemberID) {
    self.directory = directory
    self.member = member
    logFiles = directory.files
  }

  /// Opens everything.
  public func open() throws(StorageError) -> OpenedStorage {
    try directory.synchronizeNames()
    try directory.checkLogLocation()
    try directory.finishCreation()
    try directory.resumeReinitialization()
    let (store, log) = try openOrRepair()
    try directory.engines.removeLeftovers()
    // A full disk must not keep a member from starting.
    try? directory.markSeparateLog(in: directory.memberPath)
    return OpenedStorage(store: store, log: log, instance: try directory.instance())
  }

  private func openOrRepair() throws(StorageError) -> (Store, WriteAheadLog) {
    do throws(Failure) { return try attempt() } catch {
      guard let damage = error.damage else { throw error.refusal }
      try reinitialize(damage, error.refusal, error.cluster ?? directory.notedCluster())
    }
    do throws(Failure) { return try attempt() } catch { throw error.refusal }
  }

  /// Reads and checks engine and log, and only then changes either. Finishes an interrupted exchange of the engine.
  private func attempt() throws(Failure) -> (Store, WriteAheadLog) {
    let current: String
    let arrived: String?
    var pendingLog: (any PendingLogRead)?
    do throws(StorageError) {
      (current, arrived) = (
        try directory.engines.currentName(), try directory.engines.arrivedName()
      )
      // Beside the engine: a log waits for the disk, an engine for the processors.
      if try directory.logNames().contains(where: ScannedLog.isLogFile) {
        pendingLog = beginReadingLog()
      }
    } catch {
      throw Failure(error)
    }
    defer { pendingLog?.drop() }

    var engine = try loadEngine(current)
    do throws(Failure) {
      let (log, firstIndex) = try takeLog(pendingLog.take())
      // The log starts after the snapshot that has arrived, so its installation had passed the point of no return.
      if firstIndex > engine.store.appliedIndex.next, let arrived {
        engine.store.engine.close()
        engine = try loadEngine(arrived)
      }
      // An engine that has lost its newest data may name members of long ago.
      if firstIndex > engine.store.appliedIndex.next { engine.cluster = nil }
      try check(log, startingAt: firstIndex, fits: engine)
      return (engine.store, try enableWrites(engine, log, isCurrent: engine.name == current))
    } catch {
      engine.store.engine.close()
      var failure = error
      failure.cluster = engine.cluster
      throw failure
    }
  }

  private func takeLog(
    _ pending: (any PendingLogRead)?
  ) throws(Failure) -> (log: ScannedLog, firstIndex: LogIndex) {
    do throws(LogError) {
      if let log = try pending?.take(), let first = log.firstIndex { return (log, first) }
    } catch {
      throw Failure(error, directory: directory.path)
    }
    // An empty directory must not pass for a log without entries.
    throw Failure(
      .damaged(
        reason:
          "there is no log in \(directory.logPath); give the --wal-dir with which this member "
          + "was made, or restore it from a snapshot"), in: directory.logPath)
  }

  /// Checks that an intact log continues where the engine ends.
  private func check(
    _ log: ScannedLog, startingAt firstIndex: LogIndex, fits engine: LoadedEngine
  ) throws(Failure) {
    let applied = engine.store.appliedIndex
    let mismatch =
      "the engine in \(engine.path) has applied entry \(applied), which does not fit the log in "
      + directory.logPath
    let failure: Failure
    do throws(LogError) {
      try log.checkReaches(applied)
      if firstIndex <= applied.next { return }
      failure = Failure(
        .damaged(
          reason: "\(mismatch): that starts at \(firstIndex); restore this member from a snapshot"),
        in: engine.path)
    } catch {
      failure = Failure(error, directory: directory.path)
    }
    if directory.separateLog == nil { throw failure }
    // It may be the log of another member, which a repair would delete.
    throw Failure(.damaged(reason: "\(mismatch); \(DataDirectory.separateLogAdvice)"))
  }

  private func enableWrites(
    _ engine: LoadedEngine, _ scanned: ScannedLog, isCurrent: Bool
  ) throws(Failure) -> WriteAheadLog {
    let log: WriteAheadLog
    do throws(LogError) {
      let opened = try WriteAheadLog.open(scanned, durableMark: engine.store.appliedIndex)
      if let tail = opened.recovery.tornTail { notify(.tornTail(tail)) }
      log = opened.log
    } catch {
      throw Failure(error, directory: directory.path)
    }
    do throws(StoreError) { try engine.store.enableWrites() } catch {
      throw Failure(StorageError(error), in: engine.path)
    }
    if isCurrent { return log }
    do throws(StorageError) { try directory.engines.makeCurrent(engine.name) } catch {
      throw Failure(error)
    }
    return log
  }

  /// Begins anew if others hold what is lost; throws what to do if not.
  private func reinitialize(
    _ damage: Damage, _ refusal: StorageError, _ cluster: ClusterState?
  ) throws(StorageError) {
    // Whoever is alone, or is to be, has nobody to ask.
    let isAlone = cluster.map { $0.members.map(\.id) == [member] } ?? false
    if !mayAskOthers || isAlone { throw refusal }
    switch DamageRepair.repair(for: member, in: cluster) {
    case .refuse(let advice): throw .damaged(reason: "\(refusal); \(advice)")
    case .askOthers: break
    }
    guard let cluster else { throw refusal }
    notify(.beginsAnew(damage, kept: directory.damagedPath))
    try directory.reinitialize(cluster)
  }

  /// Loads an engine. What the disk does not return is read once more: an error that does not come again has lost
  /// nothing, and one that does is damage.
  private func loadEngine(_ name: String) throws(Failure) -> LoadedEngine {
    let path = directory.engines.path(name)
    let missing: String?
    do throws(StorageError) { missing = try directory.engines.describeMissing(name) } catch {
      throw Failure(error)
    }
    if let missing { throw Failure(StorageError(EngineError.corrupt(detail: missing)), in: path) }
    do throws(EngineError) { return try load(name, at: path) } catch {
      if !error.isLostContent { throw Failure(StorageError(error), in: path) }
    }
    do throws(EngineError) { return try load(name, at: path) } catch {
      guard error.isLostContent, case .failed(let detail) = error else {
        throw Failure(StorageError(error), in: path)
      }
      throw Failure(StorageError(EngineError.corrupt(detail: detail)), in: path)
    }
  }

  private func load(_ name: String, at path: String) throws(EngineError) -> LoadedEngine {
    let engine = try directory.engineStore.openReadOnly(path)
    do throws(EngineError) {
      // The store reads only its own part of this table.
      try engine.scan(.meta, from: [], to: nil) { _, _ in true }
      let cluster = try Self.cluster(in: engine, at: path)
      do throws(StoreError) {
        let store = try Store(engine: engine, configuration: storeConfiguration(engine))
        return LoadedEngine(name: name, path: path, store: store, cluster: cluster)
      } catch {
        throw EngineError(error)
      }
    } catch {
      engine.close()
      throw error
    }
  }

  /// The membership; nil if the engine waits for a snapshot, or a later release has written it.
  private static func cluster(
    in engine: any Engine, at path: String
  ) throws(EngineError) -> ClusterState? {
    do throws(ReplicaError) {
      let cluster = try ClusterTable.load(engine).state
      return cluster.members.isEmpty ? nil : cluster
    } catch {
      // Every engine has it from its first flush on.
      if error == .noClusterState { throw .corrupt(detail: "\(path) holds no cluster state") }
      return nil
    }
  }

  private func beginReadingLog() -> any PendingLogRead {
    let path = directory.logPath
    let layout = directory.drawLayout()
    return readLog { [logFiles] () throws(LogError) in
      try ScannedLog(directory: path, fileSystem: logFiles, configuration: layout)
    }
  }
}

/// A log that is read when it is asked for.
private struct ImmediateLogRead: PendingLogRead {
  private let read: @Sendable () throws(LogError) -> ScannedLog

  init(_ read: @escaping @Sendable () throws(LogError) -> ScannedLog) { self.read = read }

  func take() throws(LogError) -> ScannedLog { try read() }
  func drop() {}
}
