/// Why an expression has no value.
public struct EvaluationError: Error, Hashable, Sendable {
  /// What happened, such as "no such key: a".
  public var message: String
  /// Whether the expression was ended because it cost too much. `&&` and `||` never absorb this.
  public var isOverBudget = false

  /// Says what happened.
  public init(_ message: String) { self.message = message }

  static let noOverload = EvaluationError("no such overload")

  static let overBudget = {
    var error = EvaluationError("operation cancelled: actual cost limit exceeded")
    error.isOverBudget = true
    return error
  }()

  static func noKey(_ name: String) -> EvaluationError { EvaluationError("no such key: \(name)") }
}

/// A text between quotation marks, shortened where it is long, for messages.
func quoted(_ text: String) -> String {
  text.utf8.count > 200 ? "\"\(text.unicodeScalars.prefix(100))…\"" : "\"\(text)\""
}
