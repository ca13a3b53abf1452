public import KeelsonPrimitives

/// A participant that has entered a double barrier, which a fixed number of participants enter and leave together.
///
/// The layout is etcd's: `NAME/waiters/LEASE` for each participant, with its lease, and `NAME/ready` while a round is
/// under way.
public struct BarrierPass: Sendable, Hashable {
  /// The barrier's name.
  public var name: Bytes
  /// The participant's key.
  public var key: Bytes
  /// The revision that created the key.
  public var revision: Revision
  /// The revision at which the round began: the same for all of its participants, and higher in each later round.
  public var roundRevision: Revision
}

extension StoreClient {
  /// Enters a barrier, and waits until all participants have entered. Call it once per round and lease, and keep the
  /// lease alive meanwhile. If an earlier round is in progress, waits for it to finish first.
  ///
  /// Cancelling the task removes the participant.
  /// - Parameters:
  ///   - name: the prefix of the barrier's keys.
  ///   - participants: the number of participants; the same for all of them, and at least 1.
  ///   - lease: the lease whose end removes this participant.
  /// - Throws: `failedPrecondition` if the barrier is already full; `leaseNotFound` if the lease expired meanwhile.
  public func enterBarrier(
    _ name: some BytesConvertible, participants: Int, lease: LeaseID
  ) async throws(KeelsonError) -> BarrierPass {
    let barrier = DoubleBarrier(name.storedBytes)
    let key = barrier.waiters + Bytes(lease.hexadecimal.utf8)
    let revision = try await join(to: barrier, as: key, lease)
    var pass = BarrierPass(
      name: barrier.name, key: key, revision: revision, roundRevision: .zero)
    do throws(KeelsonError) {
      pass.roundRevision = try await waitForRound(of: barrier, pass, participants)
      return pass
    } catch {
      let given = pass
      await evenIfCancelled { _ = try? await self.remove(given) }
      throw error
    }
  }

  /// Leaves a barrier, and waits until all other participants have left or their leases have expired.
  public func leaveBarrier(_ pass: BarrierPass) async throws(KeelsonError) {
    let barrier = DoubleBarrier(pass.name)
    try await remove(pass)
    while true {
      let state = try await readState(at: barrier)
      guard state.roundRevision == pass.roundRevision else { return }
      if try await end(state, of: barrier) { return }
      try await waitForChange(
        WatchRequest(.prefix(barrier.prefix), startRevision: state.revision.next))
    }
  }

  private func remove(_ pass: BarrierPass) async throws(KeelsonError) {
    try await commit(
      Transaction()
        .when(.created(pass.key, .equal, pass.revision))
        .then(.delete(DeleteRequest(.key(pass.key)))))
  }

  /// Creates the participant's key while no round is in progress, so that every key that exists when a round starts
  /// belongs to that round.
  private func join(
    to barrier: DoubleBarrier, as key: Bytes, _ lease: LeaseID
  ) async throws(KeelsonError) -> Revision {
    while true {
      let join = try await commitShielded(
        Transaction()
          .when(.created(barrier.ready, .equal, .zero), .created(key, .equal, .zero))
          .then(.put(PutRequest(key, Bytes(), lease: lease)))
          .otherwise(.range(RangeRequest(.key(key)))))
      if join.succeeded { return join.header.revision }
      if case .range(let own)? = join.results.first, !own.records.isEmpty {
        throw KeelsonError(
          .failedPrecondition, "the lease \(lease.hexadecimal) is at the barrier already")
      }
      let state = try await readState(at: barrier)
      if state.roundRevision == .zero { continue }
      // Finish a round whose participants are all gone, because no other client will.
      if try await end(state, of: barrier) { continue }
      try await waitForChange(
        WatchRequest(.prefix(barrier.prefix), startRevision: state.revision.next))
    }
  }

  private func waitForRound(
    of barrier: DoubleBarrier, _ pass: BarrierPass, _ participants: Int
  ) async throws(KeelsonError) -> Revision {
    while true {
      let state = try await readState(at: barrier)
      guard let index = state.waiters.firstIndex(where: { $0.key == pass.key }) else {
        throw .leaseNotFound
      }
      if state.roundRevision > .zero { return state.roundRevision }
      if index >= participants {
        throw KeelsonError(
          .failedPrecondition, "the barrier has its \(participants) participants already")
      }
      if state.waiters.count == participants {
        // Start the round only if no participant has joined since they were counted.
        let begun = try await commit(
          Transaction()
            .when(
              .created(barrier.ready, .equal, .zero),
              .modified(of: .prefix(barrier.waiters), .less, state.revision.next),
              .created(pass.key, .equal, pass.revision)
            )
            .then(.put(PutRequest(barrier.ready, Bytes()))))
        if begun.succeeded { return begun.header.revision }
        continue
      }
      try await waitForChange(
        WatchRequest(.prefix(barrier.prefix), startRevision: state.revision.next))
    }
  }

  /// Finishes a round that has no participants left, and returns whether it did.
  private func end(
    _ state: DoubleBarrier.State, of barrier: DoubleBarrier
  ) async throws(KeelsonError) -> Bool {
    if !state.waiters.isEmpty { return false }
    return try await commit(
      Transaction()
        .when(
          .created(barrier.ready, .equal, state.roundRevision),
          .created(of: .prefix(barrier.waiters), .equal, .zero)
        )
        .then(.delete(DeleteRequest(.key(barrier.ready))))
    ).succeeded
  }

  private func readState(at barrier: DoubleBarrier) async throws(KeelsonError)
    -> DoubleBarrier.State
  {
    var waiters = RangeRequest(.prefix(barrier.waiters))
    waiters.keysOnly = true
    waiters.sortOrder = .ascending
    waiters.sortTarget = .created
    let response = try await commit(
      Transaction().then(.range(RangeRequest(.key(barrier.ready))), .range(waiters)))
    var state = DoubleBarrier.State(revision: response.header.revision)
    for (index, result) in response.results.enumerated() {
      guard case .range(let range) = result else { continue }
      if index == 0 {
        state.roundRevision = range.records.first?.createRevision ?? .zero
      } else {
        state.waiters = range.records
      }
    }
    return state
  }
}

/// The keys of a double barrier.
private struct DoubleBarrier {
  /// The state of the barrier at one revision.
  struct State {
    var revision: Revision
    /// The revision at which the current round started; zero if none is in progress.
    var roundRevision = Revision.zero
    /// The participants' keys, sorted by create revision.
    var waiters: [KeyValue] = []
  }

  let name: Bytes

  init(_ name: Bytes) { self.name = name }

  var prefix: Bytes { name + [UInt8(ascii: "/")] }
  var waiters: Bytes { name + Bytes("/waiters/".utf8) }
  var ready: Bytes { name + Bytes("/ready".utf8) }
}
