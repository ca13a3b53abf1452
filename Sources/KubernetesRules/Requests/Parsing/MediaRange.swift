public import KeelsonPrimitives

/// One media range of an `Accept` header (RFC 9110, section 12.5.1).
public struct MediaRange: Hashable, Sendable {
  /// The top-level type, such as `application` or `*`.
  var type: ByteString
  /// The subtype, such as `json` or `*`.
  public var subtype: ByteString
  /// The parameters other than `q`, such as `as=Table`.
  public var parameters: [QueryParameters.Parameter] = []
  /// The `q` weight, in thousandths.
  var quality = 1000

  /// The maximum number of media ranges that are parsed from a header.
  private static let rangesMax = 64

  /// Parses an `Accept` header, and returns its ranges in order of preference.
  public static func ranges(_ header: ByteString) -> [MediaRange] {
    let ranges = header.utf8.split(separator: UInt8(ascii: ","), maxSplits: rangesMax)
      .prefix(rangesMax).compactMap(MediaRange.init)
    return ranges.enumerated().sorted { left, right in
      let (first, second) = (left.element, right.element)
      if first.quality != second.quality { return first.quality > second.quality }
      if first.wildcards != second.wildcards { return first.wildcards < second.wildcards }
      return left.offset < right.offset
    }.map(\.element)
  }

  /// Returns the lower-case media type of a `Content-Type` header, without its parameters.
  public static func name(ofContent header: ByteString) -> ByteString {
    // Most headers have no parameters and need no copy.
    let isName = header.utf8.allSatisfy {
      $0 > 0x20 && $0 < 0x7f && $0 != UInt8(ascii: ";") && !(0x41...0x5a).contains($0)
    }
    if isName { return header }
    return header.prefix { $0 != ";" }.filter { $0 != " " }.lowercased()
  }

  private var wildcards: Int { (type == "*" ? 1 : 0) + (subtype == "*" ? 1 : 0) }

  private init?(_ text: Substring.UTF8View) {
    let parts = text.split(separator: UInt8(ascii: ";")).map(Self.trimmed)
    guard let name = parts.first else { return nil }
    let names = name.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
    type = ByteString(names[0])
    // A lone `*` means `*/*`.
    subtype = names.count == 2 ? ByteString(names[1]) : type == "*" ? "*" : ""
    for part in parts.dropFirst() {
      let pair = part.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      let value = pair.count == 2 ? ByteString(pair[1]) : ""
      if pair[0] == "q" {
        quality = Double(value).flatMap { Int(exactly: (min(max($0, 0), 1) * 1000).rounded()) } ?? 0
      } else {
        parameters.append(.init(ByteString(pair[0]), value))
      }
    }
  }

  private static func trimmed(_ text: Substring.UTF8View) -> ByteString {
    func isSpace(_ byte: UInt8) -> Bool { byte == 0x20 || byte == 0x09 }
    var text = text.drop(while: isSpace)
    while let last = text.last, isSpace(last) { text = text.dropLast() }
    return ByteString(decoding: text)
  }

  public func accepts(_ encoding: ObjectEncoding) -> Bool {
    if type == "*" { return subtype == "*" }
    return type == "application" && (subtype == "*" || subtype == encoding.subtype)
  }
}
