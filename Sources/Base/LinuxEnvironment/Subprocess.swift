internal import Glibc
internal import KeelsonDescriptors
package import KeelsonPrimitives
internal import Synchronization

package enum Subprocess {
  package enum Outcome: Equatable {
    case exited(Int32)
    case signalled(Int32)
    /// The program could not be started.
    case failed(String)
  }

  package struct Failure: Error, CustomStringConvertible {
    package let description: String

    init(_ description: String) { self.description = description }

    static func ofSystem(_ program: String) -> Failure {
      Failure("\(program): \(unsafe String(cString: strerror(errno)).lowercased())")
    }
  }

  /// Nil in an application that uses Keelson's libraries, whose descriptors are left as they are.
  private static let parentDescriptors = Mutex<Set<Int32>?>(nil)

  /// Makes `run` pass on only the descriptors that are open now, such as a shell's for `<(…)`.
  /// Call it before the first socket is opened.
  package static func recordParentDescriptors() {
    parentDescriptors.withLock { $0 = inheritableDescriptors }
  }

  /// The variables of this process.
  package static var environment: [String: String] {
    var environment: [String: String] = [:]
    var entry = unsafe environ
    while let text = unsafe entry.pointee {
      let pair = unsafe String(cString: text).split(
        separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      if pair.count == 2 { environment[String(pair[0])] = String(pair[1]) }
      unsafe entry += 1
    }
    return environment
  }

  /// Runs a program from `PATH`, and waits for it to exit.
  /// - Parameter variables: added to the inherited environment.
  /// - Parameter running: a handle for sending signals to the program.
  /// - Parameter redirections: the descriptors that the program gets in place of its own.
  /// - Parameter meanwhile: called when the program has started.
  package static func run(
    _ arguments: [Bytes], adding variables: [String: String],
    as running: RunningProgram = RunningProgram(),
    redirecting redirections: [(from: Int32, to: Int32)] = [], meanwhile: () -> Void = {}
  ) -> Outcome {
    var environment = Self.environment
    for (name, value) in variables { environment[name] = value }
    let entries = environment.map { Bytes("\($0.key)=\($0.value)".utf8) }
    var process: pid_t = 0
    var attributes = Self.plainSignals()
    defer { unsafe posix_spawnattr_destroy(&attributes) }
    var actions = unsafe posix_spawn_file_actions_t()
    unsafe posix_spawn_file_actions_init(&actions)
    defer { unsafe posix_spawn_file_actions_destroy(&actions) }
    for (from, to) in redirections { unsafe posix_spawn_file_actions_adddup2(&actions, to, from) }
    if let kept = parentDescriptors.withLock({ $0 }) { closeOnExec(except: kept) }
    let error = unsafe withCStrings(arguments) { argv in
      unsafe withCStrings(entries) { envp in
        unsafe posix_spawnp(&process, argv[0]!, &actions, &attributes, argv, envp)
      }
    }
    if error != 0 {
      let name = arguments.first.map { String(decoding: $0, as: UTF8.self) } ?? ""
      return .failed("fork/exec \(name): \(unsafe String(cString: strerror(error)).lowercased())")
    }
    meanwhile()
    guard let status = running.waitForEnd(of: process) else { return .failed("its end was missed") }
    let signal = status & 0x7f
    return signal == 0 ? .exited((status >> 8) & 0xff) : .signalled(signal)
  }

  /// Runs a program, and returns its standard output. Throws unless it exits with 0.
  /// - Parameter isInteractive: whether it may read this process's standard input.
  package static func output(
    of arguments: [String], adding variables: [String: String] = [:], bytesMax: Int,
    isInteractive: Bool = false, encoding: (String) -> Bytes = { Bytes($0.utf8) }
  ) throws(Failure) -> Bytes {
    var ends: [Int32] = [-1, -1]
    guard unsafe pipe(&ends) == 0 else { throw .ofSystem(arguments[0]) }
    for end in ends { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
    let nothing = unsafe open("/dev/null", O_RDONLY | O_CLOEXEC)
    defer { for descriptor in ends + [nothing] { close(descriptor) } }
    var redirections = [(from: STDOUT_FILENO, to: ends[1])]
    if !isInteractive { redirections.append((STDIN_FILENO, nothing)) }

    var output: Bytes?
    let outcome = run(
      arguments.map(encoding), adding: variables, redirecting: redirections
    ) {
      close(ends.removeLast())
      output = Descriptor.contents(ofOpen: ends[0], bytesMax: bytesMax)
      // This stops a program that writes too much.
      close(ends.removeLast())
    }
    switch (outcome, output) {
    case (.failed(let reason), _): throw Failure(reason)
    case (_, nil): throw Failure("\(arguments[0]) printed more than \(bytesMax) bytes")
    case (.exited(0), let output?): return output
    case (.exited(let code), _): throw Failure("\(arguments[0]) exited with \(code)")
    case (.signalled(let signal), _): throw Failure("\(arguments[0]) got signal \(signal)")
    }
  }

  /// Executes a program from `PATH` in this process. SIGTERM and SIGINT stay pending until it waits
  /// for them, because PID 1 of a container would lose them in between.
  package static func replaceThisProcess(with arguments: [String]) throws(Failure) -> Never {
    var blocked = sigset_t()
    unsafe sigemptyset(&blocked)
    for number in [SIGTERM, SIGINT] { unsafe sigaddset(&blocked, number) }
    unsafe pthread_sigmask(SIG_SETMASK, &blocked, nil)
    closeOnExec(except: [STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO])
    _ = unsafe withCStrings(arguments.map { Bytes($0.utf8) }) { unsafe execvp(arguments[0], $0) }
    throw .ofSystem(arguments[0])
  }

  /// The descriptors that a program would inherit from this process.
  private static var inheritableDescriptors: Set<Int32> {
    let names = (try? LinuxFileSystem().list("/proc/self/fd")) ?? []
    return Set(names.compactMap { Int32($0) }.filter { fcntl($0, F_GETFD) == 0 })
  }

  /// Keeps programs from inheriting descriptors, because SwiftNIO's sockets lack `FD_CLOEXEC`.
  private static func closeOnExec(except kept: Set<Int32>) {
    for descriptor in inheritableDescriptors.subtracting(kept) {
      _ = fcntl(descriptor, F_SETFD, FD_CLOEXEC)
    }
  }

  /// Returns whether `NAME=VALUE` and its terminator fit in `MAX_ARG_STRLEN` of execve(2).
  package static func takes(_ name: String, _ value: String) -> Bool {
    name.utf8.count + value.utf8.count + 2 <= 131_072
  }

  /// Resets the child's signals, because runtime threads block signals and the transport ignores SIGPIPE.
  private static func plainSignals() -> posix_spawnattr_t {
    var attributes = posix_spawnattr_t()
    unsafe posix_spawnattr_init(&attributes)
    var none = sigset_t()
    unsafe sigemptyset(&none)
    unsafe posix_spawnattr_setsigmask(&attributes, &none)
    var pipe = sigset_t()
    unsafe sigemptyset(&pipe)
    unsafe sigaddset(&pipe, SIGPIPE)
    unsafe posix_spawnattr_setsigdefault(&attributes, &pipe)
    unsafe posix_spawnattr_setflags(
      &attributes, Int16(POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF))
    return attributes
  }

  /// Calls `body` with a null-terminated array of C strings, which is only valid during the call.
  private static func withCStrings<Result>(
    _ strings: [Bytes],
    _ body: (UnsafeMutablePointer<UnsafeMutablePointer<CChar>?>) -> Result
  ) -> Result {
    var pointers: [UnsafeMutablePointer<CChar>?] = unsafe strings.map { string in
      let copy = UnsafeMutablePointer<CChar>.allocate(capacity: string.count + 1)
      for (index, byte) in string.enumerated() { unsafe copy[index] = CChar(bitPattern: byte) }
      unsafe copy[string.count] = 0
      return unsafe copy
    }
    defer { for index in unsafe pointers.indices { unsafe pointers[index]?.deallocate() } }
    unsafe pointers.append(nil)
    return unsafe pointers.withUnsafeMutableBufferPointer { unsafe body($0.baseAddress!) }
  }
}

/// A handle for signalling a subprocess that is running or about to start.
package final class RunningProgram: Sendable {
  private enum State {
    case waiting(signals: [Int32])
    case running(pid_t)
    case ended
  }

  private let state = Mutex(State.waiting(signals: []))

  package init() {}

  /// Sends a signal. It is deferred if the program has not started, and dropped if it has exited.
  package func signal(_ number: Int32) {
    state.withLock { state in
      switch state {
      case .waiting(let signals): state = .waiting(signals: signals + [number])
      case .running(let process): _ = kill(process, number)
      case .ended: break
      }
    }
  }

  /// Waits for the process, and returns its `waitpid` status; nil if there is no such child.
  fileprivate func waitForEnd(of process: pid_t) -> Int32? {
    state.withLock { state in
      if case .waiting(let signals) = state { for number in signals { _ = kill(process, number) } }
      state = .running(process)
    }
    // Wait without reaping: after reaping, the PID could be reused while `signal` still sends to it.
    var information = unsafe siginfo_t()
    while unsafe waitid(P_PID, id_t(process), &information, WEXITED | WNOWAIT) < 0 {
      if errno != EINTR { break }
    }
    return state.withLock { state in
      state = .ended
      var status: Int32 = 0
      while unsafe waitpid(process, &status, 0) < 0 { if errno != EINTR { return nil } }
      return status
    }
  }
}
