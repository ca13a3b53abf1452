package enum ChunkLimits {
  /// The size in bytes at which a chunk is sent.
  package static let bytes = 262_144
  /// The size at which a chunk ends within a batch. Its last item usually fits into a buffer of twice `bytes`.
  package static let fullBytes = 458_752
  /// The number of records in one batch.
  package static let records = 500
  /// The stored size of a batch whose records are only matched, or reduced to their metadata. Records that must be loaded
  /// or decrypted are limited to `bytes`; the others are shared with the store.
  package static let skimmedBytes = 4 * 1024 * 1024
  /// The size up to which the items of a protobuf list are kept while its length is summed.
  package static let keptBytes = 1024 * 1024
  /// The number of batches, and the time, after which a reader thread yields.
  package static let batchesPerSlice = 8
  package static let sliceTime = Duration.milliseconds(20)
  /// The delay before a retry if the reader queue is full.
  package static let retrySeconds = 0.1
  /// The maximum number of bytes that a response may buffer during webhook conversion. Beyond it, or if memory is
  /// short, streaming starts.
  package static let bufferedBytes = 32 * 1024 * 1024
  /// The memory of a streamed response besides its chunk: a batch of records, and the state of its compression.
  package static let streamBytes = 768 * 1024
  /// What a streamed response reserves until it has seen its objects, which is enough for the largest.
  package static let firstReservationBytes = 4 * 1024 * 1024
}
