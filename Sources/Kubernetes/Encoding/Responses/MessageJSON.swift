internal import Documents
internal import Kinds
internal import Primitives
internal import Serialization

/// Protobuf messages as JSON, made in one pass over the schema without values in between: the text, and what is remembered
/// while it is written.
///
/// Fields are first found in a message and then written in the order of Go's structs. Hostile bytes end in a fault; what is
/// written is in proportion to what is read.
struct MessageJSON: ~Copyable {
  /// What has been written.
  var text: TextBuffer
  /// The revision that stands in the object's metadata.
  private(set) var revision = Revision.zero
  var slots = FieldSlots()
  /// How many messages lie around what is being written.
  var depth = 0
  private var parts: MessageCache

  /// - Parameter capacity: how long the text is going to be, about.
  /// - Parameter isList: whether many objects follow, which lie in the same bytes.
  init(capacity: Int, isList: Bool = false) {
    text = TextBuffer(capacity: capacity)
    parts = MessageCache(isUsed: isList)
  }

  /// Appends an object.
  /// - Parameter type: the place of its type.
  /// - Parameter includesTypeMeta: whether it says its kind: the items of lists do not.
  /// - Throws: if it cannot be done; then nothing is appended.
  mutating func append(
    _ type: Int, _ bytes: Span<UInt8>, in range: Range<Int>, revision: Revision,
    includesTypeMeta: Bool
  ) throws(TranscodingError) {
    try append(type, bytes, in: range, revision, depth: 0, includesTypeMeta: includesTypeMeta)
  }

  /// Appends the metadata of an object.
  /// - Throws: if it cannot be done; then nothing is appended.
  mutating func appendMetadata(
    _ bytes: Span<UInt8>, in range: Range<Int>, revision: Revision
  ) throws(TranscodingError) {
    try append(
      ResponseLayout.metadataType, bytes, in: range, revision, depth: 1, includesTypeMeta: false)
  }

  private mutating func append(
    _ type: Int, _ bytes: Span<UInt8>, in range: Range<Int>, _ revision: Revision, depth: Int,
    includesTypeMeta: Bool
  ) throws(TranscodingError) {
    invariant(range.upperBound <= bytes.count, "a message ends behind the bytes that hold it")
    self.revision = revision
    self.depth = depth
    slots.close(0)
    let start = text.count
    do throws(TranscodingError) {
      try ResponseLayout.kubernetes.append(
        type, bytes, in: range, includesTypeMeta: includesTypeMeta, to: &self)
      // Here nothing follows.
      text.truncate(to: text.count - 1)
    } catch {
      rollBack(to: start)
      throw error
    }
  }

  /// Takes back what was written since the text had this length.
  mutating func rollBack(to count: Int) {
    text.truncate(to: count)
    // Some of the parts may have been in it.
    parts = MessageCache(isUsed: parts.isUsed)
  }

  // MARK: Parts that come again

  /// Appends the text of a message inside another if there was the same one before.
  @inline(__always)
  mutating func appendCached(_ type: Int, _ bytes: Span<UInt8>, in range: Range<Int>) -> Bool {
    if !parts.isUsed { return appendFixed(type, bytes, in: range) }
    guard isCacheable(type), let known = parts.text(of: range, as: type, bytes) else {
      return false
    }
    text.append(again: known)
    text.append(UInt8(ascii: ","))
    return true
  }

  /// Appends the text of a part that a server puts into all pods.
  private mutating func appendFixed(
    _ type: Int, _ bytes: Span<UInt8>, in range: Range<Int>
  ) -> Bool {
    guard InjectedValue.exist(of: type),
      let known = FixedPartJSON.all.first(where: {
        $0.part.type == type && $0.part.isAt(range, in: bytes)
      })
    else { return false }
    text.append(known.json)
    return true
  }

  /// Remembers a message inside another, whose text begins at `start` and has just been written.
  @inline(__always)
  mutating func note(_ type: Int, in range: Range<Int>, since start: Int) {
    // Without the comma behind it, in whose place the end of a list may come.
    if isCacheable(type) { parts.note(range, as: type, writtenAs: start..<text.count - 1) }
  }

  /// Whether messages inside another are remembered: an object's own metadata have another revision each time.
  @inline(__always)
  private func isCacheable(_ type: Int) -> Bool {
    parts.isUsed && (depth > 1 || type != ResponseLayout.metadataType)
  }

  /// Whether bytes are a set of fields that can be passed on as it is.
  mutating func isCanonicalFieldSet(_ bytes: Span<UInt8>, in range: Range<Int>) -> Bool {
    if parts.isUsed, parts.text(of: range, as: -1, bytes) != nil { return true }
    guard FieldSetCache.shared.include(bytes, in: range) else { return false }
    if parts.isUsed { parts.note(range, as: -1, writtenAs: 0..<0) }
    return true
  }
}

/// A part that a server puts into all pods, as JSON.
private struct FixedPartJSON {
  let part: InjectedValue
  /// With a comma behind it.
  let json: Bytes

  static let all = InjectedValue.all.map { part in
    // Only a writer that expects many objects does not look for such parts.
    var json = MessageJSON(capacity: 1_024, isList: true)
    do throws(TranscodingError) {
      try json.append(
        part.type, part.message.span, in: part.message.indices, revision: .zero,
        includesTypeMeta: false)
    } catch { fatalError("a part of pods has no text: \(error)") }
    return FixedPartJSON(part: part, json: json.text.bytes + [UInt8(ascii: ",")])
  }
}
