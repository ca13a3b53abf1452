/// Amounts with units.
///
/// Source: "Kubernetes quantity library" in https://kubernetes.io/docs/reference/using-api/cel.
enum AmountFunctions {
  static let all: [Function] = reading + arithmetic + comparisons

  private static let reading: [Function] = [
    Function("quantity(string) -> kubernetes.Quantity") { values, frame in
      let text = try values.string(0)
      try frame.traverse(text.utf8.count)
      guard let amount = Amount(text) else {
        throw EvaluationError("quantities must match the regular expression: \(quoted(text))")
      }
      return .extended(.quantity(amount))
    },
    Function("isQuantity(string) -> bool") { values, frame in
      let text = try values.string(0)
      try frame.traverse(text.utf8.count)
      return .bool(Amount(text) != nil)
    },
    Function("sign(kubernetes.Quantity) -> int") { values, _ in .int(try amount(values, 0).sign) },
    Function("(kubernetes.Quantity).sign() -> int") { values, _ in
      .int(try amount(values, 0).sign)
    },
    Function("(kubernetes.Quantity).isInteger() -> bool") { values, _ in
      .bool(try amount(values, 0).whole != nil)
    },
    Function("(kubernetes.Quantity).asInteger() -> int") { values, _ in
      guard let whole = try amount(values, 0).whole else {
        throw EvaluationError("cannot convert value to integer")
      }
      return .int(whole)
    },
    Function("(kubernetes.Quantity).asApproximateFloat() -> double") { values, _ in
      .double(try amount(values, 0).approximate)
    },
  ]

  private static let arithmetic: [Function] = [
    Function("(kubernetes.Quantity).add(kubernetes.Quantity) -> kubernetes.Quantity") { values, _ in
      .extended(.quantity(try amount(values, 0).adding(amount(values, 1))))
    },
    Function("(kubernetes.Quantity).add(int) -> kubernetes.Quantity") { values, _ in
      .extended(.quantity(try amount(values, 0).adding(values.int(1))))
    },
    Function("(kubernetes.Quantity).sub(kubernetes.Quantity) -> kubernetes.Quantity") { values, _ in
      .extended(.quantity(try amount(values, 0).subtracting(amount(values, 1))))
    },
    Function("(kubernetes.Quantity).sub(int) -> kubernetes.Quantity") { values, _ in
      .extended(.quantity(try amount(values, 0).subtracting(values.int(1))))
    },
  ]

  private static let comparisons: [Function] = Function.comparisons("kubernetes.Quantity") {
    values, _ in
    try amount(values, 0).compare(to: amount(values, 1))
  }

  private static func amount(_ values: [ExpressionValue], _ index: Int) throws -> Amount {
    if case .quantity(let amount) = try values.extended(index) { return amount }
    throw EvaluationError.noOverload
  }
}

extension Function {
  /// `isGreaterThan`, `isLessThan` and `compareTo` for a type that Kubernetes adds.
  static func comparisons(
    _ type: String, _ order: @escaping @Sendable ([ExpressionValue], inout Frame) throws -> Int
  ) -> [Function] {
    [
      Function("(\(type)).isGreaterThan(\(type)) -> bool") { .bool(try order($0, &$1) > 0) },
      Function("(\(type)).isLessThan(\(type)) -> bool") { .bool(try order($0, &$1) < 0) },
      Function("(\(type)).compareTo(\(type)) -> int") { .int(Int64(try order($0, &$1))) },
    ]
  }
}
