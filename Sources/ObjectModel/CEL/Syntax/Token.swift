internal import KeelsonPrimitives

enum Token: Hashable {
  case identifier(ByteString)
  case quotedName(ByteString)
  /// The magnitude of an integer literal.
  case int(UInt64)
  case uint(UInt64)
  case double(Double)
  case string(ByteString)
  case bytes([UInt8])
  /// An operator or a bracket.
  case symbol(ByteString)
  case end

  var description: ByteString {
    switch self {
    case .identifier(let name): "'\(name)'"
    case .quotedName(let name): "'`\(name)`'"
    case .int, .uint, .double: "a number"
    case .string: "a text"
    case .bytes: "bytes"
    case .symbol(let symbol): "'\(symbol)'"
    case .end: "the end"
    }
  }
}
