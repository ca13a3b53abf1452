import KeelsonEngine
import KeelsonMVCC
import KeelsonPrimitives
import Synchronization

/// An engine that loses or changes one record on demand.
final class FaultyEngine: Engine {
  let isFaulty = Mutex(false)
  private let inner: MemoryEngine
  private let key: Bytes
  private let isMissing: Bool

  init(_ inner: MemoryEngine, _ revision: SubRevision, isMissing: Bool) {
    self.inner = inner
    key = StoreLayout.recordKey(revision)
    self.isMissing = isMissing
  }

  func apply(_ batch: EngineBatch) throws(EngineError) { try inner.apply(batch) }
  func value(_ table: Table, _ key: Bytes) throws(EngineError) -> Bytes? {
    let stored = try inner.value(table, key)
    guard isFaulty.withLock({ $0 }), key == self.key else { return stored }
    return isMissing ? nil : stored.map { Bytes($0.reversed()) }
  }
  func visit(
    _ table: Table, from: Bytes, to: Bytes?, _ body: EngineVisitor
  ) throws(EngineError) {
    try unsafe inner.visit(table, from: from, to: to) { key, value in
      guard isFaulty.withLock({ $0 }), Bytes(key) == self.key else { return body(key, value) }
      if isMissing { return true }
      return Bytes(value.reversed()).withUnsafeBytes { body(key, $0) }
    }
  }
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
