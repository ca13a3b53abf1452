internal import Glibc
internal import Primitives

/// Hands text out as plain UTF-8, in whichever of Unicode's encodings a file was saved.
///
/// UTF-16 is known by its byte-order mark, as Windows' shells write it. In UTF-8 such marks say nothing; editors put them in
/// front, and files that were joined have them at the beginning of later lines.
final class UnicodeSource: DocumentSource {
  private enum Encoding {
    case utf8
    case utf16(isLittle: Bool)
  }

  private let source: any DocumentSource
  private var encoding: Encoding?
  /// Bytes that are part of something whose rest has not been read.
  private var pending: Bytes = []
  /// Whether the next byte begins a line.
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
        // A mark of UTF-32 begins like one of UTF-16.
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
    // The first half of a character waits for the second.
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
          // In UTF-16 whole characters come out, so that only UTF-8 is cut here.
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

/// Spaces that look like plain ones, and that YAML takes for letters.
public enum UnusualWhitespace {
  private static let names: [(character: Unicode.Scalar, name: String)] = [
    ("\u{a0}", "a non-breaking space (U+00A0)"), ("\u{202f}", "a narrow space (U+202F)"),
    ("\u{2007}", "a figure space (U+2007)"), ("\u{3000}", "a wide space (U+3000)"),
    ("\u{200b}", "a space without width (U+200B)"), ("\u{feff}", "a byte-order mark (U+FEFF)"),
  ]

  /// What to do about such a space in a text that means nothing; empty if there is none.
  public static func hint(_ text: String) -> String {
    guard let found = names.first(where: { text.unicodeScalars.contains($0.character) }) else {
      return ""
    }
    return "; it holds \(found.name), which YAML takes for a letter: write plain spaces"
  }
}
