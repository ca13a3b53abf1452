internal import KeelsonDocuments
internal import KeelsonPrimitives

extension Timestamp {
  /// Go's zero time: the start of the year 1.
  static let zero = Timestamp(seconds: range.lowerBound, nanoseconds: 0)

  /// Parses RFC 3339. Unlike in API objects, a space may replace the `T`, and the offset is at most 23:59.
  init?(dateTime text: ByteString) {
    var bytes = Array(text.utf8)
    guard bytes.count >= 20, !bytes.suffix(5).starts(with: "24:".utf8),
      !bytes.suffix(3).starts(with: ":60".utf8)
    else { return nil }
    if bytes[10] == UInt8(ascii: " ") { bytes[10] = UInt8(ascii: "T") }
    self.init(ByteString(decoding: bytes))
  }

  /// Parses a date: `2006-01-02`.
  init?(date text: ByteString) { self.init(text + "T00:00:00Z") }

  /// Creates a timestamp from a Unix time; nil outside the years 1 to 9999.
  init?(validating seconds: Int64, nanoseconds: Int32 = 0) {
    guard Self.range.contains(seconds) else { return nil }
    self.init(seconds: seconds, nanoseconds: nanoseconds)
  }

  /// Formats the time in RFC 3339, in the zone with this offset in seconds.
  func nanoText(offset: Int32) -> ByteString {
    guard offset != 0,
      let local = Timestamp(validating: seconds + Int64(offset), nanoseconds: nanoseconds)
    else { return nanoText }

    let minutes = abs(offset) / 60
    let digits = [minutes / 60, minutes % 60].map { ($0 < 10 ? "0" : "") + ByteString($0) }
    return local.nanoText.dropLast() + (offset < 0 ? "-" : "+") + digits.joined(separator: ":")
  }

  /// Returns the timestamp plus a duration in nanoseconds.
  func adding(_ duration: Int64) throws(EvaluationError) -> Timestamp {
    let sum = Int64(nanoseconds) + duration % 1_000_000_000
    let carry: Int64 = sum < 0 ? -1 : sum >= 1_000_000_000 ? 1 : 0
    guard
      let result = Timestamp(
        validating: seconds + duration / 1_000_000_000 + carry,
        nanoseconds: Int32(sum - carry * 1_000_000_000))
    else { throw EvaluationError("timestamp overflow: out of range") }
    return result
  }

  func nanoseconds(since other: Timestamp) throws(EvaluationError) -> Int64 {
    let duration =
      Int128(seconds - other.seconds) * 1_000_000_000 + Int128(nanoseconds - other.nanoseconds)
    guard let duration = Int64(exactly: duration) else {
      throw EvaluationError("duration overflow: out of range")
    }
    return duration
  }
}

extension ExpressionValue {
  /// Parses RFC 3339, and keeps the offset of the zone.
  init?(dateTime text: ByteString) {
    guard let timestamp = Timestamp(dateTime: text) else { return nil }
    let zone = ByteString(text.suffix(6))
    let hasOffset = zone.hasPrefix("+") || zone.hasPrefix("-")
    let offset = hasOffset ? try? TimeZone.offset(zone, at: timestamp.seconds, nil) : nil
    self = .timestamp(timestamp, offset: Int32(offset ?? 0))
  }
}
