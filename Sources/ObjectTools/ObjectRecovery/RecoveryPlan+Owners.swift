internal import KeelsonAPIMachinery
internal import KeelsonDependencies
internal import KeelsonPrimitives
internal import KeelsonSerialization

extension RecoveryPlan {
  /// Rejects objects that their owners and containers would not keep alive.
  ///
  /// Those are decided first: a rejected owner is missing, but a rejected overwrite keeps a live one.
  mutating func checkDependencies(_ live: [Bytes: StoredRecord], _ table: ResourceTable) {
    let before = DependencyGraph(complete: live.values, table).forecast()
    while true {
      let planned = DependencyGraph(complete: records(afterWritingTo: live).values, table)
      let after = planned.forecast()
      var trial = self
      for (index, item) in items.enumerated() where item.isWritten {
        if let reason = Self.reasonToReject(item, before: before, after: after) {
          trial.items[index].action = .conflict(reason)
        }
      }
      trial.checkContainers(live)
      let rejected = items.indices.filter { items[$0].isWritten && !trial.items[$0].isWritten }
      if rejected.isEmpty { return }

      let roots = rejected.compactMap { planned.nodes[items[$0].past.record.key] }
      let undecided = planned.descendants(of: roots) { _, _ in true }
      let decided = rejected.filter { !undecided.contains(items[$0].past.record.key) }
      // In a cycle of owners, none comes first.
      for index in decided.isEmpty ? rejected : decided {
        items[index].action = trial.items[index].action
      }
    }
  }

  /// Returns why writing an object would only get it deleted, if it would.
  private static func reasonToReject(_ item: Item, before: Forecast, after: Forecast) -> ByteString?
  {
    let key = item.past.record.key
    switch after.deletion(of: key)?.cause {
    case .lacks(let dependency) where dependency.relation == .owner:
      let owner = item.past.metadata?.owners.first.map { "\($0.kind.lowercased())/\($0.name)" }
      return "its owner \(owner ?? "") is gone, so it would be collected"

    case .lacks(let dependency) where dependency.relation == .account:
      let account = title(of: dependency.key, after.graph.table)
      return "its ServiceAccount is gone, so it would be deleted; recover \(account) too"

    // A missing object is written all the same, because a finalizer may need it.
    case .follows(let dependency)
    where item.action == .overwrite && before.deletion(of: key) == nil:
      let parent = title(of: dependency.key, after.graph.table)
      return "it would be deleted with \(parent), whose deletion is pending"

    default: return nil
    }
  }

  /// Reports objects that a deletion in progress will reach.
  mutating func note(_ pending: Forecast) {
    let keys = Set(items.map(\.past.record.key))
    for item in items {
      // A cause among the items has a line of its own.
      guard let deletion = pending.deletion(of: item.past.record.key),
        let parent = deletion.through?.key, !keys.contains(parent)
      else { continue }
      let origin = Self.title(of: deletion.origin, pending.graph.table)
      omissions.append(
        "\(item.past.fullTitle) will be deleted with \(origin), whose deletion is pending; recover that too, with --overwrite"
      )
    }
  }

  private static func title(of key: Bytes?, _ table: ResourceTable) -> ByteString {
    guard let key, let type = table.type(ofKey: key) else { return "" }
    return type.title(of: type.identity(ofKey: key)?.name ?? "")
  }
}
