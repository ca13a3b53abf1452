internal import KeelsonMember
public import KeelsonPrimitives
internal import KeelsonRaft
public import KeelsonReplicaCore

enum PeerProtocol {
  static let supported: ClosedRange<UInt32> = 4...4
  /// The oldest release that members work with. Some earlier ones also speak version 4, but lack peer methods.
  private static let oldestRelease = [0, 4, 0]

  /// Returns the newest version that both sides support, if any.
  static func common(_ other: ClosedRange<UInt32>) -> UInt32? {
    let newest = min(supported.upperBound, other.upperBound)
    return newest >= max(supported.lowerBound, other.lowerBound) ? newest : nil
  }

  /// Returns why this member cannot work with a peer that runs a release and speaks some versions, or nil if it can.
  static func refusal(of release: String, speaking other: ClosedRange<UInt32>) -> PeerRefusal? {
    let numbers = release.split(separator: ".").compactMap { Int($0) }
    let isOld = numbers.count == 3 && numbers.lexicographicallyPrecedes(oldestRelease)
    if isOld || other.upperBound < supported.lowerBound {
      let oldest = oldestRelease.map { "\($0)" }.joined(separator: ".")
      return PeerRefusal(
        .incompatible,
        "a member of release \(Version.keelson) cannot work with one of a release before \(oldest);"
          + " upgrade all members to \(oldest) first")
    }
    if common(other) != nil { return nil }
    return PeerRefusal(
      .incompatible,
      "the members speak no common protocol: this one speaks \(supported.lowerBound) to"
        + " \(supported.upperBound), the other \(other.lowerBound) to \(other.upperBound);"
        + " upgrade members one release at a time")
  }
}

/// The handshake request that opens a connection between members.
public struct PeerHello: Hashable, Sendable {
  public var cluster: ClusterID
  public var from: MemberID
  public var to: MemberID
  public var protocols: ClosedRange<UInt32>
  public var version: String
  /// The sender's timeline ID and peer URLs.
  public var introduction: PeerIntroduction

  public init(
    cluster: ClusterID, from: MemberID, to: MemberID, protocols: ClosedRange<UInt32>,
    version: String, introduction: PeerIntroduction? = nil
  ) {
    self.introduction = introduction ?? PeerIntroduction(member: from)
    self.cluster = cluster
    self.from = from
    self.to = to
    self.protocols = protocols
    self.version = version
  }

  private static let format: UInt8 = 1

  func encoded() -> Bytes {
    var writer = ByteWriter(capacity: 64)
    writer.append(Self.format)
    writer.appendVarint(cluster.rawValue)
    writer.appendVarint(from.rawValue)
    writer.appendVarint(to.rawValue)
    writer.appendVarint(UInt64(protocols.lowerBound))
    writer.appendVarint(UInt64(protocols.upperBound))
    writer.append(counted: version)
    writer.append(introduction)
    return writer.bytes
  }

  /// Decodes a handshake request, ignoring trailing fields from later releases.
  static func decode(_ bytes: Bytes) throws(DecodingError) -> PeerHello {
    var reader = ByteReader(bytes)
    guard try reader.readByte() == format else { throw .malformed }
    let cluster = ClusterID(try reader.readVarint())
    let from = MemberID(try reader.readVarint())
    let to = MemberID(try reader.readVarint())
    guard let oldest = UInt32(exactly: try reader.readVarint()),
      let newest = UInt32(exactly: try reader.readVarint()), oldest <= newest
    else { throw .malformed }
    let version = try reader.readCountedString()
    // An old release sends less, and must get a refusal that says so.
    let introduction = try? reader.readIntroduction(of: from)
    guard introduction != nil || PeerProtocol.refusal(of: version, speaking: oldest...newest) != nil
    else { throw .malformed }
    return PeerHello(
      cluster: cluster, from: from, to: to, protocols: oldest...newest, version: version,
      introduction: introduction)
  }
}

/// The response to an accepted handshake.
struct PeerWelcome: Hashable, Sendable {
  var protocolNumber: UInt32
  var version: String

  private static let accepted: UInt8 = 1
  private static let refused: UInt8 = 2

  static func encode(_ response: Result<PeerWelcome, PeerRefusal>) -> Bytes {
    var writer = ByteWriter(capacity: 64)
    switch response {
    case .success(let welcome):
      writer.append(accepted)
      writer.appendVarint(UInt64(welcome.protocolNumber))
      writer.append(counted: welcome.version)
    case .failure(let refusal):
      writer.append(refused)
      writer.append(refusal)
    }
    return writer.bytes
  }

  static func decode(
    _ bytes: Bytes
  ) throws(DecodingError) -> Result<PeerWelcome, PeerRefusal> {
    var reader = ByteReader(bytes)
    switch try reader.readByte() {
    case accepted:
      guard let number = UInt32(exactly: try reader.readVarint()) else { throw .malformed }
      return .success(PeerWelcome(protocolNumber: number, version: try reader.readCountedString()))
    case refused: return .failure(try reader.readRefusal())
    default: throw .malformed
    }
  }
}

/// A summary of the handshake, which each stream sends as a header.
struct StreamIdentity: Hashable, Sendable {
  static let header = "keelson-peer"

  var cluster: ClusterID
  var from: MemberID
  var to: MemberID
  var protocolNumber: UInt32
  /// The sender's data directory ID.
  var instance: MemberInstance

  /// The sender's handshake data, with only its IDs, for use until the full data arrives on the stream.
  var introduction: PeerIntroduction { PeerIntroduction(member: from, instance: instance) }

  var text: String { "\(cluster) \(from) \(to) \(protocolNumber) \(instance)" }

  init(
    cluster: ClusterID, from: MemberID, to: MemberID, protocolNumber: UInt32,
    instance: MemberInstance = .unknown
  ) {
    self.instance = instance
    self.cluster = cluster
    self.from = from
    self.to = to
    self.protocolNumber = protocolNumber
  }

  init?(_ text: String) {
    let parts = ByteString(text).split(
      separator: " ", maxSplits: 5, omittingEmptySubsequences: false)
    guard parts.count == 5, let cluster = UInt64(parts[0], radix: 16),
      let from = UInt64(parts[1], radix: 16), let to = UInt64(parts[2], radix: 16),
      let number = UInt32(parts[3]), let instance = UInt64(parts[4], radix: 16)
    else { return nil }
    self.init(
      cluster: ClusterID(cluster), from: MemberID(from), to: MemberID(to), protocolNumber: number,
      instance: MemberInstance(rawValue: instance))
  }
}
