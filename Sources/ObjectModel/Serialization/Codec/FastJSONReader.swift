public import KeelsonAPIMachinery
public import KeelsonDocuments
public import KeelsonPrimitives

extension Value {
  /// Parses a JSON object of a built-in kind in a single pass, and drops null fields. All fields must be known, unique
  /// and correctly typed. Returns nil for any other input, which the caller must pass to the general parser.
  public init?(json bytes: Bytes, fastPath type: SchemaType) {
    guard let offset = type.builtInIndex else { return nil }
    var reader = FastJSONReader(bytes)
    guard let object = try? reader.readOnly(offset) else { return nil }
    self = .object(object)
  }

  /// Parses an untyped JSON value on the fast path. Returns nil for invalid or unusual input.
  package init?(plainJSON bytes: Bytes) {
    var reader = FastJSONReader(bytes)
    guard let value = try? reader.readOnlyValue() else { return nil }
    self = value
  }
}

/// A single-pass JSON parser that is driven by the schema.
private struct FastJSONReader {
  /// Thrown for input that needs the general parser. The input is not necessarily invalid.
  struct NeedsSlowPath: Error {}

  private let bytes: Bytes
  private var offset = 0
  private var depth = 0
  private let types = KubernetesSchema.shared.types
  private let forms = FlatFieldTypes.kubernetes

  /// The maximum nesting depth on the fast path.
  private static let depthMax = 64

  init(_ bytes: Bytes) { self.bytes = bytes }

  /// Parses input that must be exactly one object of a type.
  mutating func readOnly(_ type: Int) throws(NeedsSlowPath) -> Value.Object {
    skipSpace()
    let object = try readStructure(type)
    skipSpace()
    guard offset == bytes.count else { throw NeedsSlowPath() }
    return object
  }

  /// Parses input that must be exactly one value of any type.
  mutating func readOnlyValue() throws(NeedsSlowPath) -> Value {
    skipSpace()
    let value = try readValue(FlatFieldType(kind: .any, inner: 0))
    skipSpace()
    guard offset == bytes.count else { throw NeedsSlowPath() }
    return value
  }

  // MARK: Punctuation

  /// The next byte, or 0 at the end of the input.
  @inline(__always)
  private var next: UInt8 { offset < bytes.count ? bytes[offset] : 0 }

  @inline(__always)
  private mutating func skipSpace() {
    while next <= 0x20, next == 0x20 || next == 0x0a || next == 0x0d || next == 0x09 { offset += 1 }
  }

  /// Consumes a punctuation character and the whitespace after it.
  @inline(__always)
  private mutating func take(_ mark: UInt8) throws(NeedsSlowPath) {
    guard next == mark else { throw NeedsSlowPath() }
    offset += 1
    skipSpace()
  }

  /// Consumes the opening bracket of an object or array. Returns false if it is empty.
  private mutating func begin(_ opening: UInt8, _ closing: UInt8) throws(NeedsSlowPath) -> Bool {
    depth += 1
    guard depth <= Self.depthMax else { throw NeedsSlowPath() }
    try take(opening)
    if next != closing { return true }
    end()
    return false
  }

  /// Consumes the comma or the closing bracket after an element. Returns false for the bracket.
  @inline(__always)
  private mutating func hasNext(until closing: UInt8) throws(NeedsSlowPath) -> Bool {
    skipSpace()
    if next == closing {
      end()
      return false
    }
    try take(UInt8(ascii: ","))
    return true
  }

  private mutating func end() {
    offset += 1
    depth -= 1
  }

  private mutating func take(word: ByteString) throws(NeedsSlowPath) {
    for letter in word.utf8 {
      guard next == letter else { throw NeedsSlowPath() }
      offset += 1
    }
  }

  // MARK: Maps

  private mutating func readStructure(_ type: Int) throws(NeedsSlowPath) -> Value.Object {
    let fields = types[type]
    let start = Int(forms.starts[type])
    guard fields.fields.count <= 64 else { throw NeedsSlowPath() }
    guard try begin(UInt8(ascii: "{"), UInt8(ascii: "}")) else { return Value.Object() }
    var members: [Value.Object.Member] = []
    members.reserveCapacity(min(fields.fields.count, 8))
    // Bitmasks of the fields that occurred, and of the fields that have a value.
    var named: UInt64 = 0
    var present: UInt64 = 0
    repeat {
      let name = try readPlainName()
      guard let field = fields.fieldIndex(of: name, in: bytes.span) else { throw NeedsSlowPath() }
      let bit: UInt64 = 1 &<< UInt64(field)
      guard named & bit == 0 else { throw NeedsSlowPath() }
      named |= bit
      if next == UInt8(ascii: "n") {
        try take(word: "null")
        continue
      }
      let member = fields.member(at: field, try readValue(forms.all[start + field]))
      // Fields are sorted by name, like members, so the bitmask gives the insertion index.
      if present < bit {
        members.append(member)
      } else {
        members.insert(member, at: (present & (bit &- 1)).nonzeroBitCount)
      }
      present |= bit
    } while try hasNext(until: UInt8(ascii: "}"))
    return Value.Object(inOrder: members)
  }

  /// Consumes a field name without escapes and its colon, and returns the range of the name.
  private mutating func readPlainName() throws(NeedsSlowPath) -> Range<Int> {
    guard next == UInt8(ascii: "\"") else { throw NeedsSlowPath() }
    let start = offset + 1
    let end = PlainBytes.end(in: bytes.span, from: start)
    offset = end
    guard next == UInt8(ascii: "\"") else { throw NeedsSlowPath() }
    offset += 1
    try skipColon()
    return start..<end
  }

  private mutating func skipColon() throws(NeedsSlowPath) {
    skipSpace()
    try take(UInt8(ascii: ":"))
  }

  /// Parses a map whose values have the type `form`.
  private mutating func readMap(_ form: FlatFieldType) throws(NeedsSlowPath) -> Value {
    guard try begin(UInt8(ascii: "{"), UInt8(ascii: "}")) else { return .emptyObject }
    var members: [Value.Object.Member] = []
    members.reserveCapacity(4)
    repeat {
      let name = try readText()
      try skipColon()
      members.append(Value.Object.Member(name, try readValue(form)))
    } while try hasNext(until: UInt8(ascii: "}"))
    guard let object = Value.Object(unordered: members) else { throw NeedsSlowPath() }
    return .object(object)
  }

  // MARK: Values

  private mutating func readValue(_ form: FlatFieldType) throws(NeedsSlowPath) -> Value {
    switch form.kind {
    case .string: return .string(try readText())
    case .boolean: return try readBoolean()
    case .int32: return .integer(try readInt32())
    case .int64, .double: return .integer(try readNumber())
    case .intOrString where next == UInt8(ascii: "\""): return .string(try readText())
    case .intOrString: return .integer(try readInt32())
    case .structure: return .object(try readStructure(Int(form.inner)))
    case .list: return try readList(forms.all[Int(form.inner)])
    case .map: return try readMap(forms.all[Int(form.inner)])
    case .quantity where next != UInt8(ascii: "\""): return .integer(try readNumber())
    case .quantity:
      let text = try readText()
      guard Quantity(text) != nil else { throw NeedsSlowPath() }
      return .string(text)
    case .bytes:
      let text = try readText()
      guard Base64.firstInvalidOffset(in: text) == nil else { throw NeedsSlowPath() }
      return .string(text)
    case .time, .microTime:
      let text = try readText()
      guard Timestamp.isPlain(text, hasMicroseconds: form.kind == .microTime) else {
        throw NeedsSlowPath()
      }
      return .string(text)
    case .any: return try readAny(form)
    case .either: throw NeedsSlowPath()
    }
  }

  private mutating func readAny(_ form: FlatFieldType) throws(NeedsSlowPath) -> Value {
    switch next {
    case UInt8(ascii: "{"): return try readMap(form)
    case UInt8(ascii: "["): return try readList(form)
    case UInt8(ascii: "\""): return .string(try readText())
    case UInt8(ascii: "t"), UInt8(ascii: "f"): return try readBoolean()
    case UInt8(ascii: "n"):
      try take(word: "null")
      return .null
    default: return .integer(try readNumber())
    }
  }

  private mutating func readList(_ form: FlatFieldType) throws(NeedsSlowPath) -> Value {
    guard try begin(UInt8(ascii: "["), UInt8(ascii: "]")) else { return .array([]) }
    var elements: [Value] = []
    repeat { elements.append(try readValue(form)) } while try hasNext(until: UInt8(ascii: "]"))
    return .array(elements)
  }

  private mutating func readBoolean() throws(NeedsSlowPath) -> Value {
    let boolValue = next == UInt8(ascii: "t")
    try take(word: boolValue ? "true" : "false")
    return .bool(boolValue)
  }

  private mutating func readInt32() throws(NeedsSlowPath) -> Int64 {
    let number = try readNumber()
    guard Int32(exactly: number) != nil else { throw NeedsSlowPath() }
    return number
  }

  /// Parses an integer of at most 18 digits, which cannot overflow.
  private mutating func readNumber() throws(NeedsSlowPath) -> Int64 {
    let isNegative = next == UInt8(ascii: "-")
    if isNegative { offset += 1 }
    let start = offset
    var number: Int64 = 0
    while next &- 0x30 < 10 {
      number = number &* 10 &+ Int64(next &- 0x30)
      offset += 1
    }
    let count = offset - start
    guard (1...18).contains(count), count == 1 || bytes[start] != UInt8(ascii: "0"),
      next != UInt8(ascii: "."), next | 0x20 != UInt8(ascii: "e")
    else { throw NeedsSlowPath() }
    return isNegative ? -number : number
  }

  // MARK: Strings

  private mutating func readText() throws(NeedsSlowPath) -> ByteString {
    guard next == UInt8(ascii: "\"") else { throw NeedsSlowPath() }
    let start = offset + 1
    offset = PlainBytes.end(in: bytes.span, from: start)
    if next == UInt8(ascii: "\\") { return try readEscapedText(from: start) }
    guard next == UInt8(ascii: "\""), let text = Self.text(bytes.span.extracting(start..<offset))
    else {
      throw NeedsSlowPath()
    }
    offset += 1
    return text
  }

  /// Returns nil for invalid UTF-8.
  private static func text(_ bytes: Span<UInt8>) -> ByteString? {
    guard let text = try? UTF8Span(validating: bytes) else { return nil }
    return ByteString(copying: text)
  }

  /// Parses the rest of a string from its first backslash. `start` is the offset of the string's content.
  private mutating func readEscapedText(from start: Int) throws(NeedsSlowPath) -> ByteString {
    var text = TextBuffer(capacity: 64)
    text.append(bytes.span.extracting(start..<offset))
    while next == UInt8(ascii: "\\") {
      offset += 1
      let mark = next
      offset += 1
      switch mark {
      case UInt8(ascii: "n"): text.append(0x0a)
      case UInt8(ascii: "\""), UInt8(ascii: "\\"), UInt8(ascii: "/"): text.append(mark)
      case UInt8(ascii: "t"): text.append(0x09)
      case UInt8(ascii: "r"): text.append(0x0d)
      case UInt8(ascii: "u"): text.append(Bytes(ByteString(try readCharacter()).utf8))
      default: throw NeedsSlowPath()
      }
      let rest = offset
      offset = PlainBytes.end(in: bytes.span, from: offset)
      text.append(bytes.span.extracting(rest..<offset))
    }
    var string: ByteString?
    text.withSpan { string = Self.text($0) }
    guard next == UInt8(ascii: "\""), let string else { throw NeedsSlowPath() }
    offset += 1
    return string
  }

  /// Parses the four hexadecimal digits of an escape. Surrogates take the slow path.
  private mutating func readCharacter() throws(NeedsSlowPath) -> Unicode.Scalar {
    var number: UInt32 = 0
    for _ in 0..<4 {
      let digit =
        switch next {
        case 0x30...0x39: next - 0x30
        case 0x41...0x46, 0x61...0x66: (next | 0x20) - 0x57
        default: throw NeedsSlowPath()
        }
      number = number << 4 | UInt32(digit)
      offset += 1
    }
    guard let character = Unicode.Scalar(number) else { throw NeedsSlowPath() }
    return character
  }
}
