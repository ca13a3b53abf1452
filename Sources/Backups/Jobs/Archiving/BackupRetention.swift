/// The value of `--backup-retention`: which full backups are kept when a new one has been verified.
public enum BackupRetention: Hashable, Sendable {
  case all
  /// Keeps this many backups, including the new one.
  case count(Int)
  /// Keeps every moment of this many seconds.
  case seconds(Int64)

  /// Parses a number of backups, where 0 means all, or a duration of at least a second.
  /// - Parameter seconds: `text` parsed as a duration, or nil if it is not one.
  public init?(_ text: String, seconds: Int64?) {
    if let count = Int(text), (0...1_000_000).contains(count) {
      self = count == 0 ? .all : .count(count)
    } else if let seconds, seconds >= 1 {
      self = .seconds(seconds)
    } else {
      return nil
    }
  }
}
