/// The limits of a streamed response.
enum ChunkLimits {
  /// A chunk is sent once it reaches this size.
  static let bytes = 262_144
  /// The number of records in one batch.
  static let records = 500
  /// The number of batches after which a reader thread yields.
  static let batchesPerSlice = 8
  /// The delay before a retry if the reader queue is full.
  static let retrySeconds = 0.1
  /// The bytes that one response, and all responses together, may buffer during webhook conversion. Beyond that,
  /// streaming starts.
  static let bufferedBytes = 32 * 1024 * 1024
  static let totalBufferedBytes = 128 * 1024 * 1024
}
