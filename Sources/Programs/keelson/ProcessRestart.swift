internal import Glibc
internal import KeelsonDescriptors
internal import Synchronization

/// Runs the program again in this process, with the same arguments.
enum ProcessRestart {
  /// Set once a stop signal has been consumed, which the new program would not see.
  static let isStopping = Atomic(false)

  /// Returns only if that fails, after which the process must exit.
  static func perform() {
    if isStopping.load(ordering: .sequentiallyConsistent) { terminate(code: 0) }
    LogOutput.flushAll()
    // Listeners and file locks must not outlive this program.
    for descriptor in 3..<min(getdtablesize(), 65_536) {
      _ = fcntl(descriptor, F_SETFD, FD_CLOEXEC)
    }
    // The process keeps its name only if the link is resolved.
    guard let path = unsafe realpath("/proc/self/exe", nil) else { return }
    FileModes.restore()
    unsafe execv(path, CommandLine.unsafeArgv)
  }
}
