internal import Glibc
internal import Synchronization

/// Catches SIGINT and SIGTERM for commands that must clean up before they exit.
///
/// The handler only sets a flag and writes to a pipe, because few functions are async-signal-safe.
package struct TerminationSignals: Sendable {
  package struct Signal: Sendable {
    package var number: Int32
    /// Whether the terminal sent the signal, to the whole foreground process group.
    package var isFromTerminal: Bool
  }

  private static let writeEnd = Atomic<Int32>(-1)
  private static let arrival = Atomic(false)
  /// The bit that marks a signal from the terminal. Signal numbers are smaller.
  private static let terminalMark: UInt8 = 0x80
  private let readEnd: Int32

  /// Installs the handlers, so that the signals no longer terminate the process.
  package init() {
    var ends: [Int32] = [-1, -1]
    let error = unsafe ends.withUnsafeMutableBufferPointer { unsafe pipe($0.baseAddress!) }
    if error != 0 { fatalError("no pipe can be made: error \(errno)") }
    for end in ends { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
    readEnd = ends[0]
    Self.writeEnd.store(ends[1], ordering: .sequentiallyConsistent)
    var action = sigaction()
    unsafe action.__sigaction_handler.sa_sigaction = { number, information, _ in
      TerminationSignals.arrival.store(true, ordering: .relaxed)
      // Signals from `kill` and similar calls have a code of zero or less.
      let isFromKernel = unsafe (information?.pointee.si_code ?? 0) > 0
      var byte =
        UInt8(truncatingIfNeeded: number) | (isFromKernel ? TerminationSignals.terminalMark : 0)
      _ = unsafe write(TerminationSignals.writeEnd.load(ordering: .relaxed), &byte, 1)
    }
    action.sa_flags = SA_SIGINFO | SA_RESTART
    for number in [SIGINT, SIGTERM] { _ = unsafe sigaction(number, &action, nil) }
  }

  /// Whether a signal has been caught, for blocking code that polls.
  package static var hasArrived: Bool { arrival.load(ordering: .relaxed) }
  package static var interruption: Failure { Failure(.error, "interrupted; nothing was written") }

  package static func check() throws(Failure) { if hasArrived { throw interruption } }

  /// Waits for the next signal. Only one task may wait at a time.
  @discardableResult
  package func wait() async -> Signal {
    let readEnd = readEnd
    return await withCheckedContinuation { continuation in
      detachThread {
        var byte: UInt8 = 0
        while unsafe read(readEnd, &byte, 1) < 0, errno == EINTR {}
        continuation.resume(
          returning: Signal(
            number: Int32(byte & ~Self.terminalMark), isFromTerminal: byte & Self.terminalMark != 0)
        )
      }
    }
  }
}
