/// A parse or type-checking error.
struct SyntaxError: Error {
  let message: String
  /// The byte offset in the source.
  let offset: Int
  /// The name of the function, if the error is about an unknown function.
  let missingFunction: String?

  init(_ message: String, at offset: Int, missingFunction: String? = nil) {
    self.message = message
    self.offset = offset
    self.missingFunction = missingFunction
  }
}
