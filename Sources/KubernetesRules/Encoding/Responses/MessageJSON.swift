internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonSerialization

/// The output and state of transcoding protobuf messages to JSON, without building intermediate values.
///
/// Fields are written in the order of the Go structs. Malformed input throws, and the output size is proportional to
/// the input size.
struct MessageJSON: ~Copyable {
  var text: TextBuffer
  /// The `resourceVersion` to write into the object's metadata.
  private(set) var revision = Revision.zero
  var slots = FieldSlots()
  var depth = 0
  private var parts: MessageCache

  /// Creates a transcoder with room for `capacity` bytes of output.
  /// - Parameter isList: whether many objects from one input buffer follow, which enables the message cache.
  init(capacity: Int, isList: Bool = false) {
    text = TextBuffer(capacity: capacity)
    parts = MessageCache(isUsed: isList)
  }

  /// Appends an object. If it throws, nothing is appended.
  /// - Parameter type: the index of the object's type in the schema.
  /// - Parameter includesTypeMeta: whether to write `kind` and `apiVersion`, which list items omit.
  mutating func append(
    _ type: Int, _ bytes: Span<UInt8>, in range: Range<Int>, revision: Revision,
    includesTypeMeta: Bool
  ) throws(TranscodingError) {
    try append(type, bytes, in: range, revision, depth: 0, includesTypeMeta: includesTypeMeta)
  }

  /// Appends the metadata of an object. If it throws, nothing is appended.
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
      // Remove the trailing comma.
      text.truncate(to: text.count - 1)
    } catch {
      rollBack(to: start)
      throw error
    }
  }

  mutating func rollBack(to count: Int) {
    text.truncate(to: count)
    // Clear the message cache, whose entries may point into the removed output.
    parts = MessageCache(isUsed: parts.isUsed)
  }

  // MARK: Message cache

  /// Appends the cached JSON of a nested message. Returns false on a cache miss.
  @inline(__always)
  mutating func appendCached(_ type: Int, _ bytes: Span<UInt8>, in range: Range<Int>) -> Bool {
    if !parts.isUsed { return appendInjected(type, bytes, in: range) }
    guard isCacheable(type), let known = parts.text(of: range, as: type, bytes) else {
      return false
    }
    text.append(again: known)
    text.append(UInt8(ascii: ","))
    return true
  }

  /// Appends the precomputed JSON of a message if it is a constant that admission adds to every Pod (`InjectedValue`).
  private mutating func appendInjected(
    _ type: Int, _ bytes: Span<UInt8>, in range: Range<Int>
  ) -> Bool {
    guard InjectedValue.exist(of: type),
      let known = InjectedValueJSON.all.first(where: {
        $0.part.type == type && $0.part.isAt(range, in: bytes)
      })
    else { return false }
    text.append(known.json)
    return true
  }

  /// Caches a nested message whose JSON has just been written from offset `start`.
  @inline(__always)
  mutating func note(_ type: Int, in range: Range<Int>, since start: Int) {
    // Exclude the trailing comma, which a closing bracket may overwrite.
    if isCacheable(type) { parts.note(range, as: type, writtenAs: start..<text.count - 1) }
  }

  /// Whether a message can be cached. An object's own metadata cannot, because its JSON contains the revision.
  @inline(__always)
  private func isCacheable(_ type: Int) -> Bool {
    parts.isUsed && (depth > 1 || type != ResponseLayout.metadataType)
  }

  /// Returns whether the bytes are a `fieldsV1` value that can be copied unchanged.
  mutating func isCanonicalFieldSet(_ bytes: Span<UInt8>, in range: Range<Int>) -> Bool {
    if parts.isUsed, parts.text(of: range, as: -1, bytes) != nil { return true }
    guard FieldSetCache.shared.include(bytes, in: range) else { return false }
    if parts.isUsed { parts.note(range, as: -1, writtenAs: 0..<0) }
    return true
  }
}

/// The precomputed JSON of an `InjectedValue`, a value that the server adds to every Pod.
private struct InjectedValueJSON {
  let part: InjectedValue
  /// The value's JSON, with a trailing comma.
  let json: Bytes

  static let all = InjectedValue.all.map { part in
    // `isList` disables the lookup of `InjectedValueJSON`, which would re-enter this initializer.
    var json = MessageJSON(capacity: 1_024, isList: true)
    do throws(TranscodingError) {
      try json.append(
        part.type, part.message.span, in: part.message.indices, revision: .zero,
        includesTypeMeta: false)
    } catch { fatalError("a part of pods has no text: \(error)") }
    return InjectedValueJSON(part: part, json: json.text.bytes + [UInt8(ascii: ",")])
  }
}
