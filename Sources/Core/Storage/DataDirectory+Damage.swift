internal import Engine
internal import Environment
internal import Primitives
public import ReplicaCore

/// What a member's directory goes through when its log or its engine is damaged and others hold what it has lost.
///
/// `member/cluster` is a copy of who belongs to the cluster, for when the engine cannot say it any more. Beginning
/// anew is noted in `member/anew` first, and gone through again at the next start if it was interrupted. What was
/// there before lies in `damaged` until the others' snapshot is in place: it may be the last that is left.
extension DataDirectory {
  private static let clusterName = "cluster"
  private static let anewName = "anew"
  static let damagedName = "damaged"
  /// Bytes of the copy: a bound for what is read.
  private static let clusterBytes = 1 << 20

  private var damagedLogPath: String {
    separateLog.map { $0 + "/" + Self.damagedName } ?? memberPath + "/\(Self.damagedName)/log"
  }
  /// Where a damaged member's engine and log wait for the snapshot of the others.
  var damagedPath: String { memberPath + "/" + Self.damagedName }

  /// Where they are removed.
  private var obsoletePath: String { memberPath + "/damaged.old" }

  // MARK: Who belongs to the cluster

  /// Keeps a copy of who belongs to the cluster, if it is another than the one there.
  public func noteCluster(_ cluster: ClusterState) throws(StorageError) {
    if cluster.members.isEmpty || notedCluster() == cluster { return }
    try write(cluster, to: Self.clusterName)
  }

  /// The copy; nil if there is none that can be read.
  public func notedCluster() -> ClusterState? { try? read(Self.clusterName) }

  // MARK: Beginning anew

  /// Lays damaged log and engine aside, and begins again with an empty log and an engine that says so: as a member
  /// that has forgotten what it promised, and knows whom to ask.
  func reinitialize(_ cluster: ClusterState) throws(StorageError) {
    try noteReinitialization(cluster)
    try resumeReinitialization()
  }

  /// Has the next start begin anew.
  public func noteReinitialization(_ cluster: ClusterState) throws(StorageError) {
    try write(cluster, to: Self.anewName)
  }

  /// Goes through the steps of a beginning that was interrupted; nothing if there was none.
  func resumeReinitialization() throws(StorageError) {
    let cluster: ClusterState
    do throws(FileError) {
      guard let noted = try read(Self.anewName) else { return }
      cluster = noted
    } catch {
      throw .file(reason: "\(error)")
    }
    let last = try engines.currentName()
    let name = try engines.freshName()
    do throws(FileError) {
      try removeObsolete()
      try layAside(last)
    } catch {
      throw .file(reason: "\(error)")
    }
    try createLog(in: logPath, after: .zero, term: .zero)
    let instance = drawInstance()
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
      try files.remove(memberPath + "/" + Self.anewName)
      try files.synchronizeDirectory(memberPath)
    } catch {
      throw .file(reason: "\(error)")
    }
  }

  /// Moves all of the log, and then the engines, to where they wait for the others' snapshot.
  ///
  /// Once an engine lies there, everything has been moved: what is found in the usual places then was made since, by a
  /// beginning that was interrupted or a member that never got the snapshot, and holds nothing.
  private func layAside(_ current: String) throws(FileError) {
    let aside = damagedPath + "/engine"
    let isDone = try files.exists(aside)
    try files.createDirectory(damagedPath)
    try files.createDirectory(logPath)
    try files.createDirectory(damagedLogPath)
    for name in try files.list(logPath) where name != Self.damagedName {
      let newPath = "\(damagedLogPath)/\(name)"
      // What lies there already is older, and held more.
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
    // If `engine.current` is lost, the data is in one of the others.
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

  /// Removes what was laid aside, once the member has its snapshot from the others.
  public func removeDamaged() {
    do throws(FileError) {
      try removeObsolete()
      guard try files.exists(damagedPath) else { return }
      // In one step: what is half removed must not pass for what was laid aside.
      try files.rename(damagedPath, to: obsoletePath)
      try files.synchronizeDirectory(memberPath)
      try removeObsolete()
    } catch {
      // The next start tries again.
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

  /// Notes what a replica that was opened, or that goes on with others' snapshot, makes superfluous or known.
  public func note(startOf replica: Replica) {
    if !replica.isRecovering { removeDamaged() }
    // A disk that is full must not keep a member from starting.
    try? noteCluster(replica.cluster)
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

  /// What a file says about the cluster; nil if there is none, or if it is damaged.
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
