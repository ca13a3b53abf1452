/// One of the forms that a client accepts: a part of the header `Accept` (RFC 9110, section 12.5.1).
public struct MediaRange: Hashable, Sendable {
  /// `application`, or `*`.
  var type: String
  /// `json`, or `*`.
  public var subtype: String
  /// What is asked besides, such as `as=Table`; without the quality.
  public var parameters: [QueryParameters.Parameter] = []
  /// How much it is wanted, up to 1000.
  var quality = 1000

  /// The most ranges of one header that are looked at.
  private static let rangesMax = 64

  /// What a header asks for, the most wanted first.
  public static func ranges(_ header: String) -> [MediaRange] {
    let ranges = header.utf8.split(separator: UInt8(ascii: ","), maxSplits: rangesMax)
      .prefix(rangesMax).compactMap(MediaRange.init)
    return ranges.enumerated().sorted { left, right in
      let (first, second) = (left.element, right.element)
      if first.quality != second.quality { return first.quality > second.quality }
      if first.wildcards != second.wildcards { return first.wildcards < second.wildcards }
      return left.offset < right.offset
    }.map(\.element)
  }

  /// The media type that a header `Content-Type` names, without what else it says.
  public static func name(ofContent header: String) -> String {
    // Most headers are nothing but a name.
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
    type = String(names[0])
    // A lone star stands for everything.
    subtype = names.count == 2 ? String(names[1]) : type == "*" ? "*" : ""
    for part in parts.dropFirst() {
      let pair = part.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      let value = pair.count == 2 ? String(pair[1]) : ""
      if pair[0] == "q" {
        quality = Double(value).map { Int((min(max($0, 0), 1) * 1000).rounded()) } ?? 0
      } else {
        parameters.append(.init(String(pair[0]), value))
      }
    }
  }

  private static func trimmed(_ text: Substring.UTF8View) -> String {
    func isSpace(_ byte: UInt8) -> Bool { byte == 0x20 || byte == 0x09 }
    var text = text.drop(while: isSpace)
    while let last = text.last, isSpace(last) { text = text.dropLast() }
    return String(decoding: text, as: UTF8.self)
  }

  /// Whether it takes in a form.
  public func accepts(_ encoding: ObjectEncoding) -> Bool {
    if type == "*" { return subtype == "*" }
    return type == "application" && (subtype == "*" || subtype == encoding.subtype)
  }
}
