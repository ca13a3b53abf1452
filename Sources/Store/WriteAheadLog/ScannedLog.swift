public import KeelsonEnvironment
public import KeelsonPrimitives

/// A log that has been locked, read and validated, but not yet modified. This allows the scan to run before the
/// engine's applied index is known.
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

  /// Returns whether a file name shows that its directory contains, or once contained, a log.
  public static func isLogFile(_ name: String) -> Bool {
    Segment.sequence(ofName: name) != nil || name == SyncMarkFile.name
  }

  /// The index of the log's first entry, or one past the last if it is empty. Nil if the directory has no segment.
  public var firstIndex: LogIndex? { recovery.segments.isEmpty ? nil : recovery.contents.base.next }

  /// The index of the log's last entry, or of the entry after which an empty log starts.
  package var lastIndex: LogIndex { recovery.contents.lastIndex }

  package var hardState: HardState { recovery.contents.hardState }

  /// Throws `damaged` if the log ends before its own commit index, or before an entry that is known to have been
  /// durable.
  public func checkReaches(_ durableMark: LogIndex) throws(LogError) {
    do { try recovery.checkReaches(durableMark) } catch {
      throw LogError(unknown: error, directory: directory.path)
    }
  }
}

extension LogError {
  /// Converts an untyped error from reading or decoding files.
  init(unknown error: any Error, directory: String) {
    switch error {
    case let error as LogError: self = error
    case let error as FileError: self = LogError(error, directory: directory)
    default: fatalError("an error of an unknown kind: \(error)")
    }
  }
}
