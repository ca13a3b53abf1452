package import KeelsonPrimitives

extension ByteString {
  /// Splits at a separator, and keeps empty parts. The result is never empty.
  package func parts(separatedBy separator: ByteString, maxSplits: Int = .max) -> [ByteString] {
    split(separator: separator, maxSplits: maxSplits, omittingEmptySubsequences: false)
      .map(ByteString.init)
  }
}
