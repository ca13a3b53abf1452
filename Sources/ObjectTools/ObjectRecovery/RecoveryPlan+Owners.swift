internal import KeelsonAPIMachinery
internal import KeelsonPrimitives
internal import KeelsonSerialization

extension RecoveryPlan {
  /// Rejects objects that their owners and containers would not keep alive.
  ///
  /// Those are decided first: a rejected owner is missing, but a rejected overwrite keeps a live one.
  mutating func checkDependencies(_ live: [Bytes: StoredRecord], _ table: ResourceTable) {
    while true {
      let planned = records(afterWritingTo: live)
      var trial = self
      trial.checkOwners(in: planned, table)
      trial.checkTokens(in: planned)
      trial.checkPendingDeletions(live, table)
      trial.checkContainers(live)
      let rejected = items.indices.filter { items[$0].isWritten && !trial.items[$0].isWritten }
      if rejected.isEmpty { return }

      let undecided = PendingDeletions.descendants(
        of: rejected.map { items[$0].past.record.key }, among: planned, table)
      let decided = rejected.filter { !undecided.contains(items[$0].past.record.key) }
      // In a cycle of owners, none comes first.
      for index in decided.isEmpty ? rejected : decided {
        items[index].action = trial.items[index].action
      }
    }
  }

  /// Rejects objects that the garbage collector would delete at once.
  private mutating func checkOwners(in planned: [Bytes: StoredRecord], _ table: ResourceTable) {
    for (index, item) in items.enumerated() where item.isWritten {
      guard let owners = item.past.metadata?.owners, let first = owners.first else { continue }
      let hasOwner = owners.contains { owner in
        guard let key = Self.key(of: owner, in: item.namespace, table) else { return true }
        guard let record = planned[key] else { return false }
        // An encrypted object may be the owner.
        return ObjectMetadata(record.value)?.uid ?? owner.uid == owner.uid
      }
      if hasOwner { continue }
      items[index].action = .conflict(
        "its owner \(first.kind.lowercased())/\(first.name) is gone, so it would be collected")
    }
  }

  private mutating func checkTokens(in planned: [Bytes: StoredRecord]) {
    for (index, item) in items.enumerated() where item.isWritten {
      guard let account = TokenAccount(of: item.past.record, item.past.type),
        !account.exists(among: planned)
      else { continue }
      items[index].action = .conflict(
        "its ServiceAccount is gone, so it would be deleted; recover serviceaccount/\(account.name) too"
      )
    }
  }

  /// Rejects overwrites that would attach an object to a deletion in progress.
  private mutating func checkPendingDeletions(_ live: [Bytes: StoredRecord], _ table: ResourceTable)
  {
    guard items.contains(where: { $0.action == .overwrite }) else { return }
    let before = PendingDeletions(among: live, table).causes
    let after = PendingDeletions(among: records(afterWritingTo: live), table).causes
    for (index, item) in items.enumerated() where item.action == .overwrite {
      guard before[item.past.record.key] == nil, let cause = after[item.past.record.key] else {
        continue
      }
      items[index].action = .conflict(
        "it would be deleted with \(Self.title(of: cause, table)), whose deletion is pending")
    }
  }

  /// Reports objects that a deletion in progress will reach. They are written, because a finalizer may need them.
  mutating func note(_ pending: PendingDeletions, _ table: ResourceTable) {
    let causes = pending.causes
    let keys = Set(items.map(\.past.record.key))
    for item in items {
      // A cause among the items has a line of its own.
      guard let cause = causes[item.past.record.key], !keys.contains(cause) else { continue }
      var origin = cause
      while let next = causes[origin], next != origin { origin = next }
      omissions.append(
        "\(item.past.fullTitle) will be deleted with \(Self.title(of: origin, table)), whose deletion is pending; recover that too, with --overwrite"
      )
    }
  }

  private static func title(of key: Bytes, _ table: ResourceTable) -> ByteString {
    table.type(ofKey: key).map { $0.title(of: $0.identity(ofKey: key)?.name ?? "") } ?? ""
  }
}
