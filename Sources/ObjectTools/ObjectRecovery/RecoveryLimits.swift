public enum RecoveryLimits {
  /// The size of the versions that an undo holds in memory. With more, it writes nothing.
  public static let undoHistoryBytes = 512 * 1024 * 1024
  /// How many revisions before and after a deletion `recover` searches for a wider accident, if a
  /// tenth of them has shown a long one. It does not mention the deletions beyond them.
  public static let surroundingRevisions = 10_000
  /// The number of objects, or of namespaces, whose history an undo requests one by one. For more,
  /// it reads that of their kinds, and keeps only what it needs.
  public static let singleKeyReads = 32
}
