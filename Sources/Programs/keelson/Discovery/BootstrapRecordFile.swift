internal import Glibc
internal import KeelsonDescriptors
internal import KeelsonMember
internal import KeelsonPrimitives

/// The file of `--bootstrap-record`, which outlives the data directory (ADR 15).
///
/// `RecordedVoters` describes its formats. Any content prevents a bootstrap.
struct BootstrapRecordFile: Sendable {
  let path: String

  /// Only a file that is certainly missing or empty allows it.
  var allowsBootstrap: Bool {
    var information = stat()
    return unsafe stat(path, &information) == 0 ? information.st_size == 0 : errno == ENOENT
  }

  var content: RecordedVoters? { Descriptor.contents(of: path).flatMap(RecordedVoters.init) }

  /// Writes the file in place, because a service may not write to the folder of its settings.
  /// - Returns: the reason for a failure.
  func write(_ content: Bytes) -> String? {
    if Descriptor.contents(of: path) == content { return nil }
    let descriptor = FileModes.open(path, O_WRONLY | O_CREAT | O_SYNC | O_CLOEXEC, 0o644)
    defer { if descriptor >= 0 { close(descriptor) } }
    // Truncating first would leave an empty file after a crash, which allows a bootstrap.
    let isWritten =
      descriptor >= 0 && Descriptor.write(content, to: descriptor)
      && ftruncate(descriptor, off_t(content.count)) == 0
    return isWritten ? nil : unsafe String(cString: strerror(errno))
  }
}
