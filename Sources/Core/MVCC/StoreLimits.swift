/// The limits of the MVCC store and its watches.
public enum StoreLimits {
  /// The longest TTL of a lease. A longer one fails with OutOfRange.
  public static let leaseSeconds: Int64 = 9_000_000_000
  /// The cache of recent records that all watches share. Slower watches read history from the engine.
  public static let recentRecordBytes = 32 * 1024 * 1024
  /// Watches on one stream. Another one is cancelled with a reason.
  public static let watchesPerStream = 100_000
  /// Events in one response of a watch that asked for fragments.
  public static let watchFragmentBytes = 1_572_864
  /// Compacted versions that are still in files; in a large store, half the size of the other versions. Above it, files
  /// are rewritten.
  public static let droppedBytes: Int64 = 64 * 1024 * 1024
  /// The number of those versions; in a store with more keys, the number of keys. Each costs 16 bytes of memory.
  public static let droppedVersions = 1_000_000
  /// Records that a read collects before it yields to the writer.
  public static let rangeSliceRecords = 1_000
  /// Keys that one command deletes synchronously. For more, the tombstones are written in the background.
  public static let keysDeletedAtOnce = 1_000
}
