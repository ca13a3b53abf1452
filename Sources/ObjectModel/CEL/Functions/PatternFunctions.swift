internal import KeelsonPrimitives

/// The CEL functions for regular expressions.
///
/// Source: "Kubernetes regex library" in https://kubernetes.io/docs/reference/using-api/cel.
enum PatternFunctions {
  static let all: [Function] = [
    "matches(string, string) -> bool", "(string).matches(string) -> bool",
    "(string).find(string) -> string", "(string).findAll(string) -> list(string)",
    "(string).findAll(string, int) -> list(string)",
  ].map { (signature: ByteString) -> Function in
    let name = ByteString(
      signature.dropFirst(signature.hasPrefix("(") ? 8 : 0).prefix { $0 != "(" })
    return Function(signature) { values, frame in
      let pattern = try values.string(1)
      // Charge a full unit per byte, because compiling makes several passes over the pattern.
      try frame.charge(pattern.utf8.count)
      // Charge for expanding counted repetitions, even if the pattern turns out to be too large.
      let expression = Result { () throws(EvaluationError) in try compiled(pattern) }
      try frame.traverse((try? expression.get().steps.count) ?? ExpressionLimits.patternStates)
      return try run(name, expression.get(), values, &frame)
    }
  }

  /// The functions that take a regular expression as their second argument.
  static let names: Set<ByteString> = ["matches", ".matches", ".find", ".findAll"]

  /// Compiles a call whose regular expression is precompiled.
  static func code(_ name: ByteString, _ expression: RegularExpression, _ arguments: [Code]) -> Code
  {
    { frame in
      let values = try arguments.map { try $0(&frame) }
      try frame.charge(1)
      return try run(name, expression, values, &frame)
    }
  }

  private static func compiled(_ pattern: ByteString) throws(EvaluationError) -> RegularExpression {
    do throws(RegularExpressionError) {
      return try RegularExpression(pattern)
    } catch {
      throw EvaluationError("error parsing regexp: \(error.message)")
    }
  }

  private static func run(
    _ name: ByteString, _ expression: RegularExpression, _ values: [ExpressionValue],
    _ frame: inout Frame
  ) throws -> ExpressionValue {
    let text = try values.string(0, &frame)
    var matcher = Matcher(expression, text)
    if name.hasSuffix("matches") {
      return .bool(
        try matcher.search(from: 0, wantsEnd: false) { try frame.traverse($0) } != nil)
    }
    if name.hasSuffix("find") {
      let range = try matcher.search(from: 0, wantsEnd: true) { try frame.traverse($0) }
      return .string(range.map { matcher.part($0) } ?? "")
    }
    return .list(
      ListValue(try findAll(&matcher, limit: values.count > 2 ? values.int(2) : -1, &frame)))
  }

  /// Returns the non-overlapping matches. An empty match directly after another match is ignored.
  private static func findAll(
    _ matcher: inout Matcher, limit: Int64, _ frame: inout Frame
  ) throws -> [ExpressionValue] {
    var found: [ExpressionValue] = []
    var index = 0
    var end = -1
    while limit < 0 || found.count < limit, index <= matcher.text.count,
      let range = try matcher.search(
        from: index, wantsEnd: true, charge: { try frame.traverse($0) })
    {
      if !range.isEmpty || range.lowerBound != end {
        found.append(.string(matcher.part(range)))
        try frame.traverse(range.count + 1)
      }
      end = range.upperBound
      index = range.isEmpty ? end + 1 : end
    }
    return found
  }
}

extension Matcher {
  func part(_ range: Range<Int>) -> ByteString { ByteString(text[range]) }
}
