/// Explains the errors that the systemd unit causes: it mounts all but a few directories read-only.
enum SandboxAdvice {
  /// Returns the message, with the remedy if it is about a read-only file system.
  static func added(to message: String) -> String {
    let isReadOnly =
      message.contains("Read-only file system") || message.contains("file system is read-only")
    guard isReadOnly else { return message }

    return message
      + "; under systemd, allow the directory with ReadWritePaths= in 'systemctl edit keelson'"
  }
}
