public enum EtcdLimits {
  /// The default of `--max-txn-ops`. A transaction with more compares, or a longer branch, fails with InvalidArgument.
  public static let transactionOperations = 128
  /// The maximum number of keys that a transaction reads or a delete returns. More fail with ResourceExhausted.
  public static let keysReadByTransaction = 10_000_000
  /// The maximum size of all peer URLs in a request. Comparing them as `String` can take quadratic time.
  public static let peerURLBytes = 4_096
  /// The TTL of the lease that the server grants if a lock or campaign request has no lease.
  public static let orphanLeaseSeconds: Int64 = 60
  /// The maximum number of calls waiting for a lock or an election. More fail with ResourceExhausted.
  public static let waitingCalls = 10_000
  /// The maximum number of lease renewals in flight on one stream. At the limit, the member stops reading the stream.
  public static let renewalsUnderWay = 256
  /// The number of metric samples retained for the web page, which cover half an hour. At the limit, the oldest is
  /// dropped.
  public static let recentSamples = 360
  /// The interval between two metric samples.
  public static let recentSampleSeconds = 5
  /// The maximum number of series in a metric sample. A cluster of three has about seventy. Further ones are left out.
  public static let recentSeries = 512
  /// The number of keys in the first chunk of a streamed range. Further keys follow in later chunks. A range with a
  /// sort target other than the key has only one chunk.
  public static let rangeStreamFirstKeys = 10
  /// The maximum number of concurrent snapshot streams. More fail with ResourceExhausted.
  public static let openSnapshots = 4
  /// How long a snapshot stream waits for a client that does not read. Then it fails with Aborted.
  public static let snapshotStallSeconds: Int64 = 60
}
