internal import CKeelsonRocksDB
internal import Glibc
internal import KeelsonPrimitives

/// RocksDB options, tuned for records that are written once and in order, by a caller that has its own log.
@safe
final class RocksSettings: @unchecked Sendable {
  /// The options of the database and of the records' column family.
  let options: OpaquePointer
  /// The options of the column family for all other tables.
  let stateOptions: OpaquePointer
  let write: OpaquePointer
  let read: OpaquePointer
  let compact: OpaquePointer
  let fileSteps = SharedCounter()
  private let cache: OpaquePointer

  private static let stateMemtableBytes = 8 << 20

  /// Returns whether a directory contains a database, even a damaged one.
  static func isDatabase(_ directory: String) -> Bool {
    unsafe access(directory + "/CURRENT", F_OK) == 0
  }

  init(_ chosen: RocksEngine.Options) throws(EngineError) {
    unsafe cache = rocksdb_cache_create_lru(chosen.blockCacheBytes)
    unsafe options = try Self.databaseOptions(chosen, cache)
    // Each batch writes the applied index, and many write an author. The memtable remembers its last position for each
    // key prefix, and so searches less.
    unsafe stateOptions = try Self.databaseOptions(
      chosen, cache, adding: "memtable_insert_with_hint_prefix_extractor=fixed:12")
    // This column family needs only a small memtable: applied indexes and leases are small, and mostly overwritten.
    unsafe rocksdb_options_set_write_buffer_size(
      stateOptions, min(chosen.memtableBytes, Self.stateMemtableBytes))
    unsafe write = rocksdb_writeoptions_create()
    unsafe rocksdb_writeoptions_disable_WAL(write, 1)
    unsafe read = Self.makeReadOptions()
    unsafe compact = rocksdb_compactoptions_create()
    unsafe rocksdb_compactoptions_set_exclusive_manual_compaction(compact, 0)
    // Also compacts the bottommost level, which may hold tombstones that a snapshot kept alive, but no file twice.
    unsafe rocksdb_compactoptions_set_bottommost_level_compaction(compact, 3)
  }

  deinit {
    unsafe rocksdb_compactoptions_destroy(compact)
    unsafe rocksdb_readoptions_destroy(read)
    unsafe rocksdb_writeoptions_destroy(write)
    unsafe rocksdb_options_destroy(stateOptions)
    unsafe rocksdb_options_destroy(options)
    unsafe rocksdb_cache_destroy(cache)
  }

  /// Creates the options that every read needs. The caller must destroy them.
  static func makeReadOptions() -> OpaquePointer {
    let options: OpaquePointer = unsafe rocksdb_readoptions_create()
    unsafe rocksdb_readoptions_set_verify_checksums(options, 1)
    // Before release 8.7, an iterator that looks for range deletions drops the error if it cannot read the first block of
    // a level's next file, and skips the rest of that level. No release of Keelson writes range deletions.
    unsafe rocksdb_readoptions_set_ignore_range_deletions(options, 1)
    return unsafe options
  }

  private static func databaseOptions(
    _ chosen: RocksEngine.Options, _ cache: OpaquePointer, adding further: String = ""
  ) throws(EngineError) -> OpaquePointer {
    guard let base = unsafe rocksdb_options_create(),
      let options = unsafe rocksdb_options_create()
    else { throw .failed(detail: "RocksDB could not create options") }
    defer { unsafe rocksdb_options_destroy(base) }
    // These options can be set only from a string. The first disables the flush on close. The second makes RocksDB wait
    // for each `bytes_per_sync` on a slow disk, so that the log's fsync finds no long I/O queue.
    var message: UnsafeMutablePointer<CChar>?
    unsafe rocksdb_get_options_from_string(
      base, "avoid_flush_during_shutdown=true;strict_bytes_per_sync=true;" + further, options,
      &message)
    if unsafe message != nil {
      unsafe rocksdb_options_destroy(options)
      throw .failed(detail: unsafe takeMessage(message))
    }
    // Makes a batch's changes to several column families durable atomically, whatever triggers the flush.
    unsafe rocksdb_options_set_atomic_flush(options, 1)
    unsafe rocksdb_options_set_paranoid_checks(options, 1)
    unsafe setMemory(options, chosen)
    unsafe setLevels(options, chosen)
    unsafe setFiles(options)
    unsafe setTables(options, cache)
    return unsafe options
  }

  private static func setMemory(_ options: OpaquePointer, _ chosen: RocksEngine.Options) {
    unsafe rocksdb_options_set_write_buffer_size(options, chosen.memtableBytes)
    unsafe rocksdb_options_set_max_write_buffer_number(options, 3)
    // There is only one writer, and support for concurrent writers would slow it down.
    unsafe rocksdb_options_set_allow_concurrent_memtable_write(options, 0)
    unsafe rocksdb_options_set_enable_write_thread_adaptive_yield(options, 0)
    unsafe rocksdb_options_set_max_background_jobs(options, Int32(chosen.backgroundJobs))
  }

  private static func setLevels(_ options: OpaquePointer, _ chosen: RocksEngine.Options) {
    unsafe rocksdb_options_set_compression(options, chosen.compression.rawValue)
    unsafe rocksdb_options_set_level0_file_num_compaction_trigger(
      options, Int32(chosen.level0Files))
    // Compactions yield to requests, so level-0 files can pile up. They do not overlap, so reads are not slowed down.
    unsafe rocksdb_options_set_level0_slowdown_writes_trigger(options, 100)
    unsafe rocksdb_options_set_level0_stop_writes_trigger(options, 200)
    unsafe rocksdb_options_set_target_file_size_base(options, UInt64(chosen.fileBytes))
    unsafe rocksdb_options_set_max_bytes_for_level_base(options, UInt64(chosen.levelBytes))
    // Records arrive in order, so a flushed file overlaps only the last file of level 1, and deeper levels would not
    // help.
    unsafe rocksdb_options_set_level_compaction_dynamic_level_bytes(options, 0)
  }

  private static func setFiles(_ options: OpaquePointer) {
    // Keep all table files open, so that damage is detected at startup and reads never open a file.
    unsafe rocksdb_options_set_max_open_files(options, -1)
    unsafe rocksdb_options_set_keep_log_file_num(options, 4)
    unsafe rocksdb_options_set_max_log_file_size(options, 4 << 20)
    // Log only fatal errors: RocksDB aborts when it writes to its info log after a write failed on a full disk. Other
    // errors are returned by the calls.
    unsafe rocksdb_options_set_info_log_level(options, 4)
    unsafe rocksdb_options_set_max_manifest_file_size(options, 16 << 20)
    unsafe rocksdb_options_set_stats_dump_period_sec(options, 0)
    unsafe rocksdb_options_set_stats_persist_period_sec(options, 0)
    // Sync incrementally. One large sync at the end of a file would delay the log's fsync.
    unsafe rocksdb_options_set_bytes_per_sync(options, 1 << 20)
  }

  private static func setTables(_ options: OpaquePointer, _ cache: OpaquePointer) {
    let table = unsafe rocksdb_block_based_options_create()
    defer { unsafe rocksdb_block_based_options_destroy(table) }
    unsafe rocksdb_block_based_options_set_block_cache(table, cache)
    unsafe rocksdb_block_based_options_set_block_size(table, 16 << 10)
    unsafe rocksdb_block_based_options_set_format_version(table, 5)
    unsafe rocksdb_options_set_block_based_table_factory(options, table)
  }
}
