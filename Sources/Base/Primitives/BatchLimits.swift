/// The limits of batch transactions, on which servers and clients agree (ADR 24).
public enum BatchLimits {
  /// The maximum number of writes. A batch may have twice as many comparisons.
  public static let operationsMax = 20_000
  /// The maximum encoded size. Each write is also limited like a request of its own.
  public static let bytesMax = 64 * 1024 * 1024
  /// The maximum body size of an atomic apply in the Kubernetes API. A larger one gets 413.
  public static let applyBodyBytes = 48 * 1024 * 1024
}
