/// The limits of the etcd API.
public enum EtcdLimits {
  /// The default of `--max-txn-ops`, for each list of a transaction. More fail with InvalidArgument.
  public static let transactionOperations = 128
  /// Keys that a transaction reads in its compares and ranges, or that a delete returns. More fail with
  /// ResourceExhausted.
  public static let keysReadByTransaction = 10_000_000
  /// The TTL of the lease that is granted for a lock or campaign without one.
  public static let orphanLeaseSeconds: Int64 = 60
  /// Calls that wait for a lock or an election. More fail with ResourceExhausted.
  public static let waitingCalls = 10_000
  /// Lease renewals in flight on one stream. At the limit, the member stops reading that stream.
  public static let renewalsUnderWay = 256
  /// Samples of metrics that are kept for the web page: half an hour. The oldest is dropped.
  public static let recentSamples = 360
  /// The interval between two samples.
  public static let recentSampleSeconds = 5
  /// Series in one sample; a cluster of three has about seventy. Further ones are omitted.
  public static let recentSeries = 512
  /// Keys in the first chunk of a streamed range.
  public static let rangeStreamFirstKeys = 10
  /// Snapshots that are streamed at once. More fail with ResourceExhausted.
  public static let openSnapshots = 4
  /// How long a snapshot stream waits for a client that does not read. Then it fails with Aborted.
  public static let snapshotStallSeconds: Int64 = 60
}
