/// A parse or type-checking error.
struct SyntaxError: Error {
  let message: String
  /// The byte offset in the source.
  let offset: Int

  init(_ message: String, at offset: Int) {
    self.message = message
    self.offset = offset
  }
}
