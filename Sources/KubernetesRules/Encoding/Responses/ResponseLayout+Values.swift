internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonSerialization

/// Transcodes individual protobuf values to JSON.
extension ResponseLayout {
  /// Appends a value and a trailing comma. Returns false, and appends nothing, for an unset value such as the zero
  /// time.
  func appendValue(
    _ element: Element, _ bytes: Span<UInt8>, in content: Range<Int>, _ wireType: UInt8,
    to json: inout MessageJSON
  ) throws(TranscodingError) -> Bool {
    switch element {
    case .string:
      guard wireType == 2 else { throw .damaged }
      json.text.appendText(bytes, in: content, before: UInt8(ascii: ","))
    case .structure(let type):
      guard wireType == 2 else { throw .damaged }
      try appendPart(Int(type), bytes, in: content, to: &json)
    case .boolean, .int32, .int64:
      let number = try Self.number(element, bytes, in: content, wireType)
      Self.append(number, element, to: &json.text)
    case .double:
      guard wireType == 1 else { throw .damaged }
      var bits: UInt64 = 0
      for offset in content.reversed() { bits = bits << 8 | UInt64(bytes[offset]) }
      guard let value = Value.canonical(Double(bitPattern: bits)) else { return false }
      json.text.append(value.json)
      json.text.append(UInt8(ascii: ","))
    default:
      guard wireType == 2 else { throw .damaged }
      guard try appendContent(element, bytes, in: content, to: &json) else { return false }
      json.text.append(UInt8(ascii: ","))
    }
    return true
  }

  /// Decodes an integer, or a boolean as 0 or 1.
  static func number(
    _ element: Element, _ bytes: Span<UInt8>, in content: Range<Int>, _ wireType: UInt8
  ) throws(TranscodingError) -> Int64 {
    // A map entry without a value has the range `0..<0`, and means zero.
    if content.upperBound == 0 { return 0 }
    let number = try Self.number(bytes, in: content, wireType)
    return switch element {
    case .boolean: number == 0 ? 0 : 1
    case .int32: Int64(Int32(truncatingIfNeeded: number))
    default: Int64(bitPattern: number)
    }
  }

  /// Appends the result of `number` and a trailing comma.
  static func append(_ number: Int64, _ element: Element, to text: inout TextBuffer) {
    if element == .boolean {
      text.append(number == 0 ? "false," : "true,")
    } else {
      text.append(number: number)
      text.append(UInt8(ascii: ","))
    }
  }

  /// Appends a length-delimited value that needs conversion, without a trailing comma.
  private func appendContent(
    _ element: Element, _ bytes: Span<UInt8>, in content: Range<Int>, to json: inout MessageJSON
  ) throws(TranscodingError) -> Bool {
    switch element {
    case .bytes: json.text.appendBase64(bytes, in: content)
    case .intOrString:
      let parts = try Self.parts(bytes, in: content)
      switch parts.first {
      case 0: json.text.append(number: Int64(Int32(truncatingIfNeeded: parts.second)))
      case 1: json.text.appendText(bytes, in: parts.thirdText)
      default: throw .unsupported
      }
    case .quantity:
      let text = try Self.parts(bytes, in: content).firstText
      if text.isEmpty { json.text.append("\"0\"") } else { json.text.appendText(bytes, in: text) }
    case .time, .microTime:
      // An empty message is Go's zero time, which means unset.
      if content.isEmpty { return false }
      let parts = try Self.parts(bytes, in: content)
      return json.text.appendTime(
        seconds: Int64(bitPattern: parts.first), nanoseconds: parts.second,
        isMicro: element == .microTime)
    case .any:
      let text = try Self.parts(bytes, in: content).firstText
      if text.isEmpty { return false }
      if json.isCanonicalFieldSet(bytes, in: text) {
        json.text.append(bytes.extracting(text))
        return true
      }
      let copy = bytes.copy(text)
      // A nested protobuf object needs the slow path.
      if copy.starts(with: StorageEnvelope.prefix) { throw .unsupported }
      return StoredJSON.appendValue(copy, to: &json.text)
    case .string, .structure, .other, .boolean, .int32, .int64, .double: throw .unsupported
    }
    return true
  }

  /// The fields of a small message: the varint fields 1 and 2, and the string fields 1 and 3.
  private struct Parts {
    var first: UInt64 = 0
    var second: UInt64 = 0
    var firstText = 0..<0
    var thirdText = 0..<0
  }

  private static func parts(
    _ bytes: Span<UInt8>, in range: Range<Int>
  ) throws(TranscodingError) -> Parts {
    var parts = Parts()
    // Fast path: the message is only a short string in field 1.
    if range.count >= 2, bytes[range.lowerBound] == 1 << 3 | 2,
      Int(bytes[range.lowerBound + 1]) == range.count - 2, range.count < 0x80
    {
      parts.firstText = range.lowerBound + 2..<range.upperBound
      return parts
    }
    var position = range.lowerBound
    while position < range.upperBound {
      let (tag, content) = try bytes.field(&position, until: range.upperBound)
      switch tag {
      case 1 << 3: parts.first = try number(bytes, in: content, 0)
      case 2 << 3: parts.second = try number(bytes, in: content, 0)
      case 1 << 3 | 2: parts.firstText = content
      case 3 << 3 | 2: parts.thirdText = content
      default: break
      }
    }
    return parts
  }

  private static func number(
    _ bytes: Span<UInt8>, in content: Range<Int>, _ wireType: UInt8
  ) throws(TranscodingError) -> UInt64 {
    guard wireType == 0 else { throw .damaged }
    var position = content.lowerBound
    return try bytes.varint(&position, until: content.upperBound)
  }
}
