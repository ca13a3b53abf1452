public import KeelsonPrimitives

public struct EvaluationError: Error, Hashable, Sendable {
  public var message: ByteString
  /// Whether evaluation exceeded the cost limit. `&&` and `||` never absorb this error.
  public var isOverBudget = false

  public init(_ message: ByteString) { self.message = message }

  static let noOverload = EvaluationError("no such overload")

  static let overBudget = {
    var error = EvaluationError("operation cancelled: actual cost limit exceeded")
    error.isOverBudget = true
    return error
  }()

  static func noKey(_ name: ByteString) -> EvaluationError {
    EvaluationError("no such key: \(name)")
  }
}

/// Quotes a string for an error message, and truncates it if it is long.
func quoted(_ text: ByteString) -> ByteString {
  text.utf8.count > 200 ? "\"\(text.prefix(100))…\"" : "\"\(text)\""
}
