public import KeelsonDocuments
public import KeelsonPrimitives

/// A violated OpenAPI constraint on a number, a string or a size.
///
/// The API server and keelsonctl check the same constraints, but word their messages differently.
public enum OpenAPIViolation {
  case multipleOf(ByteString)
  /// `multipleOf` is not positive, or is below one while the value is an integer.
  case unusableFactor(ByteString)
  case maximum(ByteString, isExclusive: Bool)
  case minimum(ByteString, isExclusive: Bool)
  case maxCount(Int64, actual: Int)
  case minCount(Int64, actual: Int)
  case pattern(ByteString)

  /// Checks a number or a string. The order of the result is kube-apiserver's.
  public static func all(inScalar value: Value, _ schema: Value) -> [OpenAPIViolation] {
    var found: [OpenAPIViolation] = []
    if let text = value.string {
      found = all(inCount: text.count, schema, "minLength", "maxLength").reversed()
      if let pattern = schema["pattern"]?.string, !PatternCache.matches(pattern, text) {
        found.append(.pattern(pattern))
      }
    }
    guard double(value) != nil else { return found }
    if let step = operand(schema["multipleOf"], for: value) {
      if !isLess(0, step) {
        found.append(.unusableFactor(GoText.text(step)))
      } else if !isMultiple(value, of: step) {
        found.append(.multipleOf(GoText.text(step)))
      }
    }
    if let bound = operand(schema["minimum"], for: value), !isLess(bound, value) {
      let isExclusive = schema["exclusiveMinimum"] == true
      if isExclusive || isLess(value, bound) {
        found.append(.minimum(GoText.text(bound), isExclusive: isExclusive))
      }
    }
    if let bound = operand(schema["maximum"], for: value), !isLess(value, bound) {
      let isExclusive = schema["exclusiveMaximum"] == true
      if isExclusive || isLess(bound, value) {
        found.append(.maximum(GoText.text(bound), isExclusive: isExclusive))
      }
    }
    return found
  }

  /// Returns a keyword's number. For an integer, kube-apiserver truncates it to an integer too.
  private static func operand(_ keyword: Value?, for value: Value) -> Value? {
    guard let number = double(keyword) else { return nil }
    let whole = value.integerValue == nil ? nil : Int64(exactly: number.rounded(.towardZero))
    return whole.map(Value.integer) ?? .number(number)
  }

  private static func isLess(_ left: Value, _ right: Value) -> Bool {
    if let left = left.integerValue, let right = right.integerValue { return left < right }
    return double(left) ?? 0 < double(right) ?? 0
  }

  /// Tolerates rounding errors, so that 0.3 is a multiple of 0.1. `step` is positive.
  private static func isMultiple(_ value: Value, of step: Value) -> Bool {
    if let value = value.integerValue, let step = step.integerValue { return value % step == 0 }
    let quotient = (double(value) ?? 0) / (double(step) ?? 1)
    return quotient.magnitude < 0x1p53
      && (quotient - quotient.rounded()).magnitude <= 1e-9 * quotient.rounded().magnitude
  }

  /// Checks a size against the schema's keywords `min` and `max`, such as `minItems` and `maxItems`.
  public static func all(
    inCount count: Int, _ schema: Value, _ min: ByteString, _ max: ByteString
  ) -> [OpenAPIViolation] {
    var found: [OpenAPIViolation] = []
    if let low = schema[min]?.integerValue, count < low { found = [.minCount(low, actual: count)] }
    if let high = schema[max]?.integerValue, count > high {
      found.append(.maxCount(high, actual: count))
    }
    return found
  }

  private static func double(_ value: Value?) -> Double? {
    if case .number(let number)? = value { number } else { value?.integerValue.map { Double($0) } }
  }
}
