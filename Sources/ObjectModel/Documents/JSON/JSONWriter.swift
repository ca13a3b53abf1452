public import KeelsonPrimitives

extension Value {
  /// The value as compact JSON with sorted keys.
  public var json: Bytes {
    var writer = JSONWriter()
    writer.write(self)
    WorkBudget.charge(steps: writer.output.count)
    return writer.output.bytes
  }

  public var jsonText: ByteString { ByteString(decoding: json) }

  /// The value as JSON with Go's escaping of `<`, `>`, `&`, U+2028 and U+2029.
  public var goJSON: Bytes {
    var output = TextBuffer()
    output.appendGoJSON(self)
    return output.bytes
  }

  /// The value as JSON with an indentation of four spaces, as kubectl prints it.
  public var indentedJSON: Bytes { indentedJSON(depth: 0) }

  /// Returns indented JSON for a value that is nested `depth` levels deep.
  public func indentedJSON(depth: Int) -> Bytes {
    var writer = JSONWriter()
    writer.writeSpace(depth)
    writer.writeIndented(self, depth: depth)
    return writer.output.bytes
  }
}

extension TextBuffer {
  /// Appends a value as `Value.goJSON` encodes it.
  package mutating func appendGoJSON(_ value: Value) {
    let start = count
    var writer = JSONWriter(appendingTo: self, escapesMarkup: true)
    writer.write(value)
    self = writer.output
    WorkBudget.charge(steps: count - start)
  }
}

/// Serializes values as JSON (RFC 8259).
struct JSONWriter: ~Copyable {
  fileprivate(set) var output: TextBuffer
  /// Whether strings are escaped as by Go's encoder.
  private let escapesMarkup: Bool

  init(appendingTo output: consuming TextBuffer = TextBuffer(), escapesMarkup: Bool = false) {
    self.output = output
    self.escapesMarkup = escapesMarkup
  }

  mutating func write(_ value: Value) {
    switch value {
    case .array(let elements):
      output.append(UInt8(ascii: "["))
      for (index, element) in elements.enumerated() {
        if index > 0 { output.append(UInt8(ascii: ",")) }
        write(element)
      }
      output.append(UInt8(ascii: "]"))
    case .object(let object):
      output.append(UInt8(ascii: "{"))
      for index in object.members.indices {
        if index > 0 { output.append(UInt8(ascii: ",")) }
        if !write(plain: object.members[index].key) { write(escaping: object.members[index].name) }
        output.append(UInt8(ascii: ":"))
        write(object.members[index].value)
      }
      output.append(UInt8(ascii: "}"))
    case .null: output.append("null")
    case .bool(let boolValue): output.append(boolValue ? "true" : "false")
    case .integer(let number): output.append(number: number)
    case .number(let number): output.append(Bytes(NumberText.text(number).utf8))
    case .string(let text): write(text)
    }
  }

  mutating func write(_ value: OrderedValue) {
    switch value {
    case .scalar(let scalar): write(scalar)
    case .array(let elements):
      output.append(UInt8(ascii: "["))
      for (index, element) in elements.enumerated() {
        if index > 0 { output.append(UInt8(ascii: ",")) }
        write(element)
      }
      output.append(UInt8(ascii: "]"))
    case .object(let members):
      output.append(UInt8(ascii: "{"))
      for (index, member) in members.enumerated() {
        if index > 0 { output.append(UInt8(ascii: ",")) }
        write(member.name)
        output.append(UInt8(ascii: ":"))
        write(member.value)
      }
      output.append(UInt8(ascii: "}"))
    }
  }

  mutating func writeIndented(_ value: Value, depth: Int) {
    switch value {
    case .array(let elements) where !elements.isEmpty:
      output.append(UInt8(ascii: "["))
      for (index, element) in elements.enumerated() {
        if index > 0 { output.append(UInt8(ascii: ",")) }
        breakLine(depth + 1)
        writeIndented(element, depth: depth + 1)
      }
      breakLine(depth)
      output.append(UInt8(ascii: "]"))
    case .object(let object) where !object.isEmpty:
      output.append(UInt8(ascii: "{"))
      for (index, member) in object.members.enumerated() {
        if index > 0 { output.append(UInt8(ascii: ",")) }
        breakLine(depth + 1)
        write(member.name)
        output.append(": ")
        writeIndented(member.value, depth: depth + 1)
      }
      breakLine(depth)
      output.append(UInt8(ascii: "}"))
    default: write(value)
    }
  }

  private mutating func breakLine(_ depth: Int) {
    output.append(UInt8(ascii: "\n"))
    writeSpace(depth)
  }

  mutating func writeSpace(_ depth: Int) {
    for _ in 0..<depth { output.append("    ") }
  }

  mutating func write(_ text: ByteString) {
    if !write(plain: StringKey(text)) { write(escaping: text) }
  }

  /// Writes a string from its key alone. Returns false if the key is incomplete, or the string needs escaping.
  @inline(__always)
  private mutating func write(plain key: StringKey) -> Bool {
    let (first, second) = (key.high.byteSwapped, key.low.byteSwapped)
    // The padding and the length that follow the string count as control characters.
    var count = PlainBytes.count(first, orMarkup: escapesMarkup)
    if count == 8 { count += PlainBytes.count(second, orMarkup: escapesMarkup) }
    guard count == UInt8(truncatingIfNeeded: key.low) else { return false }
    output.append(UInt8(ascii: "\""))
    output.append(first, keeping: min(count, 8))
    output.append(second, keeping: max(count - 8, 0))
    output.append(UInt8(ascii: "\""))
    return true
  }

  private mutating func write(escaping text: ByteString) {
    output.append(UInt8(ascii: "\""))
    text.withUTF8 { unsafe write($0) }
    output.append(UInt8(ascii: "\""))
  }

  /// Copies runs of bytes that need no escaping in one step.
  private mutating func write(_ text: UnsafeBufferPointer<UInt8>) {
    var start = 0
    var offset = 0
    while offset < text.count {
      if text.count - offset >= 8 {
        let word = unsafe UnsafeRawBufferPointer(text)
          .loadUnaligned(fromByteOffset: offset, as: UInt64.self)
        let plain = PlainBytes.count(UInt64(littleEndian: word), orMarkup: escapesMarkup)
        offset += plain
        if plain == 8 { continue }
      }
      guard unsafe isSpecial(text[offset]), let escape = unsafe escape(text[offset...]) else {
        offset += 1
        continue
      }
      unsafe output.append(text.span.extracting(start..<offset))
      escape.text.withUTF8 { unsafe output.append($0.span) }
      offset += escape.length
      start = offset
    }
    unsafe output.append(text.span.extracting(start..<text.count))
  }

  /// Returns whether a byte can start a character that needs escaping.
  private func isSpecial(_ byte: UInt8) -> Bool {
    switch byte {
    case 0..<0x20, UInt8(ascii: "\""), UInt8(ascii: "\\"): true
    case UInt8(ascii: "<"), UInt8(ascii: ">"), UInt8(ascii: "&"), 0xe2: escapesMarkup
    default: false
    }
  }

  /// Returns the escape sequence of the first character and that character's length in bytes, or nil if it needs no
  /// escaping.
  private func escape(
    _ text: Slice<UnsafeBufferPointer<UInt8>>
  ) -> (text: ByteString, length: Int)? {
    switch unsafe text[text.startIndex] {
    case UInt8(ascii: "\""): return ("\\\"", 1)
    case UInt8(ascii: "\\"): return ("\\\\", 1)
    case 0x0a: return ("\\n", 1)
    case 0x0d: return ("\\r", 1)
    case 0x09: return ("\\t", 1)
    case 0x08 where escapesMarkup: return ("\\b", 1)
    case 0x0c where escapesMarkup: return ("\\f", 1)
    case 0xe2:
      // U+2028 and U+2029.
      if unsafe text.starts(with: [0xe2, 0x80, 0xa8]) { return ("\\u2028", 3) }
      return unsafe text.starts(with: [0xe2, 0x80, 0xa9]) ? ("\\u2029", 3) : nil
    case let byte:
      let digits = ByteString(byte, radix: 16)
      return ("\\u00" + (digits.utf8.count == 1 ? "0" : "") + digits, 1)
    }
  }
}
