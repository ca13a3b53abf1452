/// Sizes that select where and how a request is processed.
enum SizeThreshold {
  /// The maximum size of an object that is encoded on the event loop, which takes less than a millisecond.
  static let inlineRead = 8_192
  /// The maximum size of a write that is admitted on the event loop. A node's Lease is smaller, and a Pod is larger.
  static let inlineWrite = 1_536
  /// The response size from which gzip is used if the client accepts it, as in kube-apiserver.
  static let compression = 131_072
  /// The number of keys to count, and of objects to scan, that takes about 50 ms and so is a long read.
  static let longCountKeys = 100_000
  static let longReadObjects = 5_000
}
