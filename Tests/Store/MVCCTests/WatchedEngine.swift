import KeelsonEngine
import KeelsonMVCC
import KeelsonPrimitives
import Synchronization

/// An engine that reports reads of records, and counts their bytes.
final class WatchedEngine: Engine {
  let inner = MemoryEngine()
  private let hook = Mutex<(@Sendable () -> Void)?>(nil)
  private let count = Mutex(0)

  /// Bytes of the records that were read.
  var bytesRead: Int { count.withLock { $0 } }

  /// Sets a hook that runs before each read of records, on the reader's thread; nil removes it.
  func beforeRead(_ body: (@Sendable () -> Void)?) { hook.withLock { $0 = body } }

  /// Sets a hook that runs only before the next read of records.
  func beforeNextRead(_ body: @escaping @Sendable () -> Void) {
    beforeRead { [unowned self] in
      beforeRead(nil)
      body()
    }
  }

  /// Removes a record, and returns it.
  func lose(_ revision: SubRevision) throws(EngineError) -> Bytes? {
    let key = StoreLayout.recordKey(revision)
    let stored = try inner.value(.records, key)
    var batch = EngineBatch()
    batch.delete(.records, key: key)
    try inner.apply(batch)
    return stored
  }

  func value(_ table: Table, _ key: Bytes) throws(EngineError) -> Bytes? {
    if table == .records { hook.withLock { $0 }?() }
    let value = try inner.value(table, key)
    if table == .records { count.withLock { $0 += value?.count ?? 0 } }
    return value
  }

  func visit(_ table: Table, from: Bytes, to: Bytes?, _ body: EngineVisitor) throws(EngineError) {
    if table == .records { hook.withLock { $0 }?() }
    try unsafe inner.visit(table, from: from, to: to) { key, value in
      if table == .records { count.withLock { $0 += value.count } }
      return body(key, value)
    }
  }

  func apply(_ batch: EngineBatch) throws(EngineError) { try inner.apply(batch) }
  func snapshot() throws(EngineError) -> any EngineSnapshot { try inner.snapshot() }
  func flush() throws(EngineError) { try inner.flush() }
  func reclaim(_ table: Table, from: Bytes?, to: Bytes?) throws(EngineError) {
    try inner.reclaim(table, from: from, to: to)
  }
  func reclaimSoon(_ table: Table, from: Bytes, to: Bytes) throws(EngineError) {
    try inner.reclaimSoon(table, from: from, to: to)
  }
  func parts(of table: Table) throws(EngineError) -> [ReclaimUnit] { try inner.parts(of: table) }
  var sizeOnDisk: Int64 { inner.sizeOnDisk }
  func close() { inner.close() }
}
