internal import KeelsonPrimitives

/// The first 128 bytes of a segment file; all numbers little-endian.
///
/// This layout and its checksum stay the same in every format version, so that a release can tell a newer
/// format from a damaged file.
struct SegmentHeader: Hashable {
  static let byteCount = 128
  static let formatVersion: UInt32 = 1
  private static let magic: UInt64 = 0x474F_4C53_4C45_454B  // "KEELSLOG"
  private static let checksumOffset = 120
  private static let endMark: UInt32 = 0xA5A5_A5A5

  /// The format version of the segment's records.
  var version = formatVersion
  /// Whether the log restarts with this segment, which makes all earlier segments obsolete.
  var isReset: Bool
  /// Whether the file was recycled, so that an older segment's records may follow this segment's.
  var isRecycled: Bool
  /// The segment's sequence number, or generation. It starts at 1 and is never reused.
  var sequence: UInt64
  /// A random value that makes the checksums unguessable for clients.
  var salt: UInt64
  /// The last entry before this segment.
  var previousIndex: LogIndex
  var previousTerm: Term
  /// The durable hard state when the segment was created.
  var hardState: HardState
  /// The end offset of the previous segment's records.
  var previousEnd: UInt64

  /// The initial value of every checksum in the segment. It binds records to their generation.
  var seed: UInt32 {
    var writer = ByteWriter(capacity: 16)
    writer.appendLittleEndian(salt)
    writer.appendLittleEndian(sequence)
    return CRC32C.checksum(writer.bytes)
  }

  func encoded() -> Bytes {
    var writer = ByteWriter(capacity: Self.byteCount)
    writer.appendLittleEndian(Self.magic)
    writer.appendLittleEndian(version)
    writer.appendLittleEndian(UInt32((isReset ? 1 : 0) | (isRecycled ? 2 : 0)))
    writer.appendLittleEndian(sequence)
    writer.appendLittleEndian(salt)
    writer.appendLittleEndian(previousIndex.rawValue)
    writer.appendLittleEndian(previousTerm.rawValue)
    writer.appendLittleEndian(hardState.term.rawValue)
    writer.appendLittleEndian(hardState.votedFor.rawValue)
    writer.appendLittleEndian(hardState.commit.rawValue)
    writer.appendLittleEndian(previousEnd)
    writer.append(Bytes(repeating: 0, count: Self.checksumOffset - writer.count))
    writer.appendLittleEndian(CRC32C.checksum(writer.bytes))
    writer.appendLittleEndian(Self.endMark)
    return writer.bytes
  }

  enum Reading: Hashable {
    case header(SegmentHeader)
    case newer(version: UInt32)
    /// The header is incomplete, because the file was still being created.
    case unfinished
    case damaged(String)
  }

  /// Parses the header at the start of `bytes`.
  static func read(_ bytes: Bytes) -> Reading {
    guard bytes.count >= byteCount, bytes[byteCount - 1] != 0 else { return .unfinished }
    var reader = ByteReader(bytes)
    do {
      let magic = try reader.readLittleEndian(as: UInt64.self)
      guard magic == Self.magic else { return .damaged("it does not start with a segment header") }
      var tail = ByteReader(bytes, in: checksumOffset..<byteCount)
      let checksum = try tail.readLittleEndian(as: UInt32.self)
      let mark = try tail.readLittleEndian(as: UInt32.self)
      guard mark == endMark, checksum == CRC32C.checksum(Bytes(bytes[..<checksumOffset])) else {
        return .damaged("the header's checksum does not match")
      }
      let version = try reader.readLittleEndian(as: UInt32.self)
      guard version == formatVersion else { return .newer(version: version) }
      let flags = try reader.readLittleEndian(as: UInt32.self)
      return .header(
        SegmentHeader(
          isReset: flags & 1 != 0, isRecycled: flags & 2 != 0,
          sequence: try reader.readLittleEndian(), salt: try reader.readLittleEndian(),
          previousIndex: LogIndex(try reader.readLittleEndian()),
          previousTerm: Term(try reader.readLittleEndian()),
          hardState: HardState(
            term: Term(try reader.readLittleEndian()),
            votedFor: MemberID(try reader.readLittleEndian()),
            commit: LogIndex(try reader.readLittleEndian())),
          previousEnd: try reader.readLittleEndian()))
    } catch {
      return .unfinished
    }
  }
}

/// The 40 bytes before a record's payload. Records are 8-byte aligned and zero-padded.
///
/// The header has its own checksum, so a record with a corrupt payload can still be located, and the search for later
/// records never checksums a length that it cannot trust.
struct RecordHeader: Hashable {
  static let byteCount = 40

  enum Kind: UInt8 {
    /// A log entry and its payload.
    case entry = 1
    /// A hard state. `index` is the commit index, and the payload is the 8-byte vote.
    case hardState = 2
    /// Discards the entries from `index` on. `term` is the term of the preceding entry.
    case truncation = 3
  }

  var payloadChecksum: UInt32
  /// The payload size in bytes, without padding.
  var length: UInt32
  /// The number of the batch that the record belongs to, from 1 in each segment.
  var batch: UInt32
  var index: LogIndex
  var term: Term
  var kind: UInt8
  var entryKind: UInt8
  /// Whether the record is the last of its batch.
  var endsBatch: Bool

  /// The record size in bytes, including the header and padding.
  var recordBytes: Int { Self.byteCount + Self.padded(Int(length)) }

  /// Rounds a payload length up to a multiple of eight.
  static func padded(_ length: Int) -> Int { (length + 7) & ~7 }

  /// Reads the record header at `offset`. Returns nil if it is invalid, or left over from a recycled segment.
  @inline(__always)
  static func read(
    _ bytes: UnsafeRawBufferPointer, at offset: Int, seed: UInt32, verifying: Bool = true
  ) -> RecordHeader? {
    guard bytes.count - offset >= byteCount else { return nil }
    if verifying {
      let covered = unsafe UnsafeRawBufferPointer(rebasing: bytes[offset + 4..<offset + byteCount])
      let checksum = unsafe number(bytes, offset, UInt32.self)
      if unsafe CRC32C.checksum(covered, continuing: seed) != checksum { return nil }
    }
    return unsafe RecordHeader(
      payloadChecksum: number(bytes, offset + 4, UInt32.self),
      length: number(bytes, offset + 8, UInt32.self),
      batch: number(bytes, offset + 12, UInt32.self),
      index: LogIndex(number(bytes, offset + 16, UInt64.self)),
      term: Term(number(bytes, offset + 24, UInt64.self)),
      kind: bytes[offset + 32], entryKind: bytes[offset + 33],
      endsBatch: bytes[offset + 34] != 0)
  }

  /// Returns whether the padded payload lies within `bytes` and matches its checksum.
  func payloadMatches(
    _ bytes: UnsafeRawBufferPointer, at offset: Int, seed: UInt32, verifying: Bool = true
  ) -> Bool {
    guard recordBytes <= bytes.count - offset else { return false }
    if !verifying { return true }
    let start = offset + Self.byteCount
    let payload = unsafe UnsafeRawBufferPointer(rebasing: bytes[start..<offset + recordBytes])
    return unsafe CRC32C.checksum(payload, continuing: seed) == payloadChecksum
  }

  private static func number<Number: FixedWidthInteger>(
    _ bytes: UnsafeRawBufferPointer, _ offset: Int, _ type: Number.Type
  ) -> Number {
    Number(littleEndian: unsafe bytes.loadUnaligned(fromByteOffset: offset, as: Number.self))
  }
}
