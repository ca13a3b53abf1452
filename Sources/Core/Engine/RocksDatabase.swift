internal import CRocksDB
internal import CRocksFlush
internal import Primitives

/// How a database is opened.
enum RocksOpenMode {
  /// For writing; a missing database is created.
  case create
  /// An existing database, without any change to its files.
  case readOnly
  /// An existing database, for writing.
  case readWrite
}

/// An open database and its column families. It lives inside a `RocksHandle`.
///
/// Records have a family of their own, so that flushed files hold nothing but records in the order of revisions:
/// files that do not overlap are moved to the first level as they are, and no record is written twice.
@unsafe
struct RocksDatabase {
  /// The family of all tables but the records.
  static let stateFamily = "state"

  let pointer: OpaquePointer
  /// RocksDB's default family.
  private let records: OpaquePointer
  private let state: OpaquePointer

  init(_ directory: String, _ settings: RocksSettings, _ mode: RocksOpenMode) throws(EngineError) {
    let existed = mode != .create || RocksSettings.isDatabase(directory)
    unsafe rocksdb_options_set_create_if_missing(settings.options, existed ? 0 : 1)
    unsafe rocksdb_options_set_create_missing_column_families(settings.options, existed ? 0 : 1)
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

  /// Where a table lies.
  func family(_ table: Table) -> OpaquePointer {
    unsafe table == .records ? records : state
  }

  /// Makes everything that was written durable, in all families in one step.
  func flush(_ directory: String) throws(EngineError) {
    var message: UnsafeMutablePointer<CChar>?
    let families: [OpaquePointer?] = unsafe [records, state]
    unsafe keelson_rocksdb_flush(pointer, families, families.count, &message)
    if unsafe message != nil { throw RocksError.during(unsafe takeMessage(message), directory) }
  }

  /// A number that RocksDB keeps for the whole database, by its name; 0 if it has none.
  func number(_ property: String) -> Int64 {
    var number: UInt64 = 0
    guard unsafe rocksdb_property_int(pointer, property, &number) == 0 else { return 0 }
    return Int64(clamping: number)
  }

  /// The sum of a number that RocksDB keeps for each family, by its name.
  func sum(_ property: String) -> Int64 {
    var sum: Int64 = 0
    for table in [Table.records, .meta] {
      // Some numbers, such as the files of a level, exist only as text.
      let text = unsafe rocksdb_property_value_cf(pointer, family(table), property)
      sum += Int64(unsafe takeMessage(text)) ?? 0
    }
    return sum
  }

  /// The files whose first key belongs to a table, in the order of those keys.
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
