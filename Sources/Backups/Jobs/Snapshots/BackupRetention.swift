internal import KeelsonPrimitives

/// Which older backups are kept when a new one has been verified.
public enum BackupRetention: Hashable, Sendable {
  case all
  /// Keeps this many backups, including the new one.
  case files(Int)
  /// Keeps the backups that are at most this many seconds old.
  case seconds(Int64)

  /// The maximum number of backups that expire by age in one run, so that a clock far ahead or a long downtime does not
  /// delete them all.
  static let expiredAtOnce = 2

  /// Parses a number of files, where 0 means all, or a duration of at least a second.
  /// - Parameter seconds: `text` parsed as a duration, or nil if it is not one.
  public init?(_ text: String, seconds: Int64?) {
    if let count = Int(text), (0...1_000_000).contains(count) {
      self = count == 0 ? .all : .files(count)
    } else if let seconds, seconds >= 1 {
      self = .seconds(seconds)
    } else {
      return nil
    }
  }

  /// Returns the backups to delete now that `new` is verified.
  ///
  /// Only a backup of the same store history (timeline ID), at the same or a lower revision, is superseded by the new
  /// one. Revisions give the order, because the clock may have been wrong.
  /// - Parameter own: the backups without a timeline that are known to be of this history.
  func expired(among backups: [BackupName], after new: BackupName, own: Set<BackupName> = [])
    -> [BackupName]
  {
    func isSameHistory(_ backup: BackupName) -> Bool {
      backup.timeline == nil ? own.contains(backup) : backup.timeline == new.timeline
    }
    func order(_ backup: BackupName) -> (Revision, Int64) {
      (backup.revision, backup.time > new.time ? .min : backup.time)
    }
    let older = backups.filter {
      isSameHistory($0) && $0.revision <= new.revision && $0 != new
    }.sorted { order($0) < order($1) }
    return switch self {
    case .all: []
    case .files(let count): older.dropLast(max(0, count - 1))
    case .seconds(let seconds):
      Array(older.filter { $0.time < new.time - seconds }.prefix(Self.expiredAtOnce))
    }
  }
}
