internal import Glibc
internal import KeelsonDescriptors
package import KeelsonPrimitives

/// Unbuffered writes to standard output and standard error.
package enum Output {
  /// Writes to standard output, and exits on failure: silently for a broken pipe, otherwise with the reason.
  package static func write(_ bytes: Bytes) {
    if Descriptor.write(bytes, to: STDOUT_FILENO) { return }
    if errno == EPIPE { _exit(ExitStatus.error.rawValue) }
    let reason = unsafe String(cString: strerror(errno)).lowercased()
    writeError("Error: standard output cannot be written: \(reason)\n")
    _exit(ExitStatus.inputOutput.rawValue)
  }

  package static func write(_ text: String) { write(Bytes(text.utf8)) }

  package static func writeError(_ text: String) {
    _ = Descriptor.write(Bytes(text.utf8), to: STDERR_FILENO)
  }
}
