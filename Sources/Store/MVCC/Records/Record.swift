public import KeelsonPrimitives

/// One immutable version of one key. The key index, responses and watch events share records without copying.
///
/// A record is a single allocation: the header, followed by the stored form. That is an encoded `mvccpb.KeyValue` with
/// fields in numeric order and zero values omitted, byte for byte what etcd stores, so hashes match and encoding a
/// response is one copy. A tombstone stores only its key.
///
/// The value of a key's newest record may be evicted to the engine (`Store+ValueEviction`). The stored form is then
/// truncated before the value. Such a record never leaves the store.
@safe
public struct Record: @unchecked Sendable {
  @safe
  final class Storage: ManagedBuffer<Header, UInt8> {}

  let storage: Storage

  init(storage: Storage) { self.storage = storage }

  /// The fields of a record, decoded once.
  public struct Header: Sendable {
    /// The revision of the write that created this version.
    public let revision: SubRevision
    /// The revision at which the key was created. 0 in a tombstone.
    public let createRevision: Revision
    /// The number of writes since the key was created, starting at 1. 0 in a tombstone.
    public let version: Int64
    public let lease: LeaseID
    /// With `isTombstone`, this fits into the padding before `previous`.
    fileprivate var use = KeyUse()
    public let isTombstone: Bool
    /// The key's older versions, including those from before a deletion. Nil if there were none.
    public fileprivate(set) var previous: KeyHistory?
    fileprivate let byteCount: Int32
    fileprivate let keyOffset: Int32
    fileprivate let keyCount: Int32
    fileprivate let valueOffset: Int32
    fileprivate let valueCount: Int32
    /// Whether the value has been evicted, and is only in the engine.
    fileprivate let lacksValue: Bool
  }

  /// Creates a record. Cost: one allocation, and one copy of the key and value.
  public static func make(
    revision: SubRevision, createRevision: Revision, version: Int64, lease: LeaseID,
    key: Bytes, value: Bytes, previous: KeyHistory?
  ) -> Record {
    let length = { (number: Int64) in number == 0 ? 0 : 1 + varintLength(UInt64(bitPattern: number))
    }
    let keyOffset = key.isEmpty ? 0 : 1 + varintLength(UInt64(key.count))
    var valueOffset = keyOffset + key.count + length(createRevision.rawValue)
    valueOffset += length(revision.main.rawValue) + length(version)
    if !value.isEmpty { valueOffset += length(Int64(value.count)) }
    let byteCount = valueOffset + value.count + length(lease.rawValue)
    let header = Header(
      revision: revision, createRevision: createRevision, version: version, lease: lease,
      isTombstone: false, previous: previous, byteCount: Int32(byteCount),
      keyOffset: Int32(keyOffset), keyCount: Int32(key.count),
      valueOffset: Int32(valueOffset), valueCount: Int32(value.count),
      lacksValue: false)
    let buffer = Storage.create(minimumCapacity: byteCount) { _ in header }
    unsafe buffer.withUnsafeMutablePointerToElements { elements in
      var cursor = unsafe FieldWriter(elements)
      cursor.append(1, key)
      cursor.append(2, createRevision.rawValue)
      cursor.append(3, revision.main.rawValue)
      cursor.append(4, version)
      cursor.append(5, value)
      cursor.append(6, lease.rawValue)
      invariant(
        unsafe cursor.next == elements + byteCount, "a record is not as long as was computed")
    }
    return Record(storage: unsafe unsafeDowncast(buffer, to: Storage.self))
  }

  public static func makeTombstone(revision: SubRevision, key: Bytes, previous: KeyHistory?)
    -> Record
  {
    var writer = ByteWriter(capacity: key.count + 8)
    writer.appendBytesField(1, key)
    return allocate(
      Header(
        revision: revision, createRevision: .zero, version: 0, lease: .none, isTombstone: true,
        previous: previous, byteCount: Int32(writer.count),
        keyOffset: Int32(writer.count - key.count), keyCount: Int32(key.count), valueOffset: 0,
        valueCount: 0, lacksValue: false),
      writer.bytes)
  }

  /// Creates the tombstone that deletes `version`. Cost: usually one allocation and a copy of the encoded key field.
  static func makeTombstone(of version: Record, at revision: SubRevision, previous: KeyHistory?)
    -> Record
  {
    let offset = unsafe version.field { unsafe $0.pointee.keyOffset }
    let count = unsafe version.field { unsafe $0.pointee.keyCount }
    // An imported record may start with a different field.
    guard Int(offset) == 1 + varintLength(UInt64(count)) else {
      return makeTombstone(revision: revision, key: version.key, previous: previous)
    }
    let byteCount = offset + count
    let header = Header(
      revision: revision, createRevision: .zero, version: 0, lease: .none, isTombstone: true,
      previous: previous, byteCount: byteCount, keyOffset: offset, keyCount: count, valueOffset: 0,
      valueCount: 0, lacksValue: false)
    let buffer = Storage.create(minimumCapacity: Int(byteCount)) { _ in header }
    unsafe version.storage.withUnsafeMutablePointerToElements { source in
      unsafe buffer.withUnsafeMutablePointerToElements {
        unsafe $0.initialize(from: source, count: Int(byteCount))
      }
    }
    return Record(storage: unsafe unsafeDowncast(buffer, to: Storage.self))
  }

  /// Decodes a stored record. A record with version 0 is a tombstone.
  ///
  /// - Throws: `DecodingError` if the bytes are not a valid `mvccpb.KeyValue`, or belong to another revision.
  public static func decode(revision: SubRevision, stored: Bytes) throws(DecodingError) -> Record {
    let result = unsafe stored.withUnsafeBytes { (stored) -> Result<Record, DecodingError> in
      do throws(DecodingError) {
        return .success(try unsafe decode(revision: revision, stored: stored))
      } catch {
        return .failure(error)
      }
    }
    return try result.get()
  }

  /// Decodes a record from borrowed memory. Cost: one allocation and one copy.
  ///
  /// - Parameter minimum: the minimum size of a value that is left in the engine instead of being copied.
  static func decode(
    revision: SubRevision, stored: UnsafeRawBufferPointer, leavingValuesFrom minimum: Int = .max
  ) throws(DecodingError) -> Record {
    guard stored.count <= Int(Int32.max) else { throw .malformed }
    var reader = unsafe UnownedByteReader(stored)
    var key = 0..<0
    var value = 0..<0
    var numbers: (create: Int64, modified: Int64, version: Int64, lease: Int64) = (0, 0, 0, 0)
    while !reader.isAtEnd {
      let tag = try reader.readTag()
      switch (tag.field, tag.wireType) {
      case (1, 2): key = try reader.readLengthDelimited()
      case (2, 0): numbers.create = Int64(bitPattern: try reader.readVarint())
      case (3, 0): numbers.modified = Int64(bitPattern: try reader.readVarint())
      case (4, 0): numbers.version = Int64(bitPattern: try reader.readVarint())
      case (5, 2): value = try reader.readLengthDelimited()
      case (6, 0): numbers.lease = Int64(bitPattern: try reader.readVarint())
      default: try reader.skipField(wireType: tag.wireType)
      }
    }
    let isTombstone = numbers.version == 0
    guard !key.isEmpty, isTombstone || numbers.modified == revision.main.rawValue else {
      throw .malformed
    }
    let isLeft = value.count >= max(1, minimum) && key.upperBound <= value.lowerBound
    let header = Header(
      revision: revision, createRevision: Revision(numbers.create), version: numbers.version,
      lease: LeaseID(numbers.lease), isTombstone: isTombstone, previous: nil,
      byteCount: Int32(stored.count), keyOffset: Int32(key.lowerBound),
      keyCount: Int32(key.count), valueOffset: Int32(value.lowerBound),
      valueCount: Int32(value.count), lacksValue: isLeft)
    let count = isLeft ? value.lowerBound : stored.count
    let buffer = Storage.create(minimumCapacity: count) { _ in header }
    unsafe buffer.withUnsafeMutablePointerToElements { elements in
      unsafe UnsafeMutableRawPointer(elements).copyMemory(
        from: stored.baseAddress!, byteCount: count)
    }
    return Record(storage: unsafe unsafeDowncast(buffer, to: Storage.self))
  }

  /// Attaches the key's history to a freshly decoded record. The record must not be shared yet.
  func following(_ history: KeyHistory) -> Record {
    storage.header.previous = history
    return self
  }

  /// Allocates a record from its header and its encoded `mvccpb.KeyValue`.
  private static func allocate(_ header: Header, _ stored: Bytes) -> Record {
    let buffer = Storage.create(minimumCapacity: stored.count) { _ in header }
    unsafe buffer.withUnsafeMutablePointerToElements { unsafe copy(stored, to: $0) }
    return Record(storage: unsafe unsafeDowncast(buffer, to: Storage.self))
  }

  /// Writes protobuf fields into preallocated memory, omitting zero and empty values.
  @safe
  private struct FieldWriter {
    private(set) var next: UnsafeMutablePointer<UInt8>

    init(_ start: UnsafeMutablePointer<UInt8>) { unsafe next = start }

    mutating func append(_ field: UInt8, _ number: Int64) {
      if number == 0 { return }
      append(byte: field << 3)
      append(varint: UInt64(bitPattern: number))
    }

    mutating func append(_ field: UInt8, _ bytes: Bytes) {
      if bytes.isEmpty { return }
      append(byte: field << 3 | 2)
      append(varint: UInt64(bytes.count))
      unsafe Record.copy(bytes, to: next)
      unsafe next += bytes.count
    }

    private mutating func append(varint number: UInt64) {
      var rest = number
      while rest >= 0x80 {
        append(byte: UInt8(truncatingIfNeeded: rest) | 0x80)
        rest >>= 7
      }
      append(byte: UInt8(rest))
    }

    private mutating func append(byte: UInt8) {
      unsafe next.initialize(to: byte)
      unsafe next += 1
    }
  }

  private static func varintLength(_ number: UInt64) -> Int { ByteWriter.varintLength(number) }

  @inline(__always)
  fileprivate static func copy(_ part: Bytes, to cursor: UnsafeMutablePointer<UInt8>) {
    unsafe part.withUnsafeBufferPointer { source in
      guard let base = source.baseAddress else { return }
      unsafe cursor.initialize(from: base, count: source.count)
    }
  }

  /// Reads a header field in place. `storage.header` would check for exclusive access and copy all fields.
  @inline(__always)
  private func field<Value>(_ path: (UnsafePointer<Header>) -> Value) -> Value {
    unsafe storage.withUnsafeMutablePointerToHeader { unsafe path(UnsafePointer($0)) }
  }

  /// The key's older versions. Only the store accesses them, under its lock.
  var previous: KeyHistory? { unsafe field { unsafe $0.pointee.previous } }

  /// The recent use of the key. Only the store accesses it, under its lock.
  var use: KeyUse {
    get { unsafe field { unsafe $0.pointee.use } }
    nonmutating set {
      unsafe storage.withUnsafeMutablePointerToHeader { unsafe $0.pointee.use = newValue }
    }
  }

  public static func === (left: Record, right: Record) -> Bool { left.storage === right.storage }

  /// The revision of the write that created this version.
  public var revision: SubRevision { unsafe field { unsafe $0.pointee.revision } }
  /// The revision at which the key was created. 0 in a tombstone.
  public var createRevision: Revision { unsafe field { unsafe $0.pointee.createRevision } }
  /// The number of writes since the key was created, starting at 1. 0 in a tombstone.
  public var version: Int64 { unsafe field { unsafe $0.pointee.version } }
  public var lease: LeaseID { unsafe field { unsafe $0.pointee.lease } }
  public var isTombstone: Bool { unsafe field { unsafe $0.pointee.isTombstone } }
  /// The size in bytes of the encoded `mvccpb.KeyValue`.
  public var byteCount: Int { Int(unsafe field { unsafe $0.pointee.byteCount }) }
  public var valueCount: Int { Int(unsafe field { unsafe $0.pointee.valueCount }) }

  /// A copy of the key.
  public var key: Bytes { unsafe withKey { unsafe Bytes($0) } }
  /// A copy of the value.
  public var value: Bytes { unsafe withValue { unsafe Bytes($0) } }
  /// A copy of the encoded `mvccpb.KeyValue`.
  public var stored: Bytes { unsafe withStored { unsafe Bytes($0) } }

  @inline(__always)
  public func withKey<Result>(_ body: (UnsafeRawBufferPointer) -> Result) -> Result {
    unsafe storage.withUnsafeMutablePointers { header, elements in
      unsafe body(
        UnsafeRawBufferPointer(
          start: elements + Int(header.pointee.keyOffset), count: Int(header.pointee.keyCount)))
    }
  }

  @inline(__always)
  public func withValue<Result>(_ body: (UnsafeRawBufferPointer) -> Result) -> Result {
    unsafe withPart({ unsafe ($0.pointee.valueOffset, $0.pointee.valueCount) }, body)
  }

  /// Calls `body` with the stored form, an encoded `mvccpb.KeyValue`.
  @inline(__always)
  public func withStored<Result>(_ body: (UnsafeRawBufferPointer) -> Result) -> Result {
    unsafe withPart({ unsafe (0, $0.pointee.byteCount) }, body)
  }

  @inline(__always)
  private func withPart<Result>(
    _ part: (UnsafePointer<Header>) -> (offset: Int32, count: Int32),
    _ body: (UnsafeRawBufferPointer) -> Result
  ) -> Result {
    unsafe storage.withUnsafeMutablePointers { header, elements in
      if unsafe header.pointee.lacksValue { fatalError("the value of a record is in the engine") }
      let (offset, count) = unsafe part(UnsafePointer(header))
      return unsafe body(
        UnsafeRawBufferPointer(start: elements + Int(offset), count: Int(count)))
    }
  }

  // MARK: Value eviction

  /// The approximate memory usage of a record, excluding its encoded bytes.
  private static let overhead = 112

  /// Whether the value has been evicted to the engine. Accessing an evicted value traps.
  public var lacksValue: Bool { unsafe field { unsafe $0.pointee.lacksValue } }

  /// The approximate memory usage.
  var memoryBytes: Int {
    let stored = unsafe field {
      unsafe $0.pointee.lacksValue ? $0.pointee.valueOffset : $0.pointee.byteCount
    }
    return Self.overhead + Int(stored)
  }

  /// Returns whether the record has a value of at least `minimum` bytes that follows its key.
  func hasEvictableValue(from minimum: Int) -> Bool {
    let followsKey = unsafe field {
      unsafe $0.pointee.keyOffset + $0.pointee.keyCount <= $0.pointee.valueOffset
    }
    return valueCount >= max(1, minimum) && !lacksValue && followsKey
  }

  /// Returns a copy without the value, or nil if it has no evictable value.
  func withoutValue(from minimum: Int) -> Record? {
    guard hasEvictableValue(from: minimum) else { return nil }

    // This may run outside the store's lock, so it must not read `use`.
    let (keyOffset, keyCount, valueOffset) = unsafe field {
      unsafe ($0.pointee.keyOffset, $0.pointee.keyCount, $0.pointee.valueOffset)
    }
    let count = Int(valueOffset)
    let buffer = Storage.create(minimumCapacity: count) { _ in
      Header(
        revision: revision, createRevision: createRevision, version: version, lease: lease,
        isTombstone: false, previous: previous, byteCount: Int32(byteCount), keyOffset: keyOffset,
        keyCount: keyCount, valueOffset: valueOffset, valueCount: Int32(valueCount),
        lacksValue: true)
    }
    unsafe storage.withUnsafeMutablePointerToElements { source in
      unsafe buffer.withUnsafeMutablePointerToElements {
        unsafe $0.initialize(from: source, count: count)
      }
    }
    return Record(storage: unsafe unsafeDowncast(buffer, to: Storage.self))
  }
}
