public import KeelsonArchive
internal import KeelsonEnvironment
public import KeelsonMVCC
internal import KeelsonPrimitives

public struct ArchiveSettings: Sendable {
  /// Opens the target. Its requests poll the argument, and end when it returns true.
  public var openTarget:
    @Sendable (_ isCancelled: @escaping @Sendable () -> Bool) throws -> any BackupTarget
  /// The key file, or nil for no encryption. It is read again for each object, so that keys rotate without a restart.
  public var keyFile: String?
  /// Whether a timeline may start without a key. One that has unencrypted backups goes on in any case.
  package var allowsUnencrypted = true
  /// Whether the member runs with `--new-store`. See `StartCheck`.
  package var hasNewStoreFlag = false
  /// For a `LocalArchive`, which every member writes: what takes the place of the leader's term.
  var localTerm: (@Sendable () -> Term?)?
  /// A directory of the job's own, for the spool and for restore drills.
  public var directory: String
  /// How long changes are collected before they are uploaded.
  public var uploadInterval = Duration.seconds(4)
  /// The time between two checks of a target with few objects.
  package var upkeepInterval = Duration.seconds(60)
  /// The size of the segments that may wait on disk during an outage of the target.
  public var spoolBytes: Int64 = 256 << 20
  /// Returns the current schedules, one of which is named `ArchiveSchedule.defaultName`.
  public var schedules: @Sendable (Store) -> [ArchiveSchedule]

  var isLocal: Bool { localTerm != nil }

  public init(
    directory: String, schedules: @escaping @Sendable (Store) -> [ArchiveSchedule],
    openTarget: @escaping @Sendable (@escaping @Sendable () -> Bool) throws -> any BackupTarget
  ) {
    (self.directory, self.schedules, self.openTarget) = (directory, schedules, openTarget)
  }
}

/// When full backups are taken, and which are kept.
public struct ArchiveSchedule: Sendable {
  /// The schedule of the flags. It also owns the first backup, those after a gap, and those of deleted schedules.
  public static let defaultName = "default"

  public var name = Self.defaultName
  public var retention: RetentionPolicy
  /// Whether a restore drill follows each backup.
  public var drills = true
  /// Why the schedule is invalid. It then runs at the times of the flags, and deletes nothing.
  public var problem: String?
  /// The Unix time from which the first backup is scheduled.
  public var created: Int64 = 0
  /// Returns the Unix time of the backup that follows one at a given time, or nil for none.
  public var next: @Sendable (Int64) -> Int64?

  public init(retention: RetentionPolicy, next: @escaping @Sendable (Int64) -> Int64?) {
    (self.retention, self.next) = (retention, next)
  }

  /// Returns when the next backup is due. After a downtime that is one backup at once. Backups that are dated in the
  /// future are ignored.
  public func due(after backups: [BackupManifest], now: Int64) -> Int64? {
    let times = backups.filter { $0.origin.schedule == name }.map(\.time.seconds).filter {
      $0 <= now
    }
    return next(times.max() ?? min(created, now))
  }
}

extension RetentionPolicy {
  /// Combines the two flags for retention. Returns nil if the thinning rules are invalid, or if everything is kept anyway.
  public init?(_ retention: BackupRetention, thinning: String) {
    self.init()
    switch retention {
    case .all: if !thinning.isEmpty { return nil }
    case .count(let number): count = number
    case .seconds(let age): seconds = age
    }
    guard setThinning(thinning) else { return nil }
  }
}
