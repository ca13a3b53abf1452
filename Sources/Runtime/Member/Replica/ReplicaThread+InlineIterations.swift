internal import Environment
internal import Primitives
internal import ReplicaCore
internal import Synchronization

/// Inline iterations, which run on the thread that has queued the work.
///
/// A sequential client would pay for two wake-ups per request: the replica thread's, and the event loop's for the
/// response. So in a single-member cluster with an idle replica, the event loop runs the iteration itself, including
/// the log sync. `iterationLock` serializes all iterations.
///
/// Linearizable reads need no disk, so the thread that queues them, or receives messages about them, also runs their
/// iteration. A follower's ReadIndex request then wakes one thread on the leader, and the response one on the follower.
extension ReplicaThread {
  /// Runs an iteration for the queued work on the caller's thread, unless one is running or it would not be worthwhile.
  /// - Returns: whether the iteration ran. If not, the caller must wake the replica thread.
  func runInlineIteration(_ reason: InlineIterationRunner.Reason) -> Bool {
    let isDone = iterationLock.withLockIfAvailable { _ in
      // The member has stopped, and already drained the queue.
      if isFinished { return true }
      let now = clock.now()
      guard canRunInline(reason, at: now) else { return false }
      _ = runIteration(now)
      if reason == .submission {
        singleClient.noteInlineIteration(
          from: now, to: clock.now(), isCrowded: shared.queue.count > 0)
      }
      // Wake the replica thread if its sleep deadline is now too late: a new lease may expire sooner, and watches may
      // have events left to publish.
      let isDueSooner = nextDue.map { due in sleepsUntil.map { due < $0 } ?? true } ?? false
      if isDueSooner || unpublished != nil { shared.queue.signal() }
      return true
    }
    return isDone ?? false
  }

  private func canRunInline(_ reason: InlineIterationRunner.Reason, at now: MonotonicTime) -> Bool {
    if reason == .submission {
      return singleClient.allowsInlineIteration(at: now) && replica.servesReadsLocally
        && !replica.hasPeers
    }
    // Do not run inline with due timers, unapplied entries or requests that wait for a leader: all may need the disk.
    guard replica.canServe, !replica.hasWaitingEntries, parked.isEmpty,
      nextDue.map({ $0 > now }) ?? true
    else { return false }
    let known = (term: replica.term, commit: replica.commitIndex)
    return shared.queue.holdsReadsOnly(orMessagesWithin: reason == .messages ? known : nil)
  }
}

/// Estimates from recent iterations whether the replica has only one sequential client.
struct SingleClientDetector {
  /// The number of loop iterations since requests last overlapped.
  private var quietIterations = 0
  /// Inline iterations are disabled until this time, because one was slow.
  private var holdUntil: MonotonicTime?
  private var wasBusy = false

  /// The number of iterations without overlapping requests after which inline iterations are allowed.
  private static let quiet = 16
  /// The time limit of an inline iteration, because a slow fsync blocks the event loop.
  private static let iterationTimeLimit = Duration.milliseconds(20)
  /// How long inline iterations stay disabled after a slow one.
  private static let hold = Duration.milliseconds(500)

  /// Records an iteration of the replica thread.
  mutating func note(submissions: Int, hadWork: Bool) {
    // A submission found right after a busy iteration arrived during that iteration.
    if submissions > 1 || (submissions > 0 && wasBusy) {
      quietIterations = 0
    } else if submissions == 1 {
      quietIterations += 1
    }
    wasBusy = hadWork
  }

  func allowsInlineIteration(at now: MonotonicTime) -> Bool {
    if quietIterations < Self.quiet { return false }
    return holdUntil.map { $0 <= now } ?? true
  }

  /// Records an inline iteration. `isCrowded` means that other requests arrived during it.
  mutating func noteInlineIteration(
    from start: MonotonicTime, to end: MonotonicTime, isCrowded: Bool
  ) {
    wasBusy = false
    if isCrowded { quietIterations = 0 }
    if end - start > Self.iterationTimeLimit { holdUntil = end + Self.hold }
  }
}
