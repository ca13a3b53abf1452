public enum SnapshotLimits {
  /// The size of one chunk of a snapshot that is streamed to a client.
  public static let snapshotChunkBytes = 32 * 1024
}
