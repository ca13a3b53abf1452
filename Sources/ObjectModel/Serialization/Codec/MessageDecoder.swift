internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// Decodes protobuf messages into values, driven by the schema.
///
/// Zero values are dropped where JSON would omit them. Unknown fields are reported in `issues`. Malformed input throws,
/// and memory use is proportional to the input size.
struct MessageDecoder {
  /// The fields that could not be decoded.
  private(set) var issues: [FieldIssue] = []
  private let bytes: Bytes
  private let depthMax: Int
  private var depth = 0
  private var path = FieldPath()

  /// The maximum number of issues. The last issue counts any further ones.
  static let issuesMax = 100

  private var issuesLeftOut = 0

  /// The JSON of the raw extensions that were decoded.
  private(set) var rawExtensions: [Range<Int>] = []

  init(_ bytes: Bytes, depthMax: Int = DocumentLimits().depth) {
    self.bytes = bytes
    self.depthMax = depthMax
  }

  /// Decodes the message in `range`.
  /// - Parameter rest: further occurrences of the message, which are merged into the first.
  mutating func object(
    _ type: SchemaType, in range: Range<Int>, and rest: [Range<Int>] = []
  ) throws(CodecError) -> Value.Object {
    guard let layout = type.layout else {
      throw CodecError(path, "the type \(type.shortName) has no protobuf message")
    }
    depth += 1
    defer { depth -= 1 }
    guard depth <= depthMax else {
      throw CodecError(path, "messages lie deeper than \(depthMax) levels")
    }
    let contents = type.contents
    var slots = [Slot](repeating: .empty, count: contents.fields.count)
    try read(layout, type, contents, range, into: &slots)
    for range in rest { try read(layout, type, contents, range, into: &slots) }
    var members: [Value.Object.Member] = []
    members.reserveCapacity(slots.count { if case .empty = $0 { false } else { true } } + 2)
    for fieldIndex in slots.indices {
      guard let value = try value(of: slots[fieldIndex], at: fieldIndex, contents) else { continue }
      members.append(contents.member(at: fieldIndex, value))
    }
    if depth > 1, let kind = type.kind {
      members.insert(.init("apiVersion", .string(kind.apiVersion)), at: 0)
      members.append(.init("kind", .string(kind.kind)))
    }
    return Value.Object(ordered: members)
  }

  /// Returns a field's value. A nested message is decoded only here, after all of its occurrences have been found.
  private mutating func value(
    of slot: Slot, at fieldIndex: Int, _ contents: SchemaFields
  ) throws(CodecError) -> Value? {
    guard case .message(let range, let rest) = slot,
      case .structure(let type) = contents.fields[fieldIndex].type
    else { return slot.value }
    path.push(.field(contents.fields[fieldIndex].name))
    defer { path.pop() }
    return .object(try object(type, in: range, and: rest))
  }

  private mutating func read(
    _ layout: ProtobufLayout, _ type: SchemaType, _ contents: SchemaFields, _ range: Range<Int>,
    into slots: inout [Slot]
  ) throws(CodecError) {
    var reader = ByteReader(bytes, in: range)
    while !reader.isAtEnd {
      let (number, wireType) = try wire { () throws(DecodingError) in try reader.readTag() }
      switch layout.target(number) {
      case nil:
        let start = reader.position
        try wire { () throws(DecodingError) in try reader.skipField(wireType: wireType) }
        // Go writes every field that is not a pointer, so another release may write an unknown field that is not set.
        if isZero(wireType, start..<reader.position) { continue }
        report(
          "the type \(type.shortName) has no field \(number), whose \(reader.position - start) "
            + "bytes are left out")
      case .embedded(let inner):
        try read(inner, type, contents, try content(&reader, wireType), into: &slots)
      case .field(let fieldIndex):
        let type = contents.fields[fieldIndex].type
        path.push(.field(contents.fields[fieldIndex].name))
        if contents.isWrapped(fieldIndex) {
          var inner = ByteReader(bytes, in: try content(&reader, wireType))
          try readWrapped(&inner, type, into: &slots[fieldIndex])
        } else {
          let showsZero = contents.showsZero(fieldIndex)
          try read(&reader, wireType, type, showsZero: showsZero, into: &slots[fieldIndex])
        }
        path.pop()
      }
    }
  }

  /// Returns whether an encoded field is zero, empty, or a message of such fields.
  private func isZero(_ wireType: UInt8, _ range: Range<Int>, levels: Int = 8) -> Bool {
    guard wireType == 2 else { return bytes[range].allSatisfy { $0 == 0 } }
    var field = ByteReader(bytes, in: range)
    guard levels > 0, let content = try? field.readLengthDelimited() else { return false }
    var reader = ByteReader(bytes, in: content)
    while !reader.isAtEnd {
      guard let (_, inner) = try? reader.readTag() else { return false }
      let start = reader.position
      guard (try? reader.skipField(wireType: inner)) != nil,
        isZero(inner, start..<reader.position, levels: levels - 1)
      else { return false }
    }
    return true
  }

  /// Decodes a list that is field 1 of a wrapper message.
  private mutating func readWrapped(
    _ reader: inout ByteReader, _ type: FieldType, into slot: inout Slot
  ) throws(CodecError) {
    while !reader.isAtEnd {
      let (number, wireType) = try wire { () throws(DecodingError) in try reader.readTag() }
      if number == 1 {
        try read(&reader, wireType, type, showsZero: false, into: &slot)
      } else {
        try skip(&reader, number, wireType)
      }
    }
  }

  private mutating func skip(
    _ reader: inout ByteReader, _ number: UInt64, _ wireType: UInt8
  ) throws(CodecError) {
    try wire { () throws(DecodingError) in try reader.skipField(wireType: wireType) }
    report("has an unknown field \(number) inside, which is left out")
  }

  private mutating func read(
    _ reader: inout ByteReader, _ wireType: UInt8, _ type: FieldType, showsZero: Bool,
    into slot: inout Slot
  ) throws(CodecError) {
    switch type {
    case .list(let element):
      // A packed repeated field.
      if wireType == 2, element.isVarint {
        var packed = ByteReader(bytes, in: try content(&reader, wireType))
        while !packed.isAtEnd {
          if let value = try value(&packed, 0, element) { slot.append(value) }
        }
        return
      }
      path.push(.element(slot.count))
      slot.append(try value(&reader, wireType, element) ?? .null)
      path.pop()
    case .map(let element):
      if let member = try entry(try content(&reader, wireType), element) { slot.append(member) }
    case .structure: slot.append(message: try content(&reader, wireType))
    default:
      if let value = try value(&reader, wireType, type),
        showsZero || !value.isZero || !type.canBeAbsent
      {
        slot = .single(value)
      } else {
        slot = .empty
      }
    }
  }

  private mutating func entry(
    _ range: Range<Int>, _ type: FieldType
  ) throws(CodecError) -> Value.Object.Member? {
    var reader = ByteReader(bytes, in: range)
    var key = ""
    var slot = Slot.empty
    while !reader.isAtEnd {
      let (number, wireType) = try wire { () throws(DecodingError) in try reader.readTag() }
      switch number {
      case 1: key = text(try content(&reader, wireType))
      case 2:
        path.push(.key(key))
        if case .list = type {
          var inner = ByteReader(bytes, in: try content(&reader, wireType))
          slot = .list([])
          try readWrapped(&inner, type, into: &slot)
        } else if let value = try value(&reader, wireType, type) {
          slot = .single(value)
        }
        path.pop()
      default: try skip(&reader, number, wireType)
      }
    }
    return (slot.value ?? type.zero).map { .init(key, $0) }
  }

  /// Decodes one value. Returns nil for an unset value, and for one that JSON cannot represent, which is also reported.
  private mutating func value(
    _ reader: inout ByteReader, _ wireType: UInt8, _ type: FieldType
  ) throws(CodecError) -> Value? {
    switch type {
    case .boolean: return .bool(try varint(&reader, wireType) != 0)
    case .int32:
      return .integer(Int64(Int32(truncatingIfNeeded: try varint(&reader, wireType))))
    case .int64: return .integer(Int64(bitPattern: try varint(&reader, wireType)))
    case .double:
      guard wireType == 1 else { throw unexpected(wireType) }
      let bits: UInt64 = try wire { () throws(DecodingError) in try reader.readLittleEndian() }
      guard let value = Value.canonical(Double(bitPattern: bits)) else {
        report("is no number that JSON can write")
        return nil
      }
      return value
    default: return try message(try content(&reader, wireType), type)
    }
  }

  /// Decodes a length-delimited value.
  private mutating func message(_ range: Range<Int>, _ type: FieldType) throws(CodecError) -> Value?
  {
    switch type {
    case .string: return .string(text(range))
    case .bytes: return .string(ByteString(Base64.encoded(Bytes(bytes[range]))))
    case .structure(let structure): return .object(try object(structure, in: range))
    case .intOrString:
      let parts = try scalars(range)
      switch parts.numbers.0 ?? 0 {
      case 0: return .integer(Int64(Int32(truncatingIfNeeded: parts.numbers.1 ?? 0)))
      case 1: return .string(parts.ranges.2.map { text($0) } ?? "")
      case let other:
        report("is neither a number nor text, but of the unknown form \(other)")
        return nil
      }
    case .quantity:
      let amount = try scalars(range).ranges.0.map { text($0) } ?? ""
      return .string(amount.isEmpty ? "0" : amount)
    case .time, .microTime: return try time(range, isMicro: type == .microTime)
    case .any: return try any(range)
    case .either(let first, let second): return try either(range, first, second)
    case .boolean, .int32, .int64, .double, .list, .map:
      fatalError("the type \(type) has no length")
    }
  }

  private mutating func time(_ range: Range<Int>, isMicro: Bool) throws(CodecError) -> Value? {
    // An empty message is Go's zero time, which means unset.
    if range.isEmpty { return nil }
    let parts = try scalars(range)
    let seconds = Int64(bitPattern: parts.numbers.0 ?? 0)
    let nanoseconds = Int32(truncatingIfNeeded: parts.numbers.1 ?? 0)
    guard Timestamp.textRange.contains(seconds), (0..<1_000_000_000).contains(nanoseconds)
    else {
      report("is no time that RFC 3339 can write: \(seconds) s and \(nanoseconds) ns since 1970")
      return nil
    }
    if seconds == Timestamp.range.lowerBound, nanoseconds == 0 { return nil }
    let stamp = Timestamp(seconds: seconds, nanoseconds: nanoseconds)
    return .string(isMicro ? stamp.microText : stamp.text)
  }

  /// Decodes a raw field such as `RawExtension`, which holds JSON or a nested protobuf object.
  private mutating func any(_ range: Range<Int>) throws(CodecError) -> Value? {
    guard let raw = try scalars(range).ranges.0, !raw.isEmpty else { return nil }
    let content = Bytes(bytes[raw])
    if content.starts(with: StorageEnvelope.prefix) {
      let inner = try ObjectCodec.decodeProtobuf(content, depthMax: depthMax - depth - 1)
      for issue in inner.issues { report("\(issue)") }
      return inner.value
    }
    do throws(SyntaxError) {
      let value = try Value(json: content)
      rawExtensions.append(raw)
      return value
    } catch {
      report("holds \(content.count) bytes that are no JSON and are left out: \(error.message)")
      return nil
    }
  }

  private mutating func either(
    _ range: Range<Int>, _ first: FieldType, _ second: FieldType
  ) throws(CodecError) -> Value? {
    var reader = ByteReader(bytes, in: range)
    let schemaNumber: UInt64 = second == .boolean ? 2 : 1
    var schema: Value?
    var other = Slot.empty
    while !reader.isAtEnd {
      let (number, wireType) = try wire { () throws(DecodingError) in try reader.readTag() }
      if number == schemaNumber {
        schema = try message(try content(&reader, wireType), first)
      } else if number == 3 - schemaNumber {
        if second == .boolean {
          other = .single(.bool(try varint(&reader, wireType) != 0))
        } else {
          try read(&reader, wireType, second, showsZero: false, into: &other)
        }
      } else {
        try skip(&reader, number, wireType)
      }
    }
    return schema ?? other.value ?? second.zero
  }

  /// Fields 1 to 3 of a small message, as varints or byte ranges.
  private struct Scalars {
    var numbers: (UInt64?, UInt64?, UInt64?)
    var ranges: (Range<Int>?, Range<Int>?, Range<Int>?)
  }

  /// Decodes a small message of scalars, such as `Time` or `IntOrString`.
  private mutating func scalars(_ range: Range<Int>) throws(CodecError) -> Scalars {
    var reader = ByteReader(bytes, in: range)
    var scalars = Scalars()
    while !reader.isAtEnd {
      let (number, wireType) = try wire { () throws(DecodingError) in try reader.readTag() }
      switch (wireType, number) {
      case (0, 1): scalars.numbers.0 = try varint(&reader, wireType)
      case (0, 2): scalars.numbers.1 = try varint(&reader, wireType)
      case (0, 3): scalars.numbers.2 = try varint(&reader, wireType)
      case (2, 1): scalars.ranges.0 = try content(&reader, wireType)
      case (2, 2): scalars.ranges.1 = try content(&reader, wireType)
      case (2, 3): scalars.ranges.2 = try content(&reader, wireType)
      default: try skip(&reader, number, wireType)
      }
    }
    return scalars
  }

  private mutating func text(_ range: Range<Int>) -> ByteString {
    if let text = try? UTF8Span(validating: bytes.span.extracting(range)) {
      return ByteString(copying: text)
    }
    report("holds bytes that are not UTF-8, which are shown as U+FFFD")
    return ByteString(repairing: Bytes(bytes[range]))
  }

  private func content(
    _ reader: inout ByteReader, _ wireType: UInt8
  ) throws(CodecError) -> Range<Int> {
    guard wireType == 2 else { throw unexpected(wireType) }
    return try wire { () throws(DecodingError) in try reader.readLengthDelimited() }
  }

  private func varint(_ reader: inout ByteReader, _ wireType: UInt8) throws(CodecError) -> UInt64 {
    guard wireType == 0 else { throw unexpected(wireType) }
    return try wire { () throws(DecodingError) in try reader.readVarint() }
  }

  private func unexpected(_ wireType: UInt8) -> CodecError {
    CodecError(path, "the protobuf field has the wrong wire type \(wireType)")
  }

  private func wire<Result>(
    _ body: () throws(DecodingError) -> Result
  ) throws(CodecError) -> Result {
    do throws(DecodingError) {
      return try body()
    } catch {
      throw CodecError(
        path, error == .truncated ? "the protobuf ends too early" : "the protobuf is malformed")
    }
  }

  private mutating func report(_ message: ByteString) {
    if issues.count < Self.issuesMax {
      issues.append(FieldIssue(path: path.text, message: message))
    } else {
      issuesLeftOut += 1
      issues[Self.issuesMax - 1] = FieldIssue(
        path: "", message: "\(issuesLeftOut + 1) further parts could not be read either")
    }
  }
}
