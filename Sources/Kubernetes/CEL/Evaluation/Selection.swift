/// Parts of lists, maps and optional values.
enum Selection {
  /// `value.name`; of an optional value, what is there.
  static func field(_ name: String, of value: ExpressionValue) throws -> ExpressionValue {
    switch value {
    case .map(let map):
      guard let found = try map.value(named: name) else { throw EvaluationError.noKey(name) }
      return found
    case .optional: return .optional(try optionalField(name, of: value))
    default: throw EvaluationError.noKey(name)
    }
  }

  /// `value.?name`; nil if there is none.
  static func optionalField(_ name: String, of value: ExpressionValue) throws -> ExpressionValue? {
    switch value {
    case .map(let map): return try map.value(named: name)
    case .optional(let inner): return try inner.flatMap { try optionalField(name, of: $0) }
    default: throw EvaluationError.noKey(name)
    }
  }

  /// `value[key]`.
  static func element(
    _ key: ExpressionValue, of value: ExpressionValue
  ) throws -> ExpressionValue {
    if case .optional = value { return .optional(try optionalElement(key, of: value)) }
    if let found = try optionalElement(key, of: value) { return found }
    if case .list = value {
      throw EvaluationError("index out of bounds: \(try StringConversion.text(key))")
    }
    throw EvaluationError.noKey((try? StringConversion.text(key)) ?? key.typeName)
  }

  /// `value[?key]`; nil if there is none.
  static func optionalElement(
    _ key: ExpressionValue, of value: ExpressionValue
  ) throws -> ExpressionValue? {
    switch value {
    case .map(let map): return try map.value(for: key)
    case .list(let list):
      guard case .int(let index)? = MapKey(key) else {
        throw EvaluationError("unsupported index type '\(key.typeName)' in list")
      }
      return index >= 0 && index < list.count ? try list.element(at: Int(index)) : nil
    case .optional(let inner): return try inner.flatMap { try optionalElement(key, of: $0) }
    default: throw EvaluationError.noOverload
    }
  }

  /// What an optional value holds.
  static func content(of value: ExpressionValue) throws -> ExpressionValue? {
    guard case .optional(let inner) = value else { throw EvaluationError.noOverload }
    return inner
  }
}
