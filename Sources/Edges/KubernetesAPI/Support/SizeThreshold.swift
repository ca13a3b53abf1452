/// Sizes, in bytes, that select where and how a request is processed.
enum SizeThreshold {
  /// Objects up to this size are encoded on the event loop, which takes less than a millisecond.
  static let inlineRead = 8_192
  /// Writes up to this size are admitted on the event loop. A node's Lease is smaller, and a Pod is larger.
  static let inlineWrite = 1_536
  /// Responses from this size are compressed if the client accepts gzip, as in kube-apiserver.
  static let compression = 131_072
}
