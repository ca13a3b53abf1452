package import KeelsonPrimitives
package import NIOCore

/// The value of `grpc-timeout`: up to eight digits and a unit.
package enum GRPCTimeout {
  /// The largest number that the eight digits can hold.
  private static let largest: Int64 = 99_999_999

  /// The timeout units in ascending order, with their length in nanoseconds.
  private static let units: [(letter: Unicode.Scalar, nanoseconds: Int64)] = [
    ("n", 1), ("u", 1_000), ("m", 1_000_000), ("S", 1_000_000_000), ("M", 60_000_000_000),
    ("H", 3_600_000_000_000),
  ]

  package static func parse(_ text: ByteString) -> TimeAmount? {
    let digits = text.dropLast()
    guard let letter = text.last, let unit = units.first(where: { $0.letter == letter }),
      (1...8).contains(digits.utf8.count), digits.utf8.allSatisfy({ (48...57).contains($0) }),
      let number = Int64(digits)
    else { return nil }
    // Clamp to a century, so that deadlines cannot overflow.
    let (nanoseconds, overflow) = number.multipliedReportingOverflow(by: unit.nanoseconds)
    return .nanoseconds(overflow ? century : min(nanoseconds, century))
  }

  static let century: Int64 = 36_525 * 24 * 3_600_000_000_000

  static func format(_ amount: TimeAmount) -> String {
    let nanoseconds = max(0, amount.nanoseconds)
    for unit in units {
      let count = nanoseconds / unit.nanoseconds + (nanoseconds % unit.nanoseconds == 0 ? 0 : 1)
      if count <= largest { return "\(count)\(unit.letter)" }
    }
    return "\(largest)H"
  }
}

extension TimeAmount {
  /// Converts seconds to a duration, clamped between zero and a century.
  package static func lasting(_ seconds: Double) -> TimeAmount {
    let nanoseconds = seconds * 1e9
    guard nanoseconds > 0 else { return .zero }
    return .nanoseconds(
      nanoseconds < Double(GRPCTimeout.century) ? Int64(nanoseconds) : GRPCTimeout.century)
  }
}

/// The encoding of `grpc-message`: percent signs, control characters and non-ASCII bytes become `%XX`.
enum PercentEncoding {
  private static let digits = Array("0123456789ABCDEF".utf8)

  /// Encodes a string. A result above `limit` bytes is truncated at a scalar boundary, and ends with "...".
  static func encode(_ text: String, limit: Int = TransportLimits.statusMessageBytes) -> String {
    if text.utf8.count <= limit, text.utf8.allSatisfy(isPlain) { return text }
    let ellipsis = "..."
    var encoded: Bytes = []
    var cut = 0
    for byte in text.utf8 {
      if !UTF8.isContinuation(byte), encoded.count + ellipsis.utf8.count <= limit {
        cut = encoded.count
      }
      if isPlain(byte) {
        encoded.append(byte)
      } else {
        encoded.append(UInt8(ascii: "%"))
        encoded.append(digits[Int(byte >> 4)])
        encoded.append(digits[Int(byte & 15)])
      }
      if encoded.count > limit {
        return String(decoding: encoded[..<cut], as: UTF8.self) + ellipsis
      }
    }
    return String(decoding: encoded, as: UTF8.self)
  }

  static func decode(_ text: String) -> String {
    String(decoding: ByteString(text)[...].decodingPercentEscapes().bytes, as: UTF8.self)
  }

  private static func isPlain(_ byte: UInt8) -> Bool {
    (0x20...0x7E).contains(byte) && byte != UInt8(ascii: "%")
  }
}

extension Headers {
  package static func grpcTrailers(_ status: CallStatus, _ extra: Headers) -> Headers {
    var fields: Headers = [
      ("grpc-status", ByteString(status.code.rawValue)),
      ("grpc-message", ByteString(PercentEncoding.encode(status.message))),
    ]
    fields.append(extra)
    return fields
  }
}
