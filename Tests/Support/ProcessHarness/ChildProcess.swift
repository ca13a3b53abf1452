public import Foundation
import KeelsonTestSupport
import Synchronization
import Testing

/// A running program. Its output goes to files, so that printing never blocks it.
///
/// A crash fails the current test, even if nothing asks for the exit code.
public final class ChildProcess: Sendable {
  /// The process ID, also after the process has exited.
  public let pid: pid_t
  private let outputPath: String
  private let errorPath: String
  private let ending = Mutex<Int32?>(nil)
  private let mayCrash = Atomic(false)

  /// Starts a program.
  /// - Parameter folder: where its input and output files go.
  public convenience init(
    _ program: String, _ arguments: [String], input: String = "",
    environment: [String: String] = [:], in folder: String
  ) throws {
    try self.init(
      program, arguments, inputBytes: Array(input.utf8), environment: environment, in: folder)
  }

  public init(
    _ program: String, _ arguments: [String], inputBytes: [UInt8], environment: [String: String],
    in folder: String
  ) throws {
    let stem = folder + "/" + UUID().uuidString
    outputPath = stem + ".out"
    errorPath = stem + ".err"
    try Data(inputBytes).write(to: URL(filePath: stem + ".in"))
    var actions = posix_spawn_file_actions_t()
    posix_spawn_file_actions_init(&actions)
    defer { posix_spawn_file_actions_destroy(&actions) }
    let writing = O_WRONLY | O_CREAT | O_APPEND
    posix_spawn_file_actions_addopen(&actions, 0, stem + ".in", O_RDONLY, 0)
    posix_spawn_file_actions_addopen(&actions, 1, outputPath, writing, 0o600)
    posix_spawn_file_actions_addopen(&actions, 2, errorPath, writing, 0o600)
    Self.keepDescriptors()
    var attributes = posix_spawnattr_t()
    posix_spawnattr_init(&attributes)
    defer { posix_spawnattr_destroy(&attributes) }
    // A test runner may block signals, and the program would inherit that mask.
    var signals = sigset_t()
    sigemptyset(&signals)
    posix_spawnattr_setsigmask(&attributes, &signals)
    sigfillset(&signals)
    posix_spawnattr_setsigdefault(&attributes, &signals)
    posix_spawnattr_setflags(&attributes, Int16(POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF))
    // The tests' own variables would stop a member, to which they look like misspelt flags.
    let isTestScript = ([program] + arguments).contains { $0.hasSuffix(".py") }
    let variables = Programs.environment.filter { isTestScript || !$0.key.hasPrefix("KEELSON_") }
      .merging(environment) { $1 }
    var words = ([program] + arguments).map { strdup($0) } + [nil]
    var settings = variables.map { strdup("\($0.key)=\($0.value)") } + [nil]
    defer { for word in words + settings { free(word) } }
    var pid: pid_t = 0
    let code = posix_spawn(&pid, program, &actions, &attributes, &words, &settings)
    guard code == 0 else {
      throw HarnessError("cannot start \(program): \(String(cString: strerror(code)))")
    }
    self.pid = pid
    RunningChildren.add(pid)
  }

  /// Keeps child processes from inheriting this process's descriptors. An inherited connection would stay open after
  /// this process closes it.
  private static func keepDescriptors() {
    let names = (try? FileManager.default.contentsOfDirectory(atPath: "/proc/self/fd")) ?? []
    for descriptor in names.compactMap({ Int32($0) }) where descriptor > 2 {
      _ = fcntl(descriptor, F_SETFD, FD_CLOEXEC)
    }
  }

  deinit {
    if !hasEnded { kill() }
  }

  /// The standard output so far.
  public var output: String { Self.text(outputPath) }
  /// The standard output as bytes, for binary data.
  public var outputBytes: Data { Self.bytes(outputPath) }
  /// The standard error so far.
  public var errors: String { Self.text(errorPath) }
  /// The standard output and the standard error so far.
  public var log: String { output + errors }

  private static func text(_ path: String) -> String {
    String(decoding: bytes(path), as: UTF8.self)
  }

  private static func bytes(_ path: String) -> Data {
    (try? Data(contentsOf: URL(filePath: path))) ?? Data()
  }

  /// Whether the process has exited.
  public var hasEnded: Bool { exitCode != nil }

  /// The exit code, or 128 plus the number of the terminating signal; nil while the process runs.
  public var exitCode: Int32? {
    ending.withLock { code in
      if code == nil { code = reap(WNOHANG) }
      return code
    }
  }

  /// Keeps a crash of this process from failing the test.
  public func allowCrash() { mayCrash.store(true, ordering: .relaxed) }

  private func reap(_ options: Int32) -> Int32? {
    var status: Int32 = 0
    guard waitpid(pid, &status, options) == pid else { return nil }
    RunningChildren.remove(pid)
    let signal = status & 0x7f
    if signal == 0 { return (status >> 8) & 0xff }
    // A crashed process lives on for seconds while its backtrace is printed, so it may have been killed first.
    let log = Self.bytes(errorPath)
    let report = log.range(of: Data("*** Signal ".utf8))
    if !mayCrash.load(ordering: .relaxed), report != nil || Self.crashSignals.contains(signal) {
      let excerpt = log.prefix((report?.lowerBound ?? log.count) + 2_500).suffix(3_500)
      Issue.record("process \(pid) crashed: \(String(decoding: excerpt, as: UTF8.self))")
    }
    return 128 + signal
  }

  private static let crashSignals = [SIGILL, SIGTRAP, SIGABRT, SIGBUS, SIGFPE, SIGSEGV]

  /// Sends a signal, unless the process has exited.
  public func signal(_ number: Int32) {
    ending.withLock { code in
      if code == nil { Glibc.kill(pid, number) }
    }
  }

  /// Pauses the process until it gets SIGCONT, and waits until all its threads have stopped. A thread that still runs
  /// could respond to requests.
  public func pause() async throws {
    signal(SIGSTOP)
    let tasks = "/proc/\(pid)/task"
    try await waitUntil("process \(pid) to stop") {
      try FileManager.default.contentsOfDirectory(atPath: tasks).allSatisfy { task in
        // A thread may have exited since the listing.
        guard let line = try? String(contentsOfFile: "\(tasks)/\(task)/stat", encoding: .utf8)
        else { return false }
        // The state follows the name, which is in parentheses.
        return line[(line.lastIndex(of: ")") ?? line.startIndex)...].dropFirst(2).first == "T"
      }
    }
  }

  /// The initial environment of the process, or of the script that it replaced, as `NAME=VALUE`.
  public var variables: [String] {
    get throws {
      try Data(contentsOf: URL(filePath: "/proc/\(pid)/environ")).split(separator: 0).map {
        String(decoding: $0, as: UTF8.self)
      }
    }
  }

  /// Kills the process, and returns when it has exited.
  public func kill() {
    ending.withLock { code in
      guard code == nil else { return }
      Glibc.kill(pid, SIGKILL)
      code = reap(0)
    }
  }

  /// Waits for the process to exit.
  /// - Throws: if it still runs after `seconds`; it is killed then.
  @discardableResult
  public func wait(seconds: Double) async throws -> Int32 {
    _ = try await wait(seconds: seconds) { $0.hasEnded }
    if let code = exitCode { return code }
    kill()
    throw HarnessError("still running after \(seconds) s; it printed: \(output)\(errors)")
  }

  /// Waits until `condition` holds, the process exits, or the timeout expires. Returns whether the condition holds.
  public func wait(seconds: Double, until condition: (ChildProcess) -> Bool) async throws -> Bool {
    let start = ContinuousClock.now
    while !condition(self) {
      let elapsed = ContinuousClock.now - start
      if hasEnded || elapsed >= .seconds(seconds) { return condition(self) }
      // Short waits end promptly, and long ones cost little CPU time.
      try await Task.sleep(for: min(.milliseconds(1) + elapsed / 20, .milliseconds(25)))
    }
    return true
  }
}

/// Tracks running child processes, so that none outlives the tests.
private enum RunningChildren {
  private static let pids = Mutex<Set<pid_t>?>(nil)

  static func add(_ pid: pid_t) {
    pids.withLock { pids in
      if pids == nil {
        pids = []
        atexit { RunningChildren.killAll() }
      }
      pids?.insert(pid)
    }
  }

  static func remove(_ pid: pid_t) { pids.withLock { _ = $0?.remove(pid) } }

  private static func killAll() {
    pids.withLock { pids in
      for pid in pids ?? [] { kill(pid, SIGKILL) }
    }
  }
}

/// The output and exit code of a finished program.
public struct Finished: Sendable, Hashable {
  /// The standard output.
  public var output: String
  /// The standard error.
  public var errors: String
  public var code: Int32
}

/// Runs a program to completion.
/// - Throws: if it cannot be started, or still runs after `seconds`.
public func run(
  _ program: String, _ arguments: [String], input: String = "",
  environment: [String: String] = [:], seconds: Double = 120
) async throws -> Finished {
  let folder = try TemporaryDirectory()
  defer { withExtendedLifetime(folder) {} }
  let child = try ChildProcess(
    program, arguments, input: input, environment: environment, in: folder.path)
  let code = try await child.wait(seconds: seconds)
  return Finished(output: child.output, errors: child.errors, code: code)
}
