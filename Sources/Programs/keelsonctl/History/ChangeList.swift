internal import KeelsonAPIMachinery
internal import KeelsonObjectSources
internal import KeelsonOperations
internal import KeelsonPrimitives
internal import KeelsonStoredObjects

/// The newest changes that a query selects.
struct ChangeList {
  /// Oldest first.
  let changes: [StoreChange]
  let gaps: HistoryGaps

  init(_ query: HistoryQuery, in source: any ObjectSource) async throws {
    var found: [StoreChange] = []
    gaps = try await source.changes(query) { change in
      if query.matches(change.time, change.author) { found.append(change) }
      return found.count < OperationLimits.listedChanges
    }
    changes = found.reversed()
  }

  /// Whether there may be older ones.
  var isCut: Bool { changes.count == OperationLimits.listedChanges }
}

/// The flags that select by the contents of objects. They keep or drop whole operations.
struct ChangeFilter {
  private let labels: LabelSelector?
  private let release: ByteString?
  private let namespace: ByteString?

  init(selector: String?, release: String?, in namespace: String?) throws(Failure) {
    labels = try selector.map(LabelSelector.init(flag:))
    self.release = release.map(ByteString.init)
    self.namespace = namespace.map(ByteString.init)
  }

  var isEmpty: Bool { labels == nil && release == nil }

  /// Throws if the source has not told enough, because no match would pass for no change.
  func check(_ changes: [StoreChange]) throws(Failure) {
    guard !isEmpty, changes.contains(where: { $0.traits == nil }) else { return }
    throw Failure(.error, "--selector and --release need a member of release 0.5.0 or later")
  }

  func matches(_ change: StoreChange) -> Bool {
    if let labels, change.traits?.matches(labels) != true { return false }
    guard let release else { return true }
    guard let own = change.traits?.release else { return false }
    return own.name == release && own.namespace == namespace ?? own.namespace
  }

  func matches(_ operation: Operation) -> Bool {
    operation.changes.contains(where: matches) || operation.consequences.contains(where: matches)
  }
}
