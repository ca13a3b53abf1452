public import KeelsonPrimitives

/// A partition of the engine's key space. The raw value is the first byte of its keys on disk.
public enum Table: UInt8, CaseIterable, Hashable, Sendable {
  /// One record for each write that is not yet compacted, by revision.
  case records = 0x10
  /// One record for each lease, by identifier.
  case leases = 0x20
  /// Metadata by name, such as the applied index, the compacted revision, the members and the alarms.
  case meta = 0x30
}

public enum EngineError: Error, Hashable, Sendable {
  /// Stored data fails its integrity checks. `detail` names the file if it is known.
  case corrupt(detail: String)
  case noSpace(detail: String)
  /// Any other error from the operating system or the storage library.
  case failed(detail: String)
  /// Another process has locked the directory.
  case locked(detail: String)
}

/// Changes that an engine applies atomically and in order.
///
/// Keys and values are stored contiguously in one buffer, so a change costs a copy but no allocation of its own. There
/// is no range deletion, because RocksDB reads are set to ignore them (`RocksSettings.makeReadOptions`).
public struct EngineBatch: Sendable {
  public enum Change: Sendable {
    case put(Table, key: Bytes, value: Bytes)
    case delete(Table, key: Bytes)
  }

  enum Kind: UInt8 {
    case put
    case delete
  }

  /// The offsets of a change in `bytes`: the table byte at `start`, the key up to `middle`, the value up to `end`.
  struct Entry {
    let kind: Kind
    let table: Table
    let start: Int
    let middle: Int
    let end: Int
  }

  private(set) var entries: [Entry] = []
  private(set) var bytes: Bytes = []

  public init() {}

  public var isEmpty: Bool { entries.isEmpty }

  /// The total size in bytes of the batch's keys and values.
  public var byteCount: Int { bytes.count - entries.count }

  /// The changes, in the order in which they take effect. Cost: an allocation for each key and value.
  public var changes: [Change] {
    entries.map { entry in
      let first = Bytes(bytes[entry.start + 1..<entry.middle])
      let second = Bytes(bytes[entry.middle..<entry.end])
      return switch entry.kind {
      case .put: .put(entry.table, key: first, value: second)
      case .delete: .delete(entry.table, key: first)
      }
    }
  }

  /// Reserves capacity for more changes, whose keys and values total `extraBytes`.
  public mutating func reserve(_ extraChanges: Int, extraBytes: Int) {
    entries.reserveCapacity(entries.count + extraChanges)
    bytes.reserveCapacity(bytes.count + extraBytes + extraChanges)
  }

  public mutating func put(_ table: Table, key: Bytes, value: Bytes) {
    unsafe value.withUnsafeBytes { unsafe put(table, key: key, value: $0) }
  }

  public mutating func put(_ table: Table, key: Bytes, value: UnsafeRawBufferPointer) {
    let (start, middle) = begin(table, key)
    unsafe bytes.append(contentsOf: value)
    add(.put, table, start, middle)
  }

  /// Deletes a key; it need not exist.
  public mutating func delete(_ table: Table, key: Bytes) {
    let (start, middle) = begin(table, key)
    add(.delete, table, start, middle)
  }

  public mutating func append(_ other: EngineBatch) {
    let shift = bytes.count
    bytes.append(contentsOf: other.bytes)
    for entry in other.entries {
      entries.append(
        Entry(
          kind: entry.kind, table: entry.table, start: entry.start + shift,
          middle: entry.middle + shift, end: entry.end + shift))
    }
  }

  /// Removes all changes, keeping the capacity.
  public mutating func removeAll() {
    entries.removeAll(keepingCapacity: true)
    bytes.removeAll(keepingCapacity: true)
  }

  private mutating func begin(_ table: Table, _ key: Bytes) -> (start: Int, middle: Int) {
    let start = bytes.count
    bytes.append(table.rawValue)
    bytes.append(contentsOf: key)
    return (start, bytes.count)
  }

  private mutating func add(_ kind: Kind, _ table: Table, _ start: Int, _ middle: Int) {
    entries.append(
      Entry(kind: kind, table: table, start: start, middle: middle, end: bytes.count))
  }
}

/// A point-in-time view of an engine, unaffected by later batches. It is released on deinit.
public protocol EngineSnapshot: AnyObject, Sendable {
  func value(_ table: Table, _ key: Bytes) throws(EngineError) -> Bytes?

  /// Calls `body` with each key in `from..<to` and its value, in ascending order, until `body` returns false. A nil
  /// `to` means the end of the table.
  func visit(_ table: Table, from: Bytes, to: Bytes?, _ body: EngineVisitor) throws(EngineError)
}

/// Receives a key and its value, which are valid only during the call. Returns false to stop the iteration.
public typealias EngineVisitor = (
  _ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer
) -> Bool

/// An ordered key-value store. After a crash it recovers to a batch boundary that is no older than the last completed
/// `flush`.
///
/// Reads may come from any thread, batches and flushes from one thread at a time. Batches are not synced individually,
/// because the caller replays its log after a crash.
public protocol Engine: AnyObject, Sendable {
  /// Applies a batch: visible to reads that start afterwards; durable only after the next `flush`.
  func apply(_ batch: EngineBatch) throws(EngineError)

  func value(_ table: Table, _ key: Bytes) throws(EngineError) -> Bytes?

  /// Calls `body` with each key in `from..<to` and its value, in ascending order, until `body` returns false. A nil
  /// `to` means the end of the table. The iteration sees a consistent snapshot.
  func visit(_ table: Table, from: Bytes, to: Bytes?, _ body: EngineVisitor) throws(EngineError)

  func snapshot() throws(EngineError) -> any EngineSnapshot

  /// Blocks until everything that was applied before the call is durable.
  func flush() throws(EngineError)

  /// Returns the space of deleted keys in a range to the file system. Nil bounds mean the ends of the table. This can
  /// be slow and blocks batches and new snapshots, so run it off the request path.
  func reclaim(_ table: Table, from: Bytes?, to: Bytes?) throws(EngineError)

  /// Schedules a background `reclaim` of the flushed deletions from `from` to `to`, and returns immediately.
  func reclaimSoon(_ table: Table, from: Bytes, to: Bytes) throws(EngineError)

  /// Returns the SST files, or equivalent units, of a table, sorted by first key. Unflushed data may be missing.
  func parts(of table: Table) throws(EngineError) -> [ReclaimUnit]

  /// The size of the engine's files in bytes, or of its contents if it has no files.
  var sizeOnDisk: Int64 { get }

  /// The number of file operations that flushes and reclaims have completed, which tells a long
  /// call from one that hangs. Never blocks.
  var fileSteps: UInt64 { get }

  /// Whether the engine was opened without changing its files, and rejects writes until `enableWrites`.
  var isReadOnly: Bool { get }

  /// Leaves read-only mode, which may rewrite and delete files. No engine snapshot may be open.
  func enableWrites() throws(EngineError)

  /// Aborts reads in progress, invalidates snapshots, and releases files and memory, without flushing. Later calls
  /// throw, and a second `close` does nothing.
  func close()
}

/// The unit that an engine rewrites when one of its keys is deleted, such as an SST file.
public struct ReclaimUnit: Hashable, Sendable {
  /// The smallest key in the unit.
  public let first: Bytes
  public let byteCount: Int64

  public init(first: Bytes, byteCount: Int64) {
    self.first = first
    self.byteCount = byteCount
  }
}

extension EngineSnapshot {
  /// Like `visit`, but passes copies of the keys and values.
  public func scan(
    _ table: Table, from: Bytes, to: Bytes?, _ body: (_ key: Bytes, _ value: Bytes) -> Bool
  ) throws(EngineError) {
    try unsafe visit(table, from: from, to: to) { unsafe body(Bytes($0), Bytes($1)) }
  }
}

extension Engine {
  public var fileSteps: UInt64 { 0 }

  public var isReadOnly: Bool { false }

  public func enableWrites() throws(EngineError) {}

  /// Like `visit`, but passes copies of the keys and values.
  public func scan(
    _ table: Table, from: Bytes, to: Bytes?, _ body: (_ key: Bytes, _ value: Bytes) -> Bool
  ) throws(EngineError) {
    try unsafe visit(table, from: from, to: to) { unsafe body(Bytes($0), Bytes($1)) }
  }
}
