public import KeelsonPrimitives

/// One version of a key, as stored in etcd's database.
public struct SnapshotRecord: Hashable, Sendable {
  public var revision: SubRevision
  public var isTombstone: Bool
  /// The encoded `mvccpb.KeyValue`. For a tombstone, it has only the key.
  public var stored: Bytes
  /// The author of the revision. Backups store it, and snapshot files do not.
  public var author: ChangeAuthor?

  public init(revision: SubRevision, isTombstone: Bool, stored: Bytes) {
    self.revision = revision
    self.isTombstone = isTombstone
    self.stored = stored
  }

  /// Returns the size of a key in the `key` bucket: 17 bytes, or 18 for a tombstone.
  static func keyCount(isTombstone: Bool) -> Int { isTombstone ? 18 : 17 }

  /// Whether the record has the form in which `etcdutl snapshot restore --bump-revision` stores the
  /// new revision. etcd takes it for a version of the empty key, so no compaction removes it.
  package var isRevisionBump: Bool { stored.isEmpty && !isTombstone && revision.sub == 0 }

  var key: Bytes {
    var writer = ByteWriter(capacity: 18)
    writer.appendRevision(revision)
    if isTombstone { writer.append(UInt8(ascii: "t")) }
    return writer.bytes
  }

  package init(key: Bytes, value: Bytes) throws(SnapshotError) {
    guard key.count == 17 || (key.count == 18 && key[17] == UInt8(ascii: "t")),
      let revision = decodeRevision(key[..<17])
    else { throw .corrupt(detail: "bucket key: a key of \(key.count) bytes is not a revision") }
    self.init(revision: revision, isTombstone: key.count == 18, stored: value)
  }
}

/// A lease as stored in etcd's database. Times are in seconds.
public struct SnapshotLease: Hashable, Sendable {
  public var id: LeaseID
  /// The granted TTL.
  public var timeToLive: Int64
  /// The remaining TTL at the last checkpoint; 0 without a checkpoint.
  public var remaining: Int64

  public init(id: LeaseID, timeToLive: Int64, remaining: Int64 = 0) {
    self.id = id
    self.timeToLive = timeToLive
    self.remaining = remaining
  }
}

/// A member as stored in etcd's database.
public struct SnapshotMember: Hashable, Sendable {
  public var id: MemberID
  /// The member's name; empty until the member has started.
  public var name: String
  public var peerURLs: [String]
  public var clientURLs: [String]
  public var isLearner: Bool
  /// The cluster's feature level, in a field that etcd ignores. A key of its own would change what
  /// `snapshot status` counts. Nil in the snapshots of etcd and of earlier releases.
  package var featureLevel: FeatureLevel?

  public init(
    id: MemberID, name: String, peerURLs: [String], clientURLs: [String] = [],
    isLearner: Bool = false
  ) {
    self.id = id
    self.name = name
    self.peerURLs = peerURLs
    self.clientURLs = clientURLs
    self.isLearner = isLearner
  }
}

public struct SnapshotAlarm: Hashable, Sendable {
  public var member: MemberID
  /// The number in etcd's `AlarmType`: 1 no space, 2 corrupt.
  public var type: UInt64

  public init(member: MemberID, type: UInt64) {
    self.member = member
    self.type = type
  }
}

/// An encoded `authpb` user or role, with its name.
public struct SnapshotAuthEntry: Hashable, Sendable {
  public var name: Bytes
  /// The encoded `authpb.User` or `authpb.Role`.
  public var encoded: Bytes

  public init(name: Bytes, encoded: Bytes) {
    self.name = name
    self.encoded = encoded
  }
}

/// The contents of a snapshot other than key-value records.
public struct SnapshotState: Hashable, Sendable {
  /// The index of the last applied Raft entry.
  public var consistentIndex = LogIndex.zero
  public var term = Term.zero
  /// The voters in Raft's `ConfState`.
  public var voters: [MemberID] = []
  public var learners: [MemberID] = []
  /// The compacted revision; zero if the store was never compacted.
  public var compacted = Revision.zero
  /// The storage version, such as `3.6.0`; empty before etcd 3.6.
  public var storageVersion = ""
  /// The cluster's version (`3.5.0`); empty if it is not known.
  public var clusterVersion = ""
  public var members: [SnapshotMember] = []
  /// The IDs of removed members, which are never reused.
  public var removedMembers: [MemberID] = []
  public var leases: [SnapshotLease] = []
  public var alarms: [SnapshotAlarm] = []
  public var isAuthEnabled = false
  /// The number of changes to users and roles; 0 if there never was one.
  public var authRevision: UInt64 = 0
  public var users: [SnapshotAuthEntry] = []
  public var roles: [SnapshotAuthEntry] = []

  public init() {}
}

extension ByteWriter {
  /// Appends a revision in the encoding of the `key` and `meta` buckets.
  mutating func appendRevision(_ revision: SubRevision) {
    appendBigEndian(revision.main.rawValue)
    append(UInt8(ascii: "_"))
    appendBigEndian(revision.sub)
  }
}

/// Decodes a 17-byte revision; nil if it is invalid.
func decodeRevision(_ bytes: ArraySlice<UInt8>) -> SubRevision? {
  var reader = ByteReader(Bytes(bytes))
  guard bytes.count == 17, let main = try? reader.readBigEndian(as: Int64.self),
    (try? reader.readByte()) == UInt8(ascii: "_"),
    let sub = try? reader.readBigEndian(as: Int64.self), main >= 0, sub >= 0
  else { return nil }
  return SubRevision(main: Revision(main), sub: sub)
}
