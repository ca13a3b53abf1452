internal import KeelsonPrimitives

/// Field selection and indexing. `value.name` is the same as `value["name"]`.
///
/// A value that is neither a list nor a map, such as null, has no keys. Testing for one is not an error, because
/// Kubernetes leaves cel-go's `EnableErrorOnBadPresenceTest` off.
enum Selection {
  /// Evaluates `value.name`. Selecting from an optional value gives an optional value.
  static func field(_ name: ByteString, of value: ExpressionValue) throws -> ExpressionValue {
    if case .optional = value { return .optional(try optionalField(name, of: value)) }
    guard let found = try optionalField(name, of: value) else { throw EvaluationError.noKey(name) }
    return found
  }

  /// Evaluates `value.?name`, and returns nil if the field is absent.
  static func optionalField(_ name: ByteString, of value: ExpressionValue) throws
    -> ExpressionValue?
  {
    if case .map(let map) = value { return try map.value(named: name) }
    return try optionalElement(.string(name), of: value)
  }

  /// Evaluates `value[key]`.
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

  /// Evaluates `value[?key]`, and returns nil if the key or index is absent.
  static func optionalElement(
    _ key: ExpressionValue, of value: ExpressionValue
  ) throws -> ExpressionValue? {
    if case .optional(nil) = value { return nil }
    try requireIndex(key)

    switch value {
    case .map(let map): return try map.value(for: key)
    case .list(let list):
      guard case .int(let index)? = MapKey(key) else {
        throw EvaluationError("unsupported index type '\(key.typeName)' in list")
      }
      return index >= 0 && index < list.count ? try list.element(at: Int(index)) : nil
    case .optional(let inner): return try inner.flatMap { try optionalElement(key, of: $0) }
    default: return nil
    }
  }

  /// Throws for a value that can be neither a key nor an index.
  static func requireIndex(_ key: ExpressionValue) throws {
    switch key {
    case .string, .int, .uint, .double, .bool: break
    default: throw EvaluationError("invalid qualifier type: \(key.typeName)")
    }
  }

  /// Unwraps an optional value, and throws for any other type.
  static func content(of value: ExpressionValue) throws -> ExpressionValue? {
    guard case .optional(let inner) = value else { throw EvaluationError.noOverload }
    return inner
  }
}
