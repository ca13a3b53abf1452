public import KeelsonPrimitives

/// The header of a command that a follower forwarded to the leader. It identifies the member that responds to the
/// client after applying the entry, and that member's request number. Numbers are not reused across restarts.
public struct Envelope: Hashable, Sendable {
  /// The format version byte that starts the payload of a forwarded command.
  static let version: UInt8 = 3

  /// The member that received the client's request.
  public var origin: MemberID
  /// The number that the forwarding member assigned to the request.
  public var number: UInt64

  public init(origin: MemberID, number: UInt64) {
    self.origin = origin
    self.number = number
  }

  /// Returns the payload with this forwarding header prepended. Cost: one copy.
  public func around(_ payload: Bytes) -> Bytes {
    var writer = ByteWriter(capacity: payload.count + 21)
    writer.append(Self.version)
    writer.appendVarint(origin.rawValue)
    writer.appendVarint(number)
    writer.append(payload)
    return writer.bytes
  }

  /// Returns the forwarding header at the start of a payload, or nil if there is none.
  public static func of(_ payload: Bytes) -> Envelope? {
    guard payload.first == version else { return nil }
    var reader = ByteReader(payload)
    _ = try? reader.readByte()
    return try? Envelope(from: &reader)
  }

  /// Decodes the fields after the version byte.
  init(from reader: inout ByteReader) throws(DecodingError) {
    origin = MemberID(try reader.readVarint())
    number = try reader.readVarint()
  }
}
