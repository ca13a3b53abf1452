public import KeelsonAPIMachinery
package import KeelsonDocuments
public import KeelsonPrimitives

/// The precomputed envelope header of a kind that is stored as protobuf. It recognizes the kind's records by their
/// first bytes.
public struct StoredForm: Hashable, Sendable {
  /// The index of the message's type in the schema.
  public let typeIndex: Int
  /// The bytes of the envelope that precede the message's length.
  private let head: Bytes

  /// Creates the header of a kind's storage version; nil if that version has no protobuf message.
  public init?(_ type: ResourceType) {
    guard let schema = type.storageSchema, schema.hasMessage, let typeIndex = schema.builtInIndex,
      let head = Self.heads[typeIndex]
    else { return nil }
    self.typeIndex = typeIndex
    self.head = head
  }

  /// Creates the header for serving `version`; nil unless that version uses the stored protobuf message.
  public init?(_ type: ResourceType, servedAs version: ByteString) {
    self.init(type)
    let apiVersion = type.apiVersion(version)
    guard
      apiVersion == type.storageVersion
        || Schema.kubernetes.type(apiVersion: apiVersion, kind: type.kind)?.builtInIndex
          == typeIndex
    else { return nil }
  }

  /// The envelope header of each schema type; nil for a type that is not a kind.
  private static let heads: [Bytes?] = Schema.types.map { type in
    type.kind.map { kind in
      var head: Bytes = []
      ProtobufEnvelope.appendHead(kind, to: &head)
      return head
    }
  }

  /// Returns a message in the envelope.
  package func wrapped(_ message: Bytes) -> Bytes {
    var bytes = Bytes()
    bytes.reserveCapacity(head.count + message.count + 16)
    bytes += head
    bytes.appendVarint(UInt64(message.count))
    bytes += message
    ProtobufEnvelope.appendEnd(to: &bytes)
    return bytes
  }

  /// Returns a stored value whose top-level maps of binary data have only their keys, which is all that tables read.
  package func withoutBinaryData(_ value: Span<UInt8>) -> Bytes? {
    guard let content = content(of: value) else { return nil }
    let forms = FlatFieldTypes.kubernetes
    var (message, copied) = (Bytes(), content.lowerBound)
    let isRead = value.forEachField(in: content) { tag, whole, entry in
      guard case .field(let field) = MessageNumbers.kubernetes.target(tag >> 3, in: typeIndex),
        case let form = forms.all[Int(forms.starts[typeIndex]) + field], form.kind == .map,
        forms.all[Int(form.inner)].kind == .bytes, let key = try? value.payload(1, in: entry)
      else { return true }
      message += value.copy(copied..<whole.lowerBound)
      let keyField = value.copy(entry.lowerBound..<key.upperBound)
      ProtobufEnvelope.appendField(UInt8(tag >> 3), keyField, to: &message)
      copied = whole.upperBound
      return true
    }
    guard isRead, !message.isEmpty else { return nil }
    return wrapped(message + value.copy(copied..<content.upperBound))
  }

  /// Returns the range of the object's message, or nil if the record has a different envelope.
  public func content(of bytes: Span<UInt8>) -> Range<Int>? {
    guard bytes.count > head.count + 4 else { return nil }
    let words = head.count / 8
    for word in 0..<words
    where bytes.word(at: 8 * word) != head.span.word(at: 8 * word) { return nil }
    for index in 8 * words..<head.count where bytes[index] != head[index] { return nil }
    var position = head.count
    let end = bytes.count - ProtobufEnvelope.end.count
    guard let length = try? bytes.varint(&position, until: end),
      length == UInt64(end - position)
    else { return nil }
    // A different ending would mean that the content is compressed, or is not protobuf.
    for index in ProtobufEnvelope.end.indices
    where bytes[end + index] != ProtobufEnvelope.end[index] { return nil }
    return position..<end
  }
}

/// The protobuf message of a stored object, for reading individual fields without decoding it.
public struct StoredMessage {
  let bytes: Bytes
  /// The range of the message in `bytes`.
  public let content: Range<Int>

  /// Locates the message in a stored value; nil unless it is protobuf in the kind's storage version.
  public init?(_ bytes: Bytes, _ form: StoredForm) {
    guard let content = form.content(of: bytes.span) else { return nil }
    self.bytes = bytes
    self.content = content
  }

  /// Returns the payload of a field's last occurrence in a range of the message; nil if it is absent or a varint.
  public func field(_ number: UInt32, in range: Range<Int>) throws(TranscodingError) -> Range<Int>?
  {
    try bytes.span.payload(number, in: range)
  }

  /// Returns whether a field exists at a path of field numbers. All elements of the lists on the path are searched.
  public func has(_ path: ArraySlice<UInt32>, in range: Range<Int>? = nil) -> Bool {
    let range = range ?? content
    var position = range.lowerBound
    while position < range.upperBound,
      let field = try? bytes.span.field(&position, until: range.upperBound)
    {
      guard field.tag >> 3 == path.first.map(UInt64.init) else { continue }
      if path.count == 1 || has(path.dropFirst(), in: field.content) { return true }
    }
    return false
  }
}

extension Span<UInt8> {
  /// Returns `metadata.labels` of the message in `content`, or nil if it has no metadata.
  /// - Parameter keys: the labels to decode; nil for all.
  package func labels(
    _ keys: [ByteString]?, in content: Range<Int>
  ) throws(TranscodingError) -> Value? {
    guard let metadata = try payload(1, in: content) else { return nil }
    var labels = Value.Object()
    var position = metadata.lowerBound
    while position < metadata.upperBound {
      let (tag, entry) = try field(&position, until: metadata.upperBound)
      guard tag == 11 << 3 | 2 else { continue }
      let key = try payload(1, in: entry) ?? 0..<0
      if keys?.contains(where: { $0.equals(self, in: key) }) == false { continue }
      labels[text(in: key)] = .string(text(in: try payload(2, in: entry) ?? 0..<0))
    }
    return .object(labels)
  }

  fileprivate func text(in range: Range<Int>) -> ByteString {
    unsafe extracting(range).withUnsafeBufferPointer { unsafe ByteString(decoding: $0) }
  }
}

/// A precomputed path to a string, integer or boolean field in the stored messages of a kind.
public struct MessageLookup: Hashable, Sendable {
  private var numbers: [UInt32] = []
  private var isBoolean = false

  /// Resolves a path; nil unless the kind is stored as protobuf and the path leads to a supported scalar field.
  public init?(_ path: [ByteString], of type: ResourceType) {
    guard type.isStoredAsProtobuf,
      var schema = Schema.kubernetes.type(apiVersion: type.storageVersion, kind: type.kind)
    else { return nil }
    for (depth, name) in path.enumerated() {
      guard let field = schema.field(named: name), let wire = field.wire, !wire.isWrapped else {
        return nil
      }
      numbers += wire.path
      switch field.type {
      case .structure(let next) where depth < path.count - 1: schema = next
      case .string, .int32, .int64, .boolean:
        guard depth == path.count - 1 else { return nil }
        isBoolean = field.type == .boolean
      default: return nil
      }
    }
  }

  /// Returns the field numbers of a path, which may pass through lists. Traps if the kind has no such path.
  public static func numbers(_ path: [ByteString], of type: ResourceType) -> [UInt32] {
    numbers(path, in: Schema.kubernetes.type(apiVersion: type.storageVersion, kind: type.kind))
  }

  static func numbers(_ path: [ByteString], in type: SchemaType?) -> [UInt32] {
    var numbers: [UInt32] = []
    var schema = type
    for name in path {
      guard let field = schema?.field(named: name), let wire = field.wire, !wire.isWrapped else {
        fatalError("the stored \(type?.name ?? "kind") has no \(path)")
      }
      numbers += wire.path
      schema = field.type.innermostStructure
    }
    return numbers
  }

  /// Returns the field's value as a string, or an empty string if it is absent.
  public func text(in message: StoredMessage) -> ByteString {
    text(in: message.content, of: message.bytes.span)
  }

  /// Returns the same for the message at `content`.
  package func text(in content: Range<Int>, of bytes: Span<UInt8>) -> ByteString {
    var range = content
    for number in numbers {
      var last: (tag: UInt64, content: Range<Int>)?
      let isRead = bytes.forEachField(in: range) { tag, _, content in
        if tag | 2 == UInt64(number) << 3 | 2 { last = (tag, content) }
        return true
      }
      guard isRead, let last else { return "" }
      range = last.content
      if last.tag & 7 == 2 { continue }
      var position = range.lowerBound
      let number = (try? bytes.varint(&position, until: range.upperBound)) ?? 0
      return isBoolean ? ByteString(number != 0) : ByteString(Int64(bitPattern: number))
    }
    return bytes.text(in: range)
  }
}
