public enum LogLimits {
  /// The maximum size of one log write. A larger batch is split.
  public static let logBatchBytes = 8 * 1024 * 1024
}
