internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonRaft
internal import KeelsonReplicaCore

extension ByteWriter {
  /// Appends a member's handshake data, without the member ID, which the connection implies.
  mutating func append(_ introduction: PeerIntroduction) {
    appendVarint(introduction.instance.rawValue)
    append(introduction.timeline == nil ? 0 as UInt8 : 1)
    if let timeline = introduction.timeline { appendVarint(timeline.rawValue) }
    appendVarint(UInt64(introduction.peerURLs.count))
    for url in introduction.peerURLs { append(counted: url) }
    appendVarint(UInt64(introduction.recordedInstances.count))
    for instance in introduction.recordedInstances { appendVarint(instance.rawValue) }
    appendVarint(UInt64(introduction.recordedMembers.count))
    for member in introduction.recordedMembers { appendVarint(member.rawValue) }
  }
}

extension ByteReader {
  /// Reads a member's handshake data, ignoring trailing fields from later releases.
  mutating func readIntroduction(of member: MemberID) throws(DecodingError) -> PeerIntroduction {
    var introduction = PeerIntroduction(
      member: member, instance: MemberInstance(rawValue: try readVarint()))
    if try readByte() != 0 { introduction.timeline = TimelineID(rawValue: try readVarint()) }
    for _ in 0..<(try readListCount()) { introduction.peerURLs.append(try readCountedString()) }
    for _ in 0..<(try readListCount()) {
      introduction.recordedInstances.append(MemberInstance(rawValue: try readVarint()))
    }
    for _ in 0..<(try readListCount()) {
      introduction.recordedMembers.append(MemberID(try readVarint()))
    }
    return introduction
  }

  private mutating func readListCount() throws(DecodingError) -> Int {
    let count = try readVarint()
    guard count <= UInt64(PeerLimits.introductionListItems) else { throw .malformed }
    return Int(count)
  }
}

extension PeerItem {
  /// Wraps handshake data as the first item of a frame. It is the payload of a ping.
  init(_ introduction: PeerIntroduction) {
    var writer = ByteWriter(capacity: 128)
    writer.append(introduction)
    self = .request(number: 0, .ping, writer.bytes)
  }

  /// Returns the handshake data in this item, if it has any.
  func introduction(of member: MemberID) throws(DecodingError) -> PeerIntroduction? {
    guard case .request(0, let method, let payload) = self, method == .ping else { return nil }
    var reader = ByteReader(payload)
    return try reader.readIntroduction(of: member)
  }
}
