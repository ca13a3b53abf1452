package import KeelsonAPIMachinery
package import KeelsonPrimitives

/// Selects a part of a source's history. A source may return more, so callers apply `matches`.
package struct HistoryQuery {
  /// The start of the period, as the time since 1970.
  package var since: Duration?
  package var author: ByteString?
  package var type: ResourceType?
  package var namespace: ByteString?
  /// Whether a member reads its backup target too. `since` implies it, if the store lacks that period.
  package var usesBackups = false

  package init() {}

  package func matches(_ seconds: Int64?, _ author: ChangeAuthor?) -> Bool {
    if let since, seconds ?? .min < since.components.seconds { return false }
    return self.author.map { author?.involves($0) == true } ?? true
  }
}

/// What the history that a source has returned lacks.
package struct HistoryGaps {
  /// The revision up to which the history is compacted, or zero.
  package var compacted = Revision.zero
  /// Whether a backup target has older history, which was not read.
  package var hasBackups = false
  package var warnings: [ByteString] = []

  package init(compacted: Revision = .zero) { self.compacted = compacted }
}

/// The creation, modification or deletion of an object.
package struct StoreChange {
  package let action: ByteString
  /// The object's resource and name, such as `deployments.apps/web`.
  package let title: ByteString
  package let namespace: ByteString?
  package let revision: Revision
  package let seconds: Int64?
  package let author: ChangeAuthor?

  package init(
    _ action: ByteString, of title: ByteString, in namespace: ByteString?, at revision: Revision,
    seconds: Int64?, by author: ChangeAuthor?
  ) {
    (self.action, self.title, self.namespace) = (action, title, namespace)
    (self.revision, self.seconds, self.author) = (revision, seconds, author)
  }
}
