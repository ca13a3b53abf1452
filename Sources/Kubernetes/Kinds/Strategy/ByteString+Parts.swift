internal import Primitives

extension ByteString {
  /// Splits at a separator, and keeps empty parts. The result is never empty.
  func parts(separatedBy separator: ByteString, maxSplits: Int = .max) -> [ByteString] {
    split(separator: separator, maxSplits: maxSplits, omittingEmptySubsequences: false)
      .map(ByteString.init)
  }
}
