public import KeelsonPrimitives

public struct EvaluationError: Error, Hashable, Sendable {
  public var message: ByteString
  /// Whether evaluation exceeded the cost limit. `&&` and `||` never absorb this error.
  public var isOverBudget = false
  /// Whether the error ends the evaluation, like that of the cost limit.
  private(set) var isFatal = false

  public init(_ message: ByteString) { self.message = message }

  static let noOverload = EvaluationError("no such overload")

  static let overBudget = {
    var error = EvaluationError("operation cancelled: actual cost limit exceeded")
    error.isOverBudget = true
    return error
  }()

  /// Runs `body`, and makes its error one that `&&`, `||`, `all` and `exists` cannot absorb.
  ///
  /// cel-go gives up the whole evaluation if it lacks the list from which to compute the cost of a sort or of
  /// `distinct`.
  static func fatal<Result>(_ body: () throws -> Result) throws -> Result {
    do {
      return try body()
    } catch var error as EvaluationError {
      error.isFatal = true
      throw error
    }
  }

  static func noKey(_ name: ByteString) -> EvaluationError {
    EvaluationError("no such key: \(name)")
  }
}

/// Quotes a string for an error message, and truncates it if it is long.
func quoted(_ text: ByteString) -> ByteString {
  text.utf8.count > 200 ? "\"\(text.prefix(100))…\"" : "\"\(text)\""
}
