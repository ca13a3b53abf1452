internal import KeelsonDocuments
internal import KeelsonPrimitives

/// Copies stored JSON into responses, without parsing it into values where possible.
enum StoredJSON {
  /// Appends the content of an untyped field, such as a `RawExtension`. Returns false, and appends nothing, if it is
  /// not JSON.
  static func appendValue(_ bytes: Bytes, to output: inout TextBuffer) -> Bool {
    var scanner = JSONScanner(bytes, in: bytes.indices)
    guard scanner.skipValue(), scanner.isAtEnd(), isText(bytes, scanner) else { return false }
    if scanner.isCompact {
      append(bytes.indices, of: bytes, hasMarkup: scanner.hasMarkup, to: &output)
      return true
    }
    guard let value = try? Value(json: bytes) else { return false }
    output.append(value.goJSON)
    return true
  }

  /// Returns whether the scanned bytes are valid UTF-8.
  private static func isText(_ bytes: Bytes, _ scanner: JSONScanner) -> Bool {
    !scanner.hasUnicode || ByteString(validating: bytes) != nil
  }

  private static func append(
    _ range: Range<Int>, of bytes: Bytes, hasMarkup: Bool, to output: inout TextBuffer
  ) {
    guard hasMarkup else { return output.append(bytes.span.extracting(range)) }
    var cursor = range.lowerBound
    while cursor < range.upperBound {
      if JSONText.isLineSeparator(bytes.span, at: cursor) {
        output.appendLineEnd(bytes.span, at: cursor)
        cursor += 3
        continue
      }
      if JSONText.isMarkup(bytes[cursor]) {
        output.appendEscape(bytes[cursor])
      } else {
        output.append(bytes[cursor])
      }
      cursor += 1
    }
  }

  /// The places where a response differs from a stored custom resource.
  struct Edits {
    /// The value of `apiVersion`.
    fileprivate let apiVersion: Range<Int>
    /// The member `resourceVersion`, or an empty range where it belongs.
    fileprivate let version: Range<Int>
    fileprivate let hasMarkup: Bool
  }

  /// Returns nil if the object needs the slow path.
  /// - Parameter scanned: a scanner that has skipped the object.
  static func edits(of bytes: Bytes, scanned: JSONScanner) -> Edits? {
    var scanned = scanned
    guard scanned.isAtEnd(), scanned.isCompact, isText(bytes, scanned) else { return nil }

    var apiVersion: Range<Int>?
    var version: Range<Int>?
    var scanner = JSONScanner(bytes, in: bytes.indices)
    _ = scanner.skipMembers { scanner, name in
      let start = scanner.offset
      if "metadata".equals(bytes.span, in: name) {
        version = findVersion(&scanner, bytes)
        return version != nil && apiVersion == nil
      }
      guard scanner.skipValue() else { return false }
      if "apiVersion".equals(bytes.span, in: name) { apiVersion = start..<scanner.offset }
      return version == nil || apiVersion == nil
    }
    guard let apiVersion, let version else { return nil }
    return Edits(apiVersion: apiVersion, version: version, hasMarkup: scanned.hasMarkup)
  }

  /// Scans the metadata, whose members kube-apiserver writes sorted. Returns nil if it is not an
  /// object, or if a name has an escape sequence and so could be any name.
  private static func findVersion(_ scanner: inout JSONScanner, _ bytes: Bytes) -> Range<Int>? {
    let name = "resourceVersion".utf8
    var found: Range<Int>?
    let isObject = scanner.skipMembers { scanner, other in
      if bytes[other].contains(UInt8(ascii: "\\")) { return false }
      let quote = other.lowerBound - 1
      // Insert before the first member that sorts after `resourceVersion`.
      if found == nil, !bytes[other].lexicographicallyPrecedes(name) { found = quote..<quote }
      guard scanner.skipValue() else { return false }
      if bytes[other].elementsEqual(name) { found = quote..<scanner.offset }
      return true
    }
    return isObject ? found ?? scanner.offset - 1..<scanner.offset - 1 : nil
  }

  /// Appends a custom resource with `apiVersion` and `resourceVersion` set.
  static func appendObject(
    _ bytes: Bytes, _ edits: Edits, apiVersion: ByteString, revision: Revision,
    to output: inout TextBuffer
  ) {
    var member = Bytes("\"resourceVersion\":\"\(revision)\"".utf8)
    let position = edits.version.lowerBound
    if edits.version.isEmpty, bytes[position] != UInt8(ascii: "}") {
      member.append(UInt8(ascii: ","))
    } else if edits.version.isEmpty, bytes[position - 1] != UInt8(ascii: "{") {
      member.insert(UInt8(ascii: ","), at: 0)
    }
    var parts = [(edits.apiVersion, Value.string(apiVersion).goJSON), (edits.version, member)]
    if position < edits.apiVersion.lowerBound { parts.reverse() }

    var start = bytes.startIndex
    for (range, text) in parts {
      append(start..<range.lowerBound, of: bytes, hasMarkup: edits.hasMarkup, to: &output)
      output.append(text)
      start = range.upperBound
    }
    append(start..<bytes.endIndex, of: bytes, hasMarkup: edits.hasMarkup, to: &output)
  }
}
