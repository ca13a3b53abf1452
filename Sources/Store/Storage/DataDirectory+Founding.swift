package import KeelsonEngine
internal import KeelsonEnvironment
internal import KeelsonMVCC
package import KeelsonPrimitives
internal import KeelsonRaft
package import KeelsonReplicaCore
internal import KeelsonWriteAheadLog

/// Gives restored data the members of its new cluster, at its first start (ADR 15).
///
/// In format 1, `member/restored` has one line: `keelson-restore 1 DIGEST`. It records the digest
/// of the data, because a start may compact the engine before a later one has other flags. The
/// empty file `member/founding` exists while engine, log and identity may disagree.
extension DataDirectory {
  /// Restored data on which no cluster has run.
  package struct UnstartedRestore: Sendable {
    package let list: ClusterState
    /// Whether an earlier start has chosen the members, and not the restore.
    package let isFromFlags: Bool
    /// Whether that start was interrupted, so that `found` must be repeated.
    package let isIncomplete: Bool
  }

  private static let digestName = "restored"
  private static let digestPrefix = "keelson-restore 1 "
  private var foundingPath: String { memberPath + "/founding" }

  /// Returns the restored data whose members a start may still choose. Changes nothing.
  ///
  /// Returns nil for files that cannot be read, because `StorageOpener` explains those.
  package func unstartedRestore() -> UnstartedRestore? {
    // This spares all later starts a second scan of the log.
    if savedCluster()?.hasRun == true { return nil }
    let isIncomplete = (try? files.exists(foundingPath)) == true
    guard isIncomplete || hasUnusedLog,
      let engine = try? engineStore.openReadOnly(engines.path(engines.currentName()))
    else { return nil }
    defer { engine.close() }

    // A member that bootstraps alone lists its client URLs from the start, so it `hasRun`.
    guard let list = try? ClusterTable.load(engine).state, !list.hasRun,
      list.members.count == 1 || wasFounded && !list.members.isEmpty
    else { return nil }
    return UnstartedRestore(list: list, isFromFlags: wasFounded, isIncomplete: isIncomplete)
  }

  /// Whether a start has called `found`.
  package var wasFounded: Bool { savedDigest != nil }

  /// Makes restored data the initial state of a cluster, whose members still have to confirm it.
  /// - Parameters:
  ///   - digest: computes the digest of the data. It is called only once for a directory.
  ///   - cluster: returns the cluster for that digest.
  package func found(
    as member: MemberID, digest: (any Engine) throws(EngineError) -> String,
    cluster: (String) -> ClusterState
  ) throws(StorageError) -> Identity {
    do {
      let engine = try engineStore.openReadOnly(engines.path(engines.currentName()))
      defer { engine.close() }
      let content = try savedDigest ?? digest(engine)
      let state = cluster(content)
      let identity = Identity(cluster: state.cluster, member: member)
      try files.replace(
        memberPath, Self.digestName, with: Bytes("\(Self.digestPrefix)\(content)\n".utf8))
      try files.replace(memberPath, "founding", with: [])

      let applied = try engine.value(.meta, StoreLayout.appliedKey) ?? []
      var batch = EngineBatch()
      Self.put(founding: state, at: try StoreLayout.decodeApplied(applied).1, into: &batch)
      try engine.enableWrites()
      try engine.apply(batch)
      try engine.flush()

      for name in try logNames() where ScannedLog.isLogFile(name) {
        try files.remove(logPath + "/" + name)
      }
      let begin = ClusterTable.bootstrapEntry
      try createLog(in: logPath, after: begin.index, term: begin.term)
      try files.replace(memberPath, "version", with: Bytes(identity.text.utf8))
      try files.remove(foundingPath)
      try files.synchronizeDirectory(memberPath)
      return identity
    } catch let error as StorageError {
      throw error
    } catch let error as EngineError {
      throw StorageError(error)
    } catch {
      throw .file(reason: "the restored data in \(memberPath) cannot be prepared: \(error)")
    }
  }

  /// Whether the member has neither voted nor received an entry.
  private var hasUnusedLog: Bool {
    guard (try? logNames().contains(where: ScannedLog.isLogFile)) == true,
      let log = try? ScannedLog(
        directory: logPath, fileSystem: files, configuration: makeSaltedLayout())
    else { return false }
    let begin = ClusterTable.bootstrapEntry
    let isEmpty = log.firstIndex == log.lastIndex.next && log.lastIndex <= begin.index
    return isEmpty && log.hardState.votedFor == .none && log.hardState.term <= begin.term
  }

  private var savedDigest: String? {
    let bytes = try? files.open(memberPath + "/" + Self.digestName, .read).read(4_096, at: 0)
    let line = String(decoding: bytes ?? [], as: UTF8.self)
    guard line.hasPrefix(Self.digestPrefix), line.hasSuffix("\n") else { return nil }
    return String(line.dropFirst(Self.digestPrefix.count).dropLast())
  }
}
