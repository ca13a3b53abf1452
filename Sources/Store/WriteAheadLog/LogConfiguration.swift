public import KeelsonPrimitives

public struct LogConfiguration: Hashable, Sendable {
  /// The size of a segment file, from 512 bytes to 1 GiB. A log's first segment is at most 4 MiB, and a larger batch
  /// gets a segment of its own.
  public var segmentBytes: Int
  /// The buffer size at which `append` writes and syncs automatically.
  public var batchBytes: Int
  /// The number of retired segment files that are kept for reuse.
  public var spareSegments: Int
  /// A random value that clients cannot guess, chosen by the owner each time it opens the log.
  ///
  /// It seeds the checksums of new segments, so that a stored value cannot be mistaken for a log record.
  public var salt: UInt64
  /// Whether to record in a separate file how far the log is synced. Enable this only if syncs are really durable.
  public var keepsMarks: Bool
  #if DEBUG || PLANTED_BUGS
    /// A deliberate bug that tests must detect.
    package var plantedBug: PlantedBug?
  #endif

  public static let defaultSegmentBytes = 64 * 1024 * 1024

  /// Creates a configuration with production defaults. The salt has no default, because a missing salt would go
  /// unnoticed until a client stored a forged record.
  public init(
    segmentBytes: Int = Self.defaultSegmentBytes, batchBytes: Int = LogLimits.logBatchBytes,
    spareSegments: Int = 2, salt: UInt64, keepsMarks: Bool = true
  ) {
    self.segmentBytes = segmentBytes
    self.batchBytes = batchBytes
    self.spareSegments = spareSegments
    self.salt = salt
    self.keepsMarks = keepsMarks
  }

  /// Returns whether a deliberate bug is enabled. Always false outside test builds.
  func has(_ bug: PlantedBug) -> Bool {
    #if DEBUG || PLANTED_BUGS
      plantedBug == bug
    #else
      false
    #endif
  }
}

/// An incomplete write that was truncated on open. Nothing in it was acknowledged.
public struct TornTail: Hashable, Sendable {
  public var file: String
  /// The offset of the incomplete write.
  public var offset: Int64
  /// The number of bytes truncated.
  public var bytes: Int64
}

/// The state of a log after it was opened.
public struct LogRecovery: Hashable, Sendable {
  /// The index of the log's first entry, or `lastIndex + 1` if the log is empty.
  public var firstIndex: LogIndex
  public var lastIndex: LogIndex
  public var hardState: HardState
  /// The number of segment files in use.
  public var segments: Int
  public var tornTail: TornTail?
}
