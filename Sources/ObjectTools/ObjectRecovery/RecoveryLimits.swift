public enum RecoveryLimits {
  /// The size of the versions that an undo holds in memory. With more, it writes nothing.
  public static let undoHistoryBytes = 512 * 1024 * 1024
  /// How many revisions before and after a deletion `recover` searches for a wider accident. It
  /// does not mention the deletions beyond them.
  public static let surroundingRevisions = 10_000
}
