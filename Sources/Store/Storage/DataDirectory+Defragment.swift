internal import KeelsonEngine
internal import KeelsonEnvironment
internal import KeelsonMVCC

extension DataDirectory {
  /// Defragments the engine of a stopped member, rewriting its files without overwritten or deleted data.
  ///
  /// - Returns: the size of the engine's files before and after.
  public func reclaim() throws(StorageError) -> (before: Int64, after: Int64) {
    let lock = try lock()
    defer { lock.release() }
    _ = try identity()
    let name = try engines.currentName()
    let engine: any Engine
    do throws(EngineError) {
      engine = try engineStore.openReadOnly(engines.path(name))
    } catch {
      throw StorageError(error)
    }
    defer { engine.close() }
    let before = engine.sizeOnDisk
    do throws(StoreError) {
      // Only a loaded store knows which versions compaction has dropped.
      var configuration = StoreConfiguration()
      configuration.wholeLoadBytes = -1
      let store = try Store(engine: engine, configuration: configuration)
      try store.enableWrites()
      try store.purgeAll()
    } catch {
      throw StorageError(error)
    }
    do throws(EngineError) {
      for table in Table.allCases { try engine.reclaim(table, from: nil, to: nil) }
    } catch {
      throw StorageError(error)
    }
    return (before, engine.sizeOnDisk)
  }
}
