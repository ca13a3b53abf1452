internal import KeelsonArchive
internal import KeelsonEnvironment
internal import KeelsonMember
internal import KeelsonPrimitives
internal import Synchronization

extension ArchiveJob {
  /// The state that the threads share. It is reset when the leadership or the timeline changes.
  struct State {
    var status = ArchiveStatus()
    /// Counts the resets.
    var epoch = 0
    /// The term in which this member is the leader.
    var term: Term?
    /// Where the collector is to continue.
    var resumption: (timeline: TimelineID, position: ArchivePosition)?
    /// The revision at which the collector started, while it runs.
    var collectsFrom: Revision?
    /// Whether the collector cuts segments without waiting for the upload interval.
    var isFlushing = false
    /// Set when the timeline turns out to be shared, so that nothing more is uploaded to it.
    var isLeaving = false
    /// Counts the reasons for a full backup: an empty archive, or a loss.
    var baseRequests = (made: 0, served: 0)
    var requests: [ArchiveTask] = []
    var outcomeCount = 0
    /// The end of the newest restorable range.
    var restorable: ArchivePosition? {
      didSet { status.restorableRevision = restorable?.revision ?? .zero }
    }
    /// The latest uploads that continue each other. They are restorable once a range reaches their start.
    var uploaded: (start: ArchivePosition, end: ArchivePosition)?
    /// The revision up to which no more uploads are expected. After a lost spool file, it is before the latest ones.
    var sentRevision = Revision.zero
    /// The IDs of the reported losses that have no mark in the target yet, with their Unix times.
    var unmarkedLosses: [String: Int64] = [:]

    var needsBase: Bool { baseRequests.made > baseRequests.served }

    /// Whether changes up to a revision are still on their way to the target.
    func isUploading(through revision: Revision) -> Bool {
      collectsFrom.map { max($0, sentRevision) < revision } ?? false
    }

    mutating func reset(term: Term?, at time: WallTime) {
      var next = State(epoch: epoch + 1, term: term, outcomeCount: outcomeCount)
      (next.status.isActive, next.status.counters) = (term != nil, status.counters)
      (next.status.restorableTime, next.status.checkTime) = (status.restorableTime, time)
      next.status.lastLossSeconds = status.lastLossSeconds
      self = next
    }

    mutating func noteUploaded(_ segment: ArchiveSegment) {
      if segment.start.revision <= max(sentRevision, collectsFrom ?? .zero) {
        sentRevision = max(sentRevision, segment.end.revision)
      }
      if let run = uploaded, segment.start.covers(run.start), run.end.covers(segment.start) {
        uploaded = (run.start, run.end.advanced(by: segment) ?? run.end)
      } else {
        uploaded = (segment.start, segment.end)
      }
      if let end = restorable?.advanced(by: segment) { noteRestorable(end, segment.time) }
    }

    mutating func noteRestorable(_ position: ArchivePosition, _ time: WallTime) {
      var end = restorable?.joined(with: position) ?? position
      if let uploaded, end.covers(uploaded.start) { end = end.joined(with: uploaded.end) }
      (restorable, status.restorableTime) = (end, max(time, status.restorableTime))
    }

    mutating func record(
      _ task: ArchiveTask, _ result: ArchiveOutcome.Result, start: WallTime, end: WallTime
    ) {
      outcomeCount += 1
      let outcome = ArchiveOutcome(
        number: outcomeCount, task: task, result: result, start: start, end: end)
      status.outcomes = status.outcomes.suffix(ArchiveJob.requestsMax) + [outcome]
    }
  }

  /// One leadership in one timeline. Work is cancelled when it ends, so that two leaders do not overlap.
  struct Session: Sendable {
    let job: ArchiveJob
    let epoch: Int
    let term: Term
    let timeline: TimelineID

    var isOver: Bool {
      job.isStopping || job.leadingTerm != term || job.state.withLock { $0.epoch != epoch }
    }

    func checkCancelled() throws { if isOver { throw CancellationError() } }

    func update(_ body: (inout State) -> Void) {
      job.state.withLock { if $0.epoch == epoch { body(&$0) } }
    }

    /// Raises the alert for losses, and requests a full backup.
    func report(_ losses: [ArchiveProblem]) {
      guard let first = losses.first else { return }
      let reason = first.description + (losses.count > 1 ? " (and \(losses.count - 1) more)" : "")
      let now = job.now
      update { state in
        state.baseRequests.made += 1
        state.status.counters.gaps += 1
        state.status.lastLossSeconds = now.seconds
        for loss in losses { state.unmarkedLosses[loss.id] = now.seconds }
        let task = ArchiveTask(.backup, .init(schedule: ArchiveSchedule.defaultName))
        state.record(task, .gap(reason), start: now, end: now)
      }
      job.report(
        .error, "the archive has a gap, which the next full backup ends", ["reason": reason])
      job.signals.tasks.signal()
    }
  }

  /// The current session, once this member is the leader and has listed the target.
  var session: Session? {
    state.withLock { state in
      guard let term = state.term, let timeline = state.status.timeline else { return nil }
      return Session(job: self, epoch: state.epoch, term: term, timeline: timeline)
    }
  }
}
