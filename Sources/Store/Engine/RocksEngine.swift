internal import CKeelsonRocksDB
internal import CKeelsonRocksFlush
internal import Glibc
public import KeelsonPrimitives
internal import Synchronization

/// The RocksDB engine. RocksDB's write-ahead log is disabled, because the caller's log is already durable.
///
/// After a crash, RocksDB recovers to its last completed flush, whether automatic or requested with `flush()`. The two
/// column families (records, and everything else) are flushed atomically, so a batch never spans two flushes. The first
/// byte of a key identifies its table.
///
/// When the disk is full, calls throw `.noSpace` until RocksDB resumes, within about five seconds of space being freed.
public final class RocksEngine: Engine {
  public enum Compression: Int32, Sendable {
    case none = 0
    case lz4 = 4
  }

  public struct Options: Sendable {
    /// The size at which a memtable is flushed. Up to three memtables may be held in memory.
    public var memtableBytes = 32 << 20
    /// Small, because the store caches the values in use, and the kernel the files.
    public var blockCacheBytes = 8 << 20
    /// The number of level-0 files that triggers a compaction into level 1.
    public var level0Files = 4
    /// The target size of a level-1 file. A compaction rewrites the last file: a 1 KiB put costs 2.5 µs of CPU time in
    /// total with 16 MiB, and 4.3 µs with 64 MiB.
    public var fileBytes = 16 << 20
    /// The size of level 1 beyond which it is compacted into level 2. The default is never reached in practice.
    public var levelBytes = 64 << 30
    /// The number of threads for flushes and compactions.
    public var backgroundJobs = 2
    public var compression = Compression.none

    /// The defaults were tuned with records of 1 KiB.
    public init() {}
  }

  public struct Statistics: Hashable, Sendable {
    /// The number of completed calls of `flush`.
    public var flushes = 0
    /// The total time that callers have waited for `flush`.
    public var flushSeconds = 0.0
    public var batches = 0
    public var memtableBytes: Int64 = 0
    public var blockCacheBytes: Int64 = 0
    public var level0Files = 0
    /// RocksDB's estimate of the bytes that compaction still has to rewrite.
    public var pendingCompactionBytes: Int64 = 0
    /// The number of errors in background flushes and compactions.
    public var backgroundErrors = 0
  }

  private struct Writer {
    /// The RocksDB write batch. Its memory is reused unless it has grown large.
    var batch = Self.makeBatch()

    private static func makeBatch() -> UInt {
      UInt(bitPattern: unsafe rocksdb_writebatch_create())
    }

    /// Empties the write batch. A large batch is replaced, or it would hold its memory until the engine is closed.
    mutating func clear() {
      let present = unsafe OpaquePointer(bitPattern: batch)
      var length = 0
      _ = unsafe rocksdb_writebatch_data(present, &length)
      if length <= RocksEngine.keptBatchBytes { return unsafe rocksdb_writebatch_clear(present) }
      unsafe rocksdb_writebatch_destroy(present)
      batch = Self.makeBatch()
    }
  }

  private static let keptBatchBytes = 1 << 20

  private let directory: String
  private let handle: RocksHandle
  /// The writer lock, held by every write and by every call that can flush.
  ///
  /// Before release 8.1, RocksDB selects the non-empty column families for an atomic flush before it stops writers (its
  /// pull request 11148). A batch that arrives in between becomes durable in the selected families only.
  private let writer = Mutex(Writer())
  private let counters = Mutex(Statistics())

  /// Opens the database in `directory`, creating it if it is missing. The parent directory must exist.
  ///
  /// Use this only for new directories: RocksDB treats a database without a `CURRENT` file as missing, and deletes its
  /// tables. Throws `.locked` if the database is already open in any process, `.corrupt` with the file name if it is
  /// damaged, and `.noSpace` if less than 1 MiB is free. Cost: milliseconds, and one read of each file's index.
  public init(directory: String, options: Options = Options()) throws(EngineError) {
    try Self.makeDirectory(directory)
    try Self.checkSpace(directory)
    self.directory = directory
    handle = try RocksHandle(directory: directory, options: options, mode: .create)
  }

  /// Opens a database that must exist, and changes no file until `enableWrites`, which opens it a second time.
  ///
  /// Opening it for writing would replace the manifest, and delete every table that a damaged manifest does not name.
  /// Throws `.corrupt` if it is missing or damaged.
  public init(readOnly directory: String, options: Options = Options()) throws(EngineError) {
    self.directory = directory
    handle = try RocksHandle(directory: directory, options: options, mode: .readOnly)
  }

  deinit {
    handle.close()
    writer.withLock { unsafe rocksdb_writebatch_destroy(OpaquePointer(bitPattern: $0.batch)) }
  }

  public var isReadOnly: Bool { handle.isReadOnly }

  public func enableWrites() throws(EngineError) {
    guard isReadOnly else { return }
    try Self.checkSpace(directory)
    try handle.reopenForWriting(directory)
  }

  public func apply(_ batch: EngineBatch) throws(EngineError) {
    if batch.isEmpty { return }
    try writer.withLock { (writer) throws(EngineError) in
      let target = unsafe OpaquePointer(bitPattern: writer.batch)
      defer { writer.clear() }
      try unsafe handle.use { (database, settings) throws(EngineError) in
        unsafe Self.add(batch, to: target, of: database)
        var message: UnsafeMutablePointer<CChar>?
        unsafe rocksdb_write(database.pointer, settings.write, target, &message)
        if unsafe message != nil {
          throw RocksError.during(unsafe takeMessage(message), directory)
        }
      }
    }
    counters.withLock { $0.batches += 1 }
  }

  public func value(_ table: Table, _ key: Bytes) throws(EngineError) -> Bytes? {
    try unsafe handle.use { (database, settings) throws(EngineError) in
      try unsafe RocksReader(database, settings.read, directory).value(table, key)
    }
  }

  public func visit(
    _ table: Table, from: Bytes, to: Bytes?, _ body: EngineVisitor
  ) throws(EngineError) {
    unsafe try handle.visit(table, from: from, to: to, directory, body)
  }

  public func snapshot() throws(EngineError) -> any EngineSnapshot {
    try writer.withLock { (_) throws(EngineError) in
      RocksSnapshot(try handle.pin(directory), of: handle, directory)
    }
  }

  public func flush() throws(EngineError) {
    let start = Self.monotonicSeconds()
    try unsafe withoutWriters { (database, _) throws(EngineError) in
      try unsafe database.flush(directory)
    }
    let seconds = Self.monotonicSeconds() - start
    counters.withLock {
      $0.flushes += 1
      $0.flushSeconds += seconds
    }
  }

  public func reclaim(_ table: Table, from: Bytes?, to: Bytes?) throws(EngineError) {
    let first = [table.rawValue] + (from ?? [])
    let limit = to.map { [table.rawValue] + $0 } ?? [table.rawValue + 1]
    guard isOrdered(first, before: limit) else { return }
    // The compaction starts with a flush if the range overlaps a memtable, and does not report when that flush ends.
    try unsafe withoutWriters { (database, settings) throws(EngineError) in
      var message: UnsafeMutablePointer<CChar>?
      unsafe withCharacters(first) { start, startLength in
        unsafe withCharacters(limit) { end, endLength in
          unsafe keelson_rocksdb_compact(
            database.pointer, database.family(table), settings.compact, start, startLength, end,
            endLength, &message)
        }
      }
      if unsafe message != nil { throw RocksError.during(unsafe takeMessage(message), directory) }
    }
  }

  public func reclaimSoon(_ table: Table, from: Bytes, to: Bytes) throws(EngineError) {
    if isOrdered(to, before: from) { return }
    try unsafe handle.use { (database, _) throws(EngineError) in
      var message: UnsafeMutablePointer<CChar>?
      unsafe withCharacters([table.rawValue] + from) { start, startLength in
        unsafe withCharacters([table.rawValue] + to) { end, endLength in
          unsafe rocksdb_suggest_compact_range_cf(
            database.pointer, database.family(table), start, startLength, end, endLength, &message)
        }
      }
      if unsafe message != nil { throw RocksError.during(unsafe takeMessage(message), directory) }
    }
  }

  public func parts(of table: Table) throws(EngineError) -> [ReclaimUnit] {
    try unsafe handle.use { (database, _) in unsafe database.files(of: table) }
  }

  public var sizeOnDisk: Int64 {
    let size = try? unsafe handle.use { (database, _) throws(EngineError) in
      unsafe database.sum("rocksdb.total-sst-files-size")
    }
    return size ?? 0
  }

  public var fileSteps: UInt64 { handle.fileSteps }

  /// The flush and compaction statistics. Cost: a few microseconds.
  public var statistics: Statistics {
    var statistics = counters.withLock { $0 }
    try? unsafe handle.use { (database, _) throws(EngineError) in
      statistics.memtableBytes = unsafe database.sum("rocksdb.cur-size-all-mem-tables")
      statistics.blockCacheBytes = unsafe database.number("rocksdb.block-cache-usage")
      statistics.level0Files = Int(unsafe database.sum("rocksdb.num-files-at-level0"))
      statistics.pendingCompactionBytes = unsafe database.sum(
        "rocksdb.estimate-pending-compaction-bytes")
      statistics.backgroundErrors = Int(unsafe database.number("rocksdb.background-errors"))
    }
    return statistics
  }

  public func close() { handle.close() }

  /// Runs an operation that can flush, with writers locked out.
  private func withoutWriters(
    _ body: (RocksDatabase, RocksSettings) throws(EngineError) -> Void
  ) throws(EngineError) {
    try writer.withLock { (_) throws(EngineError) in try unsafe handle.use(body) }
  }

  /// Copies a batch's changes into the RocksDB write batch. The keys already have their table prefix.
  private static func add(
    _ batch: EngineBatch, to target: OpaquePointer?, of database: RocksDatabase
  ) {
    unsafe withCharacters(batch.bytes) { base, _ in
      guard let base = unsafe base else { return }
      for entry in batch.entries {
        let family = unsafe database.family(entry.table)
        let key = unsafe base + entry.start
        let keyLength = entry.middle - entry.start
        let rest = unsafe base + entry.middle
        let restLength = entry.end - entry.middle
        switch entry.kind {
        case .put:
          unsafe rocksdb_writebatch_put_cf(
            target, family, key, keyLength, rest, restLength)
        case .delete: unsafe rocksdb_writebatch_delete_cf(target, family, key, keyLength)
        }
      }
    }
  }

  private static func makeDirectory(_ directory: String) throws(EngineError) {
    if unsafe mkdir(directory, 0o700) == 0 {
      // The directory entry in the parent must also survive a power loss.
      let parent = unsafe open(directory + "/..", O_RDONLY | O_DIRECTORY | O_CLOEXEC)
      defer { if parent >= 0 { Glibc.close(parent) } }
      if parent >= 0, fsync(parent) == 0 { return }
    } else if errno == EEXIST {
      return
    }
    let reason = unsafe String(cString: strerror(errno))
    if errno == ENOSPC { throw .noSpace(detail: "\(directory): \(reason)") }
    throw .failed(detail: "\(directory): \(reason)")
  }

  /// Checks for free space: RocksDB writes a few small files on open, and aborts if it cannot write its info log.
  private static func checkSpace(_ directory: String) throws(EngineError) {
    var space = statvfs()
    guard unsafe statvfs(directory, &space) == 0 else { return }
    let free = UInt64(space.f_bavail) * UInt64(space.f_frsize)
    if free < 1 << 20 { throw .noSpace(detail: "\(directory): \(free) bytes are free") }
  }

  private static func monotonicSeconds() -> Double {
    var now = timespec()
    unsafe clock_gettime(CLOCK_MONOTONIC, &now)
    return Double(now.tv_sec) + Double(now.tv_nsec) / 1e9
  }
}
