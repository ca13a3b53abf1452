/// What is wrong with an expression, at a place.
struct SyntaxError: Error {
  let message: String
  /// Bytes before the place.
  let offset: Int
  /// The function that there is not, if that is all.
  let missingFunction: String?

  init(_ message: String, at offset: Int, missingFunction: String? = nil) {
    self.message = message
    self.offset = offset
    self.missingFunction = missingFunction
  }
}
