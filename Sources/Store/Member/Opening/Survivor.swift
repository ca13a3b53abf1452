package import KeelsonEnvironment
internal import KeelsonMVCC
package import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import KeelsonWriteAheadLog

/// How far a member's data reaches, before `--force-new-cluster` makes it the only history.
package struct Survivor: Sendable {
  /// Nil for restored data that has never run.
  package var timeline: TimelineID?
  /// The revision of the engine. Replaying the log may raise it.
  package var revision: Revision
  package var lastIndex: LogIndex
  /// The time that the store gives to its last write, also if only the log has that write.
  package var lastWriteTime: WallTime?

  private static let readBytes = 4 << 20

  package init(
    timeline: TimelineID?, revision: Revision, lastIndex: LogIndex, lastWriteTime: WallTime?
  ) {
    self.timeline = timeline
    self.revision = revision
    self.lastIndex = lastIndex
    self.lastWriteTime = lastWriteTime
  }

  /// Reads the entries that the engine lacks, and applies none, so that a refusal changes nothing.
  init(_ replica: Replica, _ log: WriteAheadLog, _ store: Store) throws(LogError) {
    let history = replica.history
    self.init(
      timeline: history.timeline, revision: store.currentRevision, lastIndex: log.lastIndex,
      lastWriteTime: history.span(of: store.currentRevision.next).time)

    var next = store.appliedIndex.next
    while next <= lastIndex {
      for entry in try log.entries(from: next, through: lastIndex, maxBytes: Self.readBytes) {
        next = entry.index.next
        guard entry.kind == .command, let (command, _) = try? Command.decodeAuthored(entry.payload)
        else { continue }
        note(command)
      }
    }
  }

  private mutating func note(_ command: Command) {
    switch command {
    case .startTimeline(let id, _): timeline = id
    case .timeMark(let time):
      let end = WallTime(nanoseconds: time.nanoseconds &+ RevisionTimes.resolutionNanoseconds)
      lastWriteTime = max(end, lastWriteTime ?? end)
    default: break
    }
  }
}
