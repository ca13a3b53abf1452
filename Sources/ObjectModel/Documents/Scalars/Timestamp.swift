public import KeelsonPrimitives

/// A point in time, as in `google.protobuf.Timestamp`. Its string form is RFC 3339, in UTC.
public struct Timestamp: Hashable, Sendable {
  /// The seconds since 1970.
  public var seconds: Int64
  /// The fraction of a second, from 0 to 999,999,999.
  public var nanoseconds: Int32

  /// The Unix times of the years 1 to 9999. The lower bound is Go's zero time.
  @inlinable
  public static var range: ClosedRange<Int64> { -62_135_596_800...253_402_300_799 }

  /// The Unix times that RFC 3339 can express in UTC: those of `range`, and the year 0.
  public static var textRange: ClosedRange<Int64> { -62_167_219_200...range.upperBound }

  @inlinable
  public init(seconds: Int64, nanoseconds: Int32) {
    self.seconds = seconds
    self.nanoseconds = nanoseconds
  }

  // MARK: Formatting

  /// The format of `metav1.Time`: `2006-01-02T15:04:05Z`.
  public var text: ByteString { Self.text(seconds) }

  /// The format of `metav1.MicroTime`: `2006-01-02T15:04:05.000000Z`.
  public var microText: ByteString { Self.format(seconds, microseconds: Int(nanoseconds / 1000)) }

  /// Go's `RFC3339Nano` format, whose fraction has no trailing zeros.
  public var nanoText: ByteString {
    if nanoseconds == 0 { return text }
    var fraction = ByteString(1_000_000_000 + nanoseconds).dropFirst()
    while fraction.last == "0" { fraction.removeLast() }
    return "\(text.dropLast()).\(fraction)Z"
  }

  /// Formats a Unix time as `2006-01-02T15:04:05Z`.
  public static func text(_ seconds: Int64) -> ByteString { format(seconds, microseconds: nil) }

  private static func format(_ seconds: Int64, microseconds: Int?) -> ByteString {
    let time = CivilTime(seconds: seconds)
    let text = unsafe ByteString(unsafeUninitializedCapacity: 27) { buffer in
      guard let start = buffer.baseAddress else { return 0 }
      return unsafe time.write(microseconds: microseconds, to: start)
    }
    if (0...9999).contains(time.year) { return text }
    let digits = ByteString(time.year.magnitude)
    let padding = ByteString(repeating: "0", count: max(0, 4 - digits.count))
    return "\(time.year < 0 ? "-" : "")\(padding)\(digits)\(text.dropFirst(4))"
  }

  // MARK: Parsing

  /// Parses RFC 3339. Returns nil for an invalid string, or for a time outside `range`.
  public init?(_ text: ByteString) {
    guard let parsed = Self.parse(text), Self.range.contains(parsed.seconds) else { return nil }
    self = parsed
  }

  /// Parses RFC 3339. A time that its offset moves out of `textRange` is clamped, because no client could read it in UTC.
  public init?(clamping text: ByteString) {
    guard let parsed = Self.parse(text) else { return nil }
    self = parsed
    seconds = min(max(seconds, Self.textRange.lowerBound), Self.textRange.upperBound)
  }

  /// Parses RFC 3339 into a Unix time, and discards the fraction.
  public static func seconds(_ text: ByteString) -> Int64? { parse(text)?.seconds }

  private static func parse(_ text: ByteString) -> Timestamp? {
    return text.withUTF8 { unsafe parse($0.span) }
  }

  private static func parse(_ bytes: Span<UInt8>) -> Timestamp? {
    guard bytes.count >= 20, bytes[4] == 0x2d, bytes[7] == 0x2d,
      bytes[10] | 0x20 == UInt8(ascii: "t"), bytes[13] == 0x3a, bytes[16] == 0x3a,
      let century = bytes.twoDigits(at: 0, in: 0...99),
      let year = bytes.twoDigits(at: 2, in: 0...99).map({ 100 * century + $0 }),
      let month = bytes.twoDigits(at: 5, in: 1...12), let day = bytes.twoDigits(at: 8, in: 1...31),
      day <= 28 || day <= CivilTime.daysInMonth(month, of: year),
      let hour = bytes.twoDigits(at: 11, in: 0...23),
      let minute = bytes.twoDigits(at: 14, in: 0...59),
      let second = bytes.twoDigits(at: 17, in: 0...59)
    else { return nil }
    var index = 19
    var nanoseconds: Int32 = 0
    if bytes[index] == UInt8(ascii: ".") {
      var scale: Int32 = 100_000_000
      index += 1
      while index < bytes.count, bytes[index] &- 0x30 < 10 {
        nanoseconds += Int32(bytes[index] - 0x30) * scale
        scale /= 10
        index += 1
      }
      if index == 20 { return nil }
    }
    var offset = 0
    if index + 1 != bytes.count || bytes[index] | 0x20 != UInt8(ascii: "z") {
      // Like Go, accept an offset of 24 hours or 60 minutes.
      guard index + 6 == bytes.count, bytes[index] == 0x2b || bytes[index] == 0x2d,
        let hours = bytes.twoDigits(at: index + 1, in: 0...24), bytes[index + 3] == 0x3a,
        let minutes = bytes.twoDigits(at: index + 4, in: 0...60)
      else { return nil }
      offset = (hours * 3600 + minutes * 60) * (bytes[index] == 0x2b ? 1 : -1)
    }
    let midnight = CivilTime.epochDay(year: year, month: month, day: day) * 86_400
    let secondOfDay = hour * 3600 + minute * 60 + second
    return Timestamp(seconds: Int64(midnight + secondOfDay - offset), nanoseconds: nanoseconds)
  }

  /// Returns whether a string is RFC 3339 with exactly six fractional digits, as `metav1.MicroTime` requires.
  public static func isMicroseconds(_ text: ByteString) -> Bool {
    let fraction = text.utf8.dropFirst(19)
    return fraction.first == UInt8(ascii: ".")
      && fraction.dropFirst().prefix { (0x30...0x39).contains($0) }.count == 6
      && parse(text) != nil
  }

  /// Returns whether a string is already in the canonical format of `text`, or of `microText`.
  public static func isPlain(_ text: ByteString, hasMicroseconds: Bool) -> Bool {
    return text.withUTF8 { bytes in
      guard bytes.count == (hasMicroseconds ? 27 : 20) else { return false }
      return unsafe bytes[10] == UInt8(ascii: "T") && bytes.last == UInt8(ascii: "Z")
        && parse(bytes.span) != nil
    }
  }
}

extension Span<UInt8> {
  @inline(__always)
  fileprivate func twoDigits(at index: Int, in range: ClosedRange<Int>) -> Int? {
    let (tens, ones) = (self[index] &- 0x30, self[index + 1] &- 0x30)
    let number = 10 * Int(tens) + Int(ones)
    return ones < 10 && range.contains(number) ? number : nil
  }
}
