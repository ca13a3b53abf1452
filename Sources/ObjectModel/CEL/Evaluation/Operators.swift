internal import KeelsonPrimitives

/// Evaluates the CEL operators. Integer overflow is an error.
enum Operators {
  static func unary(_ name: ByteString, _ operand: @escaping Code) -> Code {
    if name == "!_" {
      return { frame in
        try frame.charge(1)
        return .bool(try !operand(&frame).truth)
      }
    }
    return { frame in
      try frame.charge(1)
      switch try operand(&frame) {
      case .int(let number): return .int(try checked(Int64(0).subtractingReportingOverflow(number)))
      case .double(let number): return .double(-number)
      // Only `dyn` gets a duration past the type checker.
      case .duration(let span): return try subtract(.duration(0), .duration(span))
      default: throw EvaluationError.noOverload
      }
    }
  }

  static func binary(_ name: ByteString, _ left: @escaping Code, _ right: @escaping Code) -> Code {
    func code(
      _ operation:
        @escaping @Sendable (ExpressionValue, ExpressionValue, inout Frame) throws ->
        ExpressionValue
    ) -> Code {
      { frame in
        let first = try left(&frame)
        let second = try right(&frame)
        try frame.charge(1)
        return try operation(first, second, &frame)
      }
    }
    func order(_ test: @escaping @Sendable (Int) -> Bool) -> Code {
      code { .bool(test(try Comparison.order($0, $1, &$2))) }
    }
    switch name {
    case "_==_": return code { .bool(try Comparison.equals($0, $1, &$2)) }
    case "_!=_": return code { .bool(try !Comparison.areEqual($0, $1, &$2)) }
    case "_<_": return order { $0 < 0 }
    case "_<=_": return order { $0 <= 0 }
    case "_>_": return order { $0 > 0 }
    case "_>=_": return order { $0 >= 0 }
    case "@in": return code { .bool(try contains($1, $0, &$2)) }
    case "_+_": return code(add)
    case "_-_": return code { first, second, _ in try subtract(first, second) }
    default: return code { first, second, _ in try multiply(name, first, second) }
    }
  }

  /// Evaluates `&&`: a false term wins over errors in the other terms.
  static func and(_ terms: [Code]) -> Code { logical(terms, deciding: false) }

  /// Evaluates `||`: a true term wins over errors in the other terms.
  static func or(_ terms: [Code]) -> Code { logical(terms, deciding: true) }

  private static func logical(_ terms: [Code], deciding: Bool) -> Code {
    { frame in
      var failure: EvaluationError?
      for term in terms {
        try frame.work(3)
        do {
          if try term(&frame).truth == deciding { return .bool(deciding) }
        } catch {
          failure = try absorbed(error, after: failure)
        }
      }
      if let failure { throw failure }
      return .bool(!deciding)
    }
  }

  /// Returns the first error, to be thrown if no term decides the result. A fatal or cost limit error is rethrown.
  static func absorbed(
    _ error: any Error, after former: EvaluationError?
  ) throws -> EvaluationError {
    guard let error = error as? EvaluationError, !error.isOverBudget, !error.isFatal else {
      throw error
    }
    return former ?? error
  }

  static func contains(
    _ collection: ExpressionValue, _ value: ExpressionValue, _ frame: inout Frame
  ) throws -> Bool {
    switch collection {
    case .map(let map):
      try frame.look(for: value)
      return try map.value(for: value) != nil
    case .list(let list):
      var hasMismatch = false
      for index in 0..<list.count {
        try frame.charge(1)
        let element = try frame.read(list.element(at: index))
        if try Comparison.areEqual(value, element, &frame) { return true }
        if list.hasSchema, !Comparison.canCompare(element, with: value) { hasMismatch = true }
      }
      // Only the lists that Kubernetes implements itself report a comparison that has failed.
      if hasMismatch { throw EvaluationError.noOverload }
      return false
    default: throw EvaluationError.noOverload
    }
  }

  private static func checked<Number>(_ result: (partialValue: Number, overflow: Bool)) throws
    -> Number
  {
    if result.overflow { throw EvaluationError("integer overflow") }
    return result.partialValue
  }

  static func add(
    _ left: ExpressionValue, _ right: ExpressionValue, _ frame: inout Frame
  ) throws -> ExpressionValue {
    switch (left, right) {
    case (.int(let left), .int(let right)):
      return .int(try checked(left.addingReportingOverflow(right)))
    case (.uint(let left), .uint(let right)):
      return .uint(try checked(left.addingReportingOverflow(right)))
    case (.double(let left), .double(let right)): return .double(left + right)
    case (.string(let left), .string(let right)):
      try frame.traverse(left.utf8.count + right.utf8.count)
      return .string(left + right)
    case (.bytes(let left), .bytes(let right)):
      try frame.traverse(left.count + right.count)
      return .bytes(left + right)
    case (.list(let left), .list(let right)):
      try frame.traverse(left.count + right.count)
      if left.identity != .position {
        var set = try ElementSet(left, &frame)
        return .list(try set.merge(right, &frame))
      }
      if left.isEmpty, !left.hasSchema { return .list(right) }
      let elements = try left.elements(&frame) + right.elements(&frame)
      return .list(ListValue(elements, identity: .position, hasSchema: left.hasSchema))
    case (.duration(let left), .duration(let right)):
      return .duration(try checked(left.addingReportingOverflow(right)))
    case (.timestamp(let timestamp, let offset), .duration(let span)),
      (.duration(let span), .timestamp(let timestamp, let offset)):
      return .timestamp(try timestamp.adding(span), offset: offset)
    default: throw EvaluationError.noOverload
    }
  }

  private static func subtract(
    _ left: ExpressionValue, _ right: ExpressionValue
  ) throws -> ExpressionValue {
    switch (left, right) {
    case (.int(let left), .int(let right)):
      return .int(try checked(left.subtractingReportingOverflow(right)))
    case (.uint(let left), .uint(let right)):
      return .uint(try checked(left.subtractingReportingOverflow(right)))
    case (.double(let left), .double(let right)): return .double(left - right)
    case (.duration(let left), .duration(let right)):
      return .duration(try checked(left.subtractingReportingOverflow(right)))
    case (.timestamp(let timestamp, let offset), .duration(let span)):
      return .timestamp(
        try timestamp.adding(try checked(Int64(0).subtractingReportingOverflow(span))),
        offset: offset)
    case (.timestamp(let left, _), .timestamp(let right, _)):
      return .duration(try left.nanoseconds(since: right))
    default: throw EvaluationError.noOverload
    }
  }

  private static func multiply(
    _ name: ByteString, _ left: ExpressionValue, _ right: ExpressionValue
  ) throws -> ExpressionValue {
    switch (left, right) {
    case (.int(let left), .int(let right)): return .int(try checked(name, left, right))
    case (.uint(let left), .uint(let right)): return .uint(try checked(name, left, right))
    case (.double(let left), .double(let right)) where name == "_*_": return .double(left * right)
    case (.double(let left), .double(let right)) where name == "_/_": return .double(left / right)
    default: throw EvaluationError.noOverload
    }
  }

  private static func checked<Number: FixedWidthInteger>(
    _ name: ByteString, _ left: Number, _ right: Number
  ) throws -> Number {
    if name == "_*_" { return try checked(left.multipliedReportingOverflow(by: right)) }
    if right == 0 {
      throw EvaluationError(name == "_/_" ? "division by zero" : "modulus by zero")
    }
    return try checked(
      name == "_/_"
        ? left.dividedReportingOverflow(by: right)
        : left.remainderReportingOverflow(dividingBy: right))
  }
}
