internal import Glibc

/// Standard error, for the writers that bypass the log: the Swift runtime, C libraries, and `fail`.
enum StandardError {
  /// Makes a write to a full pipe or socket fail instead of block. Otherwise a thread that crashes would wait for the
  /// reader with its last message, and the process would never end.
  static func stopBlocking() {
    var information = stat()
    guard unsafe fstat(STDERR_FILENO, &information) == 0 else { return }

    switch information.st_mode & S_IFMT {
    case S_IFIFO:
      // Open the pipe again, because other processes share the flags of the inherited descriptor.
      let pipe = unsafe open("/proc/self/fd/\(STDERR_FILENO)", O_WRONLY | O_NONBLOCK | O_CLOEXEC)
      guard pipe >= 0 else { return }
      dup2(pipe, STDERR_FILENO)
      close(pipe)
    case S_IFSOCK:
      // A socket, such as journald's, cannot be opened again. The timeout applies to each line of a stack trace.
      var timeout = timeval(tv_sec: 0, tv_usec: 50_000)
      let size = socklen_t(MemoryLayout<timeval>.size)
      _ = unsafe setsockopt(STDERR_FILENO, SOL_SOCKET, SO_SNDTIMEO, &timeout, size)
    default: break
    }
  }
}
