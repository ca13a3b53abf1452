internal import KeelsonEngine
public import KeelsonPrimitives
internal import Synchronization

extension Store {
  /// Makes a read-only engine writable. Call it once the loaded data has been validated.
  public func enableWrites() throws(StoreError) {
    do throws(EngineError) {
      try engine.enableWrites()
      if try engine.value(.meta, StoreLayout.formatKey) == nil { try engine.writeStoreFormat() }
    } catch {
      throw StoreError(error)
    }
  }

  /// Applies all finished batches to the engine, merged into larger batches.
  ///
  /// Stops at `loggedIndex`, and at the first batch with a range deletion whose tombstones are not yet created. Do not
  /// call this on the writer thread. If the engine fails, the unwritten batches stay queued for the next call.
  public func writeToEngine() throws(StoreError) {
    try engineWriteLock.withLock { (_) throws(StoreError) in try writeQueuedBatches() }
  }

  /// Writes the finished batches up to `loggedIndex` to the engine, and flushes it. The log may be truncated up to the
  /// returned index.
  public func flush() throws(StoreError) -> LogIndex {
    completeDeletions()
    return try engineWriteLock.withLock { (_) throws(StoreError) -> LogIndex in
      try writeQueuedBatches()
      try flushEngine()
      return state.withLock { $0.engineIndex }
    }
  }

  /// Flushes the engine, so that later writes go to different files.
  func flushEngine() throws(StoreError) {
    do throws(EngineError) { try engine.flush() } catch { throw StoreError(error) }
    state.withLock { $0.dropped.endInterval(before: $0.engineRevision.next) }
  }

  /// Returns a snapshot of the engine that includes all finished batches up to `loggedIndex`.
  public func snapshotView() throws(StoreError) -> StoreSnapshot {
    completeDeletions()
    do throws(StoreError) {
      try purgeAll()
    } catch {
      // If the disk is full, the unpurged versions only make the snapshot larger.
      guard case .engineFull = error else { throw error }
    }
    return try engineWriteLock.withLock { (_) throws(StoreError) -> StoreSnapshot in
      try writeQueuedBatches()
      do throws(EngineError) {
        return try StoreSnapshot(try engine.snapshot())
      } catch {
        throw StoreError(error)
      }
    }
  }

  /// Writes the queued batches to the engine. The caller must hold the engine write lock.
  func writeQueuedBatches() throws(StoreError) {
    var batches = state.withLock { state in
      // If a batch must wait, so must all later ones.
      let logged = loggedIndex
      guard let waiting = state.queue.firstIndex(where: { !$0.isWritable(logged: logged) }) else {
        defer { state.queue = [] }
        return state.queue
      }
      defer { state.queue.removeFirst(waiting) }
      return Array(state.queue[..<waiting])
    }
    while !batches.isEmpty {
      let (batch, taken) = merge(batches)
      do throws(EngineError) {
        try applyToEngine(batch)
      } catch {
        state.withLock { [batches] in $0.queue.insert(contentsOf: batches, at: 0) }
        throw StoreError(error)
      }
      didWrite(batches.prefix(taken))
      batches.removeFirst(taken)
    }
  }

  @inline(__always)
  private func applyToEngine(_ batch: EngineBatch) throws(EngineError) {
    #if DEBUG || PLANTED_BUGS
      if configuration.plantedBug == .splitAppliedIndex {
        var (content, mark) = (EngineBatch(), EngineBatch())
        for change in batch.changes {
          switch change {
          case .put(.meta, StoreLayout.appliedKey, let value):
            mark.put(.meta, key: StoreLayout.appliedKey, value: value)
          case .put(let table, let key, let value): content.put(table, key: key, value: value)
          case .delete(let table, let key): content.delete(table, key: key)
          }
        }
        try engine.apply(content)
        return try engine.apply(mark)
      }
    #endif
    try engine.apply(batch)
  }

  private func didWrite(_ batches: ArraySlice<StoreState.SealedBatch>) {
    let revision = state.withLock { state in
      for batch in batches {
        state.unwrittenBytes -= batch.engineBytes
        state.dropped.noteWritten(Int64(batch.engineBytes))
        if let applied = batch.applied {
          state.engineIndex = applied.index
          state.engineRevision = applied.revision
        }
      }
      state.trimRecentAuthors()
      return state.engineRevision
    }
    recent.setWritten(revision) { configuration.canReleaseMore(cachedBytes) }
  }

  /// Evicts the recent changes that have aged, or that stayed because `StoreConfiguration.canReleaseMore` paused that.
  public func releaseValues() {
    recent.setWritten(.zero) { configuration.canReleaseMore(cachedBytes) }
  }

  private func append(_ record: Record, to batch: inout EngineBatch) {
    let key = StoreLayout.recordKey(record.revision)
    unsafe record.withStored { unsafe batch.put(.records, key: key, value: $0) }
  }

  /// Merges leading batches up to `engineBatchBytes`, and always at least one.
  private func merge(_ batches: [StoreState.SealedBatch]) -> (EngineBatch, taken: Int) {
    var merged = EngineBatch()
    var applied: (index: LogIndex, revision: Revision)?
    var taken = 0
    var room = (changes: 1, bytes: 64)
    for batch in batches {
      if room.changes > 1, room.bytes + batch.engineBytes > configuration.engineBatchBytes { break }
      room.changes += batch.recordCount
      room.bytes += batch.engineBytes + 12 * batch.recordCount
    }
    merged.reserve(room.changes, extraBytes: room.bytes)
    for batch in batches {
      if taken > 0, merged.byteCount + batch.engineBytes > configuration.engineBatchBytes { break }
      for record in batch.records { append(record, to: &merged) }
      for deletion in batch.deletions {
        for index in 0..<deletion.records.count { append(deletion.records[index], to: &merged) }
      }
      merged.append(batch.changes)
      applied = batch.applied ?? applied
      taken += 1
    }
    if let applied {
      merged.put(
        .meta, key: StoreLayout.appliedKey,
        value: StoreLayout.encodeApplied(applied.index, applied.revision))
    }
    return (merged, taken)
  }
}
