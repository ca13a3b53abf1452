public import KeelsonPrimitives

/// A lease that `withLease` keeps alive.
public struct HeldLease: Sendable, Hashable {
  /// The lease ID. Keys attached to it are deleted when the body returns or the process dies.
  public let lease: LeaseID
  /// The granted TTL in seconds.
  public let ttlSeconds: Int64
}

/// A lock or a leadership that this client holds.
public struct HeldLock: Sendable, Hashable {
  /// The holder's entry, which is first in the queue.
  public let place: QueuePlace

  /// The fencing token, which increases with each holder. To guard against a holder that was paused beyond its TTL,
  /// send it with each request, and have the resource reject a lower token than it has seen.
  public var fencingToken: Revision { place.revision }

  /// A condition that is true while this lock is held. A transaction with it writes nothing after the lock is lost.
  ///
  /// ```swift
  /// try await client.commit(Transaction().when(lock.isHeld).then(.put(PutRequest("/report", text))))
  /// ```
  public var isHeld: Condition { .created(place.key, .equal, place.revision) }
}

extension StoreClient {
  /// Runs a body with a lease that is kept alive, and revokes the lease afterwards.
  ///
  /// If the lease is lost, the body's task is cancelled and this method throws, regardless of the body's result. The
  /// loss is detected before a server expires the lease, because the TTL counts from when the last acknowledged renewal
  /// was sent.
  ///
  /// ```swift
  /// try await client.withLease(seconds: 15) { held in
  ///   try await client.put("/workers/7", "busy", lease: held.lease)
  ///   try await work()
  /// }
  /// ```
  /// - Parameters:
  ///   - seconds: the TTL, which is how long the lease's keys outlive a crashed process.
  ///   - body: the work to do while the lease is renewed.
  /// - Throws: `leaseNotFound` if the lease was lost, or the body's error.
  public func withLease<Value: Sendable>(
    seconds: Int64 = 10, _ body: @escaping @Sendable (HeldLease) async throws -> Value
  ) async throws -> Value {
    let grant = try await grantLeaseOrNone(seconds: seconds)
    let renewals = keepAlive(grant.lease)
    let held = HeldLease(lease: grant.lease, ttlSeconds: grant.ttlSeconds)
    let (result, loss) = await run(body, held) { await Self.loss(of: renewals) }
    if let loss {
      configuration.observer?.note(.leaseLost(grant.lease, reason: loss))
      throw loss
    }
    await endLease(grant.lease)
    return try result.get()
  }

  /// Acquires a lock, runs a body, and releases the lock. At most one body runs per name, provided that it honors
  /// cancellation: its task is cancelled when the lease is lost, as in `withLease`, or when the lock's key is deleted.
  ///
  /// ```swift
  /// try await client.withLock("/locks/backup") { lock in
  ///   try await backUp(fencingToken: lock.fencingToken)
  /// }
  /// ```
  /// The lock is compatible with `keelsonctl lock`, `etcdctl lock` and the Lock service.
  /// - Parameters:
  ///   - name: the prefix of the lock's keys.
  ///   - seconds: the TTL, which is how long the lock outlives a crashed process.
  ///   - limit: the timeout for acquiring the lock; nil waits indefinitely.
  ///   - body: the work to do while the lock is held.
  /// - Throws: `deadlineExceeded` on timeout; `leaseNotFound` if the lock or the queue entry was lost; or the body's
  ///   error.
  public func withLock<Value: Sendable>(
    _ name: some BytesConvertible, seconds: Int64 = 10, waitingAtMost limit: Duration? = nil,
    _ body: @escaping @Sendable (HeldLock) async throws -> Value
  ) async throws -> Value {
    try await withTurn(name.storedBytes, value: [], seconds, limit, body)
  }

  /// Campaigns in an election, runs a body as the leader, and resigns. This works like `withLock`, but also publishes a
  /// value, such as the leader's address.
  ///
  /// ```swift
  /// try await client.withLeadership("/leaders/scheduler", as: "10.0.0.1:8080") { leadership in
  ///   try await schedule(term: leadership.fencingToken)
  /// }
  /// ```
  /// `firstInLine` returns the current leader.
  public func withLeadership<Value: Sendable>(
    _ name: some BytesConvertible, as value: some BytesConvertible, seconds: Int64 = 10,
    waitingAtMost limit: Duration? = nil,
    _ body: @escaping @Sendable (HeldLock) async throws -> Value
  ) async throws -> Value {
    try await withTurn(name.storedBytes, value: value.storedBytes, seconds, limit, body)
  }

  private func withTurn<Value: Sendable>(
    _ name: Bytes, value: Bytes, _ seconds: Int64, _ limit: Duration?,
    _ body: @escaping @Sendable (HeldLock) async throws -> Value
  ) async throws -> Value {
    try await withLease(seconds: seconds) { held in
      let place = try await self.waitForTurn(name, value: value, lease: held.lease, within: limit)
      let (result, loss) = await self.run(body, HeldLock(place: place)) {
        await self.loss(of: place)
      }
      if let loss {
        self.configuration.observer?.note(.leaseLost(held.lease, reason: loss))
        throw loss
      }
      return try result.get()
    }
  }

  /// Grants a lease. If the task is cancelled first, the lease is revoked when the grant arrives, so that it does not
  /// leak.
  private func grantLeaseOrNone(
    seconds: Int64
  ) async throws(KeelsonError) -> LeaseGrantResponse {
    let grant = Task { () async -> Result<LeaseGrantResponse, KeelsonError> in
      do throws(KeelsonError) {
        return .success(try await self.grantLease(seconds: seconds))
      } catch {
        return .failure(error)
      }
    }
    do throws(KeelsonError) {
      return try await Deadline(after: nil).outcome(of: grant, late: .taskCancelled)
    } catch {
      Task { if case .success(let late) = await grant.value { await self.endLease(late.lease) } }
      throw error
    }
  }

  private func waitForTurn(
    _ name: Bytes, value: Bytes, lease: LeaseID, within limit: Duration?
  ) async throws(KeelsonError) -> QueuePlace {
    guard let limit else { return try await waitForTurn(name, value: value, lease: lease) }
    let turn = Task { () async -> Result<QueuePlace, KeelsonError> in
      do throws(KeelsonError) {
        return .success(try await self.waitForTurn(name, value: value, lease: lease))
      } catch {
        return .failure(error)
      }
    }
    // If cancellation does not remove the queue entry, revoking the lease will.
    defer { turn.cancel() }
    return try await Deadline(after: limit).outcome(
      of: turn,
      late: KeelsonError(
        .deadlineExceeded,
        "it was not this client's turn for \(String(decoding: name, as: UTF8.self)) in time",
        outcome: .notApplied))
  }

  /// Waits until the lease is lost or the task is cancelled, and returns the reason.
  private static func loss(of renewals: LeaseRenewals) async -> KeelsonError {
    var responses = renewals.makeAsyncIterator()
    do throws(KeelsonError) {
      while try await responses.next() != nil {}
      return .clientClosed
    } catch {
      return error
    }
  }

  /// Waits until a queue entry is deleted or the task is cancelled. The key disappears with its lease, but another
  /// client can also delete it, which passes the lock to the next waiter.
  package func loss(of place: QueuePlace) async -> KeelsonError {
    var known = place.heldRevision
    while !Task.isCancelled {
      do throws(KeelsonError) {
        try await waitForDeletion(of: place.key, from: known.next)
        let response = try await range(RangeRequest(.key(place.key)))
        if response.records.first?.createRevision != place.revision {
          return KeelsonError(
            .leaseNotFound,
            "\(String(decoding: place.key, as: UTF8.self)) is deleted, and what was held with it is lost"
          )
        }
        known = response.header.revision
      } catch {
        // Retry. A client that cannot watch the key still detects the loss of the lease.
        try? await Task.sleep(for: .seconds(1))
      }
    }
    return .taskCancelled
  }

  /// Runs a body, and cancels it if `loss` returns first.
  /// - Returns: the body's result, and the reason for the loss, if any.
  private func run<Held: Sendable, Value: Sendable>(
    _ body: @escaping @Sendable (Held) async throws -> Value, _ held: Held,
    until loss: @escaping @Sendable () async -> KeelsonError
  ) async -> (Result<Value, any Error>, loss: KeelsonError?) {
    await withTaskGroup(of: HoldingEvent<Value>.self) { group in
      group.addTask {
        do { return .ended(.success(try await body(held))) } catch {
          return .ended(.failure(error))
        }
      }
      group.addTask { .lost(await loss()) }
      var result: Result<Value, any Error>?
      var reason: KeelsonError?
      for await event in group {
        switch event {
        case .ended(let outcome): result = outcome
        // `loss` also returns when the body has finished or this task is cancelled. Neither is a loss.
        case .lost(let error): if result == nil, !Task.isCancelled { reason = error }
        }
        group.cancelAll()
      }
      return (result ?? .failure(KeelsonError.taskCancelled), reason)
    }
  }
}

/// The events that race while a lease or lock is held.
private enum HoldingEvent<Value: Sendable>: Sendable {
  case ended(Result<Value, any Error>)
  case lost(KeelsonError)
}
