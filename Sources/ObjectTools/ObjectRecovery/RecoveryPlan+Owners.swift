internal import KeelsonAPIMachinery
internal import KeelsonPrimitives
internal import KeelsonSerialization

extension RecoveryPlan {
  mutating func checkDependencies(_ live: [Bytes: StoredRecord], _ table: ResourceTable) {
    // A live owner stays if its overwrite is rejected, so first reject only what fails either way.
    repeatUntilSettled { plan in
      let states = [plan.records(afterWritingTo: live), live]
      plan.checkOwners(in: states, table)
      plan.checkTokens(in: states)
      plan.checkContainers(live)
    }
    repeatUntilSettled { plan in
      plan.checkOwners(in: [plan.records(afterWritingTo: live)], table)
      plan.checkTokens(in: [plan.records(afterWritingTo: live)])
      plan.checkPendingDeletions(live, table)
      plan.checkContainers(live)
    }
  }

  /// A rejected owner rejects its dependents, and a rejected Namespace or CRD its contents.
  private mutating func repeatUntilSettled(_ check: (inout RecoveryPlan) -> Void) {
    var writtenCount: Int
    repeat {
      writtenCount = items.count(where: \.isWritten)
      check(&self)
    } while items.count(where: \.isWritten) < writtenCount
  }

  /// Rejects objects that the garbage collector would delete at once.
  /// - Parameter states: the store's possible contents. An owner in one of them is enough.
  private mutating func checkOwners(in states: [[Bytes: StoredRecord]], _ table: ResourceTable) {
    for (index, item) in items.enumerated() where item.isWritten {
      guard let owners = item.past.metadata?.owners, let first = owners.first else { continue }
      let hasOwner = owners.contains { owner in
        guard let key = Self.key(of: owner, in: item.namespace, table) else { return true }
        return states.compactMap { $0[key] }.contains { record in
          // An encrypted object may be the owner.
          ObjectMetadata(record.value)?.uid ?? owner.uid == owner.uid
        }
      }
      if hasOwner { continue }
      items[index].action = .conflict(
        "its owner \(first.kind.lowercased())/\(first.name) is gone, so it would be collected")
    }
  }

  private mutating func checkTokens(in states: [[Bytes: StoredRecord]]) {
    for (index, item) in items.enumerated() where item.isWritten {
      guard let account = TokenAccount(of: item.past.record, item.past.type),
        !states.contains(where: account.exists(among:))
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
