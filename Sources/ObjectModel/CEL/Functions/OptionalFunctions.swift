internal import KeelsonPrimitives

/// The CEL functions for optional values.
///
/// Source: https://pkg.go.dev/github.com/google/cel-go/cel#OptionalTypes.
enum OptionalFunctions {
  static let all: [Function] = [
    Function("optional.none() -> optional(A)") { _, _ in .optional(nil) },
    Function("optional.of(A) -> optional(A)") { values, _ in try wrapped(values[0]) },
    Function("optional.ofNonZeroValue(A) -> optional(A)") { values, _ in
      values[0].isZero ? .optional(nil) : try wrapped(values[0])
    },
    Function("(optional(A)).hasValue() -> bool") { values, _ in
      .bool(try Selection.content(of: values[0]) != nil)
    },
    Function("(optional(A)).value() -> A") { values, _ in
      guard let value = try Selection.content(of: values[0]) else {
        throw EvaluationError("optional.none() dereference")
      }
      return try usable(value)
    },
    Function("(optional(A)).or(optional(A)) -> optional(A)") { values, _ in
      try Selection.content(of: values[0]) == nil ? values[1] : values[0]
    },
    Function("(optional(A)).orValue(A) -> A") { values, _ in
      try Selection.content(of: values[0]) ?? values[1]
    },
    Function("optional.unwrap(list(optional(A))) -> list(A)", unwrap),
    Function("(list(optional(A))).unwrapOpt() -> list(A)", unwrap),
  ]

  /// Compiles `or` and `orValue`, which evaluate their argument only if the receiver is empty. A receiver that is no
  /// optional is the result.
  static func alternative(_ first: @escaping Code, _ second: @escaping Code, isValue: Bool) -> Code
  {
    { frame in
      try frame.charge(1)
      let value = try first(&frame)
      guard case .optional(let content) = value else { return value }
      guard let content else { return try second(&frame) }
      return isValue ? try usable(content) : value
    }
  }

  /// Returns a value as a variable or a branch of `?:` yields it, and so `optMap` and `optFlatMap`.
  ///
  /// There cel-go turns the content of an optional into a Go value and back. Nested optionals collapse, and Kubernetes'
  /// own types do not survive: the optional still has a value, but using it is an error. A policy that fails in
  /// kube-apiserver for this reason must not admit a request here.
  static func rewrapped(_ value: ExpressionValue) -> ExpressionValue {
    guard case .optional(let content?) = value else { return value }

    switch content {
    case .optional(nil): return .optional(.null)
    case .optional: return rewrapped(content)
    case .type(let name): return .optional(.string(name))
    case .extended(.format): return value
    case .extended: return .optional(.extended(.lost))
    default: return value
    }
  }

  /// Returns a value, unless `rewrapped` has lost it.
  static func usable(_ value: ExpressionValue) throws -> ExpressionValue {
    guard case .extended(.lost) = value else { return value }
    throw EvaluationError(
      "unsupported conversion: an optional IP, CIDR, URL, quantity or version cannot pass through a "
        + "variable, ?:, optMap or optFlatMap")
  }

  static func wrapped(_ value: ExpressionValue) throws -> ExpressionValue {
    if value.depth >= ExpressionLimits.valueDepth { throw EvaluationError("values nest too deep") }
    return .optional(value)
  }

  private static func unwrap(
    _ values: [ExpressionValue], _ frame: inout Frame
  ) throws -> ExpressionValue {
    let list = try values.list(0)
    try frame.traverse(list.count)
    return .list(
      ListValue(try list.elements(&frame).compactMap { try Selection.content(of: $0) }))
  }
}
