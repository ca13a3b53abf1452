public enum SnapshotLimits {
  /// The size of one chunk of a snapshot that is streamed to a client. The rest follows in further chunks.
  public static let snapshotChunkBytes = 32 * 1024

  /// How many damaged places a rescue names in one log or database.
  package static let reportedDamage = 20
}
