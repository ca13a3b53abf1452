internal import KeelsonEngine
internal import KeelsonEnvironment
package import KeelsonPrimitives
internal import KeelsonRaft
public import KeelsonReplicaCore

/// Recovering from a corrupt log or engine when other members have the data.
///
/// `member/cluster` is a copy of the member list, in case the engine becomes unreadable. A reinitialization is first
/// recorded in `member/anew`, and the next start resumes it if it was interrupted. The old data stays in `damaged`
/// until a snapshot is installed, because it may be the last copy.
extension DataDirectory {
  private static let clusterName = "cluster"
  static let reinitializationName = "anew"
  static let damagedName = "damaged"
  /// The maximum number of bytes read from the saved member list.
  private static let clusterBytes = 1 << 20

  private var damagedLogPath: String {
    separateLog.map { $0 + "/" + Self.damagedName } ?? memberPath + "/\(Self.damagedName)/log"
  }
  /// The directory that holds the corrupt engine and log until a snapshot is installed.
  var damagedPath: String { memberPath + "/" + Self.damagedName }

  /// The temporary name of the `damaged` directory while it is being deleted.
  private var obsoletePath: String { memberPath + "/damaged.old" }

  // MARK: The member list

  /// Saves a copy of the member list if it has changed.
  public func saveCluster(_ cluster: ClusterState) throws(StorageError) {
    if cluster.members.isEmpty || savedCluster() == cluster { return }
    try write(cluster, to: Self.clusterName)
  }

  /// Returns the saved member list, or nil if it is missing or unreadable.
  public func savedCluster() -> ClusterState? { try? read(Self.clusterName) }

  /// The advice for damage that no start can repair.
  var lostDataAdvice: JoinAdvice {
    // The file `version` may be the damaged one, so the instance identifies the member.
    let (list, instance) = (savedCluster(), try? readInstance())
    return .lostData(of: list?.members.first { $0.instance == instance }?.id, in: list)
  }

  // MARK: Reinitialization

  /// Moves the corrupt log and engine aside, and creates an empty log and the engine of a recovering member.
  func reinitialize(_ cluster: ClusterState) throws(StorageError) {
    try noteReinitialization(cluster)
    try resumeReinitialization()
  }

  /// Marks the directory to be reinitialized at the next start.
  public func noteReinitialization(_ cluster: ClusterState) throws(StorageError) {
    try write(cluster, to: Self.reinitializationName)
  }

  /// Makes a member without data join under another identity at its next start.
  ///
  /// After a crash between the two steps it waits under its old identity, and is corrected again.
  package func rejoin(_ cluster: ClusterState, as member: MemberID) throws(StorageError) {
    try noteReinitialization(cluster)
    let version = Identity(cluster: cluster.cluster, member: member).text
    do throws(FileError) {
      try files.replace(memberPath, "version", with: Bytes(version.utf8))
    } catch {
      throw .file(reason: "\(error)")
    }
  }

  /// Performs a pending reinitialization, if there is one.
  func resumeReinitialization() throws(StorageError) {
    let cluster: ClusterState
    do throws(FileError) {
      guard let noted = try read(Self.reinitializationName) else { return }
      cluster = noted
    } catch {
      throw .file(reason: "\(error)")
    }
    let last = try engines.currentName()
    let name = try engines.freshName()
    do throws(FileError) {
      try removeObsolete()
      try moveAside(last)
    } catch {
      throw .file(reason: "\(error)")
    }
    try createLog(in: logPath, after: .zero, term: .zero)
    let instance = makeRandomInstance()
    do throws(EngineError) {
      let engine = try engineStore.create(engines.path(name))
      defer { engine.close() }
      var batch = EngineBatch()
      ClusterTable.bootstrap(joining: cluster, as: instance, into: &batch)
      try engine.apply(batch)
      try engine.flush()
    } catch {
      throw StorageError(error)
    }
    try engines.makeCurrent(name)
    do throws(FileError) {
      try files.replace(memberPath, Self.instanceName, with: Self.text(of: instance))
      try files.remove(memberPath + "/" + Self.reinitializationName)
      try files.synchronizeDirectory(memberPath)
    } catch {
      throw .file(reason: "\(error)")
    }
  }

  /// Moves the log, and then the engines, into the `damaged` directory.
  ///
  /// Once an engine is there, the move is complete. Any files in the usual locations were then created later, by an
  /// interrupted reinitialization or a member that never received a snapshot, and contain no data.
  private func moveAside(_ current: String) throws(FileError) {
    let aside = damagedPath + "/engine"
    let isDone = try files.exists(aside)
    try files.createDirectory(damagedPath)
    try files.createDirectory(logPath)
    try files.createDirectory(damagedLogPath)
    for name in try files.list(logPath)
    where name != Self.damagedName && name != Self.lostAndFoundName {
      let newPath = "\(damagedLogPath)/\(name)"
      // Keep a log file that an earlier repair has moved to `damaged`: it is older, and has more data.
      let hasOlder = try files.exists(newPath)
      if isDone || hasOlder {
        try files.remove("\(logPath)/\(name)")
      } else {
        try files.rename("\(logPath)/\(name)", to: newPath)
      }
    }
    try files.synchronizeDirectory(damagedLogPath)
    try files.synchronizeDirectory(logPath)
    if isDone { return }
    // Keep the other engine directories too: if `engine.current` is lost, one of them has the data.
    for name in try engines.directoryNames() where name != current {
      try files.rename(engines.path(name), to: "\(damagedPath)/other-\(name)")
    }
    let engine = engines.path(current)
    if try files.exists(engine) {
      try files.rename(engine, to: aside)
    } else {
      try files.createDirectory(aside)
    }
    try files.synchronizeDirectory(memberPath)
    try files.synchronizeDirectory(damagedPath)
  }

  /// Deletes the corrupt data, once the member has installed a snapshot.
  public func removeDamaged() {
    do throws(FileError) {
      try removeObsolete()
      guard try files.exists(damagedPath) else { return }
      // Rename first, so that a partly deleted directory is not mistaken for the saved data.
      try files.rename(damagedPath, to: obsoletePath)
      try files.synchronizeDirectory(memberPath)
      try removeObsolete()
    } catch {
      // Ignore the error. The next start retries the deletion.
    }
  }

  private func removeObsolete() throws(FileError) {
    guard try files.exists(obsoletePath) else { return }
    if let separateLog {
      try files.removeTree(damagedLogPath)
      try files.synchronizeDirectory(separateLog)
    }
    try files.removeTree(obsoletePath)
    try files.synchronizeDirectory(memberPath)
  }

  /// After a replica has opened or installed a snapshot, deletes obsolete corrupt data and saves the member list.
  public func note(startOf replica: Replica) {
    if !replica.isRecovering { removeDamaged() }
    // Ignore errors, because a full disk must not prevent the member from starting.
    try? saveCluster(replica.cluster)
  }

  // MARK: Files

  private func write(_ cluster: ClusterState, to name: String) throws(StorageError) {
    let encoded = cluster.encoded()
    var writer = ByteWriter(capacity: encoded.count + 4)
    writer.appendLittleEndian(CRC32C.checksum(encoded))
    writer.append(encoded)
    do throws(FileError) {
      try files.replace(memberPath, name, with: writer.bytes)
    } catch {
      throw .file(reason: "\(error)")
    }
  }

  /// Reads a cluster state file. Returns nil if it is missing or corrupt.
  private func read(_ name: String) throws(FileError) -> ClusterState? {
    let bytes: Bytes
    do throws(FileError) {
      bytes = try files.open(memberPath + "/" + name, .read).read(Self.clusterBytes, at: 0)
    } catch {
      if case .notFound = error { return nil }
      throw error
    }
    var reader = ByteReader(bytes)
    guard let checksum = try? reader.readLittleEndian(as: UInt32.self) else { return nil }
    let encoded = Bytes(bytes.dropFirst(4))
    return CRC32C.checksum(encoded) == checksum ? try? ClusterState.decode(encoded) : nil
  }
}
