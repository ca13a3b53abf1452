internal import Glibc
public import KeelsonPrimitives

/// Converts UTF-8 or UTF-16 input to UTF-8 without byte-order marks.
///
/// UTF-16, which Windows shells write, is detected by its byte-order mark. A UTF-8 mark is removed from the start of
/// any line, because concatenated files can have several.
final class UnicodeSource: DocumentSource {
  private enum Encoding {
    case utf8
    case utf16(isLittle: Bool)
  }

  private let source: any DocumentSource
  private var encoding: Encoding?
  /// The start of an incomplete character or byte-order mark.
  private var pending: Bytes = []
  private var isAtLineStart = true

  private static let mark: Bytes = [0xef, 0xbb, 0xbf]

  init(_ source: any DocumentSource) { self.source = source }

  func read(upTo count: Int) throws(SourceError) -> Bytes {
    while true {
      let part = try source.read(upTo: count)
      let isFinished = part.isEmpty
      var bytes = pending.isEmpty ? part : pending + part
      pending = []
      if encoding == nil {
        // A UTF-32 byte-order mark can start with the UTF-16 one, so detection needs four bytes.
        if bytes.count < 4, !isFinished {
          pending = bytes
          continue
        }
        encoding = try Self.encoding(of: bytes)
        if case .utf16? = encoding { bytes.removeFirst(2) }
      }
      if case .utf16(let isLittle)? = encoding {
        bytes = try decoded(bytes, isLittle: isLittle, isFinished: isFinished)
      }
      bytes = withoutMarks(bytes, isFinished: isFinished)
      if isFinished || !bytes.isEmpty { return bytes }
    }
  }

  private static func encoding(of bytes: Bytes) throws(SourceError) -> Encoding {
    if bytes.starts(with: [0xff, 0xfe, 0, 0]) || bytes.starts(with: [0, 0, 0xfe, 0xff]) {
      throw SourceError("the text is UTF-32: save it as UTF-8")
    }
    if bytes.starts(with: [0xff, 0xfe]) { return .utf16(isLittle: true) }
    if bytes.starts(with: [0xfe, 0xff]) { return .utf16(isLittle: false) }
    return .utf8
  }

  private func decoded(
    _ bytes: Bytes, isLittle: Bool, isFinished: Bool
  ) throws(SourceError) -> Bytes {
    var units: [UInt16] = []
    units.reserveCapacity(bytes.count / 2)
    for offset in stride(from: 0, to: bytes.count - 1, by: 2) {
      let pair = (UInt16(bytes[offset]), UInt16(bytes[offset + 1]))
      units.append(isLittle ? pair.1 << 8 | pair.0 : pair.0 << 8 | pair.1)
    }
    var count = units.count
    // Hold back a trailing high surrogate until the low one arrives.
    if !isFinished, let last = units.last, (0xd800..<0xdc00).contains(last) { count -= 1 }
    pending = Bytes(bytes[(2 * count)...])
    if isFinished { pending = [] }
    guard let text = String(validating: units[..<count], as: UTF16.self),
      !isFinished || bytes.count % 2 == 0
    else { throw SourceError("the text begins as UTF-16, but is none: save it as UTF-8") }
    return Bytes(text.utf8)
  }

  private func withoutMarks(_ bytes: Bytes, isFinished: Bool) -> Bytes {
    let first = Self.mark[0]
    let mayContain = unsafe bytes.withUnsafeBytes { buffer in
      unsafe buffer.baseAddress.map { unsafe memchr($0, Int32(first), buffer.count) != nil }
        ?? false
    }
    guard mayContain else {
      if let last = bytes.last { isAtLineStart = last == 0x0a }
      return bytes
    }
    var result: Bytes = []
    result.reserveCapacity(bytes.count)
    var offset = 0
    while offset < bytes.count {
      if isAtLineStart, bytes[offset] == first {
        let rest = bytes[offset...].prefix(3)
        if rest.elementsEqual(Self.mark) {
          offset += 3
          continue
        }
        if !isFinished, rest.count < 3, Self.mark.starts(with: rest) {
          // Only UTF-8 input can end inside a byte-order mark, because UTF-16 is decoded in whole characters.
          pending = Bytes(rest)
          return result
        }
      }
      isAtLineStart = bytes[offset] == 0x0a
      result.append(bytes[offset])
      offset += 1
    }
    return result
  }
}

/// Unicode spaces that look like ASCII spaces, but are not whitespace in YAML.
public enum UnusualWhitespace {
  private static let names: [(character: Unicode.Scalar, name: ByteString)] = [
    ("\u{a0}", "a non-breaking space (U+00A0)"), ("\u{202f}", "a narrow space (U+202F)"),
    ("\u{2007}", "a figure space (U+2007)"), ("\u{3000}", "a wide space (U+3000)"),
    ("\u{200b}", "a space without width (U+200B)"), ("\u{feff}", "a byte-order mark (U+FEFF)"),
  ]

  /// Returns a hint to append to an error message if the string contains such a space, or else an empty string.
  public static func hint(_ text: ByteString) -> ByteString {
    guard let found = names.first(where: { text.contains($0.character) }) else {
      return ""
    }
    return "; it holds \(found.name), which YAML takes for a letter: write plain spaces"
  }
}
