internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The CEL functions for resource quantities.
///
/// Source: "Kubernetes quantity library" in https://kubernetes.io/docs/reference/using-api/cel.
enum QuantityFunctions {
  static let all: [Function] = reading + arithmetic + comparisons

  private static let reading: [Function] = [
    Function("quantity(string) -> kubernetes.Quantity") { values, frame in
      let text = try values.string(0, &frame)
      guard let parsed = ScaledQuantity(text) else {
        throw EvaluationError("quantities must match the regular expression: \(quoted(text))")
      }
      return .extended(.quantity(parsed))
    },
    Function("isQuantity(string) -> bool") { values, frame in
      let text = try values.string(0, &frame)
      return .bool(ScaledQuantity(text) != nil)
    },
    Function("sign(kubernetes.Quantity) -> int") { values, _ in
      .int(try Int64(quantity(values, 0).billionths.signum()))
    },
    Function("(kubernetes.Quantity).sign() -> int") { values, _ in
      .int(try Int64(quantity(values, 0).billionths.signum()))
    },
    Function("(kubernetes.Quantity).isInteger() -> bool") { values, _ in
      .bool(try quantity(values, 0).integer != nil)
    },
    Function("(kubernetes.Quantity).asInteger() -> int") { values, _ in
      guard let integer = try quantity(values, 0).integer else {
        throw EvaluationError("cannot convert value to integer")
      }
      return .int(integer)
    },
    Function("(kubernetes.Quantity).asApproximateFloat() -> double") { values, _ in
      .double(try Double(quantity(values, 0).billionths) / 1e9)
    },
  ]

  private static let arithmetic: [Function] = ["kubernetes.Quantity", "int"].flatMap { type in
    [
      Function("(kubernetes.Quantity).add(\(type)) -> kubernetes.Quantity") { values, _ in
        .extended(.quantity(try quantity(values, 0).adding(operand(values))))
      },
      Function("(kubernetes.Quantity).sub(\(type)) -> kubernetes.Quantity") { values, _ in
        .extended(.quantity(try quantity(values, 0).subtracting(operand(values))))
      },
    ]
  }

  private static let comparisons: [Function] = Function.comparisons("kubernetes.Quantity") {
    values, _ in
    Int(try (quantity(values, 0).billionths - quantity(values, 1).billionths).signum())
  }

  /// Returns the argument of `add` or `sub`, which is a quantity or an integer.
  private static func operand(_ values: [ExpressionValue]) throws -> ScaledQuantity {
    if case .int(let number) = values[1] { return ScaledQuantity(number) }
    return try quantity(values, 1)
  }

  private static func quantity(_ values: [ExpressionValue], _ index: Int) throws -> ScaledQuantity {
    if case .quantity(let quantity) = try values.extended(index) { return quantity }
    throw EvaluationError.noOverload
  }
}

extension Function {
  /// Returns `isGreaterThan`, `isLessThan` and `compareTo` for a Kubernetes extension type.
  static func comparisons(
    _ type: ByteString, _ order: @escaping @Sendable ([ExpressionValue], inout Frame) throws -> Int
  ) -> [Function] {
    [
      Function("(\(type)).isGreaterThan(\(type)) -> bool") { .bool(try order($0, &$1) > 0) },
      Function("(\(type)).isLessThan(\(type)) -> bool") { .bool(try order($0, &$1) < 0) },
      Function("(\(type)).compareTo(\(type)) -> int") { .int(Int64(try order($0, &$1))) },
    ]
  }
}
