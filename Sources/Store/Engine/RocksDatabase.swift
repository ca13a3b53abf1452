internal import CKeelsonRocksDB
internal import CKeelsonRocksFlush
internal import KeelsonPrimitives

enum RocksOpenMode {
  /// Opens the database for writing, and creates it if it is missing.
  case create
  /// Opens an existing database without changing its files.
  case readOnly
  /// Opens an existing database for writing.
  case readWrite
}

/// An open database and its column families, owned by a `RocksHandle`.
///
/// Records have their own column family, so flushed files contain only records, in revision order. Such files do not
/// overlap, so RocksDB moves them to level 1 without rewriting them.
@unsafe
struct RocksDatabase {
  /// The column family of all tables except `records`.
  static let stateFamily = "state"

  let pointer: OpaquePointer
  /// RocksDB's default column family.
  private let records: OpaquePointer
  private let state: OpaquePointer

  init(_ directory: String, _ settings: RocksSettings, _ mode: RocksOpenMode) throws(EngineError) {
    let existed = mode != .create || RocksSettings.isDatabase(directory)
    unsafe rocksdb_options_set_create_if_missing(settings.options, existed ? 0 : 1)
    unsafe rocksdb_options_set_create_missing_column_families(settings.options, existed ? 0 : 1)
    unsafe keelson_rocksdb_add_listeners(settings.options, settings.fileSteps.address)
    var message: UnsafeMutablePointer<CChar>?
    var families: [OpaquePointer?] = unsafe [nil, nil]
    let options: [OpaquePointer?] = unsafe [settings.options, settings.stateOptions]
    let opened = unsafe "default".withCString { (first) -> OpaquePointer? in
      unsafe Self.stateFamily.withCString { second in
        let names: [UnsafePointer<CChar>?] = unsafe [first, second]
        if mode == .readOnly {
          return unsafe rocksdb_open_for_read_only_column_families(
            settings.options, directory, 2, names, options, &families, 0, &message)
        }
        return unsafe rocksdb_open_column_families(
          settings.options, directory, 2, names, options, &families, &message)
      }
    }
    guard let opened = unsafe opened, let records = unsafe families[0],
      let state = unsafe families[1]
    else {
      throw RocksError.opening(unsafe takeMessage(message), directory, existed: existed)
    }
    unsafe pointer = opened
    unsafe self.records = records
    unsafe self.state = state
    keelson_rocksdb_yield_compactions()
  }

  func close() {
    unsafe rocksdb_column_family_handle_destroy(state)
    unsafe rocksdb_column_family_handle_destroy(records)
    unsafe rocksdb_close(pointer)
  }

  func family(_ table: Table) -> OpaquePointer {
    unsafe table == .records ? records : state
  }

  /// Flushes all column families atomically.
  func flush(_ directory: String) throws(EngineError) {
    var message: UnsafeMutablePointer<CChar>?
    let families: [OpaquePointer?] = unsafe [records, state]
    unsafe keelson_rocksdb_flush(pointer, families, families.count, &message)
    if unsafe message != nil { throw RocksError.during(unsafe takeMessage(message), directory) }
  }

  /// Returns a database-wide integer property, or 0 if it does not exist.
  func number(_ property: String) -> Int64 {
    var number: UInt64 = 0
    guard unsafe rocksdb_property_int(pointer, property, &number) == 0 else { return 0 }
    return Int64(clamping: number)
  }

  /// Returns the sum of an integer property over the column families.
  func sum(_ property: String) -> Int64 {
    var sum: Int64 = 0
    for table in [Table.records, .meta] {
      // Some properties, such as the number of files at a level, are available only as strings.
      let text = unsafe rocksdb_property_value_cf(pointer, family(table), property)
      sum += Int64(unsafe takeMessage(text)) ?? 0
    }
    return sum
  }

  /// Returns the SST files whose first key belongs to `table`, sorted by that key.
  func files(of table: Table) -> [ReclaimUnit] {
    guard let files = unsafe rocksdb_livefiles(pointer) else { return [] }
    defer { unsafe rocksdb_livefiles_destroy(files) }
    var parts: [ReclaimUnit] = []
    for number in unsafe 0..<rocksdb_livefiles_count(files) {
      var length = 0
      let start = unsafe rocksdb_livefiles_smallestkey(files, number, &length)
      let key = unsafe copied(start, length)
      guard key.first == table.rawValue else { continue }
      let size = unsafe rocksdb_livefiles_size(files, number)
      parts.append(ReclaimUnit(first: Bytes(key.dropFirst()), byteCount: Int64(clamping: size)))
    }
    return parts.sorted { isOrdered($0.first, before: $1.first) }
  }
}
