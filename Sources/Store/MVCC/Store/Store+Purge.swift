internal import KeelsonEngine
internal import KeelsonPrimitives
internal import Synchronization

/// Purging compacted versions from the engine.
///
/// RocksDB merges a file with all files that it overlaps. So the deletions of one interval of revisions get a file of
/// their own, between two flushes: it overlaps that interval's files alone, and files of new records overlap nothing.
extension Store {
  /// Purges the compacted versions of one interval if too many have accumulated, and returns whether more work may
  /// remain. Call this on the engine thread, because it waits for two flushes.
  public func purge() throws(StoreError) -> Bool {
    try purge(after: nil) != nil
  }

  /// Purges all compacted versions, as needed before a snapshot or a defragmentation. Calls `pause` between intervals.
  public func purgeAll(_ pause: () -> Void = {}) throws(StoreError) {
    var revision: Int64 = 0
    while let end = try purge(after: revision) {
      revision = end
      pause()
    }
    try engineWriteLock.withLock { (_) throws(StoreError) in
      let floor = state.withLock { $0.dropped.count == 0 ? $0.finishedFloor : -1 }
      if floor < 0 { return }
      try writeQueuedBatches()
      var batch = EngineBatch()
      batch.put(.meta, key: StoreLayout.finishedCompactionKey, value: StoreLayout.bigEndian(floor))
      do throws(EngineError) { try engine.apply(batch) } catch { throw StoreError(error) }
    }
  }

  /// Purges the first interval that extends beyond `revision`, or if that is nil, the most worthwhile interval if a
  /// purge is due. Returns the end of the interval, or nil if there was nothing to do.
  private func purge(after revision: Int64?) throws(StoreError) -> Int64? {
    try engineWriteLock.withLock { (_) throws(StoreError) -> Int64? in
      let taken = state.withLock { (state) -> CompactedVersions.Share? in
        if let revision { return state.dropped.takeNext(after: revision) }
        return state.isPurgeDue(configuration) ? state.dropped.takeMostWorthwhile() : nil
      }
      guard let share = taken else { return nil }
      do throws(StoreError) {
        // Write the compacted revision and the superseding versions first, so that the engine never has only the
        // deletions.
        try writeQueuedBatches()
        try flushEngine()
        try delete(share)
      } catch {
        state.withLock { $0.dropped.putBack(share) }
        throw error
      }
      return share.end
    }
  }

  private func delete(_ share: CompactedVersions.Share) throws(StoreError) {
    var first = SubRevision(main: Revision(.max), sub: 0)
    var last = SubRevision(main: .zero, sub: 0)
    var batch = EngineBatch()
    do throws(EngineError) {
      try share.forEach { (version) throws(EngineError) in
        first = min(first, version.revision)
        last = max(last, version.revision)
        batch.delete(.records, key: StoreLayout.recordKey(version.revision))
        if batch.byteCount < configuration.engineBatchBytes { return }
        try engine.apply(batch)
        batch.removeAll()
      }
      try engine.apply(batch)
      if first <= last { try purgeAuthors(of: share, in: first.main...last.main) }
      try engine.flush()
      try engine.reclaimSoon(
        .records, from: StoreLayout.recordKey(first), to: StoreLayout.recordKey(last))
    } catch {
      throw StoreError(error)
    }
  }
}

extension StoreState {
  /// Returns whether the engine stores more compacted versions than the configuration allows.
  fileprivate func isPurgeDue(_ configuration: StoreConfiguration) -> Bool {
    dropped.byteCount > max(configuration.droppedBytes, logicalBytes / 2)
      || dropped.count > max(configuration.droppedVersions, index.liveCount)
  }
}
