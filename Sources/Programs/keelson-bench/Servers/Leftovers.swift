internal import Glibc

/// Removes a benchmark run's directory, even if the run is killed.
enum Leftovers {
  /// The cleanup script. It waits for EOF on its input, which signals this process's exit, and retries the removal
  /// while servers may still be writing. It runs in the background, so that there is no child to reap.
  private static let script = """
    exec 3<&0
    {
      trap '' INT TERM HUP
      while read -r _; do :; done
      for _ in $(seq 100); do
        rm -rf "$1"
        [ -e "$1" ] || exit
        sleep 0.1
      done
    } <&3 3<&- &
    """

  /// Starts a shell that cleans up after this process exits.
  /// - Parameter folder: a directory to remove recursively.
  /// - Returns: the pipe descriptor whose closing triggers the cleanup.
  @discardableResult
  static func remove(_ folder: String) throws -> Int32 {
    var ends: [Int32] = [0, 0]
    guard unsafe pipe(&ends) == 0 else { throw BenchError("cannot make a pipe") }
    defer { close(ends[0]) }
    let shell = try ChildProcesses.spawn(
      "/bin/sh", ["-c", script, "sh", folder], input: ends[0], log: "/dev/null")
    waitpid(shell, nil, 0)
    return ends[1]
  }
}
