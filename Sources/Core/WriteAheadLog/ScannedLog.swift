public import Environment
public import Primitives

/// A log whose files were read and checked, and whose directory is locked, but in which nothing was changed yet: so
/// that it can be read before it is known how far it must reach.
public struct ScannedLog: Sendable {
  let directory: SegmentDirectory
  let recovery: SegmentRecovery
  let markFile: SyncMarkFile

  /// Reads and checks the log in a directory, which is created if needed. Cost: reads all segments, one in memory at
  /// a time.
  public init(
    directory path: String, fileSystem: any FileSystem, configuration: LogConfiguration
  ) throws(LogError) {
    do {
      directory = try SegmentDirectory(
        path: path, fileSystem: fileSystem, configuration: configuration)
      var recovery = SegmentRecovery(directory: directory)
      try recovery.readAll()
      markFile = try SyncMarkFile(directory)
      if let mark = markFile.last { try recovery.checkReaches(mark) }
      self.recovery = recovery
    } catch {
      throw LogError(unknown: error, directory: path)
    }
  }

  /// Whether a file of this name shows that its directory holds a log, or has held one.
  public static func isLogFile(_ name: String) -> Bool {
    Segment.sequence(ofName: name) != nil || name == SyncMarkFile.name
  }

  /// The first entry kept, or one past the last if there is none; nil if the directory holds no segment.
  public var firstIndex: LogIndex? { recovery.segments.isEmpty ? nil : recovery.contents.base.next }

  /// Throws `damaged` if the log ends before its own commit, or before an entry that is known to have been durable.
  public func checkReaches(_ durableMark: LogIndex) throws(LogError) {
    do { try recovery.checkReaches(durableMark) } catch {
      throw LogError(unknown: error, directory: directory.path)
    }
  }
}

extension LogError {
  /// What went wrong where files are read and decoded.
  init(unknown error: any Error, directory: String) {
    switch error {
    case let error as LogError: self = error
    case let error as FileError: self = LogError(error, directory: directory)
    default: fatalError("an error of an unknown kind: \(error)")
    }
  }
}
