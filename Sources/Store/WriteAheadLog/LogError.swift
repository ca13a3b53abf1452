public import KeelsonEnvironment
public import KeelsonPrimitives

/// Why the log could not be opened, read or written.
public enum LogError: Error, Hashable, Sendable {
  /// Acknowledged data is lost or corrupt. The log must not be used, and nothing was repaired.
  case damaged(file: String, offset: Int64, reason: String)
  /// A later release wrote the log.
  case newerFormat(file: String, version: UInt32)
  /// Another process, or another part of this one, has the log open.
  case locked(directory: String)
  /// The disk is full. The pending write is not acknowledged, and the log accepts no more writes.
  case noSpace(FileError)
  /// A file system operation failed. If it was a write or a sync, the log accepts no more writes.
  case file(FileError)
  /// An earlier write or sync failed, so what is on disk is unknown until the log is opened again.
  case failed(earlier: String)
  /// The requested entry has been truncated from the front of the log.
  case dropped(LogIndex, firstKept: LogIndex)
  /// The directory for a new log already contains a log.
  case notEmpty(directory: String)
}

extension LogError: CustomStringConvertible {
  /// The failure and its remedy.
  public var description: String {
    switch self {
    case .damaged(let file, let offset, let reason):
      "the log is damaged: \(file) at offset \(offset): \(reason)"
    case .newerFormat(let file, let version):
      "\(file) has log format \(version), which a later release wrote; run that release"
    case .locked(let directory):
      "the log in \(directory) is in use by another process; stop it or use another directory"
    case .noSpace(let error), .file(let error):
      "the log: \(error)"
    case .failed(let earlier):
      "the log is unusable after a failure, start the member again; the failure: \(earlier)"
    case .dropped(let index, let firstKept):
      "entry \(index) is no longer in the log, which begins at \(firstKept); use a snapshot"
    case .notEmpty(let directory):
      "\(directory) has a log already; use another directory, or move this one aside"
    }
  }

  init(_ error: FileError, directory: String) {
    switch error {
    case .locked: self = .locked(directory: directory)
    case .noSpace: self = .noSpace(error)
    default: self = .file(error)
    }
  }
}
