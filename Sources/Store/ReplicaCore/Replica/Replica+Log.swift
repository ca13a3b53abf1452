internal import KeelsonEnvironment
internal import KeelsonMVCC
public import KeelsonPrimitives
public import KeelsonRaft
public import KeelsonWriteAheadLog

/// Writing the log (ADR 40). A replica queues what Raft must persist, and goes on. Its owner takes one
/// write after another with `beginLogWrite`, runs it outside of any step, and reports `logWritten`.
extension Replica {
  /// Whether `beginLogWrite` has a write to start.
  public var needsLogWrite: Bool {
    !hasFailed && log.currentWrite == nil && (!logQueue.isEmpty || log.needsWrite)
  }

  /// Whether a write is done, and waits for its `logWritten` event.
  public var isLogWriteDone: Bool { !hasFailed && log.currentWrite?.isDone == true }

  /// The last entry of the log, durable or not.
  public var lastIndex: LogIndex { node.lastIndex }

  /// The last entry that is durable in this member's log. Later ones may be applied already.
  public var stableIndex: LogIndex { node.stableIndex }

  /// The entry at `stableIndex`, with which the log would end after a crash.
  public var lastDurableEntry: EntryID {
    EntryID(index: stableIndex, term: node.terms.term(at: stableIndex) ?? .zero)
  }

  /// Whether the files of a `removeSpareLogFiles` event still exist.
  public var isRemovingSpareLogFiles: Bool { !hasFailed && log.isRemovingSpares }

  /// Returns the next write of the log, with all that the steps so far have queued, or nil unless
  /// `needsLogWrite`. Call it after each batch of events.
  public func beginLogWrite(into effects: inout [ReplicaEffect]) -> LogWrite? {
    guard needsLogWrite else { return nil }
    let write = beginWrite(into: &effects)
    // The log may have had the changes already, such as a vote that it recorded with a snapshot.
    if write == nil { finishLogWrite(into: &effects) }
    return write
  }

  /// Handles a `persist` effect of Raft.
  func persist(_ persist: Persist, into effects: inout [ReplicaEffect]) {
    var persist = persist
    if has(.forgottenVote) { persist.hardState?.votedFor = .none }
    logQueue.add(persist, entries: persist.entries.map { node.entries($0) } ?? [])

    // A sole voter has nothing else to wait for. A leader's own removal must be synced before it is sent.
    guard node.isAlone || mayBeRemovingItself else { return }
    if let synced = syncLog(into: &effects) {
      stepNode(.persisted(synced), into: &effects)
    }
  }

  /// Writes all that is queued on this thread, after the write in progress.
  /// - Returns: the last `persist` effect that has become durable, which the caller must report to Raft.
  func syncLog(into effects: inout [ReplicaEffect]) -> PersistNumber? {
    var synced = finishWrite(into: &effects)
    while needsLogWrite {
      _ = beginWrite(into: &effects)
      synced = finishWrite(into: &effects) ?? synced
    }
    return hasFailed ? nil : synced
  }

  /// Reports the write in progress to Raft, and waits for it if necessary.
  func finishLogWrite(into effects: inout [ReplicaEffect]) {
    guard var synced = finishWrite(into: &effects) else { return }
    if has(.overcountedWrite) { synced = logQueue.lastAdded ?? synced }
    stepRaft(.persisted(synced), into: &effects)
  }

  private func beginWrite(into effects: inout [ReplicaEffect]) -> LogWrite? {
    do throws(LogError) {
      persistInWrite = try logQueue.move(to: log)
      appendedBytes += log.bufferedBytes
      return try log.beginWrite()
    } catch {
      fail("\(error)", into: &effects)
      return nil
    }
  }

  /// Returns the last `persist` effect that the write in progress has made durable.
  private func finishWrite(into effects: inout [ReplicaEffect]) -> PersistNumber? {
    if hasFailed { return nil }
    if log.currentWrite == nil { return persistInWrite.take() }
    do throws(LogError) {
      try log.finishWrite()
    } catch {
      fail("\(error)", into: &effects)
      return nil
    }
    prepareLog(into: &effects)
    markLog(into: &effects)
    return persistInWrite.take()
  }

  // MARK: Maintenance

  /// Schedules preallocation of the next log segment. A nearly idle member needs none, and on a full disk one attempt
  /// per second is enough.
  private func prepareLog(into effects: inout [ReplicaEffect]) {
    guard appendedBytes >= configuration.snapshotLogBytes / 64, now >= nextPreparation else {
      return
    }
    guard let work = log.beginPreparation() else { return }
    nextPreparation = now + .seconds(1)
    effects.append(.prepareLog(.segment(work)))
  }

  /// Frees the space of the log's spare files, and leaves it to the engine for a minute.
  func removeSpareLogFiles() {
    log.removeSpares()
    nextPreparation = now + .seconds(60)
  }

  /// Schedules a write of the file that records how far the log is synced. It runs on another thread, so that client
  /// writes do not wait for it, one second after the file becomes stale unless `atOnce` is set.
  func markLog(atOnce: Bool = false, into effects: inout [ReplicaEffect]) {
    guard log.hasUnmarkedSync, !hasFailed else {
      nextMark = nil
      return
    }
    let due = nextMark ?? now + .seconds(1)
    nextMark = due
    if now < due, !atOnce { return }
    nextMark = nil
    if let work = log.beginMark() { effects.append(.prepareLog(.mark(work))) }
  }
}
