public import KeelsonArchive
public import KeelsonEnvironment
public import KeelsonPrimitives

/// What the archive job knows and does. Apart from the counters, it has content only on the leader.
public struct ArchiveStatus: Sendable {
  /// Whether this member is the leader, and so responsible for the archive.
  public internal(set) var isActive = false
  /// The timeline in the target. Nil until this leader has listed it.
  public internal(set) var timeline: TimelineID?
  /// Whether this leader has checked the whole timeline, so that `backups` is complete.
  public internal(set) var isListed = false
  /// The verified full backups, oldest first.
  public internal(set) var backups: [BackupManifest] = []
  /// The newest state that can be restored. Until the target is listed, the time is the last that this member knew.
  public internal(set) var restorableRevision = Revision.zero
  public internal(set) var restorableTime = WallTime(nanoseconds: 0)
  /// Why changes are not being uploaded, if they are not.
  public internal(set) var problem: String?
  /// Why expired backups are not deleted, if they are not.
  public internal(set) var retentionProblem: String?
  /// Why the target cannot be checked, or segments cannot be merged.
  public internal(set) var checkProblem: String?
  public internal(set) var mergeProblem: String?
  /// The time of the last check, or when this member became the leader.
  var checkTime = WallTime(nanoseconds: 0)
  /// The start of the newest restorable range.
  var oldestTime: WallTime?
  /// The Unix time at which any leader last found a loss, or 0.
  package internal(set) var lastLossSeconds: Int64 = 0
  public internal(set) var running: ArchiveTask?
  /// The latest tasks that this leader has ended, oldest first.
  public internal(set) var outcomes: [ArchiveOutcome] = []
  public internal(set) var lastDrill: DrillRecord?
  var counters = (uploadedBytes: 0 as Int64, uploadFailures: 0, backupFailures: 0, gaps: 0)
}

/// A full backup or a restore drill. Tasks run one at a time.
public struct ArchiveTask: Hashable, Sendable {
  public enum Kind: Hashable, Sendable { case backup, drill }

  public var kind: Kind
  public var origin: BackupManifest.Origin

  public init(_ kind: Kind, _ origin: BackupManifest.Origin) {
    (self.kind, self.origin) = (kind, origin)
  }
}

public struct ArchiveOutcome: Sendable {
  public enum Result: Sendable {
    case backedUp(BackupManifest)
    case drilled(DrillReport)
    /// A drill could not run, which says nothing about the backups.
    case skipped(String)
    case failed(String)
    /// Changes or backups were lost. The task is the backup that ends the gap.
    case gap(String)
  }

  /// Counts the outcomes of this process, from 1.
  public var number: Int
  public var task: ArchiveTask
  public var result: Result
  public var start: WallTime
  public var end: WallTime
}

/// What a restore drill has restored, and found equal to the store.
public struct DrillReport: Sendable {
  public var backup: String
  public var revision: Revision
  public var keyCount: Int
  public var hash: UInt32
  /// The earlier full backup whose changes led to `backup`, if there is one.
  public var replayedFrom: String?
}
