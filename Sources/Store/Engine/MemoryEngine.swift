public import KeelsonPrimitives
internal import Synchronization

/// An in-memory engine for tests, simulation and temporary stores.
///
/// Like the on-disk engine, it has a flushed state, and batches that become durable only with a later flush.
/// `crash(keeping:)` rolls back to any batch boundary since the last completed flush, as an engine without a
/// write-ahead log may do. `flush()` completes immediately; a simulator calls `beginFlush()` and `completeFlush()`
/// instead, to interleave other events.
public final class MemoryEngine: Engine {
  /// The kinds of operation into which a test can inject faults.
  public enum Call: Hashable, Sendable {
    case apply, read, flush, reclaim
  }

  private struct State {
    var tables = Tables()
    /// The contents as of the last completed flush.
    var flushed = Tables()
    /// The batches applied since the last completed flush, in order.
    var unflushed: [EngineBatch] = []
    /// The number of unflushed batches that the flush in progress covers.
    var flushing: Int?
    var fault: (@Sendable (Call) -> EngineError?)?
    var isClosed = false
    var isReadOnly = false
  }

  private let state = Mutex(State())

  public init() {}

  /// Reopens the flushed contents of a closed engine, keeping its fault injector.
  public init(reopening last: MemoryEngine, isReadOnly: Bool = false) {
    let (flushed, fault) = last.state.withLock { state in
      invariant(state.isClosed, "an engine is opened twice")
      return (state.flushed, state.fault)
    }
    state.withLock { state in
      state.tables = flushed
      state.flushed = flushed
      state.fault = fault
      state.isReadOnly = isReadOnly
    }
  }

  public func apply(_ batch: EngineBatch) throws(EngineError) {
    try call(.apply) { state in
      state.tables.apply(batch)
      state.unflushed.append(batch)
    }
  }

  public func value(_ table: Table, _ key: Bytes) throws(EngineError) -> Bytes? {
    try call(.read) { $0.tables[table].value(key) }
  }

  public func visit(
    _ table: Table, from: Bytes, to: Bytes?, _ body: EngineVisitor
  ) throws(EngineError) {
    unsafe try call(.read) { $0.tables[table] }.visit(from: from, to: to, body)
  }

  public func snapshot() throws(EngineError) -> any EngineSnapshot {
    MemorySnapshot(try call(.read) { $0.tables })
  }

  public func flush() throws(EngineError) {
    try beginFlush()
    completeFlush()
  }

  /// Does nothing except inject faults, because the memory of deleted keys is already free.
  public func reclaim(_ table: Table, from: Bytes?, to: Bytes?) throws(EngineError) {
    try call(.reclaim) { _ in }
  }

  public func reclaimSoon(_ table: Table, from: Bytes, to: Bytes) throws(EngineError) {
    try reclaim(table, from: from, to: to)
  }

  public func parts(of table: Table) throws(EngineError) -> [ReclaimUnit] {
    try call(.read) { $0.tables[table].parts }
  }

  /// The total size of the stored keys and values.
  public var sizeOnDisk: Int64 { state.withLock { $0.tables.byteCount } }

  public var isReadOnly: Bool { state.withLock { $0.isReadOnly } }

  public func enableWrites() throws(EngineError) { state.withLock { $0.isReadOnly = false } }

  public func close() { state.withLock { $0.isClosed = true } }

  public var isClosed: Bool { state.withLock { $0.isClosed } }

  // MARK: Simulation controls

  /// The number of batches that a crash may lose.
  public var unflushedBatches: Int { state.withLock { $0.unflushed.count } }

  /// Starts a flush of everything applied so far, which becomes durable with `completeFlush`. Extends a flush that is
  /// already in progress.
  public func beginFlush() throws(EngineError) {
    try call(.flush) { $0.flushing = $0.unflushed.count }
  }

  /// Completes the flush in progress. Does nothing if none was started, or if a crash intervened.
  public func completeFlush() {
    state.withLock { state in
      guard let count = state.flushing else { return }
      state.flushing = nil
      if count == state.unflushed.count {
        state.flushed = state.tables
        state.unflushed.removeAll(keepingCapacity: true)
      } else {
        for batch in state.unflushed.prefix(count) { state.flushed.apply(batch) }
        state.unflushed.removeFirst(count)
      }
    }
  }

  /// Rolls back to the last completed flush plus `keeping` batches (at most `unflushedBatches`), makes that state
  /// durable, and reopens the engine. Existing snapshots and the fault injector are unaffected.
  public func crash(keeping: Int = 0) {
    state.withLock { state in
      invariant(
        keeping >= 0 && keeping <= state.unflushed.count,
        "a crash cannot keep \(keeping) of \(state.unflushed.count) batches")
      for batch in state.unflushed.prefix(keeping) { state.flushed.apply(batch) }
      state.tables = state.flushed
      state.unflushed.removeAll()
      state.flushing = nil
      state.isClosed = false
    }
  }

  /// Installs a fault injector, or removes it if nil. It runs before every operation. If it returns an error, the
  /// operation throws that error and has no effect.
  public func setFault(_ fault: (@Sendable (Call) -> EngineError?)?) {
    state.withLock { $0.fault = fault }
  }

  private func call<Output: Sendable>(
    _ call: Call, _ body: (inout State) -> Output
  ) throws(EngineError) -> Output {
    try state.withLock { (state) throws(EngineError) -> Output in
      if state.isClosed { throw .failed(detail: "the engine is closed") }
      if state.isReadOnly, call != .read { throw .failed(detail: "the engine is read-only") }
      if let error = state.fault?(call) { throw error }
      return body(&state)
    }
  }
}

private final class MemorySnapshot: EngineSnapshot {
  private let tables: Tables

  init(_ tables: Tables) { self.tables = tables }

  func value(_ table: Table, _ key: Bytes) throws(EngineError) -> Bytes? {
    tables[table].value(key)
  }

  func visit(
    _ table: Table, from: Bytes, to: Bytes?, _ body: EngineVisitor
  ) throws(EngineError) {
    unsafe tables[table].visit(from: from, to: to, body)
  }
}

private struct Tables: Sendable {
  private var records = SortedTable()
  private var leases = SortedTable()
  private var meta = SortedTable()

  var byteCount: Int64 { records.byteCount + leases.byteCount + meta.byteCount }

  subscript(table: Table) -> SortedTable {
    _read {
      switch table {
      case .records: yield records
      case .leases: yield leases
      case .meta: yield meta
      }
    }
    _modify {
      switch table {
      case .records: yield &records
      case .leases: yield &leases
      case .meta: yield &meta
      }
    }
  }

  mutating func apply(_ batch: EngineBatch) {
    for change in batch.changes {
      switch change {
      case .put(let table, let key, let value): self[table].put(key, value)
      case .delete(let table, let key): self[table].delete(key)
      }
    }
  }
}
