internal import KeelsonPrimitives

/// A record of how far the log was synced, and with which hard state.
///
/// Startup checks the log against it. Without a mark, bit rot in the last batch would look like a torn write. Integers
/// are little-endian. A mark that is unreadable or has a later format is ignored.
struct SyncMark: Hashable, Sendable {
  static let byteCount = 256
  /// The maximum number of segment checksum salts that are stored to identify the log.
  static let saltsMax = 16
  private static let magic: UInt64 = 0x4B52_414D_4C45_454B  // "KEELMARK"
  private static let formatVersion: UInt32 = 1
  private static let checksumOffset = 252

  /// A counter that increases with each write, to tell which of the file's two slots is newer.
  var number: UInt64
  /// The sequence number of the last segment.
  var sequence: UInt64
  /// The number of batches in the last segment.
  var batches: UInt32
  /// The end offset of the last batch.
  var end: UInt64
  /// The hard state that is durable with the last batch.
  var hardState: HardState
  /// The salts of the last segments, newest first. They distinguish this log from an earlier one in the same directory,
  /// since each log restarts its sequence numbers.
  var salts: [UInt64]

  /// Records the end of the last batch of `segments` as the synced position.
  init(number: UInt64, segments: [Segment], hardState: HardState) {
    let last = segments[segments.count - 1]
    self.number = number
    sequence = last.header.sequence
    batches = last.batches
    end = UInt64(last.end)
    self.hardState = hardState
    salts = segments.suffix(Self.saltsMax).reversed().map(\.header.salt)
  }

  /// Returns whether this synced position is the end of the last batch of `segments`, with this hard state.
  func names(_ segments: [Segment], _ hardState: HardState) -> Bool {
    self == SyncMark(number: number, segments: segments, hardState: hardState)
  }

  /// Returns whether this record was written by the log with these segments, judging by their checksum salts. Unsalted
  /// segments of earlier releases never match.
  func isOf(_ segments: [Segment]) -> Bool {
    segments.contains { segment in
      let header = segment.header
      guard header.salt != 0, header.sequence <= sequence else { return false }
      let index = sequence - header.sequence
      return index < UInt64(salts.count) && salts[Int(index)] == header.salt
    }
  }

  func encoded() -> Bytes {
    var writer = ByteWriter(capacity: Self.byteCount)
    writer.appendLittleEndian(Self.magic)
    writer.appendLittleEndian(Self.formatVersion)
    writer.appendLittleEndian(UInt32(salts.count))
    writer.appendLittleEndian(number)
    writer.appendLittleEndian(sequence)
    writer.appendLittleEndian(UInt64(batches))
    writer.appendLittleEndian(end)
    writer.appendLittleEndian(hardState.term.rawValue)
    writer.appendLittleEndian(hardState.votedFor.rawValue)
    writer.appendLittleEndian(hardState.commit.rawValue)
    for salt in salts { writer.appendLittleEndian(salt) }
    writer.append(Bytes(repeating: 0, count: Self.checksumOffset - writer.count))
    writer.appendLittleEndian(CRC32C.checksum(writer.bytes))
    return writer.bytes
  }

  /// Decodes the stored form. Returns nil if the bytes are invalid.
  init?(_ bytes: Bytes) {
    guard bytes.count == Self.byteCount else { return nil }
    var reader = ByteReader(bytes)
    var tail = ByteReader(bytes, in: Self.checksumOffset..<Self.byteCount)
    do {
      guard try reader.readLittleEndian(as: UInt64.self) == Self.magic,
        try reader.readLittleEndian(as: UInt32.self) == Self.formatVersion,
        try tail.readLittleEndian() == CRC32C.checksum(Bytes(bytes[..<Self.checksumOffset]))
      else { return nil }
      let count = Int(try reader.readLittleEndian(as: UInt32.self))
      number = try reader.readLittleEndian()
      sequence = try reader.readLittleEndian()
      batches = UInt32(truncatingIfNeeded: try reader.readLittleEndian(as: UInt64.self))
      end = try reader.readLittleEndian()
      hardState = HardState(
        term: Term(try reader.readLittleEndian()),
        votedFor: MemberID(try reader.readLittleEndian()),
        commit: LogIndex(try reader.readLittleEndian()))
      salts = []
      for _ in 0..<min(count, Self.saltsMax) { salts.append(try reader.readLittleEndian()) }
    } catch {
      return nil
    }
  }
}
