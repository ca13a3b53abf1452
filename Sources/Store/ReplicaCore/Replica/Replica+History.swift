internal import KeelsonEngine
internal import KeelsonEnvironment
internal import KeelsonMVCC
internal import KeelsonPrimitives
internal import KeelsonRaft
internal import Synchronization

/// Assigning an ID to the store's history, and logging the times of its revisions (ADR 17).
extension Replica {
  /// The revision bump after a restore if the wall clock is implausible.
  package static let fallbackJump: Int64 = 1_000_000_000
  /// September 2020 in microseconds of Unix time. A clock that shows an earlier time is assumed to be unset.
  private static let plausibleTimeMin: Int64 = 1_600_000_000_000_000

  /// Proposes a new ID for the store's history (its timeline) if this member is the leader, and the store has none or
  /// was restored.
  ///
  /// This runs at the end of the step in which the leader starts to serve, and client writes wait until the entry is
  /// applied. So a member that has a write in its log can determine that write's timeline, even after a crash.
  func proposeTimeline(into effects: inout [ReplicaEffect]) {
    guard timeline.id == nil || timeline.forkIndex != nil, isServing, !hasTimelineProposal,
      !needsMigration, node.acceptsProposals, let wallTime
    else { return }
    hasTimelineProposal = true
    let revision = timeline.forkIndex == nil ? .zero : forkRevision(at: wallTime)
    let id = TimelineID(rawValue: configuration.seed)
    _ = propose([.startTimeline(id, at: revision)], into: &effects)
  }

  /// Returns the first revision after a restore: the time in microseconds. That exceeds every earlier revision, because
  /// no store creates a million per second. An added margin would let a second restore move the revision backwards.
  private func forkRevision(at time: WallTime) -> Revision {
    let (current, clock) = (store.currentRevision.rawValue, time.nanoseconds / 1_000)
    if clock > max(current, Self.plausibleTimeMin) { return Revision(clock) }
    let fallback = current.addingReportingOverflow(Self.fallbackJump)
    return fallback.overflow ? .zero : Revision(fallback.partialValue)
  }

  func startTimeline(_ id: TimelineID, at revision: Revision, index: LogIndex) {
    if revision > store.appliedRevision {
      store.jump(to: revision)
      noteCompaction(to: revision, by: .restore)
    }
    hasTimelineProposal = false
    timeline.start(id, at: index, into: &batch)
    history.id.withLock { $0 = id }
  }

  /// Returns the timestamp entry that the leader must log before a batch of commands, if one is due.
  func takeTimeMark(before commands: some Sequence<Command>) -> Command? {
    guard let wallTime, RevisionTimes.needsMark(at: wallTime, last: lastTimeMark),
      commands.contains(where: {
        $0.mayMakeRevision || configuration.keepsJournal && $0.isJournaled
      })
    else { return nil }
    lastTimeMark = wallTime
    return .timeMark(wallTime)
  }

  func applyTimeMark(_ time: WallTime) {
    let revision = store.appliedRevision
    history.times.withLock { times in
      // Discard this member's estimated times: they differ between members, and must not mix with replicated ones.
      if !hasReplicatedTimes { times = RevisionTimes() }
      times.mark(time, after: revision, into: &batch)
    }
    hasReplicatedTimes = true
  }

  /// Records in memory when this member applies a batch that ends at `index`.
  func noteApplyTime(of index: LogIndex) {
    let time = WallTime(sinceClockStart: now)
    guard index > replayEnd, RevisionTimes.needsMark(at: time, last: lastApplyTime) else { return }
    lastApplyTime = time
    var unused = EngineBatch()
    let revision = store.currentRevision
    history.appliedTimes.withLock {
      if $0.spans.isEmpty { $0.mark(WallTime(nanoseconds: 0), after: revision, into: &unused) }
      $0.mark(time, after: revision, into: &unused)
    }
    // Until the log has timestamp entries, estimate the times of revisions from this member's wall clock.
    if !hasReplicatedTimes, let wallTime {
      history.times.withLock { $0.mark(wallTime, after: revision, into: &unused) }
    }
  }

  /// Records the changes of the entry at `index`, before which the store was at revision `before`.
  func journal(_ changes: [StateChange], at index: LogIndex, after before: Revision) {
    // This member's own clock would be too late if it lags, or replays its log after a restart.
    let logged = history.times.withLock { $0.spans.last?.end }
    let time = store.appliedRevision > before ? nil : logged ?? WallTime(nanoseconds: 1)
    let entry = JournalEntry(index: index, revision: before.next, time: time, changes: changes)
    history.journal.withLock { $0?.append(entry, into: &batch) }
  }

  /// Records who has compacted, and drops the times of the compacted revisions.
  func noteCompaction(to floor: Revision, by origin: Compaction.Origin) {
    history.compaction.withLock { $0 = Compaction(revision: floor, origin: origin) }
    let deletions = history.compactTimes(floor, isArchived: configuration.keepsJournal)
    if hasReplicatedTimes { batch.append(deletions) }
  }
}
