public import KeelsonAPIMachinery
public import KeelsonDocuments
internal import KeelsonKinds
public import KeelsonPrimitives

extension Value {
  /// Decodes a protobuf object of a built-in kind on the fast path. Returns nil for invalid or unusual input, which the
  /// caller must pass to the general decoder.
  public init?(protobuf bytes: Bytes, fastPath kind: GroupVersionKind) {
    guard bytes.starts(with: StorageEnvelope.prefix), let envelope = try? StorageEnvelope(bytes),
      envelope.kind == kind, envelope.encoding.isEmpty, envelope.contentType != "application/json",
      let type = Schema.kubernetes.type(kind)
    else { return nil }
    var reader = FastProtobufReader(bytes)
    guard var object = reader.object(type, in: envelope.content) else { return nil }
    object["apiVersion"] = .string(kind.apiVersion)
    object["kind"] = .string(kind.kind)
    self = .object(object)
  }
}

/// A single-pass decoder for the common case: protobuf messages whose fields are contiguous and all known.
///
/// `MessageDecoder` handles all other input, and reports errors.
struct FastProtobufReader {
  /// Thrown for input that needs the general decoder. The input is not necessarily invalid.
  struct NeedsSlowPath: Error {}

  private let bytes: Bytes
  var isForColumns = false
  private var depth = 0
  private let types = KubernetesSchema.shared.types
  private let forms = FlatFieldTypes.kubernetes
  private let numbers = MessageNumbers.kubernetes

  /// The maximum nesting depth on the fast path.
  static let depthMax = 64

  /// For each type, a bit for each field in `TableColumns.unreadFields`.
  private static let unreadByColumns: [UInt64] = KubernetesSchema.shared.types.map { type in
    let names = TableColumns.unreadFields[type.name] ?? []
    return type.fields.indices.filter { names.contains(type.fields[$0].name) }
      .reduce(0) { $0 | 1 << $1 }
  }

  init(_ bytes: Bytes) { self.bytes = bytes }

  /// Decodes the message in `range`. Returns nil if it needs `MessageDecoder`.
  mutating func object(_ type: SchemaType, in range: Range<Int>) -> Value.Object? {
    guard let offset = type.builtInIndex else { return nil }
    return try? readMessage(offset, in: range)
  }

  // MARK: Messages

  /// The members decoded so far, in the order of the type's fields.
  private struct Parts {
    var members: [Value.Object.Member] = []
    /// Bitmasks of the fields that occurred, and of the fields that have a value.
    var named: UInt64 = 0
    /// The fields that are not decoded.
    var skipped: UInt64 = 0
    private var present: UInt64 = 0

    mutating func add(_ member: Value.Object.Member, _ bit: UInt64) {
      if present < bit {
        members.append(member)
      } else {
        members.insert(member, at: (present & (bit &- 1)).nonzeroBitCount)
      }
      present |= bit
    }
  }

  private mutating func readMessage(
    _ type: Int, in range: Range<Int>
  ) throws(NeedsSlowPath) -> Value.Object {
    if let part = InjectedValue.find(range, in: bytes.span, type) { return part }
    let fields = types[type]
    // A nested object needs `apiVersion` and `kind` added, which only the slow path does.
    guard fields.hasMessage, fields.fields.count <= 64, depth == 0 || fields.kind == nil,
      depth < Self.depthMax
    else { throw NeedsSlowPath() }
    depth += 1
    var parts = Parts()
    if isForColumns { parts.skipped = Self.unreadByColumns[type] }
    parts.members.reserveCapacity(min(fields.fields.count, 8))
    try readFields(fields, Int(forms.starts[type]), type, in: range, into: &parts)
    depth -= 1
    return Value.Object(inOrder: parts.members)
  }

  /// Decodes the fields of a message into `parts`. `start` is the index of the type's first field in `forms`, and
  /// `message` is the index of the message in `numbers`.
  private mutating func readFields(
    _ fields: SchemaFields, _ start: Int, _ message: Int, in range: Range<Int>,
    into parts: inout Parts
  ) throws(NeedsSlowPath) {
    var offset = range.lowerBound
    while offset < range.upperBound {
      let tag = try readVarint(&offset, until: range.upperBound)
      switch numbers.target(tag >> 3, in: message) {
      case .none: throw NeedsSlowPath()
      case .message(let inner):
        guard tag & 7 == 2 else { throw NeedsSlowPath() }
        let content = try readContent(&offset, until: range.upperBound)
        try readFields(fields, start, inner, in: content, into: &parts)
      case .field(let field):
        let bit: UInt64 = 1 &<< UInt64(field)
        if parts.skipped & bit != 0, tag & 7 == 2 {
          _ = try readContent(&offset, until: range.upperBound)
          continue
        }
        guard parts.named & bit == 0, !fields.isWrapped(field) else { throw NeedsSlowPath() }
        parts.named |= bit
        let form = forms.all[start + field]
        guard let value = try readField(form, tag, &offset, until: range.upperBound),
          !fields.leavesZeroOut(field) || !value.isZero
        else { continue }
        parts.add(fields.member(at: field, value), bit)
      }
    }
  }

  // MARK: Fields

  /// Decodes a field, including directly following occurrences if it is repeated. Returns nil for an unset value.
  private mutating func readField(
    _ form: FlatFieldType, _ tag: UInt64, _ offset: inout Int, until end: Int
  ) throws(NeedsSlowPath) -> Value? {
    switch form.kind {
    case .list:
      let element = forms.all[Int(form.inner)]
      var elements: [Value] = []
      repeat {
        guard let value = try readValue(element, tag & 7, &offset, until: end) else {
          throw NeedsSlowPath()
        }
        elements.append(value)
      } while try hasNext(tag, &offset, until: end)
      return .array(elements)
    case .map:
      let element = forms.all[Int(form.inner)]
      var members: [Value.Object.Member] = []
      repeat {
        guard tag & 7 == 2 else { throw NeedsSlowPath() }
        members.append(try readEntry(element, in: try readContent(&offset, until: end)))
      } while try hasNext(tag, &offset, until: end)
      guard let object = Value.Object(unordered: members) else { throw NeedsSlowPath() }
      return .object(object)
    default: return try readValue(form, tag & 7, &offset, until: end)
    }
  }

  /// Consumes the next tag if it equals `tag`.
  private func hasNext(
    _ tag: UInt64, _ offset: inout Int, until end: Int
  ) throws(NeedsSlowPath) -> Bool {
    if offset == end { return false }
    var next = offset
    guard try readVarint(&next, until: end) == tag else { return false }
    offset = next
    return true
  }

  /// Decodes a map entry, which must be a key followed by a value.
  private mutating func readEntry(
    _ element: FlatFieldType, in range: Range<Int>
  ) throws(NeedsSlowPath) -> Value.Object.Member {
    var offset = range.lowerBound
    guard try readVarint(&offset, until: range.upperBound) == 1 << 3 | 2 else {
      throw NeedsSlowPath()
    }
    let key = try text(in: try readContent(&offset, until: range.upperBound))
    if isForColumns, element.kind == .bytes { return .init(key, "") }
    let tag = try readVarint(&offset, until: range.upperBound)
    guard tag >> 3 == 2,
      let value = try readValue(element, tag & 7, &offset, until: range.upperBound),
      offset == range.upperBound
    else { throw NeedsSlowPath() }
    return .init(key, value)
  }

  // MARK: Values

  private mutating func readValue(
    _ form: FlatFieldType, _ wireType: UInt64, _ offset: inout Int, until end: Int
  ) throws(NeedsSlowPath) -> Value? {
    switch form.kind {
    case .boolean: return .bool(try readNumber(wireType, &offset, until: end) != 0)
    case .int32:
      let number = try readNumber(wireType, &offset, until: end)
      return .integer(Int64(Int32(truncatingIfNeeded: number)))
    case .int64:
      return .integer(Int64(bitPattern: try readNumber(wireType, &offset, until: end)))
    case .double, .list, .map, .either: throw NeedsSlowPath()
    default:
      guard wireType == 2 else { throw NeedsSlowPath() }
      return try readContent(form, in: try readContent(&offset, until: end))
    }
  }

  /// Decodes a length-delimited value.
  private mutating func readContent(
    _ form: FlatFieldType, in range: Range<Int>
  ) throws(NeedsSlowPath) -> Value? {
    switch form.kind {
    case .string: return .string(try text(in: range))
    case .structure: return .object(try readMessage(Int(form.inner), in: range))
    case .bytes:
      return .string(
        unsafe ByteString(unsafeUninitializedCapacity: Base64.encodedCount(range.count)) {
          guard let start = $0.baseAddress else { return 0 }
          return unsafe Base64.encode(bytes.span.extracting(range), to: start)
        })
    case .quantity:
      let amount = try text(in: try readSmall(range, content: 1).content)
      if amount.isEmpty { return "0" }
      guard Quantity(amount) != nil else { throw NeedsSlowPath() }
      return .string(amount)
    case .intOrString:
      let parts = try readSmall(range, content: 3)
      switch parts.first {
      case 0: return .integer(Int64(Int32(truncatingIfNeeded: parts.second)))
      case 1: return .string(try text(in: parts.content))
      default: throw NeedsSlowPath()
      }
    case .time, .microTime:
      // An empty message is Go's zero time, which means unset.
      if range.isEmpty { return nil }
      let parts = try readSmall(range)
      let seconds = Int64(bitPattern: parts.first)
      guard Timestamp.range.contains(seconds), parts.second < 1_000_000_000,
        seconds > Timestamp.range.lowerBound
      else { throw NeedsSlowPath() }
      let stamp = Timestamp(seconds: seconds, nanoseconds: Int32(parts.second))
      return .string(form.kind == .microTime ? stamp.microText : stamp.text)
    case .any:
      let content = Bytes(bytes[try readSmall(range, content: 1).content])
      if content.isEmpty { return nil }
      guard let value = Value(plainJSON: content), !value.isNull else { throw NeedsSlowPath() }
      return value
    case .boolean, .int32, .int64, .double, .list, .map, .either:
      fatalError("a \(form.kind) has no length")
    }
  }

  /// Decodes a small message with varints in fields 1 and 2, and an optional length-delimited field.
  /// - Parameter content: the number of the length-delimited field, or 0 if there is none.
  private func readSmall(
    _ range: Range<Int>, content field: UInt64 = 0
  ) throws(NeedsSlowPath) -> (first: UInt64, second: UInt64, content: Range<Int>) {
    var parts: (first: UInt64, second: UInt64, content: Range<Int>) = (0, 0, 0..<0)
    var offset = range.lowerBound
    while offset < range.upperBound {
      switch try readVarint(&offset, until: range.upperBound) {
      case 1 << 3: parts.first = try readVarint(&offset, until: range.upperBound)
      case 2 << 3: parts.second = try readVarint(&offset, until: range.upperBound)
      case let tag where field > 0 && tag == field << 3 | 2:
        parts.content = try readContent(&offset, until: range.upperBound)
      default: throw NeedsSlowPath()
      }
    }
    return parts
  }

  // MARK: Bytes

  private func text(in range: Range<Int>) throws(NeedsSlowPath) -> ByteString {
    guard let text = try? UTF8Span(validating: bytes.span.extracting(range)) else {
      throw NeedsSlowPath()
    }
    return ByteString(copying: text)
  }

  private func readNumber(
    _ wireType: UInt64, _ offset: inout Int, until end: Int
  ) throws(NeedsSlowPath) -> UInt64 {
    guard wireType == 0 else { throw NeedsSlowPath() }
    return try readVarint(&offset, until: end)
  }

  /// Reads a length, skips the payload, and returns its range.
  @inline(__always)
  private func readContent(
    _ offset: inout Int, until end: Int
  ) throws(NeedsSlowPath) -> Range<Int> {
    let count = try readVarint(&offset, until: end)
    guard count <= UInt64(end - offset) else { throw NeedsSlowPath() }
    let start = offset
    offset += Int(count)
    return start..<offset
  }

  @inline(__always)
  private func readVarint(_ offset: inout Int, until end: Int) throws(NeedsSlowPath) -> UInt64 {
    guard offset < end else { throw NeedsSlowPath() }
    let byte = bytes[offset]
    offset += 1
    return byte < 0x80 ? UInt64(byte) : try readLongVarint(UInt64(byte & 0x7f), &offset, until: end)
  }

  /// Reads the rest of a multi-byte varint, whose low seven bits are `start`.
  private func readLongVarint(
    _ start: UInt64, _ offset: inout Int, until end: Int
  ) throws(NeedsSlowPath) -> UInt64 {
    var number = start
    var shift: UInt64 = 7
    while offset < end, shift < 64 {
      let byte = bytes[offset]
      offset += 1
      // The tenth byte may contribute only one bit.
      guard shift < 63 || byte < 2 else { break }
      number |= UInt64(byte & 0x7f) &<< shift
      if byte < 0x80 { return number }
      shift += 7
    }
    throw NeedsSlowPath()
  }
}

/// `ProtobufLayout` as a lookup table from field numbers to fields.
struct MessageNumbers: Sendable {
  enum Target: Sendable {
    case none
    /// The index of a field of the type.
    case field(Int)
    /// The index of an embedded message, whose fields belong to the same type.
    case message(Int)
  }

  /// The field-number lookup tables of the built-in types, computed on first use. Cost: about 1 ms.
  static let kubernetes = MessageNumbers(ProtobufLayout.kubernetes)

  /// The field-number lookup tables of all messages, concatenated. The schema's types come first, in order, and then
  /// the embedded messages.
  private var targets: [Target] = []
  /// The offset in `targets` of each message's field-number lookup table, followed by the end offset.
  private var starts: [Int32] = [0]

  private init(_ layouts: [ProtobufLayout]) {
    var layouts = layouts
    var next = 0
    while next < layouts.count {
      let count = layouts[next].entries.last.map { Int($0.number) + 1 } ?? 0
      var message = [Target](repeating: .none, count: count)
      for entry in layouts[next].entries {
        switch entry.target {
        case .field(let offset): message[Int(entry.number)] = .field(offset)
        case .embedded(let inner):
          message[Int(entry.number)] = .message(layouts.count)
          layouts.append(inner)
        }
      }
      targets += message
      starts.append(Int32(targets.count))
      next += 1
    }
  }

  @inline(__always)
  func target(_ number: UInt64, in message: Int) -> Target {
    let (start, end) = (Int(starts[message]), Int(starts[message + 1]))
    return number < UInt64(end - start) ? targets[start + Int(number)] : .none
  }
}
