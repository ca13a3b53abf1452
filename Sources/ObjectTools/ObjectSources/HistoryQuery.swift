package import KeelsonAPIMachinery
package import KeelsonOperations
package import KeelsonPrimitives
package import KeelsonStoredObjects

/// Selects a part of a source's history. A source may return more, so callers apply `matches`.
package struct HistoryQuery {
  /// The start of the period, as the time since 1970.
  package var since: Duration?
  /// The end of the period, which includes it.
  package var until: Duration?
  /// The revision after which a list of changes starts. Its times may then be unknown.
  package var after: Revision?
  package var author: ByteString?
  package var type: ResourceType?
  package var namespace: ByteString?
  /// Whether a member reads its backup target too. `since` implies it, if the store lacks that period.
  package var usesBackups = false
  /// The timeline in a member's backup target that is read in place of the store's history.
  package var timeline: TimelineID?
  /// Whether a list of changes only counts the work of controllers. Every source must do so, or fail.
  package var omitsControllers = false

  package init() {}

  package var scope: OperationScope {
    OperationScope(namespace: namespace, resource: type?.qualifiedName)
  }

  package func matches(_ time: Duration?, _ author: ChangeAuthor?) -> Bool {
    if let since, time ?? .zero < since { return false }
    if let until, time ?? .zero > until { return false }
    return self.author.map { author?.involves($0) == true } ?? true
  }
}

/// What the history that a source has returned lacks.
package struct HistoryGaps {
  /// The revision up to which the history is compacted, or zero.
  package var compacted = Revision.zero
  /// The revision through which a list of changes was read.
  package var newest = Revision.zero
  /// The number of changes that `omitsControllers` has left out.
  package var controllerChanges = 0
  /// Whether a backup target has older history, which was not read.
  package var hasBackups = false
  package var warnings: [ByteString] = []
  /// Whether changes are missing within the history, and not only before its start. A warning names them.
  package var isInterrupted = false
  /// Names the timelines that have changes of the period from before a restore.
  package var earlierTimelines: ByteString?
  /// What the source has reported about its oldest revision.
  package var reportedReach: HistoryReach?

  package init(compacted: Revision = .zero) { self.compacted = compacted }

  /// Where the history that was read begins. Without a report, only the revision is known.
  package var reach: HistoryReach {
    if let reportedReach, reportedReach.oldest == compacted { return reportedReach }
    return HistoryReach(oldest: compacted, cause: .unknown)
  }
}
