public import Primitives

/// How a log is laid out.
public struct LogConfiguration: Hashable, Sendable {
  /// Bytes of a segment file; from 512 bytes to 1 GiB. The first one of a log has at most
  /// 4 MiB, and a batch that is longer gets a segment of its own.
  public var segmentBytes: Int
  /// Bytes of buffered records at which `append` writes and syncs by itself.
  public var batchBytes: Int
  /// Files that are kept for reuse; more are removed.
  public var spareSegments: Int
  /// A number that clients cannot guess, drawn by the owner each time it opens the log.
  ///
  /// It goes into the checksums of new segments, so that no stored value can pass for a log record.
  public var salt: UInt64
  /// Whether it is noted beside the segments how far they are synced; only where syncs do what they say.
  public var keepsMarks: Bool
  #if DEBUG || PLANTED_BUGS
    /// A fault for tests to find.
    package var plantedBug: PlantedBug?
  #endif

  /// Bytes of a segment file in production.
  public static let usualSegmentBytes = 64 * 1024 * 1024

  /// Describes a layout; by default the one for production. The salt has no default, because a log without one works
  /// as well, until somebody stores what passes for its records.
  public init(
    segmentBytes: Int = Self.usualSegmentBytes, batchBytes: Int = LogLimits.logBatchBytes,
    spareSegments: Int = 2, salt: UInt64, keepsMarks: Bool = true
  ) {
    self.segmentBytes = segmentBytes
    self.batchBytes = batchBytes
    self.spareSegments = spareSegments
    self.salt = salt
    self.keepsMarks = keepsMarks
  }

  /// Whether a fault was planted; never outside of tests.
  func has(_ bug: PlantedBug) -> Bool {
    #if DEBUG || PLANTED_BUGS
      plantedBug == bug
    #else
      false
    #endif
  }
}

/// An unfinished write that opening cut off: nothing in it was ever acknowledged.
public struct TornTail: Hashable, Sendable {
  /// The segment file.
  public var file: String
  /// Where the unfinished write begins.
  public var offset: Int64
  /// How many bytes were cut.
  public var bytes: Int64
}

/// What opening a log found.
public struct LogRecovery: Hashable, Sendable {
  /// The first entry kept; one past the last if there is none.
  public var firstIndex: LogIndex
  /// The last entry.
  public var lastIndex: LogIndex
  /// The hard state.
  public var hardState: HardState
  /// The segment files in use.
  public var segments: Int
  /// The unfinished write that was cut, if there was one.
  public var tornTail: TornTail?
}
