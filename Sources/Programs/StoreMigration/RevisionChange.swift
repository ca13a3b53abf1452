package import KeelsonClient
package import KeelsonPrimitives

/// The changes of one revision of the source.
package struct RevisionChange {
  package var revision: Revision
  package var operations: [Operation] = []
  package var keys: Set<Bytes> = []
  var byteCount = 0

  /// Groups a response's events by revision, in order.
  package static func all(in response: WatchResponse, keepingLeases: Bool = false)
    -> [RevisionChange]
  {
    var changes: [RevisionChange] = []
    for event in response.events {
      let record = event.record
      if changes.last?.revision != record.modRevision {
        changes.append(RevisionChange(revision: record.modRevision))
      }
      let key = record.key
      let operation: Operation =
        event.kind == .delete
        ? .delete(DeleteRequest(.key(key))) : .put(record.copy(keepingLease: keepingLeases))
      changes[changes.count - 1].operations.append(operation)
      changes[changes.count - 1].keys.insert(key)
      changes[changes.count - 1].byteCount += operation.byteCount
    }
    return changes
  }
}
