public enum StoreLimits {
  /// The longest TTL of a lease. A longer one fails with OutOfRange.
  public static let leaseSeconds: Int64 = 9_000_000_000
  /// The size of the cache of recent records that all watches share. Slower watches read history from the engine.
  public static let recentRecordBytes = 32 * 1024 * 1024
  /// The size to which that cache shrinks when its changes are 15 to 30 seconds old, without the Kubernetes API.
  public static let agedRecordBytes = 4 * 1024 * 1024
  /// The size of the current keys and values up to which a member without the Kubernetes API keeps all values in
  /// memory. A larger store keeps those that were used twice in ten minutes, and reads the others from disk.
  public static let smallStoreBytes: Int64 = 32 * 1024 * 1024
  /// The number of revisions whose authors stay in memory, where backups find them even after a compaction. Older
  /// authors are read from disk.
  public static let recentAuthors = 16_384
  /// The maximum number of watches on one stream. Further ones are canceled with a reason.
  public static let watchesPerStream = 100_000
  /// The maximum size of the events in one response, for watches that requested fragmentation. The rest follows in
  /// further fragments.
  public static let watchFragmentBytes = 1_572_864
  /// The size of compacted versions in the engine above which its files are rewritten. In a large store, the threshold
  /// is half the size of the uncompacted versions.
  public static let droppedBytes: Int64 = 64 * 1024 * 1024
  /// The number of compacted versions that triggers their deletion from the engine, if it also exceeds the key count.
  /// Each costs 16 bytes of memory until then.
  public static let droppedVersions = 1_000_000
  /// The number of records that a read collects before it yields to the writer.
  public static let rangeSliceRecords = 1_000
  /// The maximum number of open reads that outlive a compaction. It ends further ones.
  public static let retainedReads = 256
  /// The memory for the compacted versions that those reads need, reduced on low-memory hosts.
  /// Beyond it, a read is cut off.
  public static let retainedReadBytes = 128 * 1024 * 1024
  /// The maximum number of keys that a command deletes eagerly. Larger deletions write tombstones in the background.
  public static let keysDeletedAtOnce = 1_000
  /// The number of resources, and of first segments of other keys, whose usage is counted
  /// separately. Further ones are counted, and refused, as one group `*`. No new name gets its own
  /// group until that one is empty.
  public static let countedPrefixes = 4_096
  /// The number of namespaces whose usage is counted separately. Further ones are in the group `*`,
  /// and have no budget of their own.
  public static let countedNamespaces = 100_000
  /// The number of groups of keys whose history is counted. Further groups show no history, and are not throttled.
  public static let groupsWithHistory = 500_000
}
