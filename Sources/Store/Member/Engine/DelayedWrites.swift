internal import KeelsonEnvironment
internal import KeelsonLinuxEnvironment
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import Synchronization

/// Backpressure for writes: they wait here while the engine is behind, because its backlog is held in memory.
///
/// They do not wait in the replica's queue, where they would block reads and deletions. Thread-safe.
final class DelayedWrites: Sendable {
  private struct State {
    var waiting: [(submission: Submission, bytes: Int)] = []
    var bytes = 0
    var isClosed = false
  }

  let memory = StoreMemoryLimit()
  private let limit: Int
  private let state = Mutex(State())

  /// - Parameter limit: the maximum total bytes of waiting writes.
  init(limit: Int = min(MemberLimits.delayedWriteBytes, ResourceLimits.present.budgetBytes / 4)) {
    self.limit = limit
  }

  var count: Int { state.withLock { $0.waiting.count } }

  /// Queues a write, or returns the reason for rejecting it.
  /// - Parameter onFirst: called if the queue was empty.
  func add(
    _ submission: Submission, bytes: Int, onFirst: () -> Void = {}
  ) -> ProposalError? {
    state.withLock { state in
      if state.isClosed { return .stopped }
      let isFull =
        state.bytes + bytes > limit || state.waiting.count >= ReplicaLimits.queuedProposals
      if isFull, !state.waiting.isEmpty { return .tooManyRequests }
      if state.waiting.isEmpty { onFirst() }
      state.waiting.append((submission, bytes))
      state.bytes += bytes
      return nil
    }
  }

  /// Removes and returns the writes that may proceed, in arrival order.
  ///
  /// After half of its timeout a write is treated as small, because small writes alone could starve large ones.
  /// - Parameter mustWait: returns whether a write of the given size must still wait.
  func takeReady(at now: MonotonicTime, _ mustWait: (Int) -> Bool) -> [Submission] {
    state.withLock { state in
      Self.take(&state) { !mustWait($0.submission.isHalfExpired(at: now) ? 0 : $0.bytes) }
    }
  }

  /// Removes and returns the writes whose deadline has passed.
  func takeOverdue(at now: MonotonicTime) -> [Submission] {
    state.withLock { Self.take(&$0) { $0.submission.deadline < now } }
  }

  /// Removes and returns all writes, and rejects later ones.
  func close() -> [Submission] {
    state.withLock { state in
      state.isClosed = true
      return Self.take(&state) { _ in true }
    }
  }

  private static func take(
    _ state: inout State, where isWanted: ((submission: Submission, bytes: Int)) -> Bool
  ) -> [Submission] {
    let taken = state.waiting.filter(isWanted)
    if taken.isEmpty { return [] }
    state.waiting.removeAll(where: isWanted)
    state.bytes -= taken.reduce(0) { $0 + $1.bytes }
    return taken.map(\.submission)
  }
}

extension Submission {
  fileprivate func isHalfExpired(at now: MonotonicTime) -> Bool {
    now - marks.arrived >= deadline - now
  }
}

extension SharedMemberState {
  /// Delays a write if the engine is backlogged, or rejects it if memory is short. Returns false if the write may
  /// proceed.
  /// - Parameter bytes: the size of the encoded command.
  func delays(_ submission: Submission, _ command: Command, bytes: Int) -> Bool {
    // Count the size twice, because both the encoded and the decoded command stay in memory.
    let bytes = 2 * bytes
    guard command.mayGrow else { return false }
    if delayedWrites.memory.isCheckDue(after: bytes) { checkMemoryLimit() }
    if delayedWrites.memory.isReached {
      counters.refused.add(1, ordering: .relaxed)
      submission.refuse(.noSpace)
      return true
    }
    guard engineWork.isBacklogged(for: bytes) else { return false }
    if let refusal = delayedWrites.add(
      submission, bytes: bytes, onFirst: engineWork.noteDelayedWrite)
    {
      counters.refused.add(1, ordering: .relaxed)
      submission.refuse(refusal)
    } else if !engineWork.isBacklogged(for: bytes) {
      // Admit the writes now: the engine has caught up in the meantime, and its thread may not check this queue again.
      admitDelayedWrites(at: submission.marks.arrived)
    }
    return true
  }

  /// Admits delayed writes if the engine has caught up, and rejects those that have timed out.
  func admitDelayedWrites(at now: MonotonicTime) {
    engineWork.noteBacklog(of: store)
    checkMemoryLimit()
    for submission in delayedWrites.takeOverdue(at: now) {
      counters.refused.add(1, ordering: .relaxed)
      submission.refuse(.timeout)
    }
    let waiting = delayedWrites.takeReady(at: now, engineWork.isBacklogged)
    if waiting.isEmpty { return }
    for refusal in queue.add(waiting) {
      counters.refused.add(1, ordering: .relaxed)
      waiting[refusal.index].refuse(refusal.error)
    }
  }

  /// Rechecks the memory limit for keys and leases, and logs a change.
  private func checkMemoryLimit() {
    guard let isReached = delayedWrites.memory.look(store) else { return }
    let line =
      "keys and leases use too much memory, so writes that can add keys or leases are refused: delete keys and "
      + "compact, or give the member more memory"
    problems.withLock { lines in
      lines.removeAll { $0 == line }
      // Another thread may have rechecked the limit in the meantime.
      if delayedWrites.memory.isReached { lines.append(line) }
    }
    configuration.log(
      isReached
        ? MemberNotice(.error, line)
        : MemberNotice(.information, "there is memory for more keys and leases again"))
  }
}
