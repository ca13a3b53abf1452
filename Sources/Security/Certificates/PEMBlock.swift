public import KeelsonPrimitives

/// A PEM block (RFC 7468), parsed by the same rules as Go's `encoding/pem`.
///
/// libcrypto accepts blocks that Go skips, such as one after a byte-order mark. Input from API clients is parsed with
/// this type, so that a member sees the same blocks as kubectl.
public struct PEMBlock: Sendable {
  /// The label, such as `CERTIFICATE`.
  public let type: String
  /// Whether `Key: value` lines precede the data.
  public let hasHeaders: Bool
  public let bytes: Bytes

  private static let (begin, end) = (Bytes("-----BEGIN ".utf8), Bytes("-----END ".utf8))
  private static let dashes = Bytes("-----".utf8)

  /// Returns all well-formed blocks, and skips any other content.
  public static func all(in text: Bytes) -> [PEMBlock] {
    let lines = lines(of: text)
    let starts = lines.indices.filter { lines[$0].starts(with: begin) }
    return zip(starts, starts.dropFirst() + [lines.count]).compactMap { start, next in
      lines[start..<next].firstIndex { $0.starts(with: end) }
        .flatMap { PEMBlock(lines[start...$0]) }
    }
  }

  /// Parses input that is exactly one block, with nothing before it and only blank lines after it.
  init?(only text: Bytes) {
    let lines = Self.lines(of: text)
    guard let last = lines.lastIndex(where: { !$0.isEmpty }) else { return nil }
    self.init(lines[...last])
    // Reject headers, because a header line could hide the start of another block.
    if hasHeaders { return nil }
  }

  /// Reads the lines from BEGIN to END.
  private init?(_ lines: ArraySlice<ArraySlice<UInt8>>) {
    guard let first = lines.first, let last = lines.last, first.starts(with: Self.begin)
    else { return nil }
    let label = first.dropFirst(Self.begin.count)
    guard label.suffix(Self.dashes.count).elementsEqual(Self.dashes),
      last.elementsEqual(Self.end + label)
    else { return nil }
    let body = lines.dropFirst().dropLast()
    let data = body.drop { $0.contains(UInt8(ascii: ":")) }
    let digits = data.joined().filter { !Self.isBlank($0) }
    guard !digits.contains(0x0D),
      let bytes = Base64.decoded(ByteString(decoding: digits))
    else { return nil }
    type = String(decoding: label.dropLast(Self.dashes.count), as: UTF8.self)
    hasHeaders = data.count < body.count
    self.bytes = bytes
  }

  /// Whether the data is an X.509 certificate.
  public var isCertificate: Bool { Certificate(der: bytes) != nil }

  private static func isBlank(_ byte: UInt8) -> Bool { byte == 0x20 || byte == 0x09 }

  /// Returns the lines without their line endings and trailing blanks.
  private static func lines(of text: Bytes) -> [ArraySlice<UInt8>] {
    text.split(separator: 0x0A, omittingEmptySubsequences: false).map { line in
      var line = line.last == 0x0D ? line.dropLast() : line
      while line.last.map(isBlank) ?? false { line.removeLast() }
      return line
    }
  }
}
