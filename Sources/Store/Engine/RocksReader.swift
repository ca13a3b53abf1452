internal import CKeelsonRocksDB
internal import Glibc
internal import KeelsonPrimitives

/// Reads from an open database with fixed read options. Valid only inside `RocksHandle.use`.
@unsafe
struct RocksReader {
  private let database: RocksDatabase
  private let options: OpaquePointer
  private let directory: String

  init(_ database: RocksDatabase, _ options: OpaquePointer, _ directory: String) {
    unsafe self.database = database
    unsafe self.options = options
    unsafe self.directory = directory
  }

  func value(_ table: Table, _ key: Bytes) throws(EngineError) -> Bytes? {
    var message: UnsafeMutablePointer<CChar>?
    var scratch: Bytes = []
    let found = unsafe withCharacters(prefixed(table, key, &scratch)) { key, length in
      unsafe rocksdb_get_pinned_cf(
        database.pointer, options, database.family(table), key, length, &message)
    }
    if unsafe message != nil {
      throw unsafe RocksError.during(takeMessage(message), directory)
    }
    guard let found = unsafe found else { return nil }
    defer { unsafe rocksdb_pinnableslice_destroy(found) }
    var length = 0
    let start = unsafe rocksdb_pinnableslice_value(found, &length)
    return unsafe copied(start, length)
  }

  /// Iterates over a table until `body` returns false. The read options supply the upper bound.
  func visit(_ table: Table, from first: Bytes, _ body: EngineVisitor) throws(EngineError) {
    let family = unsafe database.family(table)
    guard let iterator = unsafe rocksdb_create_iterator_cf(database.pointer, options, family) else {
      throw .failed(detail: "\(unsafe directory): RocksDB could not create an iterator")
    }
    defer { unsafe rocksdb_iter_destroy(iterator) }
    try unsafe Self.walk(iterator, from: first, directory) { key, value in
      invariant(key.count > 0, "a stored key has no table")
      return unsafe body(UnsafeRawBufferPointer(rebasing: key[1...]), value)
    }
  }

  /// Seeks the iterator to `first` and iterates until `body` returns false.
  static func walk(
    _ iterator: OpaquePointer, from first: Bytes, _ directory: String, _ body: EngineVisitor
  ) throws(EngineError) {
    unsafe withCharacters(first) { unsafe rocksdb_iter_seek(iterator, $0, $1) }
    while unsafe rocksdb_iter_valid(iterator) != 0 {
      var keyLength = 0
      var valueLength = 0
      let key = unsafe rocksdb_iter_key(iterator, &keyLength)
      let value = unsafe rocksdb_iter_value(iterator, &valueLength)
      let more = unsafe body(
        UnsafeRawBufferPointer(start: key, count: keyLength),
        UnsafeRawBufferPointer(start: value, count: valueLength))
      if !more { return }
      unsafe rocksdb_iter_next(iterator)
    }
    var message: UnsafeMutablePointer<CChar>?
    unsafe rocksdb_iter_get_error(iterator, &message)
    if unsafe message != nil {
      throw unsafe RocksError.during(takeMessage(message), directory)
    }
  }
}

extension RocksHandle {
  func visit(
    _ table: Table, from: Bytes, to: Bytes?, _ directory: String, _ body: EngineVisitor
  ) throws(EngineError) {
    let limit = to.map { [table.rawValue] + $0 } ?? [table.rawValue + 1]
    let first = [table.rawValue] + from
    guard isOrdered(first, before: limit) else { return }
    var wasClosed = false
    try unsafe use { (database, _) throws(EngineError) in
      let options = unsafe RocksSettings.makeReadOptions()
      defer { unsafe rocksdb_readoptions_destroy(options) }
      // A scan would evict frequently read blocks from the cache.
      unsafe rocksdb_readoptions_set_fill_cache(options, 0)
      // RocksDB keeps the pointer to the upper bound, so it needs stable memory until the scan ends.
      let limitCopy = UnsafeMutablePointer<CChar>.allocate(capacity: limit.count)
      defer { unsafe limitCopy.deallocate() }
      for (offset, byte) in limit.enumerated() {
        unsafe limitCopy[offset] = CChar(bitPattern: byte)
      }
      unsafe rocksdb_readoptions_set_iterate_upper_bound(options, limitCopy, limit.count)
      try unsafe RocksReader(database, options, directory).visit(table, from: first) { key, value in
        wasClosed = isClosing
        return unsafe !wasClosed && body(key, value)
      }
    }
    if wasClosed { throw RocksError.closed }
  }
}

/// Returns the key with its table prefix, built in a reusable buffer.
func prefixed(_ table: Table, _ key: Bytes, _ scratch: inout Bytes) -> Bytes {
  scratch.removeAll(keepingCapacity: true)
  scratch.append(table.rawValue)
  scratch.append(contentsOf: key)
  return scratch
}

/// Calls `body` with the bytes as a `CChar` buffer, for the C API.
func withCharacters<Output>(
  _ bytes: Bytes, _ body: (UnsafePointer<CChar>?, Int) -> Output
) -> Output {
  unsafe bytes.withUnsafeBytes { raw in
    unsafe body(raw.baseAddress?.assumingMemoryBound(to: CChar.self), raw.count)
  }
}

func copied(_ start: UnsafePointer<CChar>?, _ count: Int) -> Bytes {
  unsafe Bytes(unsafeUninitializedCapacity: count) { buffer, initialized in
    if count > 0, let start = unsafe start, let target = buffer.baseAddress {
      unsafe memcpy(target, start, count)
    }
    initialized = count
  }
}
