internal import Engine
internal import Environment
internal import MVCC
internal import Primitives
internal import Raft
internal import Synchronization

/// Timelines and time marks (ADR 17).
extension Replica {
  /// The least number of revisions that a fork skips, in case the clock is behind.
  private static let forkRevisionsMin: Int64 = 1_000_000_000

  /// Has a leader start a timeline if the store has none or was forked.
  ///
  /// This runs at the end of the step in which the leader starts to serve, so the entry precedes all clients' writes.
  func proposeTimeline(into effects: inout [ReplicaEffect]) {
    guard timeline.id == nil || timeline.forkIndex != nil, isServing, !hasTimelineProposal,
      cluster.level >= .timelines, node.acceptsProposals, let wallTime
    else { return }
    hasTimelineProposal = true
    var revision = Revision.zero
    if timeline.forkIndex != nil {
      // No store makes a million revisions a second, so the time in microseconds is above all earlier timelines.
      let least = store.currentRevision.rawValue.addingReportingOverflow(Self.forkRevisionsMin)
      if !least.overflow {
        revision = Revision(max(least.partialValue, wallTime.nanoseconds / 1_000))
      }
    }
    let id = TimelineID(rawValue: configuration.seed)
    _ = propose([.startTimeline(id, at: revision)], into: &effects)
  }

  func startTimeline(_ id: TimelineID, at revision: Revision, index: LogIndex) {
    if revision > store.appliedRevision {
      store.jump(to: revision)
      history.times.withLock { $0.compact(revision, into: &batch) }
    }
    timeline.start(id, at: index, into: &batch)
    history.id.withLock { $0 = id }
  }

  /// The time mark that must precede a batch of commands, if any.
  func takeTimeMark(before commands: some Sequence<Command>) -> Command? {
    guard let wallTime, RevisionTimes.needsMark(at: wallTime, last: lastTimeMark),
      cluster.level >= .timelines, commands.contains(where: \.mayMakeRevision)
    else { return nil }
    lastTimeMark = wallTime
    return .timeMark(wallTime)
  }

  func applyTimeMark(_ time: WallTime) {
    let revision = store.appliedRevision
    history.times.withLock { times in
      // Local estimates differ between members, so they must not become part of the replicated table.
      if !hasReplicatedTimes { times = RevisionTimes() }
      times.mark(time, after: revision, into: &batch)
    }
    hasReplicatedTimes = true
  }

  /// Until the cluster writes time marks, each member notes in memory when it applies a batch.
  func estimateTime() {
    guard let wallTime, RevisionTimes.needsMark(at: wallTime, last: lastTimeEstimate) else {
      return
    }
    lastTimeEstimate = wallTime
    var unused = EngineBatch()
    let revision = store.currentRevision
    history.times.withLock { $0.mark(wallTime, after: revision, into: &unused) }
  }

  func compactTimes(_ floor: Revision) {
    var deletions = EngineBatch()
    history.times.withLock { $0.compact(floor, into: &deletions) }
    if hasReplicatedTimes { batch.append(deletions) }
  }
}
