internal import Descriptors
internal import Glibc
internal import Logging
internal import Primitives

/// The file of `--bootstrap-record`, which outlives the data directory (ADR 15).
///
/// In format 1 it has one line: `keelson-bootstrap 1 CLUSTER-ID`. Any content prevents a bootstrap.
struct BootstrapRecordFile: Sendable {
  let path: String

  /// Only a file that is certainly missing or empty allows it.
  var allowsBootstrap: Bool {
    var information = stat()
    return unsafe stat(path, &information) == 0 ? information.st_size == 0 : errno == ENOENT
  }

  /// Writes the file in place, because a service may not write to the folder of its settings.
  func write(_ cluster: ClusterID, _ logger: Logger) {
    guard allowsBootstrap else { return }
    let descriptor = FileModes.open(path, O_WRONLY | O_CREAT | O_SYNC | O_CLOEXEC, 0o644)
    defer { if descriptor >= 0 { close(descriptor) } }
    let line = Bytes("keelson-bootstrap 1 \(cluster)\n".utf8)
    if descriptor >= 0, Descriptor.write(line, to: descriptor) { return }
    let reason = unsafe String(cString: strerror(errno))
    logger.warning(
      "the bootstrap cannot be recorded: if all initial members lose their disks, they bootstrap again",
      metadata: ["file": "\(path)", "error": "\(reason)"])
  }
}
