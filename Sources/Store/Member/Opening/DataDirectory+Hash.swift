internal import KeelsonEngine
internal import KeelsonMVCC
public import KeelsonPrimitives
public import KeelsonSnapshotFile
public import KeelsonStorage

extension DataDirectory {
  /// Hashes the records in a directory that a restore has just created, as a member with the compacted revision `floor`
  /// would. It builds no key index.
  public static func hash(ofRestored path: String, compacted floor: Revision) throws -> SnapshotHash
  {
    var options = RocksEngine.Options()
    options.blockCacheBytes = 1 << 20
    let engine = try RocksEngine(
      readOnly: DataDirectory(path).memberPath + "/engine", options: options)
    defer { engine.close() }
    let view = try StoreSnapshot(engine.snapshot())
    return try SnapshotHash(compacted: floor) { body in
      var failure: (any Error)?
      try view.scanRecords { record in
        do { return try body(SnapshotRecord(record)) } catch {
          failure = error
          return false
        }
      }
      if let failure { throw failure }
    }
  }
}
