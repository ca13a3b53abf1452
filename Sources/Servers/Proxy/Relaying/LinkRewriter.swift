internal import KeelsonPrimitives

/// Rewrites the URLs in the tags of an HTML stream, and leaves all other bytes as they are.
///
/// It holds back only the tag that it is reading. One that is longer than `tagBytesMax` passes unchanged.
/// Source: "Tokenization" in https://html.spec.whatwg.org/multipage/parsing.html.
struct LinkRewriter {
  private enum State {
    case text
    /// In a tag, outside a quoted value. A quote starts a value only after an equals sign.
    case tag(isAfterEquals: Bool)
    case quoted(by: UInt8)
    /// In a comment, or in an element whose content is not markup, until this text in lower case.
    case opaque(until: Bytes, matched: Int)
  }

  private let rewritten: (ByteString) -> ByteString
  private var state = State.text
  private var tag: Bytes = []
  private var isTagTooLong = false

  static let tagBytesMax = 16_384
  private static let opaqueElements = [
    "iframe", "noembed", "noframes", "noscript", "script", "style", "textarea", "title", "xmp",
  ]
  /// The attributes that hold one URL, by element.
  private static let urlAttributes: [ByteString: [ByteString]] = [
    "a": ["href"], "applet": ["codebase"], "area": ["href"], "audio": ["src"], "base": ["href"],
    "blockquote": ["cite"], "body": ["background"], "button": ["formaction"], "command": ["icon"],
    "del": ["cite"], "embed": ["src"], "form": ["action"], "frame": ["longdesc", "src"],
    "head": ["profile"],
    "html": ["manifest"], "iframe": ["longdesc", "src"], "img": ["longdesc", "src", "usemap"],
    "input": ["formaction", "src", "usemap"], "ins": ["cite"], "link": ["href"],
    "object": ["classid", "codebase", "data", "usemap"], "q": ["cite"], "script": ["src"],
    "source": ["src"],
    "video": ["poster", "src"],
  ]

  /// - Parameter rewritten: maps a URL as it is written, so its result must be safe in an attribute.
  init(_ rewritten: @escaping (ByteString) -> ByteString) { self.rewritten = rewritten }

  /// Returns the output for the next bytes of the document.
  mutating func rewrite(_ bytes: Bytes) -> Bytes {
    var output: Bytes = []
    output.reserveCapacity(bytes.count)
    for byte in bytes { read(byte, into: &output) }
    return output
  }

  /// Returns the unfinished tag at the end of the document.
  mutating func finish() -> Bytes { exchange(&tag, with: []) }

  private mutating func read(_ byte: UInt8, into output: inout Bytes) {
    switch state {
    case .text:
      guard byte == UInt8(ascii: "<") else { return output.append(byte) }
      (state, tag, isTagTooLong) = (.tag(isAfterEquals: false), [byte], false)

    case .opaque(let end, let matched):
      output.append(byte)
      // Only the first two bytes of an end can repeat, as in `--->`.
      let count =
        Self.lowercased(byte) == end[matched]
        ? matched + 1 : byte != end[0] ? 0 : byte == end[1] ? matched : 1
      state = count == end.count ? .text : .opaque(until: end, matched: count)

    case .quoted(let quote):
      hold(byte, &output)
      if byte == quote { state = .tag(isAfterEquals: false) }

    case .tag(let isAfterEquals):
      // In `a < b`, and in an end tag, there is nothing to rewrite.
      if tag.count == 1, !isTagTooLong, byte != UInt8(ascii: "!"), !Self.isLetter(byte) {
        output += finish()
        state = .text
        return read(byte, into: &output)
      }
      hold(byte, &output)
      if byte == UInt8(ascii: ">") {
        endTag(into: &output)
      } else if tag.elementsEqual("<!--".utf8) {
        output += finish()
        state = .opaque(until: Bytes("-->".utf8), matched: 0)
      } else if isAfterEquals, Self.isQuote(byte) {
        state = .quoted(by: byte)
      } else if !Self.isSpace(byte) {
        state = .tag(isAfterEquals: byte == UInt8(ascii: "="))
      }
    }
  }

  private mutating func hold(_ byte: UInt8, _ output: inout Bytes) {
    if tag.count == Self.tagBytesMax {
      output += finish()
      isTagTooLong = true
    }
    tag.append(byte)
  }

  private mutating func endTag(into output: inout Bytes) {
    var rest = finish()[...]
    state = .text
    if isTagTooLong {
      output += rest
      return
    }

    func copy(while isIncluded: (UInt8) -> Bool) -> ByteString {
      let part = rest.prefix(while: isIncluded)
      output += part
      rest = rest.dropFirst(part.count)
      return ByteString(decoding: part.map(Self.lowercased))
    }
    func isInName(_ byte: UInt8) -> Bool { !Self.isSpace(byte) && !"/>=".utf8.contains(byte) }

    let element = ByteString(copy(while: isInName).dropFirst())
    if Self.opaqueElements.contains(element) {
      state = .opaque(until: Bytes("</\(element)".utf8), matched: 0)
    }
    guard let attributes = Self.urlAttributes[element] else {
      output += rest
      return
    }

    while !rest.isEmpty {
      _ = copy { !isInName($0) }
      let name = copy(while: isInName)
      _ = copy(while: Self.isSpace)
      guard rest.first == UInt8(ascii: "=") else { continue }
      output.append(rest.removeFirst())
      _ = copy(while: Self.isSpace)

      let quote = rest.first.flatMap { Self.isQuote($0) ? rest.removeFirst() : nil }
      let value = rest.prefix { byte in
        quote.map { byte != $0 } ?? (!Self.isSpace(byte) && byte != UInt8(ascii: ">"))
      }
      rest = rest.dropFirst(value.count)
      if let quote { output.append(quote) }
      output += attributes.contains(name) ? rewrittenURL(value) : Bytes(value)
      if quote != nil, let closing = rest.popFirst() { output.append(closing) }
    }
  }

  /// Only the ASCII start of a URL can change. The rest may be in any encoding.
  private func rewrittenURL(_ url: ArraySlice<UInt8>) -> Bytes {
    let start = url.prefix { $0 < 0x80 }
    return Bytes(rewritten(ByteString(decoding: start)).utf8) + url.dropFirst(start.count)
  }

  private static func lowercased(_ byte: UInt8) -> UInt8 { isLetter(byte) ? byte | 0x20 : byte }
  private static func isLetter(_ byte: UInt8) -> Bool { (0x61...0x7a).contains(byte | 0x20) }
  private static func isSpace(_ byte: UInt8) -> Bool {
    byte == 0x20 || (0x09...0x0d).contains(byte)
  }
  private static func isQuote(_ byte: UInt8) -> Bool { byte == 0x22 || byte == 0x27 }
}

extension ByteString {
  /// The text, if it has no meaning for HTML in a quoted or unquoted attribute value; otherwise nil.
  var asAttributeValue: ByteString? {
    utf8.allSatisfy { $0 > 0x20 && !"\"'`<>=&".utf8.contains($0) } ? self : nil
  }
}
