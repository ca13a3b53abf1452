public enum RecoveryLimits {
  /// The size of the versions that an undo holds in memory. With more, it writes nothing. A member with
  /// little memory allows less.
  public static let undoHistoryBytes = 512 * 1024 * 1024
  /// How many revisions before and after a deletion `recover` searches for a wider accident, if a
  /// tenth of them has shown a long one. It does not mention the deletions beyond them, and none at all
  /// among more than twice as many writes.
  public static let surroundingRevisions = 10_000
  /// How long a recovery waits for a controller while nothing is deleted in the store. It then takes
  /// that controller for absent.
  public static let controllerSilenceSeconds = 15
  /// How long a recovery waits for a controller that is still deleting objects. It then goes on, and
  /// fails unless its check finds the objects in place.
  public static let controllerWaitSeconds = 90
  /// How often a recovery takes in the objects that a deletion has reached meanwhile, before its
  /// write and after it. It fails if they go on.
  public static let recoveryRounds = 4
  /// The number of objects, or of namespaces, whose history an undo requests one by one. For more,
  /// it reads that of their kinds, and keeps only what it needs.
  public static let singleKeyReads = 32
}
