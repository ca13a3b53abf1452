package import KeelsonMemory
public import KeelsonPrimitives

public struct StoreConfiguration: Sendable {
  /// The size limit of the recent changes in memory. Records not yet written to the engine may exceed it.
  public var recentRecordBytes = StoreLimits.recentRecordBytes
  /// The number of keys that a read visits before it releases the lock for the writer.
  public var rangeSliceRecords = StoreLimits.rangeSliceRecords
  /// The maximum number of keys that a range deletion or lease revocation deletes eagerly. Larger deletions take effect
  /// just as fast, but write their tombstones later (`Store.writeTombstones`).
  public var keysDeletedAtOnce = StoreLimits.keysDeletedAtOnce
  /// The approximate number of tombstones per call of `Store.writeTombstones`.
  public var tombstoneSliceKeys = 200
  /// The size of compacted versions in the engine that triggers their deletion, if it also exceeds half of the store's
  /// logical size.
  public var droppedBytes = StoreLimits.droppedBytes
  /// The number of compacted versions in the engine that triggers their deletion, if it also exceeds the number of live
  /// keys.
  public var droppedVersions = StoreLimits.droppedVersions
  /// The maximum number of versions that one call of `Store.compactSlice` drops.
  public var compactionSliceVersions = 250
  /// The approximate size of one engine batch. It is copied twice, which is fastest within the processor's cache.
  public var engineBatchBytes = 256 * 1024
  /// The size at which a history read for a watch stops, at the next transaction boundary.
  public var historyReadBytes = 4 * 1024 * 1024
  /// The parallel-for loop that decodes records when a store is opened. The default is sequential.
  public var concurrently: ConcurrentLoop = { count, body in
    for number in 0..<count { body(number) }
  }

  /// The number of chunks decoded before superseded versions are freed. It keeps the peak memory for opening a store
  /// nearly independent of the length of its history.
  public var chunksAtOnce = 32

  /// The parallel-for loop that decodes records when a snapshot is installed, which is not urgent.
  public var snapshotLoop: ConcurrentLoop = { count, body in
    for number in 0..<count { body(number) }
  }

  /// The engine size up to which opening a store loads all values. In a larger engine, large values are read and
  /// verified, but are not cached until a read or `Store.loadValues` needs them.
  public var wholeLoadBytes: Int64 = 64 * 1024 * 1024
  /// The approximate memory budget for keys and current values. Above it, `Store.evictValues` evicts large values.
  public var memoryBytes = Int.max
  /// The size of the current versions above which values stay in memory only while they are in use. Nil keeps all that
  /// fit `memoryBytes`, and also recent changes of any age.
  package var smallStoreBytes: Int64?
  /// The minimum size of a value that may be evicted.
  public var minEvictedValueBytes = 256
  /// Counts the records that responses read from the engine. Without room there, a read throws `StoreError.noMemory`.
  package var requestMemory = MemoryBudget(capacity: .max)
  /// The most bytes that a command or a compaction may read from the engine. They can neither wait nor be refused.
  public var engineReadBytes = Int.max
  /// Called on the engine thread with `Store.cachedBytes`, with no lock held, after each 32 MiB or so of older values has
  /// been freed. Returns whether to continue freeing immediately.
  public var canReleaseMore: @Sendable (Int) -> Bool = { _ in true }
  /// Called by long operations when the store lock is contended, to yield to other threads. May sleep briefly.
  public var pause: @Sendable () -> Void = {}
  /// Called when an evicted value cannot be read and the command can no longer fail. The process exits when it returns.
  public var onLostValue: @Sendable (String) -> Void = { fatalError($0) }

  #if DEBUG || PLANTED_BUGS
    /// A deliberate bug that tests must detect.
    package var plantedBug: PlantedBug?
  #endif

  public init() {}
}

/// Statistics about the data that the engine held when the store was opened.
public struct LoadStatistics: Hashable, Sendable {
  public var records = 0
  /// The stored size of the records.
  public var recordBytes: Int64 = 0
  /// The number of keys, including deleted ones whose tombstones are not yet compacted.
  public var keys = 0
  public var leases = 0

  public init() {}
}

/// The store's current sizes, and operation counts since it was opened.
public struct StoreStatistics: Hashable, Sendable {
  /// The number of live keys.
  public var keys = 0
  public var leases = 0
  /// The number of superseded versions that are not yet compacted.
  public var olderVersions = 0
  /// The size of all uncompacted versions, including engine keys. The quota applies to this number.
  public var logicalBytes: Int64 = 0
  /// The size of the records not yet written to the engine.
  public var unwrittenBytes = 0
  public var recentRecordBytes = 0
  /// The approximate size of the key index, excluding the records.
  public var indexBytes = 0
  /// The approximate memory usage of keys, current values and the index.
  public var memoryBytes = 0
  /// The number of keys whose current value is evicted.
  public var valuesInEngine = 0
  /// The number of keys written, including in transactions.
  public var puts: Int64 = 0
  /// The number of keys deleted.
  public var deletes: Int64 = 0
  /// The number of range reads, including in transactions.
  public var ranges: Int64 = 0
  public var transactions: Int64 = 0
  /// The number of versions that compaction has dropped.
  public var compactedVersions: Int64 = 0

  public init() {}
}

public struct Lease: Hashable, Sendable {
  public var id: LeaseID
  /// The granted TTL.
  public var seconds: Int64
  /// The remaining TTL at the last checkpoint. 0 means the full TTL.
  public var remainingSeconds: Int64
  /// The user that the lease was granted to, or empty for an unauthenticated client.
  public var owner: Bytes

  public init(id: LeaseID, seconds: Int64, remainingSeconds: Int64, owner: Bytes = []) {
    self.id = id
    self.seconds = seconds
    self.remainingSeconds = remainingSeconds
    self.owner = owner
  }
}

/// The result of etcd's HashKV.
public struct StoreHash: Hashable, Sendable {
  /// The CRC-32C of the history.
  public var hash: UInt32
  /// The revision up to which history was hashed.
  public var hashRevision: Revision
  /// The store's revision at the time of hashing, for the response header.
  public var revision: Revision
  /// The compacted revision at the time of hashing. As in etcd, it is -1 before the first compaction.
  public var compactRevision: Revision

  public init(hash: UInt32, hashRevision: Revision, revision: Revision, compactRevision: Revision) {
    self.hash = hash
    self.hashRevision = hashRevision
    self.revision = revision
    self.compactRevision = compactRevision
  }
}
