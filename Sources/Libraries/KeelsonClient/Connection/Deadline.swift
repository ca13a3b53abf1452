internal import NIOCore

/// The deadline of a call. A nil `instant` means no deadline.
struct Deadline: Sendable {
  let instant: ContinuousClock.Instant?

  init(after timeout: Duration?) {
    instant = timeout.map { ContinuousClock.now + $0 }
  }

  private init(_ instant: ContinuousClock.Instant?) { self.instant = instant }

  /// The time that is left; nil means no limit.
  var remaining: Duration? { instant.map { $0 - ContinuousClock.now } }

  var hasPassed: Bool { remaining.map { $0 <= .zero } ?? false }

  /// The deadline on the transport's clock.
  var forTransport: NIODeadline? {
    remaining.map { .now() + .nanoseconds(max(0, $0.nanoseconds)) }
  }

  /// Returns the deadline for the first of `count` remaining steps: its fraction of the time left, at most `longest`.
  func share(of count: Int, longest: Duration) -> Deadline {
    let share = remaining.map { max(.zero, $0 / (count + 1)) } ?? longest
    return Deadline(ContinuousClock.now + min(share, longest))
  }

  /// Sleeps, but not past the deadline.
  /// - Throws: `cancelled` if the task is cancelled.
  func sleep(_ duration: Duration) async throws(KeelsonError) {
    do {
      try await Task.sleep(for: min(duration, max(.zero, remaining ?? duration)))
    } catch {
      throw .taskCancelled
    }
  }

  /// Waits for a shared task until the deadline passes or the caller is cancelled. The task itself keeps running.
  /// - Parameter late: the error to throw when the deadline passes.
  func outcome<Value: Sendable>(
    of work: Task<Result<Value, KeelsonError>, Never>, late: KeelsonError
  ) async throws(KeelsonError) -> Value {
    let gate = OneTimeValue<Result<Value, KeelsonError>>()
    let forward = Task { gate.set(await work.value) }
    let timer = remaining.map { remaining in
      Task {
        guard (try? await Task.sleep(for: max(.zero, remaining))) != nil else { return }
        gate.set(.failure(late))
      }
    }
    defer {
      forward.cancel()
      timer?.cancel()
    }
    return try await withTaskCancellationHandler {
      await gate.value()
    } onCancel: {
      gate.set(.failure(.taskCancelled))
    }.get()
  }
}

extension Duration {
  /// The duration in nanoseconds, saturated at about 146 years.
  var nanoseconds: Int64 {
    let (seconds, attoseconds) = components
    let limit = Int64.max / 2_000_000_000
    return max(-limit, min(limit, seconds)) * 1_000_000_000 + attoseconds / 1_000_000_000
  }

  var inSeconds: Double { Double(nanoseconds) / 1e9 }
}

extension KeelsonError {
  /// The error for a task that was cancelled before anything was sent.
  static let taskCancelled = KeelsonError(
    .cancelled, "the call was cancelled", outcome: .notApplied)
  /// Returns the error for a cancelled call that may already have been sent.
  static func cancelled(outcome: Outcome) -> KeelsonError {
    if outcome == .notApplied { return taskCancelled }
    return KeelsonError(
      .cancelled, "the call was cancelled; whether it was carried out is not known",
      outcome: outcome)
  }
  static let clientClosed = KeelsonError(
    .cancelled, "the client is shut down", outcome: .notApplied)
}
