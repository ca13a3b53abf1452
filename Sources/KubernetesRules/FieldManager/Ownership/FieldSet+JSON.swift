internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonSerialization

extension FieldSet {
  /// The number of members.
  var count: Int { branches.reduce(0) { $0 + ($1.isMember ? 1 : 0) + $1.inside.count } }

  /// Returns how many members are also in a `fieldsV1`; nil if that is not compact JSON. It only
  /// scans the parts that lie outside this set.
  func count(inJSON bytes: Bytes, _ range: Range<Int>) -> Int? {
    if isEmpty { return 0 }
    var position = 0
    return count(in: bytes.span.extracting(range), &position)?.count
  }

  /// Reads the object at `position`. `isMember` is whether that marks its own field as a member.
  private func count(in json: Span<UInt8>, _ position: inout Int) -> (count: Int, isMember: Bool)? {
    guard json.skip("{", &position) else { return nil }
    if json.skip("}", &position) { return (0, true) }
    var (count, isMember) = (0, false)
    repeat {
      let start = position
      guard json.skip("\"", &position), let hasEscapes = json.skipString(&position),
        let name = json.string(in: start..<position, hasEscapes), json.skip(":", &position)
      else { return nil }
      if name == "." { isMember = true }
      if let branch = PathElement(name).flatMap({ self[$0] }) {
        guard let inside = branch.inside.count(in: json, &position) else { return nil }
        count += inside.count + (branch.isMember && inside.isMember ? 1 : 0)
      } else if !json.skipObject(&position) {
        return nil
      }
    } while json.skip(",", &position)
    return json.skip("}", &position) ? (count, isMember) : nil
  }
}

extension Span<UInt8> {
  fileprivate func skip(_ mark: Unicode.Scalar, _ position: inout Int) -> Bool {
    guard position < count, self[position] == UInt8(ascii: mark) else { return false }
    position += 1
    return true
  }

  /// Skips the rest of a string, and returns whether it has escapes; nil if it does not end.
  fileprivate func skipString(_ position: inout Int) -> Bool? {
    var hasEscapes = false
    while position < count {
      if skip("\"", &position) { return hasEscapes }
      if skip("\\", &position) { hasEscapes = true }
      position += 1
    }
    return nil
  }

  fileprivate func skipObject(_ position: inout Int) -> Bool {
    guard skip("{", &position) else { return false }
    var depth = 1
    while depth > 0, position < count {
      position += 1
      switch self[position - 1] {
      case UInt8(ascii: "{"): depth += 1
      case UInt8(ascii: "}"): depth -= 1
      case UInt8(ascii: "\""): _ = skipString(&position)
      default: break
      }
    }
    return depth == 0
  }

  /// Decodes the string whose quotes `range` includes.
  fileprivate func string(in range: Range<Int>, _ hasEscapes: Bool) -> ByteString? {
    unsafe extracting(range).withUnsafeBufferPointer { text in
      unsafe hasEscapes
        ? Value(plainJSON: Bytes(text))?.string
        : ByteString(decoding: UnsafeBufferPointer(rebasing: text[1..<text.count - 1]))
    }
  }
}
