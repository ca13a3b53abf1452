/// How much of a long answer is made at once.
enum ChunkLimits {
  /// Bytes from which on a piece is sent.
  static let bytes = 262_144
  /// Records that are read at once.
  static let records = 500
  /// How often that is done before others have their turn.
  static let batchesPerSlice = 8
  /// After how many seconds a reader thread is asked for again when too much waits for one.
  static let retrySeconds = 0.1
  /// Bytes that are kept back of an answer while a webhook converts the rest, and those of all answers together. Beyond: what
  /// there is is sent.
  static let bufferedBytes = 32 * 1024 * 1024
  static let totalBufferedBytes = 128 * 1024 * 1024
}
