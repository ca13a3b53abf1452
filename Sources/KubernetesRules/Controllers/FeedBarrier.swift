internal import KeelsonPrimitives
internal import KeelsonSerialization

/// Delays the work on an object until the controllers have observed every change up to the object's revision.
///
/// Controllers read the current store, which is ahead of their indexes during a backlog. The barrier waits for the
/// revision at which it first saw the object's owners, finalizers and deletion state, so that an object which is
/// updated all the time still passes.
struct FeedBarrier: Sendable {
  private var waiting: [Bytes: (metadata: ObjectMetadata, revision: Revision)] = [:]

  func isWaiting(_ key: Bytes) -> Bool { !waiting.isEmpty && waiting[key] != nil }

  /// Discards the wait for an object if its metadata has changed since. `metadata` is nil for a deleted object.
  mutating func update(_ key: Bytes, _ metadata: ObjectMetadata?) {
    if isWaiting(key), waiting[key]?.metadata != metadata { waiting[key] = nil }
  }

  /// Returns whether the indexes are complete up to the object's revision, and otherwise requeues the object.
  mutating func admits(
    _ record: StoredRecord, _ metadata: ObjectMetadata, _ pass: inout ControllerPass
  ) -> Bool {
    update(record.key, metadata)
    let revision = waiting[record.key]?.revision ?? record.modRevision
    if pass.scan.isComplete, pass.observedRevision.map({ $0 >= revision }) ?? true { return true }
    waiting[record.key] = (metadata, revision)
    pass.requeue(after: 1)
    return false
  }
}
