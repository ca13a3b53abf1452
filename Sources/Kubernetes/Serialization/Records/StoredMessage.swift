public import APIMachinery
public import Documents
public import Primitives

/// How the objects of a kind lie in the store that has a protobuf message: found out once, so that their records are known by
/// their first bytes.
public struct StoredForm: Hashable, Sendable {
  /// The place of the message's type in the schema.
  public let typeIndex: Int
  /// What stands in front of the message's length.
  private let head: Bytes

  /// Nil if the kind has no message, or not in the version that it is stored in.
  public init?(_ type: ResourceType) {
    guard let schema = type.storageSchema, schema.hasMessage, let typeIndex = schema.builtInIndex,
      let head = Self.heads[typeIndex]
    else { return nil }
    self.typeIndex = typeIndex
    self.head = head
  }

  /// Nil also if the served version has another message than the storage version.
  public init?(_ type: ResourceType, servedAs version: String) {
    self.init(type)
    let apiVersion = type.apiVersion(version)
    guard
      apiVersion == type.storageVersion
        || Schema.kubernetes.type(apiVersion: apiVersion, kind: type.kind)?.builtInIndex
          == typeIndex
    else { return nil }
  }

  /// In the order of the schema's types; nil for those that are only parts of objects.
  private static let heads: [Bytes?] = Schema.types.map { type in
    type.kind.map { kind in
      var head: Bytes = []
      ProtobufEnvelope.appendHead(kind, to: &head)
      return head
    }
  }

  /// Where an object's message lies; nil if the record is of another form.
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
    // Another end would say that the message is compressed, or none.
    for index in ProtobufEnvelope.end.indices
    where bytes[end + index] != ProtobufEnvelope.end[index] { return nil }
    return position..<end
  }
}

/// The message of a stored object, of which single fields are read.
public struct StoredMessage {
  let bytes: Bytes
  /// Where the message lies.
  public let content: Range<Int>

  /// Nil if the object is not stored as a protobuf message of the version that its kind is stored in.
  public init?(_ bytes: Bytes, _ form: StoredForm) {
    guard let content = form.content(of: bytes.span) else { return nil }
    self.bytes = bytes
    self.content = content
  }

  /// The last content of a field in a part of the message; nil if it does not occur.
  public func field(_ number: UInt32, in range: Range<Int>) throws(DecodingError) -> MessageField? {
    var found: MessageField?
    var reader = ByteReader(bytes, in: range)
    while !reader.isAtEnd {
      let (tag, wireType) = try reader.readTag()
      if tag == UInt64(number), wireType == 2 {
        found = .bytes(try reader.readLengthDelimited())
      } else if tag == UInt64(number), wireType == 0 {
        found = .number(try reader.readVarint())
      } else {
        try reader.skipField(wireType: wireType)
      }
    }
    return found
  }

  /// Whether there is something at the end of a path of numbers, through whichever elements of lists it goes.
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

  /// `metadata.labels`; nil if there are none.
  public func labels() throws(DecodingError) -> Value? {
    guard case .bytes(let metadata)? = try field(1, in: content) else { return nil }
    var labels = Value.Object()
    var reader = ByteReader(bytes, in: metadata)
    while !reader.isAtEnd {
      let (tag, wireType) = try reader.readTag()
      guard tag == 11, wireType == 2 else {
        try reader.skipField(wireType: wireType)
        continue
      }
      let entry = try reader.readLengthDelimited()
      var texts = ["", ""]
      for index in 0...1 {
        if case .bytes(let range)? = try field(UInt32(index + 1), in: entry) {
          texts[index] = String(decoding: bytes[range], as: UTF8.self)
        }
      }
      labels[texts[0]] = .string(texts[1])
    }
    return .object(labels)
  }
}

/// What a field of a message holds, as far as it is a text, a number or a message.
public enum MessageField: Hashable {
  case bytes(Range<Int>)
  case number(UInt64)
}

/// The way to a text, a number or a truth value in the stored messages of a kind.
public struct MessageLookup: Hashable, Sendable {
  private var numbers: [UInt32] = []
  private var isBoolean = false

  /// Nil if there is no such way.
  public init?(_ path: [String], of type: ResourceType) {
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

  /// The numbers on the way to a field, which may lie in the elements of lists; only for kinds that have it.
  public static func numbers(_ path: [String], of type: ResourceType) -> [UInt32] {
    var numbers: [UInt32] = []
    var schema = Schema.kubernetes.type(apiVersion: type.storageVersion, kind: type.kind)
    for name in path {
      guard let field = schema?.field(named: name), let wire = field.wire, !wire.isWrapped else {
        fatalError("the stored \(type.kind) has no \(path)")
      }
      numbers += wire.path
      schema = field.type.innermostStructure
    }
    return numbers
  }

  /// What a message has there, as text; empty if it has nothing.
  public func text(in message: StoredMessage) -> String {
    var range = message.content
    for number in numbers {
      switch try? message.field(number, in: range) {
      case .bytes(let inner)?: range = inner
      case .number(let number)?:
        return isBoolean ? String(number != 0) : String(Int64(bitPattern: number))
      case nil: return ""
      }
    }
    return String(decoding: message.bytes[range], as: UTF8.self)
  }
}
