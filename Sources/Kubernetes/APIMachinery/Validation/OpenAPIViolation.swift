public import Documents

/// A violated OpenAPI constraint on a number, a string or a size.
///
/// The API server and keelsonctl check the same constraints, but word their messages differently.
public enum OpenAPIViolation {
  case multipleOf(String)
  case maximum(String, isExclusive: Bool)
  case minimum(String, isExclusive: Bool)
  case maxCount(Int64, actual: Int)
  case minCount(Int64, actual: Int)
  case pattern(String)

  /// Checks a number or a string. The order of the result is kube-apiserver's.
  public static func all(inScalar value: Value, _ schema: Value) -> [OpenAPIViolation] {
    var found: [OpenAPIViolation] = []
    if let text = value.text {
      found = all(inCount: text.unicodeScalars.count, schema, "minLength", "maxLength").reversed()
      if let pattern = schema["pattern"]?.text, !PatternCache.matches(pattern, text) {
        found.append(.pattern(pattern))
      }
    }
    guard let number = double(value) else { return found }
    if let step = double(schema["multipleOf"]), step > 0, number.remainder(dividingBy: step) != 0 {
      found.append(.multipleOf(NumberText.text(step)))
    }
    if let bound = double(schema["maximum"]), number >= bound {
      let isExclusive = schema["exclusiveMaximum"] == true
      if isExclusive || number > bound {
        found.append(.maximum(NumberText.text(bound), isExclusive: isExclusive))
      }
    }
    if let bound = double(schema["minimum"]), number <= bound {
      let isExclusive = schema["exclusiveMinimum"] == true
      if isExclusive || number < bound {
        found.append(.minimum(NumberText.text(bound), isExclusive: isExclusive))
      }
    }
    return found
  }

  /// Checks a size against the schema's keywords `min` and `max`, such as `minItems` and `maxItems`.
  public static func all(
    inCount count: Int, _ schema: Value, _ min: String, _ max: String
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
