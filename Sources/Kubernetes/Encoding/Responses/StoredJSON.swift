internal import Documents
internal import Primitives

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

  /// Appends a custom resource with `apiVersion` and `resourceVersion` set. It relies on the stored members being
  /// sorted, as kube-apiserver writes them. Returns false, and appends nothing, if the object needs the slow path.
  /// - Parameter scanned: a scanner that has skipped the object.
  static func appendObject(
    _ bytes: Bytes, scanned: JSONScanner, apiVersion: ByteString, revision: Revision,
    to output: inout TextBuffer
  ) -> Bool {
    var scanned = scanned
    guard scanned.isAtEnd(), scanned.isCompact, isText(bytes, scanned) else { return false }

    var edits: [(range: Range<Int>, text: Bytes)] = []
    var scanner = JSONScanner(bytes, in: bytes.indices)
    _ = scanner.skipMembers { scanner, name in
      let start = scanner.offset
      if "metadata".equals(bytes.span, in: name) {
        guard let edit = edit(&scanner, bytes, revision) else { return false }
        edits.append(edit)
      } else if scanner.skipValue(), "apiVersion".equals(bytes.span, in: name) {
        edits.append((start..<scanner.offset, Value.string(apiVersion).goJSON))
      }
      return edits.count < 2
    }
    guard edits.count == 2 else { return false }

    var start = bytes.startIndex
    for edit in edits {
      append(
        start..<edit.range.lowerBound, of: bytes, hasMarkup: scanned.hasMarkup, to: &output)
      output.append(edit.text)
      start = edit.range.upperBound
    }
    append(start..<bytes.endIndex, of: bytes, hasMarkup: scanned.hasMarkup, to: &output)
    return true
  }

  /// Scans the metadata, and returns the edit that sets `resourceVersion`. Returns nil if the metadata is not an
  /// object.
  private static func edit(
    _ scanner: inout JSONScanner, _ bytes: Bytes, _ revision: Revision
  ) -> (range: Range<Int>, text: Bytes)? {
    let name = Bytes("resourceVersion".utf8)
    let member = Bytes("\"resourceVersion\":\"\(revision)\"".utf8)
    var edit: (range: Range<Int>, text: Bytes)?
    var isEmpty = true
    let isObject = scanner.skipMembers { scanner, other in
      isEmpty = false
      let isSame = bytes[other] == name[...]
      // Insert before the opening quote of the first key that sorts after `resourceVersion`.
      if edit == nil, !isSame, !bytes[other].lexicographicallyPrecedes(name) {
        edit = (other.lowerBound - 1..<other.lowerBound - 1, member + [UInt8(ascii: ",")])
      }
      guard scanner.skipValue() else { return false }
      if isSame { edit = (other.lowerBound - 1..<scanner.offset, member) }
      return true
    }
    guard isObject else { return nil }
    let last = scanner.offset - 1
    return edit ?? (last..<last, (isEmpty ? [] : [UInt8(ascii: ",")]) + member)
  }
}
