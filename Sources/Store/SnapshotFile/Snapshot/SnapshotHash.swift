public import KeelsonPrimitives

/// etcd's HashKV over the history in a snapshot. It equals the hash of a member with the same data at the same
/// revision.
public struct SnapshotHash: Hashable, Sendable {
  /// CRC-32C over the included keys and values of the `key` bucket.
  public var hash: UInt32
  /// The revision up to which history was hashed.
  public var revision: Revision
  /// The compacted revision; zero if the store was never compacted.
  public var compacted: Revision
  /// The number of keys that exist at `revision`.
  public var keyCount: Int

  /// Passes each record to `body` in revision order, until `body` returns false.
  public typealias Records = (_ body: (SnapshotRecord) throws -> Bool) throws -> Void

  /// Hashes a snapshot's history up to a revision; zero means all of it.
  ///
  /// Every version above the compacted revision is included. At or below it, a version is only included if it is its
  /// key's latest at the hashed revision, and is not a tombstone.
  ///
  /// Cost: two passes over the records, and about 40 bytes per key. Keys are identified by a 64-bit hash that is seeded
  /// per process, so ten million keys collide once in 300,000 runs.
  /// - Throws: `.corrupt` or `.noSuchRevision`.
  public init(of reader: SnapshotReader, at revision: Revision = .zero) throws {
    // etcd also hashes the record of its last revision bump.
    try self.init(
      compacted: reader.state().compacted, at: revision, records: reader.forEachRecordOrBump)
  }

  /// Like `init(of:at:)`, for records from another source.
  public init(compacted floor: Revision, at revision: Revision = .zero, records: Records) throws {
    let end = revision == .zero ? nil : revision
    var newest = try NewestVersions(records, through: end, compacted: floor)
    let target = revision == .zero ? newest.last : revision
    if revision > max(newest.last, floor), !newest.isCut {
      throw SnapshotError.noSuchRevision(detail: "required revision is a future revision")
    }
    if revision > .zero, revision < floor {
      throw SnapshotError.noSuchRevision(detail: "required revision has been compacted")
    }
    keyCount = newest.liveKeys - (newest.hasRevisionBump ? 1 : 0)
    // If no key is live, etcd hashes the versions that survived its compaction.
    if newest.liveKeys == 0 {
      newest = try NewestVersions(records, through: floor, compacted: floor)
    }
    var crc = CRC32C.checksum(Bytes("key".utf8))
    var ordinal: UInt64 = 0
    try records { record in
      if record.revision.main > target { return false }
      let isCounted =
        try record.revision.main > floor
        || (!record.isTombstone && newest.has(record, ordinal))
      if isCounted {
        crc = CRC32C.checksum(record.key, continuing: crc)
        crc = CRC32C.checksum(record.stored, continuing: crc)
      }
      ordinal += 1
      return true
    }
    hash = crc
    // If the last writes were compacted, no record has the store's revision, so use the compacted revision.
    self.revision = revision == .zero ? max(target, floor) : target
    compacted = floor
  }
}

/// Tracks the latest record of each key in a snapshot.
private struct NewestVersions {
  /// Maps a key's hash to its record's ordinal, shifted left, with the tombstone flag in the lowest bit.
  private var places: [Int: UInt64] = [:]
  /// The revision of the last record.
  private(set) var last = Revision.zero
  /// Whether the snapshot has records after the end revision.
  private(set) var isCut = false
  private let compacted: Revision

  init(_ records: SnapshotHash.Records, through end: Revision?, compacted: Revision) throws {
    self.compacted = compacted
    var ordinal: UInt64 = 0
    try records { record in
      if let end, record.revision.main > end {
        isCut = true
        return false
      }
      last = record.revision.main
      let key = try hash(record)
      places[key] = ordinal << 1 | (record.isTombstone ? 1 : 0)
      ordinal += 1
      return true
    }
  }

  var liveKeys: Int { places.values.count { $0 & 1 == 0 } }

  /// Whether one of the live keys is the empty key of etcd's revision bumps.
  var hasRevisionBump: Bool { places[Bytes().hashValue] != nil }

  func has(_ record: SnapshotRecord, _ ordinal: UInt64) throws -> Bool {
    places[try hash(record)] == ordinal << 1
  }

  private func hash(_ record: SnapshotRecord) throws(SnapshotError) -> Int {
    if record.isRevisionBump, record.revision.main <= compacted { return Bytes().hashValue }
    guard let key = record.userKey else {
      throw .corrupt(detail: "bucket key: revision \(record.revision.main) has no key")
    }
    return key.hashValue
  }
}

extension SnapshotRecord {
  /// The user key inside the stored `KeyValue`; nil if it cannot be decoded.
  fileprivate var userKey: Bytes? {
    var reader = ByteReader(stored)
    while !reader.isAtEnd {
      guard let tag = try? reader.readTag() else { return nil }
      if tag.field == 1, tag.wireType == 2 {
        return (try? reader.readLengthDelimited()).map { Bytes(stored[$0]) }
      }
      guard (try? reader.skipField(wireType: tag.wireType)) != nil else { return nil }
    }
    return nil
  }
}
