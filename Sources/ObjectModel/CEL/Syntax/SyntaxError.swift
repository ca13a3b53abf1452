internal import KeelsonPrimitives

/// A parse or type-checking error.
struct SyntaxError: Error {
  let message: ByteString
  /// The byte offset in the source.
  let offset: Int

  init(_ message: ByteString, at offset: Int) {
    self.message = message
    self.offset = offset
  }
}
