internal import KeelsonPrimitives

/// The CEL math extension.
///
/// Source: https://pkg.go.dev/github.com/google/cel-go/ext#Math.
enum MathFunctions {
  /// The variadic functions, which the compiler handles specially, and whether each returns the maximum.
  static let extremes = ["math.greatest": true, "math.least": false]

  static let all: [Function] = others + signs + bitwise

  private static let others: [Function] =
    [
      rounding("ceil", .up), rounding("floor", .down), rounding("round", .toNearestOrAwayFromZero),
      rounding("trunc", .towardZero),
      test("isNaN") { $0.isNaN }, test("isInf") { $0.isInfinite }, test("isFinite") { $0.isFinite },
      Function("math.sqrt(double) -> double") { values, _ in
        .double(try values.double(0).squareRoot())
      },
      Function("math.bitNot(int) -> int") { values, _ in .int(~(try values.int(0))) },
      Function("math.bitNot(uint) -> uint") { values, _ in .uint(~(try bits(values[0]))) },
    ]

  private static let signs: [Function] = ["int", "uint", "double"].flatMap {
    (type: ByteString) -> [Function] in
    [
      Function("math.abs(\(type)) -> \(type)") { values, _ in try absolute(values[0]) },
      Function("math.sign(\(type)) -> \(type)") { values, _ in try sign(values[0]) },
    ]
  }

  private static let bitwise: [Function] = ["int", "uint"].flatMap {
    (type: ByteString) -> [Function] in
    [
      pair("bitAnd", type) { $0 & $1 }, pair("bitOr", type) { $0 | $1 },
      pair("bitXor", type) { $0 ^ $1 }, shift("bitShiftLeft", type) { $0 << $1 },
      shift("bitShiftRight", type) { $0 >> $1 },
    ]
  }

  private static func rounding(_ name: ByteString, _ rule: FloatingPointRoundingRule) -> Function {
    Function("math.\(name)(double) -> double") { values, _ in
      .double(try values.double(0).rounded(rule))
    }
  }

  private static func test(_ name: ByteString, _ test: @escaping @Sendable (Double) -> Bool)
    -> Function
  {
    Function("math.\(name)(double) -> bool") { values, _ in .bool(test(try values.double(0))) }
  }

  private static func bits(_ value: ExpressionValue) throws -> UInt64 {
    switch value {
    case .int(let number): UInt64(bitPattern: number)
    case .uint(let number): number
    default: throw EvaluationError.noOverload
    }
  }

  /// Converts a bit pattern to the integer type of `value`.
  private static func value(_ bits: UInt64, as value: ExpressionValue) -> ExpressionValue {
    if case .int = value { .int(Int64(bitPattern: bits)) } else { .uint(bits) }
  }

  private static func pair(
    _ name: ByteString, _ type: ByteString,
    _ operation: @escaping @Sendable (UInt64, UInt64) -> UInt64
  ) -> Function {
    Function("math.\(name)(\(type), \(type)) -> \(type)") { values, _ in
      value(operation(try bits(values[0]), try bits(values[1])), as: values[0])
    }
  }

  private static func shift(
    _ name: ByteString, _ type: ByteString,
    _ operation: @escaping @Sendable (UInt64, Int64) -> UInt64
  ) -> Function {
    Function("math.\(name)(\(type), int) -> \(type)") { values, _ in
      let distance = try values.int(1)
      if distance < 0 { throw EvaluationError("math.\(name)() negative offset: \(distance)") }
      return value(operation(try bits(values[0]), distance), as: values[0])
    }
  }

  private static func absolute(_ value: ExpressionValue) throws -> ExpressionValue {
    switch value {
    case .int(.min): throw EvaluationError("integer overflow")
    case .int(let number): .int(abs(number))
    case .double(let number): .double(number.magnitude)
    default: value
    }
  }

  private static func sign(_ value: ExpressionValue) throws -> ExpressionValue {
    switch value {
    case .int(let number): .int(number.signum())
    case .uint(let number): .uint(min(number, 1))
    case .double(let number): .double(number > 0 ? 1 : number < 0 ? -1 : number)
    default: throw EvaluationError.noOverload
    }
  }

  static func extreme(
    of values: [ExpressionValue], isGreatest: Bool, _ frame: inout Frame
  ) throws -> ExpressionValue {
    var numbers = values
    if values.count == 1, case .list(let list) = values[0] { numbers = try list.elements(&frame) }
    try frame.charge(numbers.count)
    guard var best = numbers.first else { throw EvaluationError.noOverload }
    for number in numbers {
      switch number {
      case .int, .uint, .double: break
      default: throw EvaluationError.noOverload
      }
      if let order = try Comparison.partialOrder(number, best, &frame),
        isGreatest ? order > 0 : order < 0
      {
        best = number
      }
    }
    return best
  }
}
