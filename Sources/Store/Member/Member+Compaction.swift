package import KeelsonEnvironment
internal import KeelsonMVCC
package import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import Synchronization

/// Where a member's history begins, and why.
package struct HistoryStart: Hashable, Sendable {
  /// The raw values are sent to clients.
  package enum Cause: String, Sendable {
    /// Nothing is compacted.
    case start
    /// The history covers the age or the number of revisions that the member keeps.
    case retention
    /// The leader has compacted ahead of the retention, because the history was too large.
    case space
    case client
    case restore
    /// The compaction was before the member's start.
    case unknown
  }

  /// The oldest revision that can be read.
  package let revision: Revision
  /// The time by which that revision was written.
  package let time: WallTime?
  package let cause: Cause
}

/// What the member has found out about compactions.
struct CompactionFindings {
  var last: (compaction: Compaction, cause: HistoryStart.Cause)?
  var hasWarnedOfClient = false
}

extension Member {
  /// May block, to read the compaction policy.
  package var historyStart: HistoryStart {
    let compacted = store.compactedRevision
    let oldest = max(compacted, Revision(1))
    let time = timeSpan(of: oldest).time
    if oldest == Revision(1) { return HistoryStart(revision: oldest, time: time, cause: .start) }

    if let last = shared.examineLastCompaction(by: clock), last.revision == compacted {
      return HistoryStart(revision: oldest, time: time, cause: last.cause)
    }
    let isKept = shared.keepsRetention(shared.retention, from: compacted, by: clock)
    return HistoryStart(revision: oldest, time: time, cause: isKept ? .retention : .unknown)
  }
}

extension SharedMemberState {
  /// Returns the cause of the last compaction that this process has applied, and warns of the first
  /// one by which a client cuts the retention short.
  ///
  /// The cause is determined once, soon after the compaction, because the retention may change later.
  @discardableResult
  func examineLastCompaction(by clock: any Clock) -> (
    revision: Revision, cause: HistoryStart.Cause
  )? {
    guard let compaction = history.lastCompaction else { return nil }
    if let last = compactionFindings.withLock({ $0.last }), last.compaction == compaction {
      return (compaction.revision, last.cause)
    }

    let retention = retention
    let isKept = keepsRetention(retention, from: compaction.revision, by: clock)
    let cause: HistoryStart.Cause =
      switch compaction.origin {
      case .leader: isKept ? .retention : .space
      case .client: .client
      case .restore: .restore
      }

    let cutsRetention = cause == .client && retention != .off && !isKept
    let warns = compactionFindings.withLock { findings in
      findings.last = (compaction, cause)
      return cutsRetention && !exchange(&findings.hasWarnedOfClient, with: true)
    }
    if warns {
      configuration.log(
        MemberNotice(
          .warning,
          "a client has compacted history that the retention would have kept; if it is a "
            + "kube-apiserver, start that with --etcd-compaction-interval=0",
          [.init("revision", "\(compaction.revision)")]))
    }
    return (compaction.revision, cause)
  }

  fileprivate var retention: AutoCompaction {
    configuration.compactionPolicy(store) ?? configuration.autoCompaction
  }

  /// Returns whether a history that begins at a revision has everything that a retention keeps.
  fileprivate func keepsRetention(
    _ retention: AutoCompaction, from oldest: Revision, by clock: any Clock
  ) -> Bool {
    let current = store.currentRevision
    switch retention {
    case .off: return false
    case .revision(let count): return current.rawValue - count >= oldest.rawValue
    case .periodic(let seconds), .adaptive(let seconds):
      let start = clock.wallTime().earlier(by: .seconds(seconds))
      return history.revision(at: start, current: current) ?? .zero >= oldest
    }
  }
}
