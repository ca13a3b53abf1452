internal import KeelsonDocuments
internal import KeelsonPrimitives

/// `size`, `type`, the type conversions, and base64.
///
/// Source: https://github.com/google/cel-spec/blob/master/doc/langdef.md, "List of Standard Definitions".
enum ConversionFunctions {
  static let all: [Function] = sizes + identities + numbers + texts + others

  private static let sizes: [Function] = ["string", "bytes", "list(A)", "map(A, B)"].flatMap {
    (type: ByteString) -> [Function] in
    [Function("size(\(type)) -> int", size), Function("(\(type)).size() -> int", size)]
  }

  private static let identities: [Function] = [
    "bool", "int", "uint", "double", "string", "bytes", "timestamp", "duration",
  ].map { (type: ByteString) -> Function in
    Function("\(type)(\(type)) -> \(type)") { values, _ in values[0] }
  }

  private static let numbers: [Function] = [
    Function("int(uint) -> int", int), Function("int(double) -> int", int),
    Function("int(string) -> int", int), Function("int(timestamp) -> int", int),
    Function("int(duration) -> int", int), Function("uint(int) -> uint", uint),
    Function("uint(double) -> uint", uint), Function("uint(string) -> uint", uint),
    Function("double(int) -> double", double), Function("double(uint) -> double", double),
    Function("double(string) -> double", double),
  ]

  private static let texts: [Function] = [
    "bool", "int", "uint", "double", "bytes", "timestamp", "duration", "net.IP", "net.CIDR",
  ].map { (type: ByteString) -> Function in
    Function("string(\(type)) -> string") { values, frame in
      if case .bytes(let bytes) = values[0] { try frame.traverse(bytes.count) }
      return .string(try StringConversion.text(values[0]))
    }
  }

  private static let others: [Function] =
    [
      Function("type(A) -> type") { values, _ in .type(values[0].typeName) },
      Function("bool(string) -> bool") { values, _ in
        switch try values.string(0) {
        case "1", "t", "T", "true", "TRUE", "True": .bool(true)
        case "0", "f", "F", "false", "FALSE", "False": .bool(false)
        default: throw conversion("string", "bool")
        }
      },
      Function("bytes(string) -> bytes") { values, frame in
        let text = try values.string(0, &frame)
        return .bytes(Array(text.utf8))
      },
      Function("timestamp(string) -> timestamp") { values, frame in
        let text = try values.string(0, &frame)
        guard !text.utf8.contains(UInt8(ascii: " ")), let time = ExpressionValue(dateTime: text)
        else {
          throw conversion("string", "google.protobuf.Timestamp")
        }
        return time
      },
      Function("timestamp(int) -> timestamp") { values, _ in
        guard let timestamp = Timestamp(validating: try values.int(0)) else {
          throw EvaluationError("timestamp overflow: out of range")
        }
        return .timestamp(timestamp)
      },
      Function("duration(string) -> duration") { values, frame in
        let text = try values.string(0, &frame)
        guard let span = GoDuration.nanoseconds(text) else {
          throw conversion("string", "google.protobuf.Duration")
        }
        return .duration(span)
      },
      // cel-go declares this overload, but has no such conversion.
      Function("duration(int) -> duration") { _, _ in
        throw conversion("int", "google.protobuf.Duration")
      },
      Function("base64.encode(bytes) -> string") { values, frame in
        guard case .bytes(let bytes) = values[0] else { throw EvaluationError.noOverload }
        try frame.traverse(bytes.count)
        return .string(ByteString(Base64.encoded(bytes)))
      },
      Function("base64.decode(string) -> bytes") { values, frame in
        let text = try values.string(0, &frame)
        guard let bytes = Base64.decodedWithOptionalPadding(text) else {
          throw EvaluationError("illegal base64 data")
        }
        return .bytes(bytes)
      },
    ]

  private static func conversion(_ from: ByteString, _ to: ByteString) -> EvaluationError {
    EvaluationError("type conversion error from '\(from)' to '\(to)'")
  }

  private static func size(_ values: [ExpressionValue], _ frame: inout Frame) throws
    -> ExpressionValue
  {
    switch values[0] {
    case .string(let text):
      try frame.traverse(text.utf8.count)
      return .int(Int64(text.count))
    case .bytes(let bytes): return .int(Int64(bytes.count))
    case .list(let list): return .int(Int64(list.count))
    case .map(let map): return .int(Int64(map.count))
    default: throw EvaluationError.noOverload
    }
  }

  /// Charges for parsing the argument if it is a string.
  private static func readText(_ value: ExpressionValue, _ frame: inout Frame) throws {
    if case .string(let text) = value { try frame.traverse(text.utf8.count) }
  }

  private static func int(
    _ values: [ExpressionValue], _ frame: inout Frame
  ) throws -> ExpressionValue {
    try readText(values[0], &frame)
    let number: Int64? =
      switch values[0] {
      case .uint(let number): Int64(exactly: number)
      // The range check is exclusive, so -2⁶³ itself is rejected.
      case .double(let number): number > -0x1p63 && number < 0x1p63 ? Int64(number) : nil
      case .string(let text): Int64(text)
      case .timestamp(let timestamp, _): timestamp.seconds
      case .duration(let span): span
      default: throw EvaluationError.noOverload
      }
    guard let number else { throw EvaluationError("integer overflow: out of range") }
    return .int(number)
  }

  private static func uint(
    _ values: [ExpressionValue], _ frame: inout Frame
  ) throws -> ExpressionValue {
    try readText(values[0], &frame)
    let number: UInt64? =
      switch values[0] {
      case .int(let number): UInt64(exactly: number)
      case .double(let number): number >= 0 && number < 0x1p64 ? UInt64(number) : nil
      case .string(let text): text.utf8.allSatisfy(isDigit) ? UInt64(text) : nil
      default: throw EvaluationError.noOverload
      }
    guard let number else { throw EvaluationError("unsigned integer overflow: out of range") }
    return .uint(number)
  }

  private static func double(
    _ values: [ExpressionValue], _ frame: inout Frame
  ) throws -> ExpressionValue {
    try readText(values[0], &frame)
    switch values[0] {
    case .int(let number): return .double(Double(number))
    case .uint(let number): return .double(Double(number))
    case .string(let text):
      // Go requires an exponent of a hexadecimal number.
      let letters = text.utf8.map { $0 | 0x20 }
      let isComplete = !letters.contains(UInt8(ascii: "x")) || letters.contains(UInt8(ascii: "p"))
      guard isComplete, let number = Double(text),
        number.isFinite || !text.utf8.contains(where: isDigit)
      else {
        throw conversion("string", "double")
      }
      return .double(number)
    default: throw EvaluationError.noOverload
    }
  }
}
