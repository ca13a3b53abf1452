internal import DequeModule
internal import Glibc
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonTelemetry
internal import Logging
internal import Synchronization

/// One destination of the log. It has its own queue and thread, so that a stalled reader or disk delays neither the
/// threads that log nor the other outputs.
///
/// A full queue drops its oldest lines, because the newest ones may say why the process ends. A line that counts the
/// missing ones takes their place.
final class LogOutput: Sendable {
  private struct Queue {
    var lines: Deque<Bytes> = []
    var byteCount = 0
    /// The number of lines that were dropped ahead of `lines`.
    var dropped = 0
  }

  /// The number of lines, in all outputs, that are queued or being written.
  private static let pendingLines = Atomic(0)
  /// How long the end of the process waits for a stalled output.
  private static let flushMilliseconds = 1_000

  private let format: LogFormat
  private let bytesMax: Int
  private let write: @Sendable (Bytes) -> Bool
  private let queue = Mutex(Queue())
  private let wake = FutexSignal()

  /// Starts the output's thread, which runs until the process ends.
  /// - Parameter write: writes one line, and returns whether that succeeded. It may block.
  init(
    format: LogFormat, bytesMax: Int = MemberLimits.queuedLogLineBytes,
    write: @escaping @Sendable (Bytes) -> Bool
  ) throws(MemberError) {
    self.format = format
    self.bytesMax = bytesMax
    self.write = write
    _ = try MemberThread("keelson-output") { [self] in run() }
  }

  /// Queues a line, without waiting for any I/O.
  func add(_ line: Bytes) {
    Self.pendingLines.add(1, ordering: .relaxed)
    queue.withLock { queue in
      while queue.byteCount + line.count > bytesMax, let oldest = queue.lines.popFirst() {
        queue.byteCount -= oldest.count
        queue.dropped += 1
        ProcessMetrics.droppedLogLines.add()
        Self.pendingLines.subtract(1, ordering: .relaxed)
      }
      queue.lines.append(line)
      queue.byteCount += line.count
    }
    wake.signal()
  }

  /// Waits until all outputs have written their lines, but not for long. A signal handler may call it.
  static func flushAll() {
    for _ in 0..<flushMilliseconds {
      if pendingLines.load(ordering: .acquiring) == 0 { return }
      usleep(1_000)
    }
  }

  private func run() {
    var missing = 0
    while true {
      guard let (line, dropped) = takeLine() else {
        wake.wait(timeoutNanoseconds: nil)
        continue
      }

      missing += dropped
      if missing > 0, write(announcement(of: missing)) {
        missing = 0
      }

      // Each line has its own write, so that it does not mix with those of other processes on the same pipe.
      if !write(line) {
        missing += 1
        ProcessMetrics.droppedLogLines.add()
      }
      Self.pendingLines.subtract(1, ordering: .releasing)
    }
  }

  /// Removes the oldest line, and returns it with the number of lines that were dropped before it.
  private func takeLine() -> (line: Bytes, dropped: Int)? {
    queue.withLock { queue in
      guard let line = queue.lines.popFirst() else { return nil }
      queue.byteCount -= line.count
      return (line, exchange(&queue.dropped, with: 0))
    }
  }

  private func announcement(of count: Int) -> Bytes {
    format.line(
      .warning, "log lines were dropped: this output was too slow, or could not be written",
      ["lines": "\(count)"])
  }
}
