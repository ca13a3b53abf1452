internal import Environment
internal import LinuxEnvironment
internal import Primitives
internal import ReplicaCore
internal import Synchronization

/// Writes that wait until the engine has caught up with those before them, since memory holds what it lacks.
///
/// They wait here and not in the replica's queue, where reads and deletions would wait behind them. Any thread.
final class DelayedWrites: Sendable {
  private struct State {
    var waiting: [(submission: Submission, bytes: Int)] = []
    var bytes = 0
    var isClosed = false
  }

  /// Whether there is memory for what writes add.
  let memory = StoreMemoryLimit()
  private let limit: Int
  private let state = Mutex(State())

  /// - Parameter limit: bytes of writes that may wait.
  init(limit: Int = min(MemberLimits.delayedWriteBytes, ResourceLimits.present.budgetBytes / 4)) {
    self.limit = limit
  }

  /// How many wait.
  var count: Int { state.withLock { $0.waiting.count } }

  /// Has a write of so many bytes wait, or says why not.
  /// - Parameter onFirst: called if nobody else waits.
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

  /// Takes those that need not wait any more, in the order in which they came.
  ///
  /// When half of its time is over, a write goes on as if it were short: short ones alone may keep the engine so busy that
  /// there is never room for others.
  /// - Parameter mustWait: whether a write of so many bytes must.
  func takeReady(at now: MonotonicTime, _ mustWait: (Int) -> Bool) -> [Submission] {
    state.withLock { state in
      Self.take(&state) { !mustWait($0.submission.isHalfOver(at: now) ? 0 : $0.bytes) }
    }
  }

  /// Takes those whose time is over.
  func takeOverdue(at now: MonotonicTime) -> [Submission] {
    state.withLock { Self.take(&$0) { $0.submission.deadline < now } }
  }

  /// Takes all, and lets nobody wait any more.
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
  fileprivate func isHalfOver(at now: MonotonicTime) -> Bool {
    now - marks.asked >= deadline - now
  }
}

extension SharedMemberState {
  /// Has a write wait, or refuses it, if it must wait for the engine or there is no memory for it; false if it may go on.
  /// - Parameter bytes: those of the command as it goes into the log.
  func delays(_ submission: Submission, _ command: Command, bytes: Int) -> Bool {
    // The command is kept as it came, too.
    let bytes = 2 * bytes
    guard command.mayGrow else { return false }
    if delayedWrites.memory.isLookDue(after: bytes) { lookAtMemory() }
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
      // The engine has caught up meanwhile, and may look for nobody any more.
      admitDelayedWrites(at: submission.marks.asked)
    }
    return true
  }

  /// Lets writes go on that have waited for the engine, if it has caught up, and refuses those that have waited too long.
  func admitDelayedWrites(at now: MonotonicTime) {
    engineWork.noteBacklog(of: store)
    lookAtMemory()
    for submission in delayedWrites.takeOverdue(at: now) {
      counters.refused.add(1, ordering: .relaxed)
      submission.refuse(.timeout)
    }
    let waiting = delayedWrites.takeReady(at: now, engineWork.isBacklogged)
    if waiting.isEmpty { return }
    for refusal in queue.add(waiting) {
      counters.refused.add(1, ordering: .relaxed)
      waiting[refusal.place].refuse(refusal.error)
    }
  }

  /// Looks whether there is memory for more keys and leases, and says so when that changes.
  private func lookAtMemory() {
    guard let isReached = delayedWrites.memory.look(store) else { return }
    let line =
      "keys and leases use too much memory, so writes that can add keys or leases are refused: delete keys and "
      + "compact, or give the member more memory"
    problems.withLock { lines in
      lines.removeAll { $0 == line }
      // Another thread may have looked since.
      if delayedWrites.memory.isReached { lines.append(line) }
    }
    configuration.log(
      isReached
        ? MemberNotice(.error, line)
        : MemberNotice(.information, "there is memory for more keys and leases again"))
  }
}
