internal import KeelsonEnvironment
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import Synchronization

/// Running the replica's loop inline, on the thread that has queued the work.
///
/// A sequential client would pay for two wake-ups per request: the replica thread's, and the event loop's for the
/// response. So in a single-member cluster with an idle replica, the event loop runs the iteration itself, including
/// the log sync.
///
/// Linearizable reads need no disk, so the thread that queues them, or receives messages about them, also runs their
/// iteration. A follower's ReadIndex request then wakes one thread on the leader, and the response one on the follower.
extension ReplicaLoop {
  /// Runs the replica's loop once on the caller's thread, unless that would not be worthwhile.
  /// - Returns: whether the loop ran. If not, the caller must wake the replica thread.
  mutating func runInlineIteration(_ reason: InlineIterationRunner.Reason) -> Bool {
    // The member has stopped, and already drained the queue.
    if isFinished { return true }
    let now = clock.now()
    guard canRunInline(reason, at: now) else { return false }
    _ = runIteration(now)
    if reason == .submission {
      singleClient.noteInlineIteration(
        from: now, to: clock.now(), isCrowded: shared.queue.count > 0)
    }
    // Wake the replica thread if its sleep deadline is now too late: a new lease may expire sooner, watches may
    // have events left to publish, and the log may need a write.
    let isDueSooner = nextDue.map { due in sleepsUntil.map { due < $0 } ?? true } ?? false
    if isDueSooner || unpublished != nil || replica.needsLogWrite { shared.queue.signal() }
    return true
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
  /// The time until which event loops must not run the replica's loop themselves, because the last such run was slow.
  private var holdUntil: MonotonicTime?
  private var wasBusy = false

  /// The number of loop iterations without overlapping requests after which event loops may run the replica's loop.
  private static let quiet = 16
  /// The time limit for running the replica's loop on an event loop, which a slow fsync blocks.
  private static let iterationTimeLimit = Duration.milliseconds(20)
  /// How long event loops stop running the replica's loop after a run exceeded `iterationTimeLimit`.
  private static let hold = Duration.milliseconds(500)

  /// Records a loop iteration that ran on the replica thread.
  mutating func note(submissions: Int, hadWork: Bool) {
    // A request found right after an iteration that had work arrived during that iteration.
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

  /// Records a loop iteration that ran on an event loop. `isCrowded` means that other requests arrived during it.
  mutating func noteInlineIteration(
    from start: MonotonicTime, to end: MonotonicTime, isCrowded: Bool
  ) {
    wasBusy = false
    if isCrowded { quietIterations = 0 }
    if end - start > Self.iterationTimeLimit { holdUntil = end + Self.hold }
  }
}
