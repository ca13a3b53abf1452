internal import KeelsonDocuments
internal import KeelsonPrimitives

enum StringConversion {
  /// Implements `string()` for a scalar.
  static func text(_ value: ExpressionValue) throws -> ByteString {
    switch value {
    case .string(let text): return text
    case .bool(let boolValue): return boolValue ? "true" : "false"
    case .int(let number): return ByteString(number)
    case .uint(let number): return ByteString(number)
    case .double(let number): return self.number(number)
    case .bytes(let bytes):
      guard let text = ByteString(validating: bytes) else {
        throw EvaluationError("invalid UTF-8 in bytes, cannot convert to string")
      }
      return text
    case .timestamp(let timestamp, let offset): return timestamp.nanoText(offset: offset)
    case .duration(let nanoseconds): return GoDuration.secondsText(nanoseconds)
    case .extended(.address(let address)): return address.text
    case .extended(.range(let range)): return "\(range.address.text)/\(range.length)"
    default: throw EvaluationError.noOverload
    }
  }

  /// Returns the shortest representation. Magnitudes below 0.0001 or from 1,000,000 up get an exponent.
  private static func number(_ number: Double) -> ByteString {
    if let name = name(number, infinity: "+Inf", negative: "-Inf") { return name }
    let decimal = Decimal(shortest: number)
    return (-3...6).contains(decimal.point) ? decimal.fixed() : decimal.scientific()
  }

  /// Returns the name of NaN or an infinity, or nil for a finite number.
  static func name(_ number: Double, infinity: ByteString, negative: ByteString) -> ByteString? {
    if number.isNaN { return "NaN" }
    return number.isInfinite ? (number > 0 ? infinity : negative) : nil
  }
}
