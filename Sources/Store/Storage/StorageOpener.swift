public import KeelsonEngine
public import KeelsonEnvironment
public import KeelsonMVCC
public import KeelsonPrimitives
public import KeelsonRaft
package import KeelsonReplicaCore
public import KeelsonWriteAheadLog

public struct OpenedStorage {
  public let store: Store
  /// The log, which starts no later than the entry after the store's applied index.
  public let log: WriteAheadLog
  public let instance: MemberInstance
}

/// A log scan that may run in the background.
public protocol PendingLogRead: Sendable {
  /// Waits for the scan and returns its result. Call it only once.
  func take() throws(LogError) -> ScannedLog

  /// Waits for the scan and discards its result, releasing the log directory's lock.
  func drop()
}

/// Opens a data directory, first completing any reinitialization or snapshot installation that a crash interrupted. If
/// the log or engine is corrupt and other members have the data, the member is reinitialized. Otherwise corruption is
/// an error, and no file is changed.
public struct StorageOpener {
  public struct Damage: Hashable, Sendable {
    public var file: String
    /// The offset in the file, if known.
    public var offset: Int64?
    public var reason: String
  }

  public enum Notice: Hashable, Sendable {
    /// A torn write at the end of the log was truncated. Nothing in it had been acknowledged.
    case tornTail(TornTail)
    /// The member is being reinitialized. Its old data is kept in the named directory.
    case reinitializing(Damage, kept: String)
  }

  /// Starts a log scan, on another thread or inline.
  public typealias ReadLog = (
    @escaping @Sendable () throws(LogError) -> ScannedLog
  ) -> any PendingLogRead

  /// Why an attempt to open has failed.
  private struct Failure: Error {
    var refusal: StorageError
    /// The corruption to repair. Nil if a repair would not help, or might destroy data.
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
  /// Decides whether corrupt data is recovered from other members. Nil if none can be reached.
  package var joining: JoinStateMachine? = JoinStateMachine()
  public var logFiles: any FileSystem
  public var storeConfiguration: (any Engine) -> StoreConfiguration = { _ in StoreConfiguration() }
  /// Runs the log scan while the engine is being opened.
  public var readLog: ReadLog = { ImmediateLogRead($0) }
  public var notify: (Notice) -> Void = { _ in }

  public init(_ directory: DataDirectory, member: MemberID) {
    self.directory = directory
    self.member = member
    logFiles = directory.files
  }

  public func open() throws(StorageError) -> OpenedStorage {
    try directory.synchronizeNames()
    try directory.checkLogLocation()
    try directory.finishCreation()
    try directory.resumeReinitialization()
    let (store, log) = try openOrRepair()
    try directory.engines.removeLeftovers()
    // Ignore errors, because a full disk must not prevent the member from starting.
    try? directory.markSeparateLog(in: directory.memberPath)
    return OpenedStorage(store: store, log: log, instance: try directory.instance())
  }

  private func openOrRepair() throws(StorageError) -> (Store, WriteAheadLog) {
    do throws(Failure) { return try attempt() } catch {
      guard let damage = error.damage else { throw error.refusal }
      try reinitialize(damage, error.refusal, flushed: error.cluster)
    }
    do throws(Failure) { return try attempt() } catch { throw error.refusal }
  }

  /// Validates the engine and the log before changing either. Completes an interrupted snapshot installation.
  private func attempt() throws(Failure) -> (Store, WriteAheadLog) {
    let current: String
    let arrived: String?
    var pendingLog: (any PendingLogRead)?
    do throws(StorageError) {
      (current, arrived) = (
        try directory.engines.currentName(), try directory.engines.arrivedName()
      )
      // Scan the log in parallel with loading the engine: the scan is disk-bound, and the load is CPU-bound.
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
      // The log was already reset to a received snapshot, so finish installing that snapshot.
      if firstIndex > engine.store.appliedIndex.next, let arrived {
        engine.store.engine.close()
        engine = try loadEngine(arrived)
      }
      // An engine that has lost its newest data may have an outdated member list.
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
    // A missing log is an error. It must not be mistaken for a log without entries.
    throw Failure(
      .damaged(reason: "there is no log in \(directory.logPath), and --wal-dir names no other"),
      in: directory.logPath)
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
        .damaged(reason: "\(mismatch): that starts at \(firstIndex)"), in: engine.path)
    } catch {
      failure = Failure(error, directory: directory.path)
    }
    if directory.separateLog == nil { throw failure }
    // Do not repair: a separate log may belong to another member, and a repair would delete it.
    throw Failure(.damaged(reason: "\(mismatch); \(directory.separateLogAdvice)"))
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

  /// Reinitializes the member if other members have the data. Otherwise throws an error with advice.
  private func reinitialize(
    _ damage: Damage, _ refusal: StorageError, flushed: ClusterState?
  ) throws(StorageError) {
    guard case .damaged(let reason) = refusal else { throw refusal }
    let cluster: ClusterState
    do throws(JoinAdvice) {
      guard let joining else { throw .noCopy }
      cluster = try joining.repair(member, saved: directory.savedCluster(), flushed: flushed)
    } catch {
      throw .damaged(reason: "\(reason); \(error)")
    }
    notify(.reinitializing(damage, kept: directory.damagedPath))
    try directory.reinitialize(cluster)
  }

  /// Loads an engine, retrying once after a read error. Only a repeated error counts as corruption.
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
      // Scan the whole meta table to detect corruption: the store reads only its own keys.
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

  /// Returns the engine's cluster state, or nil if the engine waits for a snapshot or a later release wrote it.
  private static func cluster(
    in engine: any Engine, at path: String
  ) throws(EngineError) -> ClusterState? {
    do throws(ReplicaError) {
      let cluster = try ClusterTable.load(engine).state
      return cluster.members.isEmpty ? nil : cluster
    } catch {
      // Every engine has a cluster state from its first flush on.
      if error == .noClusterState { throw .corrupt(detail: "\(path) holds no cluster state") }
      return nil
    }
  }

  private func beginReadingLog() -> any PendingLogRead {
    let path = directory.logPath
    let layout = directory.makeSaltedLayout()
    return readLog { [logFiles] () throws(LogError) in
      try ScannedLog(directory: path, fileSystem: logFiles, configuration: layout)
    }
  }
}

/// Scans the log on the calling thread when the result is requested.
private struct ImmediateLogRead: PendingLogRead {
  private let read: @Sendable () throws(LogError) -> ScannedLog

  init(_ read: @escaping @Sendable () throws(LogError) -> ScannedLog) { self.read = read }

  func take() throws(LogError) -> ScannedLog { try read() }
  func drop() {}
}
