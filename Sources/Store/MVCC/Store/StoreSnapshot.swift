public import KeelsonEngine
public import KeelsonPrimitives

/// A point-in-time view of a store, used for backups. It is released on deinit.
///
/// It may still contain versions below the compacted revision that have not been purged yet.
public final class StoreSnapshot: Sendable {
  /// The underlying engine snapshot, through which the store's owner reads its own entries.
  public let engine: any EngineSnapshot
  /// The index of the last log entry that the snapshot includes.
  public let appliedIndex: LogIndex
  public let revision: Revision
  /// The compacted revision; 0 before the first compaction.
  public let compactedRevision: Revision
  /// The revision up to which compaction has finished. 0 before the first compaction.
  public let finishedCompactRevision: Revision

  public init(_ engine: any EngineSnapshot) throws(EngineError) {
    let meta = try StoreMeta { (key) throws(EngineError) in try engine.value(.meta, key) }
    self.engine = engine
    appliedIndex = meta.appliedIndex
    revision = meta.revision
    compactedRevision = Revision(max(0, meta.floor))
    finishedCompactRevision = Revision(max(0, meta.finishedFloor))
  }

  /// Calls `body` with each record from revision `from` on, in revision order, until it returns false.
  ///
  /// - Throws: `corrupt` for a record that cannot be read.
  public func scanRecords(from: Revision = .zero, _ body: (Record) -> Bool) throws(EngineError) {
    var failure: EngineError?
    let first = from.rawValue <= 0 ? [] : StoreLayout.firstKey(from)
    try unsafe engine.visit(.records, from: first, to: nil) { key, value in
      do throws(EngineError) {
        return body(try unsafe StoreLayout.decodeRecord(key: key, value: value))
      } catch {
        failure = error
        return false
      }
    }
    if let failure { throw failure }
  }

  /// Returns all leases, sorted by ID.
  public func leases() throws(EngineError) -> [Lease] {
    var leases: [Lease] = []
    var failure: EngineError?
    try engine.scan(.leases, from: [], to: nil) { key, value in
      do throws(EngineError) {
        leases.append(try StoreLayout.decodeLease(key: key, value: value))
        return true
      } catch {
        failure = error
        return false
      }
    }
    if let failure { throw failure }
    return leases
  }
}
