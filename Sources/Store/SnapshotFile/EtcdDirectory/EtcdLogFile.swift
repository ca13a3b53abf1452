internal import KeelsonPrimitives

/// One file of etcd's log (`member/wal/SEQUENCE-INDEX.wal`): frames of a length field, a `walpb.Record` and padding.
struct EtcdLogFile {
  /// The record type, with etcd's raw values.
  enum Kind: UInt64 {
    case metadata = 1
    case entry = 2
    case hardState = 3
    /// The running checksum, at the beginning of each file.
    case checksum = 4
    case snapshot = 5
  }

  struct Record {
    var kind: UInt64 = 0
    var checksum: UInt32 = 0
    var data: Bytes = []
    var extent: Extent

    /// Returns a varint field of its data.
    func number(_ field: UInt64) -> UInt64? {
      var fields = MessageFields(data)
      while let (found, content) = (try? fields.next()).flatMap({ $0 }) {
        if found == field, case .number(let number) = content { return number }
      }
      return nil
    }
  }

  struct Extent: Hashable {
    var offset: Int64
    var byteCount: Int
  }

  /// The result of reading at an offset.
  enum Step {
    case record(Record, next: Int64)
    /// The end of the written records.
    case end
    /// The file ends inside a record.
    case cutOff(reason: String)
    /// The bytes are not a valid record.
    case unreadable(reason: String)
  }

  /// The size of a disk sector. WAL files are preallocated with zeros, so a torn write leaves a sector of zeros.
  static let sectorBytes: Int64 = 512
  /// What etcd allocates for a new file.
  private static let allocatedBytes: Int64 = 64_000_000
  private static let lengthBytes: Int64 = 8
  /// Far more than any request that etcd takes.
  private static let longestRecord: Int64 = 256 << 20

  let name: String
  /// The sequence number in the file name.
  let sequence: UInt64
  /// The index in the file name. The file's entries start at or after it.
  let firstIndex: LogIndex
  /// Whether it has an `EtcdLogRepair`. Such a file has lost its preallocated zeros.
  private(set) var isRepaired = false
  private let access: any RandomAccess

  init(name: String, sequence: UInt64, firstIndex: LogIndex, access: any RandomAccess) {
    self.name = name
    self.sequence = sequence
    self.firstIndex = firstIndex
    self.access = access
  }

  var byteCount: Int64 { access.byteCount }

  /// Opens those of a directory's files that belong to the log.
  /// - Parameter names: in order.
  static func all(
    named names: [String], in path: String,
    reading wrap: (FileAccess) -> any RandomAccess = { $0 }
  ) throws(SnapshotError) -> [EtcdLogFile] {
    var files: [EtcdLogFile] = []
    for name in names {
      guard let numbers = numbers(inName: name, suffix: ".wal") else { continue }
      files.append(
        EtcdLogFile(
          name: path + "/" + name, sequence: numbers.first, firstIndex: LogIndex(numbers.second),
          access: wrap(try FileAccess(path: path + "/" + name))))
      files[files.count - 1].isRepaired = names.contains(name + ".broken")
    }
    return files
  }

  /// Whether the record at an offset, or the zeros that should stand there, are missing because the file has shrunk.
  func isCutOff(at offset: Int64) throws(SnapshotError) -> Bool {
    guard byteCount < Self.allocatedBytes, !isRepaired else { return false }
    if case .cutOff = try step(at: offset) { return true }
    return offset + Self.lengthBytes > byteCount
  }

  func read(at offset: Int64, upTo count: Int) throws(SnapshotError) -> Bytes {
    try access.read(at: offset, count: Int(min(Int64(count), byteCount - offset)))
  }

  /// Returns nil unless the bytes at an offset can begin a frame within the file.
  func recordLength(at offset: Int64) throws(SnapshotError) -> Int64? {
    guard offset + Self.lengthBytes < byteCount else { return nil }
    var reader = ByteReader(try access.read(at: offset, count: Int(Self.lengthBytes)))
    guard let field = try? reader.readLittleEndian(as: UInt64.self) else { return nil }
    let length = Int64(field & 0x00FF_FFFF_FFFF_FFFF)
    let padding = UInt64(-length & 7)
    let isAligned = field >> 56 == (padding == 0 ? 0 : 0x80 | padding)
    return isAligned && (1...byteCount - offset).contains(length) ? length : nil
  }

  /// Parses a file name of two 16-digit hexadecimal numbers; nil for any other name.
  static func numbers(inName name: String, suffix: String) -> (first: UInt64, second: UInt64)? {
    guard name.hasSuffix(suffix) else { return nil }
    let parts = name.dropLast(suffix.count).split(separator: "-", omittingEmptySubsequences: false)
    guard parts.count == 2, parts.allSatisfy({ $0.utf8.count == 16 }),
      let first = UInt64(parts[0], radix: 16), let second = UInt64(parts[1], radix: 16)
    else { return nil }
    return (first, second)
  }

  /// Reads the record at `offset`. The caller verifies its checksum, which continues from the preceding records.
  func step(at offset: Int64) throws(SnapshotError) -> Step {
    guard offset + Self.lengthBytes <= access.byteCount else { return .end }
    var reader = ByteReader(try access.read(at: offset, count: Int(Self.lengthBytes)))
    guard let field = try? reader.readLittleEndian(as: Int64.self), field != 0 else { return .end }
    let length = Int64(UInt64(bitPattern: field) & 0x00FF_FFFF_FFFF_FFFF)
    let padding = field < 0 ? Int64((UInt64(bitPattern: field) >> 56) & 7) : 0
    let extent = Extent(offset: offset + Self.lengthBytes, byteCount: Int(length))
    guard length > 0, length <= access.byteCount - extent.offset - padding else {
      return .cutOff(reason: "a record of \(length) bytes goes beyond the file's end")
    }
    guard length <= Self.longestRecord, let record = try decode(extent) else {
      return .unreadable(reason: "a record of \(length) bytes cannot be read")
    }
    return .record(record, next: extent.offset + length + padding)
  }

  /// Rereads the record at a known location.
  func record(at extent: Extent) throws(SnapshotError) -> Record {
    guard let record = try decode(extent) else {
      throw .corrupt(detail: "\(name): the record at offset \(extent.offset) cannot be read")
    }
    return record
  }

  /// Returns whether a record may be a torn write. As in etcd, that is the case if one of its sectors is all zeros.
  func isTorn(at offset: Int64) throws(SnapshotError) -> Bool {
    guard offset + Self.lengthBytes <= access.byteCount else { return true }
    var reader = ByteReader(try access.read(at: offset, count: Int(Self.lengthBytes)))
    guard let field = try? reader.readLittleEndian(as: UInt64.self) else { return true }
    var position = offset + Self.lengthBytes
    let end = min(access.byteCount, position + Int64(field & 0x00FF_FFFF_FFFF_FFFF))
    while position < end {
      let next = min(end, (position / Self.sectorBytes + 1) * Self.sectorBytes)
      let part = try access.read(at: position, count: Int(next - position))
      if part.allSatisfy({ $0 == 0 }) { return true }
      position = next
    }
    return false
  }

  private func decode(_ extent: Extent) throws(SnapshotError) -> Record? {
    let bytes = try access.read(at: extent.offset, count: extent.byteCount)
    var fields = MessageFields(bytes)
    var record = Record(extent: extent)
    do throws(DecodingError) {
      while let (field, content) = try fields.next() {
        switch (field, content) {
        case (1, .number(let kind)): record.kind = kind
        case (2, .number(let checksum)): record.checksum = UInt32(truncatingIfNeeded: checksum)
        case (3, .bytes(let range)): record.data = Bytes(bytes[range])
        default: break
        }
      }
    } catch {
      return nil
    }
    return record
  }
}
