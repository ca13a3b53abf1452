public import KeelsonEnvironment
package import KeelsonMVCC
public import KeelsonPrimitives
public import KeelsonReplicaCore
public import KeelsonSnapshotFile

/// One element of the content of an object. It is encoded as a tag byte, its length (4 bytes), and its fields.
public enum ArchiveEntry: Hashable, Sendable {
  /// The first entry of a full backup.
  case begin(Revision, LogIndex, compacted: Revision)
  /// Only format 2 has records with an author.
  case record(SnapshotRecord)
  /// Changes of leases, users and roles. They precede the records of their revision.
  case journal(JournalEntry)
  /// The time by which the following records were written.
  case time(WallTime)

  static let headerBytes = 5

  public func append(to writer: inout ByteWriter) {
    func append(_ tag: UInt8, _ numbers: Int64..., rest: Bytes = []) {
      writer.append(tag)
      let start = writer.count
      writer.appendLittleEndian(0 as UInt32)
      for number in numbers { writer.appendVarint(UInt64(bitPattern: number)) }
      writer.append(rest)
      writer.overwriteLittleEndian(UInt32(writer.count - start - 4), at: start)
    }
    switch self {
    case .begin(let revision, let index, let compacted):
      append(1, revision.rawValue, Int64(bitPattern: index.rawValue), compacted.rawValue)
    case .record(let record):
      unsafe record.stored.withUnsafeBytes {
        unsafe Self.append($0, at: record.revision, record.isTombstone, record.author, to: &writer)
      }
    case .journal(let entry): append(4, rest: entry.encoded)
    case .time(let time): append(5, time.nanoseconds)
    }
  }

  /// Appends the entry of a store's record without an allocation. It runs once for each write.
  package static func append(
    _ record: Record, by author: ChangeAuthor?, to writer: inout ByteWriter
  ) {
    unsafe record.withStored {
      unsafe append($0, at: record.revision, record.isTombstone, author, to: &writer)
    }
  }

  private static func append(
    _ stored: UnsafeRawBufferPointer, at revision: SubRevision, _ isTombstone: Bool,
    _ author: ChangeAuthor?, to writer: inout ByteWriter
  ) {
    let tag: UInt8 = author == nil ? 2 : 6
    writer.append(isTombstone ? tag + 1 : tag)
    let start = writer.count
    writer.appendLittleEndian(0 as UInt32)
    writer.appendVarint(UInt64(bitPattern: revision.main.rawValue))
    writer.appendVarint(UInt64(bitPattern: revision.sub))
    if let author = author?.encoded {
      writer.appendVarint(UInt64(author.count))
      writer.append(author)
    }
    unsafe writer.append(stored)
    writer.overwriteLittleEndian(UInt32(writer.count - start - 4), at: start)
  }

  init(tag: UInt8, _ bytes: Bytes, in range: Range<Int>) throws(DecodingError) {
    var reader = ByteReader(bytes, in: range)
    func number() throws(DecodingError) -> Int64 {
      guard let number = Int64(exactly: try reader.readVarint()), number < .max else {
        throw .malformed
      }
      return number
    }
    switch tag {
    case 1:
      self = .begin(
        Revision(try number()), LogIndex(UInt64(try number())), compacted: Revision(try number()))
    case 2, 3, 6, 7:
      let revision = SubRevision(main: Revision(try number()), sub: try number())
      let author = tag >= 6 ? Bytes(bytes[try reader.readLengthDelimited()]) : nil
      var record = SnapshotRecord(
        revision: revision, isTombstone: tag == 3 || tag == 7,
        stored: try reader.readBytes(reader.remaining))
      record.author = author.map(ChangeAuthor.init(encoded:))
      self = .record(record)
    case 4: self = .journal(try JournalEntry(decoding: reader.readBytes(reader.remaining)))
    case 5: self = .time(WallTime(nanoseconds: try number()))
    default: throw .malformed
    }
  }
}
