internal import Engine
internal import Environment
internal import MVCC
internal import Primitives
internal import Raft
internal import Synchronization

/// Timelines and time marks (ADR 17).
extension Replica {
  /// The revisions that a fork skips if the clock cannot be right.
  private static let fallbackJump: Int64 = 1_000_000_000
  /// September 2020 in microseconds. An earlier clock was never set.
  private static let plausibleTimeMin: Int64 = 1_600_000_000_000_000

  /// Proposes a new timeline if this member leads and the store has none or was forked.
  ///
  /// This runs at the end of the step in which the leader starts to serve, and clients' writes wait until the entry
  /// is applied. So a member that has a write in its log also knows, even after a crash, to which timeline it belongs.
  func proposeTimeline(into effects: inout [ReplicaEffect]) {
    guard timeline.id == nil || timeline.forkIndex != nil, isServing, !hasTimelineProposal,
      cluster.level >= .timelines, node.acceptsProposals, let wallTime
    else { return }
    hasTimelineProposal = true
    let revision = timeline.forkIndex == nil ? .zero : forkRevision(at: wallTime)
    let id = TimelineID(rawValue: configuration.seed)
    _ = propose([.startTimeline(id, at: revision)], into: &effects)
  }

  /// No store makes a million revisions a second, so the time in microseconds is above all earlier timelines.
  ///
  /// A margin on top would put the store ahead of the clock, and a restore soon afterwards would go back.
  private func forkRevision(at time: WallTime) -> Revision {
    let (current, clock) = (store.currentRevision.rawValue, time.nanoseconds / 1_000)
    if clock > max(current, Self.plausibleTimeMin) { return Revision(clock) }
    let fallback = current.addingReportingOverflow(Self.fallbackJump)
    return fallback.overflow ? .zero : Revision(fallback.partialValue)
  }

  func startTimeline(_ id: TimelineID, at revision: Revision, index: LogIndex) {
    if revision > store.appliedRevision {
      store.jump(to: revision)
      compactTimes(revision)
    }
    hasTimelineProposal = false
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
    // Until the cluster writes time marks, this member's own clock stands in.
    if !hasReplicatedTimes, let wallTime {
      history.times.withLock { $0.mark(wallTime, after: revision, into: &unused) }
    }
  }

  func compactTimes(_ floor: Revision) {
    var (deletions, unused) = (EngineBatch(), EngineBatch())
    history.appliedTimes.withLock { $0.compact(floor, into: &unused) }
    history.times.withLock { $0.compact(floor, into: &deletions) }
    if hasReplicatedTimes { batch.append(deletions) }
  }
}
