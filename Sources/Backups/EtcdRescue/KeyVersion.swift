internal import KeelsonPrimitives
internal import KeelsonSnapshotFile

/// A version of a key, with the place of its value in the files.
struct KeyVersion {
  enum Place {
    case page(database: UInt8, BoltSalvage.Place)
    /// - Parameter put: its number among the puts of that entry.
    case entry(position: UInt32, put: UInt32)
  }

  /// Tells values apart that damage or another write has made.
  struct Fingerprint: Equatable {
    let count: Int32
    let checksum: UInt32

    init(_ value: Bytes) {
      count = Int32(clamping: value.count)
      checksum = CRC32C.checksum(value)
    }
  }

  var place: Place
  var value: Fingerprint
  var lease: LeaseID
  /// etcd's `create_revision`, `mod_revision` and `version`. Zero is unknown.
  var created: Int64
  var modified: Int64
  var number: Int64

  var isFromLog: Bool { if case .entry = place { true } else { false } }

  func hasContent(of other: KeyVersion) -> Bool { value == other.value && lease == other.lease }
}

/// An `mvccpb.KeyValue`.
struct StoredPair {
  var key: Bytes = []
  var created: Int64 = 0
  var modified: Int64 = 0
  var number: Int64 = 0
  var value: Bytes = []
  var lease = LeaseID.none

  init(_ key: Bytes, _ version: KeyVersion) {
    self.key = key
    created = version.created
    modified = version.modified
    number = version.number
    lease = version.lease
  }

  /// Returns nil for a message with another field than etcd writes.
  init?(_ stored: Bytes) {
    var reader = ByteReader(stored)
    do throws(DecodingError) {
      while !reader.isAtEnd {
        let tag = try reader.readTag()
        switch (tag.field, tag.wireType) {
        case (1, 2): key = Bytes(stored[try reader.readLengthDelimited()])
        case (2, 0): created = Int64(bitPattern: try reader.readVarint())
        case (3, 0): modified = Int64(bitPattern: try reader.readVarint())
        case (4, 0): number = Int64(bitPattern: try reader.readVarint())
        case (5, 2): value = Bytes(stored[try reader.readLengthDelimited()])
        case (6, 0): lease = LeaseID(Int64(bitPattern: try reader.readVarint()))
        default: return nil
        }
      }
    } catch { return nil }
  }

  /// Returns nil unless the pair fits the revision under which it is stored.
  init?(_ record: SnapshotRecord) {
    self.init(record.stored)
    let revision = record.revision.main.rawValue
    let isPut =
      modified == revision && (1...max(1, revision)).contains(created)
      && (1...max(1, revision)).contains(number)
    guard !key.isEmpty, (1...RescueLimits.revisionMax).contains(revision),
      record.isTombstone ? created == 0 && value.isEmpty : isPut
    else { return nil }
  }

  var encoded: Bytes {
    var writer = ByteWriter(capacity: key.count + value.count + 64)
    writer.appendBytesField(1, key)
    writer.appendVarintField(2, created)
    writer.appendVarintField(3, modified)
    writer.appendVarintField(4, number)
    if !value.isEmpty {
      writer.appendBytesField(5, value)
    }
    writer.appendVarintField(6, lease.rawValue)
    return writer.bytes
  }

  /// The size of `encoded` once this pair, which has no value yet, gets one of a size.
  func encodedCount(withValueOf count: Int) -> Int {
    var length = ByteWriter(capacity: 10)
    length.appendVarint(UInt64(count))
    return encoded.count + (count == 0 ? 0 : 1 + length.count + count)
  }
}
