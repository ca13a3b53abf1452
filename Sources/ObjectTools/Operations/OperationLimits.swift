public enum OperationLimits {
  /// The pause after which a client's next write starts another operation.
  public static let operationPauseSeconds = 2
  /// The same for a Helm command whose release is still pending, because it waits for hooks or pods.
  public static let helmPauseSeconds = 3_600
  /// How long after an operation the writes of controllers count as its consequences. What follows from a
  /// deletion counts at any time.
  public static let consequenceSeconds = 120
  /// The number of changes at which a list of the history ends. `history` then fails, and `--until` shows earlier ones.
  public static let listedChanges = 10_000
}
