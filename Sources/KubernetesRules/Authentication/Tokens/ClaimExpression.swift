internal import KeelsonCEL
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// A CEL expression of an AuthenticationConfiguration, over a token's `claims` or the mapped `user`.
struct ClaimExpression: Sendable {
  typealias Failure = OpenIDRules.ValidationError

  static let claims = ExpressionVariable("claims", .map(.string, .dyn))
  static let user = ExpressionVariable(
    "user",
    .object(
      ObjectType(
        name: "kubernetes.UserInfo",
        fields: [
          .init(name: "username", type: .string), .init(name: "uid", type: .string),
          .init(name: "groups", type: .list(.string)),
          .init(name: "extra", type: .map(.string, .list(.string))),
        ])))

  let code: Expression
  /// The field of the configuration, for messages.
  let field: ByteString
  /// What to log if a validation rule is false.
  var message = ""

  func string(_ input: Value) throws(Failure) -> ByteString {
    guard case .string(let text) = try evaluate(input) else {
      throw failure("must return a string")
    }
    return text
  }

  /// Accepts null, a string or a list of strings, and omits empty strings.
  func strings(_ input: Value) throws(Failure) -> [ByteString] {
    let result = try evaluate(input)
    if case .null = result { return [] }
    var elements = [result]
    if case .list(let list) = result, let all = try? list.elements() { elements = all }

    return try elements.map { element throws(Failure) in
      if case .string(let text) = element { return text }
      throw failure("must return a string or a list of strings")
    }.filter { !$0.isEmpty }
  }

  func check(_ input: Value) throws(Failure) {
    guard case .bool(true) = try evaluate(input) else {
      throw failure("is not true" + (message.isEmpty ? "" : ": \(message)"))
    }
  }

  private func evaluate(_ input: Value) throws(Failure) -> ExpressionValue {
    var budget = CostBudget()
    do throws(EvaluationError) {
      return try code.evaluate([ExpressionValue(ClaimNode(root: input))], budget: &budget)
    } catch { throw failure("failed: \(error.message)") }
  }

  private func failure(_ text: ByteString) -> Failure { Failure("\(field) \(text)") }
}
