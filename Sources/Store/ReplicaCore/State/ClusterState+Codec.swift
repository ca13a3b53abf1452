public import KeelsonPrimitives
internal import KeelsonRaft

/// The encoding of the cluster state. It is stored under one key of the engine's meta table, and written only on
/// change.
extension ClusterState {
  /// The format version. Version 2 added the feature level, 3 the removed members, and 4 the data directory IDs.
  private static let codecVersion: UInt8 = 4

  /// Encodes the state, for the engine and for other members.
  public func encoded() -> Bytes {
    var writer = ByteWriter(capacity: 256)
    writer.append(Self.codecVersion)
    writer.appendVarint(cluster.rawValue)
    writer.appendVarint(UInt64(members.count))
    for member in members { writer.append(member) }
    writer.appendVarint(UInt64(alarms.count))
    for alarm in alarms {
      writer.appendVarint(alarm.member.rawValue)
      writer.append(alarm.kind.rawValue)
    }
    writer.appendVarint(level.rawValue)
    writer.appendVarint(UInt64(removed.count))
    for member in removed { writer.appendVarint(member.rawValue) }
    return writer.bytes
  }

  /// Decodes a cluster state, and throws if the bytes are malformed or have an unknown version.
  public static func decode(_ bytes: Bytes) throws(DecodingError) -> ClusterState {
    var reader = ByteReader(bytes)
    let version = try reader.readByte()
    guard (1...codecVersion).contains(version) else { throw .malformed }
    let cluster = ClusterID(rawValue: try reader.readVarint())
    let members = try reader.readList(minimumBytes: 5) { (reader) throws(DecodingError) in
      try reader.readMember()
    }
    let alarms = try reader.readList(minimumBytes: 2) { (reader) throws(DecodingError) in
      Alarm(member: MemberID(try reader.readVarint()), kind: try reader.readEnum())
    }
    let level = version == 1 ? FeatureLevel.first : FeatureLevel(rawValue: try reader.readVarint())
    var removed: [MemberID] = []
    if version > 2 {
      removed = try reader.readList(minimumBytes: 1) { (reader) throws(DecodingError) in
        MemberID(try reader.readVarint())
      }
    }
    guard reader.isAtEnd else { throw .malformed }
    return ClusterState(
      cluster: cluster, members: members, alarms: alarms, level: level, removed: removed)
  }
}

extension ByteWriter {
  mutating func append(_ member: ClusterMember) {
    appendVarint(member.id.rawValue)
    var flags = member.isLearner ? 1 as UInt8 : 0
    if member.isAutoPromoted { flags |= 2 }
    if member.recoveringInstance != nil { flags |= 4 }
    if member.level != .unknown { flags |= 8 }
    if member.instance != .unknown { flags |= 16 }
    if member.isParticipating { flags |= 32 }
    append(flags)
    if let instance = member.recoveringInstance { appendVarint(instance.rawValue) }
    if member.level != .unknown { appendVarint(member.level.rawValue) }
    if member.instance != .unknown { appendVarint(member.instance.rawValue) }
    append(string: member.name)
    append(strings: member.peerURLs)
    append(strings: member.clientURLs)
  }
}

extension ByteReader {
  mutating func readMember() throws(DecodingError) -> ClusterMember {
    let id = MemberID(try readVarint())
    let flags = try readFlags(allowed: 63)
    let recoveringInstance = flags & 4 != 0 ? MemberInstance(rawValue: try readVarint()) : nil
    let level = flags & 8 != 0 ? FeatureLevel(rawValue: try readVarint()) : .unknown
    let instance = flags & 16 != 0 ? MemberInstance(rawValue: try readVarint()) : .unknown
    var member = ClusterMember(
      id: id, name: try readString(), peerURLs: try readStrings(), clientURLs: try readStrings(),
      isLearner: flags & 1 != 0)
    member.isAutoPromoted = flags & 2 != 0
    member.recoveringInstance = recoveringInstance
    member.level = level
    member.instance = instance
    member.isParticipating = flags & 32 != 0
    return member
  }
}
