public import Primitives
internal import Synchronization

/// Dropping history below the floor, in the background.
///
/// Memory knows each superseded version in the order in which it was superseded, so the cost is that of the
/// versions dropped. The engine is told of them later, in `purge`; a crash loses nothing, because the next start finds what
/// is left.
extension Store {
  /// The revision to compact so that about `bytes` of history remain; nil if there is no more than that.
  ///
  /// The estimate takes all old versions to be of equal size, so callers ask again after the compaction. Cost: O(1).
  public func compactionRevision(keepingHistoryBytes bytes: Int64) -> Revision? {
    state.withLock { state in
      let history = state.logicalBytes - state.newest.liveBytes
      guard history > bytes, state.superseded.count > 0 else { return nil }
      let kept = Int(Double(state.superseded.count) * Double(bytes) / Double(history))
      let last = state.superseded.element(at: max(0, state.superseded.count - kept - 1))
      return last.map { min(Revision($0.by), state.publishedRevision) }
    }
  }

  /// Drops up to `compactionSliceVersions` versions that only revisions below the floor can see, and tells whether
  /// there is more to do. The writer is held up for one slice: about 0.05 ms.
  ///
  /// A deletion at the floor itself stays until the next compaction: a watch may still start there.
  public func compactSlice() -> Bool {
    // What deletions owe comes first: nothing moves in the index before it is there.
    if writeTombstones() { return true }
    return state.withLockForSlice(pause: configuration.pause) { state in
      if !state.deletions.isEmpty { return true }
      let floor = state.sealedFloor
      if state.finishedFloor >= floor { return false }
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
      if isDone { state.finishedFloor = floor }
      return !isDone
    }
  }
}

extension StoreState {
  fileprivate mutating func drop(_ version: KeyHistory.Version) {
    logicalBytes -= version.storedBytes
    compactedVersions += 1
    dropped.append(version)
  }

  /// Drops a deletion: the key's newest version, or, if the key was written again, the oldest of its history,
  /// unless it went with the superseded ones.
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
