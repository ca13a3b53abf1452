internal import CKeelsonRocksDB
internal import Glibc
internal import KeelsonPrimitives
internal import Synchronization

/// A point-in-time view of a RocksDB database. It becomes invalid when the database closes.
///
/// Not reentrant: the callback of a visit must not read the same snapshot.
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

/// Pins one state of a database by holding an iterator over each column family.
///
/// A RocksDB snapshot would do the same. But when one is released, RocksDB rewrites every bottommost file that it has
/// never compacted, to zero its sequence numbers. Records are never compacted, so that would rewrite the whole store
/// and delay the log's fsync.
///
/// `@unchecked`: the iterators are used under the lock.
@safe
final class PinnedState: @unchecked Sendable {
  private let options: OpaquePointer
  private let records: OpaquePointer
  private let state: OpaquePointer
  private let lock = Mutex<Void>(())

  /// Creates the iterators. The column families are consistent only if no write runs during this call.
  init(_ database: RocksDatabase, _ directory: String) throws(EngineError) {
    let options = unsafe RocksSettings.makeReadOptions()
    // A scan would evict frequently read blocks from the cache.
    unsafe rocksdb_readoptions_set_fill_cache(options, 0)
    // Delete obsolete files on a background thread, not on the thread that destroys the iterators.
    unsafe rocksdb_readoptions_set_background_purge_on_iterator_cleanup(options, 1)
    let records = unsafe rocksdb_create_iterator_cf(
      database.pointer, options, database.family(.records))
    let state = unsafe rocksdb_create_iterator_cf(
      database.pointer, options, database.family(.meta))
    guard let records = unsafe records, let state = unsafe state else {
      throw .failed(detail: "\(directory): RocksDB could not create an iterator")
    }
    unsafe self.options = options
    unsafe self.records = records
    unsafe self.state = state
  }

  /// Destroys the iterators. The snapshot must not be read afterwards.
  func end() {
    unsafe rocksdb_iter_destroy(records)
    unsafe rocksdb_iter_destroy(state)
    unsafe rocksdb_readoptions_destroy(options)
  }

  /// Iterates over the table-prefixed keys in `first..<limit` until `body` returns false.
  func visit(
    _ table: Table, from first: Bytes, to limit: Bytes, _ directory: String, _ body: EngineVisitor
  ) throws(EngineError) {
    try lock.withLock { (_) throws(EngineError) in
      let iterator = unsafe table == .records ? records : state
      try unsafe RocksReader.walk(iterator, from: first, directory) { key, value in
        unsafe limit.withUnsafeBytes { unsafe compare(key, $0) < 0 } && body(key, value)
      }
    }
  }
}
