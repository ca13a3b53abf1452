internal import Glibc
internal import Synchronization

/// Tracks the load generator's child processes, so that a signal kills them too.
enum ChildProcesses {
  private static let capacity = 32
  private static let slots: [ProcessSlot] = (0..<capacity).map { _ in ProcessSlot() }

  /// A PID, or 0. It is atomic because a signal handler may read it at any time.
  private final class ProcessSlot: Sendable {
    let pid = Atomic<pid_t>(0)
  }

  /// Installs handlers that kill all children and exit on SIGINT, SIGTERM or SIGHUP.
  static func killOnSignal() {
    // Force the lazy initialization now, because it is not safe in the handler.
    _ = slots.count
    for number in [SIGINT, SIGTERM, SIGHUP] {
      signal(number) { number in
        ChildProcesses.killAll()
        _exit(128 + number)
      }
    }
  }

  static func killAll() {
    for slot in slots {
      let pid = slot.pid.load(ordering: .relaxed)
      if pid > 0 { kill(pid, SIGKILL) }
    }
  }

  static func add(_ pid: pid_t) {
    for slot in slots where slot.pid.load(ordering: .relaxed) == 0 {
      slot.pid.store(pid, ordering: .relaxed)
      return
    }
  }

  static func remove(_ pid: pid_t) {
    for slot in slots where slot.pid.load(ordering: .relaxed) == pid {
      slot.pid.store(0, ordering: .relaxed)
    }
  }

  /// Starts and tracks a program, with its output appended to a file.
  static func start(_ path: String, _ arguments: [String], log: String) throws -> pid_t {
    let pid = try spawn(path, arguments, log: log)
    add(pid)
    return pid
  }

  /// Starts a program without tracking it, so that it survives a signal.
  /// - Parameter input: its standard input; nil for /dev/null.
  static func spawn(
    _ path: String, _ arguments: [String], input: Int32? = nil, log: String
  ) throws -> pid_t {
    var actions = unsafe posix_spawn_file_actions_t()
    unsafe posix_spawn_file_actions_init(&actions)
    defer { unsafe posix_spawn_file_actions_destroy(&actions) }
    let writing = O_WRONLY | O_CREAT | O_APPEND
    if let input {
      unsafe posix_spawn_file_actions_adddup2(&actions, input, 0)
    } else {
      unsafe posix_spawn_file_actions_addopen(&actions, 0, "/dev/null", O_RDONLY, 0)
    }
    unsafe posix_spawn_file_actions_addopen(&actions, 1, log, writing, 0o600)
    unsafe posix_spawn_file_actions_adddup2(&actions, 1, 2)
    var words = unsafe ([path] + arguments).map { unsafe strdup($0) } + [nil]
    defer { unsafe words.forEach { unsafe free($0) } }
    setCloseOnExec()
    var pid: pid_t = 0
    let code = unsafe posix_spawn(&pid, path, &actions, nil, &words, environ)
    guard code == 0 else {
      throw BenchError("cannot start \(path): \(unsafe String(cString: strerror(code)))")
    }
    return pid
  }

  /// Marks all descriptors close-on-exec. A connection that a child inherits would stay open after this process closes
  /// it.
  private static func setCloseOnExec() {
    for descriptor in 3..<Int32(4_096) { _ = fcntl(descriptor, F_SETFD, FD_CLOEXEC) }
  }

  /// Runs a program to its end, and returns its output.
  /// - Parameter folder: the directory for a temporary output file.
  @discardableResult
  static func run(_ path: String, _ arguments: [String], in folder: String) async throws -> String {
    let log = folder + "/output"
    SystemFile.write("", to: log)
    let pid = try start(path, arguments, log: log)
    let deadline = ProcessClock.now + 600
    while ProcessClock.now < deadline {
      if let code = ending(of: pid) {
        if code == 0 { return SystemFile.read(log) }
        throw BenchError("\(path) failed: \(SystemFile.read(log).suffix(500))")
      }
      try await Task.sleep(for: .milliseconds(5))
    }
    kill(pid, SIGKILL)
    throw BenchError("\(path) has not ended within ten minutes")
  }

  private static func code(_ status: Int32) -> Int32 {
    let signal = status & 0x7f
    return signal == 0 ? (status >> 8) & 0xff : 128 + signal
  }

  /// Returns the exit code of a process; nil while it is running.
  static func ending(of pid: pid_t) -> Int32? {
    var status: Int32 = 0
    guard unsafe waitpid(pid, &status, WNOHANG) == pid else { return nil }
    remove(pid)
    return code(status)
  }
}
