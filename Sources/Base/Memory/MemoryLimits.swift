public enum MemoryLimits {
  /// How long a request waits for memory. It then gets 429 or ResourceExhausted.
  public static let memoryWaitSeconds = 20
  /// The maximum number of requests that wait for memory for one use, and twice that of one user or
  /// connection. More get 429 or ResourceExhausted.
  public static let memoryWaiters = 4_096
  /// The memory that a response or a plan may use without a reservation, so that large ones cannot
  /// starve small ones.
  public static let unreservedBytes = 1_048_576
}
