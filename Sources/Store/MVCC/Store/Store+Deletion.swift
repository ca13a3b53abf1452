public import KeelsonPrimitives
internal import Synchronization

/// Large range deletions, which take effect at once and write their tombstones in the background.
extension Store {
  /// The revision up to which watches and hashes can read every change. It lags behind `currentRevision` only while a
  /// large range deletion is still writing its tombstones.
  public var completeRevision: Revision { Revision(complete.load(ordering: .acquiring)) }

  /// The number of large range deletions that have written all tombstones. A change means new events for watches.
  public var writtenDeletions: Int64 { written.load(ordering: .acquiring) }

  /// Writes some pending tombstones, and returns whether more work may remain. Blocks the writer for about 0.2 ms.
  public func writeTombstones() -> Bool {
    state.withLockForSlice(pause: configuration.pause) { state in
      let before = state.deletions.count
      let hasMore = state.enqueueTombstones(configuration.tombstoneSliceKeys, in: recent)
      if state.deletions.count < before {
        complete.store(state.completeRevision.rawValue, ordering: .releasing)
        written.add(1, ordering: .acquiringAndReleasing)
      }
      return hasMore
    }
  }

  /// Writes all pending tombstones on the calling thread.
  func completeDeletions() { while writeTombstones() {} }
}

extension StoreState {
  /// Returns a page of a lease's live keys. See `LeaseTable.keys(of:from:atMost:)`.
  func keys(of lease: LeaseID, from: Bytes, atMost bound: Int) -> (keys: [Bytes], next: Bytes?) {
    var part = leases.keys(of: lease, from: from, atMost: bound)
    // Keys with pending tombstones are still attached to their lease.
    if !deletions.isEmpty { part.keys.removeAll { live($0) == nil } }
    return part
  }

  /// The last published revision before any range deletion whose tombstones are not yet written.
  var completeRevision: Revision {
    guard let first = deletions.first else { return publishedRevision }
    return min(publishedRevision, Revision(first.revision.rawValue - 1))
  }
}
