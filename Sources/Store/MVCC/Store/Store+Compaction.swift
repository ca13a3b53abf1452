public import KeelsonPrimitives
internal import Synchronization

/// Dropping history below the compacted revision, in the background.
///
/// Superseded versions are queued in memory in the order in which they were superseded, so the cost is proportional to
/// the number dropped. `purge` deletes them from the engine later. A crash loses nothing, because the next start finds
/// the remaining versions again.
extension Store {
  /// Returns the revision to compact so that about `bytes` of history remain, or nil if the history is small enough.
  ///
  /// The estimate assumes that old versions have equal sizes, so call this again after the compaction. Cost: O(1).
  public func compactionRevision(keepingHistoryBytes bytes: Int64) -> Revision? {
    state.withLock { state in
      let history = state.logicalBytes - state.newest.liveBytes
      guard history > bytes, state.superseded.count > 0 else { return nil }
      let kept = Int(Double(state.superseded.count) * Double(bytes) / Double(history))
      let last = state.superseded.element(at: max(0, state.superseded.count - kept - 1))
      return last.map { min(Revision($0.by), state.publishedRevision) }
    }
  }

  /// Drops up to `compactionSliceVersions` versions that are visible only below the compacted revision, and returns
  /// whether more work remains. Blocks the writer for about 0.05 ms.
  ///
  /// A tombstone at the compacted revision itself stays until the next compaction, because a watch may still start
  /// there.
  public func compactSlice() -> Bool {
    // Write pending tombstones first: index slots must not move until then.
    if writeTombstones() { return true }
    var unsaved: (read: RetainedVersions, floor: Int64)?
    let hasMore = state.withLockForSlice(pause: configuration.pause) { state in
      if !state.deletions.isEmpty { return true }
      if state.finishedFloor >= state.sealedFloor { return false }
      // A purge of the dropped versions must not reach the engine before the compaction itself can.
      if state.sealedFloorIndex > loggedIndex { return false }
      // Each new target scans the retained reads again, so one that kept moving might never be reached.
      if state.retained.isEmpty || state.finishedFloor >= state.targetFloor {
        state.targetFloor = state.sealedFloor
      }
      let floor = state.targetFloor
      unsaved = state.retained.first { $0.floor < floor }.map { ($0, floor) }
      if unsaved != nil { return true }

      var left = configuration.compactionSliceVersions
      var isDone = false
      while left > 0, !isDone {
        left -= 1
        if let oldest = state.superseded.first, oldest.by <= floor {
          state.superseded.removeFirst()
          if let version = oldest.history.removeSuperseded() {
            state.drop(version)
          }
        } else if let oldest = state.tombstones.first, oldest.revision.main.rawValue < floor {
          state.tombstones.removeFirst()
          state.dropTombstone(oldest)
        } else {
          isDone = true
        }
      }
      if isDone {
        state.finishedFloor = floor
        state.historyUsage.removeUnused()
      }
      return state.finishedFloor < state.sealedFloor
    }
    if let unsaved { save(unsaved.read, beforeCompacting: unsaved.floor) }
    return hasMore
  }
}

extension StoreState {
  fileprivate mutating func drop(_ version: KeyHistory.Version) {
    logicalBytes -= version.storedBytes
    compactedVersions += 1
    dropped.append(version)
  }

  /// Drops a tombstone. It is the key's newest record or, if the key was re-created, the oldest in its history, unless
  /// it was already dropped as a superseded version.
  fileprivate mutating func dropTombstone(_ tombstone: Record) {
    let key = tombstone.key
    guard let newest = index.newest(key) else { return }
    if newest.revision == tombstone.revision {
      if let removed = index.remove(key) { self.newest.remove(removed) }
      drop(KeyHistory.Version(tombstone))
    } else if let history = newest.previous, history.first?.revision == tombstone.revision {
      drop(history.removeTombstone())
    }
  }
}
