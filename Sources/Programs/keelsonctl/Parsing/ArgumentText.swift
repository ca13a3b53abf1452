internal import KeelsonClient
internal import KeelsonPrimitives

/// A lossless encoding of arbitrary argument bytes as a `String`.
///
/// Keys and values may contain any bytes, but a `String` must be valid UTF-8. Invalid bytes are escaped as the last 128
/// scalars of Unicode's second private use plane. If an argument contains those scalars itself, each of their bytes is
/// escaped, so the encoding is unambiguous.
enum ArgumentText {
  private static let escapeBase: UInt32 = 0x10_FF00
  private static let escapes: ClosedRange<UInt32> = 0x10_FF80...0x10_FFFF

  static func text(_ bytes: Bytes) -> String {
    var text = String.UnicodeScalarView()
    var position = 0
    while position < bytes.count {
      let (scalar, length) = GoSyntax.scalar(bytes, at: position)
      if let scalar, !escapes.contains(scalar.value) {
        text.append(scalar)
        position += length
      } else if let scalar {
        for byte in String(scalar).utf8 { text.append(escaped(byte)) }
        position += length
      } else {
        text.append(escaped(bytes[position]))
        position += 1
      }
    }
    return String(text)
  }

  /// Reverses `text(_:)`. Any other string yields its UTF-8.
  static func bytes(_ text: String) -> Bytes {
    var bytes: Bytes = []
    bytes.reserveCapacity(text.utf8.count)
    for scalar in text.unicodeScalars {
      if escapes.contains(scalar.value) {
        bytes.append(UInt8(scalar.value - escapeBase))
      } else {
        bytes.append(contentsOf: String(scalar).utf8)
      }
    }
    return bytes
  }

  private static func escaped(_ byte: UInt8) -> Unicode.Scalar {
    Unicode.Scalar(escapeBase + UInt32(byte)) ?? "\u{FFFD}"
  }
}
