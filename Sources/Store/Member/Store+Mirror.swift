package import KeelsonMVCC
package import KeelsonPrimitives
package import KeelsonSnapshotFile

extension MirrorKeys {
  /// The revision that creates `state`: the first write to a store. So no store in use becomes a copy.
  package static let firstRevision = Revision(2)
}

extension Store {
  package var isMirrorCopy: Bool {
    let key = MirrorKeys.state
    // Most stores are not copies, and this test does not count as a read in the metrics.
    guard unsafe value(of: key, maySatisfy: { _ in true }) else { return false }
    return get(key, in: 0..<key.count).record?.createRevision == MirrorKeys.firstRevision
  }
}

/// The leases of a mirror's copy.
package enum MirrorLeases {
  /// What the copy adds to each TTL, so that only the source's deletions remove keys.
  package static let addedSeconds: Int64 = 3_000_000_000

  /// Returns a lease with the TTL that it has in the source.
  package static func original(_ lease: SnapshotLease) -> SnapshotLease {
    guard lease.timeToLive > addedSeconds else { return lease }
    return SnapshotLease(id: lease.id, timeToLive: lease.timeToLive - addedSeconds)
  }
}
