internal import CRocksDB
internal import Glibc
internal import Primitives
internal import Synchronization

/// One state of a RocksDB database. It ends with the database at the latest.
///
/// One read at a time: the body of a visit must not read the same state.
final class RocksSnapshot: EngineSnapshot {
  private let pin: PinnedState
  private let handle: RocksHandle
  private let directory: String

  init(_ pin: PinnedState, of handle: RocksHandle, _ directory: String) {
    self.pin = pin
    self.handle = handle
    self.directory = directory
  }

  deinit { handle.release(pin) }

  func value(_ table: Table, _ key: Bytes) throws(EngineError) -> Bytes? {
    var found: Bytes?
    try unsafe visit(table, from: key, to: key + [0]) { _, value in
      found = unsafe Bytes(value)
      return false
    }
    return found
  }

  func visit(
    _ table: Table, from: Bytes, to: Bytes?, _ body: EngineVisitor
  ) throws(EngineError) {
    let limit = to.map { [table.rawValue] + $0 } ?? [table.rawValue + 1]
    let first = [table.rawValue] + from
    guard isOrdered(first, before: limit) else { return }
    var wasClosed = false
    try unsafe handle.use { (_, _) throws(EngineError) in
      try unsafe pin.visit(table, from: first, to: limit, directory) { key, value in
        wasClosed = handle.isClosing
        return unsafe !wasClosed && body(UnsafeRawBufferPointer(rebasing: key[1...]), value)
      }
    }
    if wasClosed { throw RocksError.closed }
  }
}

/// What keeps one state of a database: an iterator over each family.
///
/// A snapshot of RocksDB would keep it as well. But when one is released, RocksDB rewrites each file of the lowest level that
/// it has not merged before, to clean it of sequence numbers. Records are never merged, so that would be the whole store, and
/// the log's sync would wait for the disk meanwhile.
///
/// `@unchecked`: the iterators are used under the lock.
@safe
final class PinnedState: @unchecked Sendable {
  private let options: OpaquePointer
  private let records: OpaquePointer
  private let state: OpaquePointer
  private let turn = Mutex<Void>(())

  /// Pins what is there. The families belong together if nobody writes meanwhile.
  init(_ database: RocksDatabase, _ directory: String) throws(EngineError) {
    let options = unsafe RocksSettings.makeReadOptions()
    // What is read in passing would push out what is read again and again.
    unsafe rocksdb_readoptions_set_fill_cache(options, 0)
    // Files that only this state still needs are removed by another thread than the one that releases it.
    unsafe rocksdb_readoptions_set_background_purge_on_iterator_cleanup(options, 1)
    let records = unsafe rocksdb_create_iterator_cf(
      database.pointer, options, database.family(.records))
    let state = unsafe rocksdb_create_iterator_cf(
      database.pointer, options, database.family(.meta))
    guard let records = unsafe records, let state = unsafe state else {
      throw .failed(detail: "\(directory): RocksDB made no iterator")
    }
    unsafe self.options = options
    unsafe self.records = records
    unsafe self.state = state
  }

  /// Lets go of the state; it must not be read afterwards.
  func end() {
    unsafe rocksdb_iter_destroy(records)
    unsafe rocksdb_iter_destroy(state)
    unsafe rocksdb_readoptions_destroy(options)
  }

  /// Lends keys as they lie on disk, from one up to, and without, another, until `body` answers false.
  func visit(
    _ table: Table, from first: Bytes, to limit: Bytes, _ directory: String, _ body: EngineVisitor
  ) throws(EngineError) {
    try turn.withLock { (_) throws(EngineError) in
      let iterator = unsafe table == .records ? records : state
      try unsafe RocksReader.walk(iterator, from: first, directory) { key, value in
        unsafe limit.withUnsafeBytes { unsafe compare(key, $0) < 0 } && body(key, value)
      }
    }
  }
}
