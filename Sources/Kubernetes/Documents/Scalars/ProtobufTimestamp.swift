internal import Primitives

/// A moment as protobuf carries it, and as JSON does.
public struct ProtobufTimestamp: Hashable, Sendable {
  /// Since 1970.
  public var seconds: Int64
  /// 0 to 999,999,999.
  public var nanoseconds: Int32

  /// The years 1 to 9999: what RFC 3339 can write.
  public static let range: ClosedRange<Int64> = -62_135_596_800...253_402_300_799

  /// To the second: `2006-01-02T15:04:05Z`.
  public var text: String { Timestamp.text(seconds) }

  /// To the microsecond: `2006-01-02T15:04:05.000000Z`.
  public var microText: String {
    var text = Bytes(text.utf8.dropLast())
    text.reserveCapacity(text.count + 8)
    text.append(UInt8(ascii: "."))
    var unit: Int32 = 100_000_000
    while unit >= 1000 {
      text.append(UInt8(ascii: "0") + UInt8(nanoseconds / unit % 10))
      unit /= 10
    }
    text.append(UInt8(ascii: "Z"))
    return String(decoding: text, as: UTF8.self)
  }

  public init(seconds: Int64, nanoseconds: Int32) {
    self.seconds = seconds
    self.nanoseconds = nanoseconds
  }

  /// Reads RFC 3339; nil for what it is not, or what no moment in UTC can say.
  public init?(_ text: String) {
    guard let seconds = Timestamp.seconds(text), Self.range.contains(seconds) else { return nil }
    self.seconds = seconds
    nanoseconds = 0
    // Most have no fraction.
    if text.utf8.count == 20 { return }
    let bytes = text.utf8.dropFirst(19)
    guard bytes.first == UInt8(ascii: ".") else { return }
    let fraction = bytes.dropFirst().prefix { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }
    var scale: Int32 = 100_000_000
    for digit in fraction.prefix(9) {
      nanoseconds += Int32(digit - UInt8(ascii: "0")) * scale
      scale /= 10
    }
  }
}
