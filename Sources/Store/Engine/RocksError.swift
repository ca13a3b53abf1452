internal import KeelsonPrimitives

/// Classifies RocksDB errors. The C API reports them only as strings, which start with the status code.
enum RocksError {
  static let closed = EngineError.failed(detail: "the engine is closed")

  /// Classifies an error from a read, write, flush or compaction.
  static func during(_ message: String, _ directory: String) -> EngineError {
    let detail = "\(directory): \(message)"
    if message.hasPrefix("Corruption") || message.hasPrefix("Checksum") {
      return .corrupt(detail: detail)
    }
    if message.contains("No space left on device") || message.contains("Disk quota exceeded")
      || message.hasPrefix("IO error: No space") || message.contains("Out of space")
    {
      return .noSpace(detail: detail)
    }
    return .failed(detail: detail)
  }

  /// Classifies an error from opening. In an existing database, a missing file or an unknown format means corruption.
  static func opening(_ message: String, _ directory: String, existed: Bool) -> EngineError {
    // If a table file is missing, RocksDB falls back to the LevelDB file name and reports that one.
    let detail = "\(directory): \(message.replacing(".ldb:", with: ".sst:"))"
    if message.contains("/LOCK:") || message.contains("lock hold by current process") {
      return .locked(detail: detail)
    }
    let isDamage =
      message.contains("No such file or directory") || message.hasPrefix("Not implemented")
      || message.hasPrefix("Invalid argument") || message.hasPrefix("NotFound")
    if existed && isDamage { return .corrupt(detail: detail) }
    if case .corrupt = during(message, directory) { return .corrupt(detail: detail) }
    return during(message, directory)
  }
}

extension EngineError {
  /// Whether this is an I/O error on a read, which means data loss if it persists. After a write error, the stored data
  /// may still be intact.
  public var isLostContent: Bool {
    guard case .failed(let detail) = self, let status = detail.firstRange(of: "IO error: ") else {
      return false
    }
    // The message consists of the operation, the file and the `strerror` string. These are the strings of EIO, ENODATA,
    // EBADMSG, EILSEQ and EUCLEAN.
    let parts = detail[status.upperBound...].split(separator: ": ")
    let isRead = ["read", "stat a file", "opendir"].contains { parts.first?.contains($0) == true }
    let reasons = [
      "Input/output error", "No data available", "Bad message",
      "Invalid or incomplete multibyte or wide character", "Structure needs cleaning",
    ]
    return isRead && reasons.contains { parts.last?.hasPrefix($0) == true }
  }
}
