internal import Glibc

/// Delays every sync of a running server. It uses strace, because no preloaded library sees the system calls of etcd.
enum SyncDelay {
  /// Runs `body` while each sync of `server` is delayed.
  /// - Parameter log: the file for strace's errors.
  static func during<Result>(
    milliseconds: Int, of server: RunningServer, log: String, _ body: () async throws -> Result
  ) async throws -> Result {
    let syncs = "fsync,fdatasync"
    let arguments = [
      "strace", "--follow-forks", "--attach=\(server.pid)", "--output=/dev/null",
      "--trace=\(syncs)", "--inject=\(syncs):delay_enter=\(milliseconds)ms",
    ]
    SystemFile.write("", to: log)
    let tracer = try ChildProcesses.start("/usr/bin/env", arguments, log: log)

    // strace prints one line when it has attached to all threads.
    while !SystemFile.read(log).contains(" attached") {
      guard ChildProcesses.ending(of: tracer) == nil else {
        throw BenchError("delaying syncs needs strace and root: \(SystemFile.read(log))")
      }
      try await Task.sleep(for: .milliseconds(5))
    }
    defer {
      // The kernel detaches the server, and its delayed syncs go on.
      kill(tracer, SIGKILL)
      waitpid(tracer, nil, 0)
      ChildProcesses.remove(tracer)
    }
    return try await body()
  }
}
