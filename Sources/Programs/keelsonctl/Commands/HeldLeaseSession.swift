internal import Glibc
internal import KeelsonClient
internal import KeelsonLinuxEnvironment
internal import KeelsonPrimitives
internal import Synchronization

/// A lease that is kept alive while a command holds a lock, barrier, leadership or registration.
struct HeldLeaseSession: Sendable {
  /// The reason why the command stopped holding its lock, leadership or registration.
  enum End: Sendable {
    case interrupted
    /// The lease expired, or the held key was deleted.
    case expired
  }

  let client: StoreClient
  let lease: LeaseID
  private let interruption: TerminationSignals
  /// Completes with the first termination signal.
  private let interrupted: Task<TerminationSignals.Signal, Never>
  private let expired: Task<Void, Never>

  init(_ client: StoreClient, seconds: Int64) async throws {
    let interruption = TerminationSignals()
    self.client = client
    self.interruption = interruption
    let lease = try await client.grantLease(seconds: seconds).lease
    self.lease = lease
    interrupted = Task { await interruption.wait() }
    expired = Task {
      // An error is treated like the expiry of the lease.
      do { for try await _ in client.keepAlive(lease) {} } catch {}
    }
  }

  /// Waits in the queue of a lock or an election. A termination signal cancels the wait.
  func waitForTurn(_ name: Bytes, value: Bytes = []) async throws -> QueuePlace {
    try await unlessInterrupted { () async throws(KeelsonError) in
      try await client.waitForTurn(name, value: value, lease: lease)
    }
  }

  /// Runs `body`. A signal cancels it and revokes the lease.
  func unlessInterrupted<Result: Sendable>(
    _ body: @escaping @Sendable () async throws(KeelsonError) -> Result
  ) async throws -> Result {
    let waiting = Task { () async throws(KeelsonError) in try await body() }
    let watcher = Task {
      _ = await interrupted.value
      waiting.cancel()
    }
    defer { watcher.cancel() }
    do { return try await waiting.value } catch {
      await close()
      if let error = error as? KeelsonError, error.code != .cancelled { throw error }
      throw Failure(.error, "interrupted while waiting")
    }
  }

  /// Waits until a signal arrives, the lease expires, or the key of `place` is deleted.
  func hold(_ place: QueuePlace? = nil) async -> End {
    await withCheckedContinuation { continuation in
      let once = Once(continuation)
      Task {
        _ = await interrupted.value
        once.resume(.interrupted)
      }
      Task {
        _ = await loss(of: place)
        once.resume(.expired)
      }
    }
  }

  /// Waits until the lease expires or the key of `place` is deleted, and returns a message that says which.
  private func loss(of place: QueuePlace?) async -> String {
    let (losses, news) = AsyncStream<String>.makeStream()
    Task {
      await expired.value
      news.yield("the lease is lost, and what was held with it")
    }
    if let place {
      Task { news.yield(await client.loss(of: place).message) }
    }
    for await loss in losses { return loss }
    return ""
  }

  /// Runs a subprocess to completion, and then calls `andThen`. The subprocess's exit status becomes the program's.
  ///
  /// Signals are forwarded. If the lease or `place` is lost, the subprocess is sent SIGTERM, and the program exits with
  /// `interrupted` regardless of its status.
  func run(
    _ command: [String], adding variables: [String: String] = [:], holding place: QueuePlace? = nil,
    andThen: () async throws -> Void
  ) async throws {
    let running = RunningProgram()
    let isLost = Flag()
    let loss = Task {
      let reason = await self.loss(of: place)
      if Task.isCancelled { return }
      isLost.set()
      Output.writeError("\(reason): the command gets SIGTERM\n")
      running.signal(SIGTERM)
    }
    let forwarding = Task {
      var signal = await interrupted.value
      while !Task.isCancelled {
        // A signal from the terminal has already reached the subprocess.
        if !signal.isFromTerminal { running.signal(signal.number) }
        signal = await interruption.wait()
      }
    }
    let outcome = await withCheckedContinuation { continuation in
      detachThread {
        continuation.resume(
          returning: Subprocess.run(
            command.map(ArgumentText.bytes), adding: variables, as: running))
      }
    }
    loss.cancel()
    forwarding.cancel()
    if isLost.isSet {
      throw Failure(.interrupted, "what was held was lost while the command ran")
    }
    try await andThen()
    switch outcome {
    case .exited(0): return
    case .exited(let status): throw ChildFailure(status: status, reason: "exit status \(status)")
    // As in etcdctl: Go reports the status -1 for a process that was killed by a signal.
    case .signalled(let signal): throw ChildFailure(status: 255, reason: "signal: \(signal)")
    case .failed(let reason): throw Failure(.error, reason)
    }
  }

  /// Revokes the lease, which deletes all keys attached to it.
  func close() async { _ = try? await client.revokeLease(lease) }
}

/// An atomic boolean that is only ever set.
private final class Flag: Sendable {
  private let value = Atomic<Bool>(false)

  var isSet: Bool { value.load(ordering: .acquiring) }

  func set() { value.store(true, ordering: .releasing) }
}

/// Resumes a continuation with the first of several outcomes.
private actor Once {
  private var continuation: CheckedContinuation<HeldLeaseSession.End, Never>?

  init(_ continuation: CheckedContinuation<HeldLeaseSession.End, Never>) {
    self.continuation = continuation
  }

  nonisolated func resume(_ end: HeldLeaseSession.End) { Task { await take(end) } }

  private func take(_ end: HeldLeaseSession.End) {
    continuation?.resume(returning: end)
    continuation = nil
  }
}
