internal import KeelsonPrimitives

/// A fuzzing entry point: runs any input as a CEL expression and as a regular expression. It must never trap or hang.
public func fuzzExpression(_ bytes: [UInt8]) {
  let text = ByteString(decoding: bytes)
  let variables = [
    ExpressionVariable("self", .map(.string, .dyn)), ExpressionVariable("items", .list(.int)),
  ]
  let inputs: [ExpressionValue?] = [
    (try? MapValue([MapValue.Entry(key: .string("a"), value: .string("b-1.2"))])).map { .map($0) },
    .list(ListValue([.int(3), .int(-1), .int(.max)])),
  ]
  for checking in [Expression.Checking.kubernetes, .none] {
    guard let expression = try? Expression(text, variables: variables, checking: checking) else {
      continue
    }
    var budget = CostBudget(units: 100_000)
    _ = try? expression.evaluate(inputs, budget: &budget)
  }
  _ = (try? RegularExpression(text))?.matches("a-b_c.example.com 2024 ÄÖ")
}
