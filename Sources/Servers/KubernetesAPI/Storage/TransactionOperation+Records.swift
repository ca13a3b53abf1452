internal import KeelsonAPIMachinery
internal import KeelsonKubernetesRuntime
internal import KeelsonMVCC
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonSerialization

extension TransactionOperation {
  /// Creates the store's transaction for a write. Values are encrypted here, before they enter the Raft log.
  init(_ changes: RecordTransaction, in store: DecryptingStore) throws(APIError) {
    self.init()
    isBatch = changes.isBatch
    comparisons = changes.conditions.map { key, state in
      switch state {
      case .changed(let revision):
        Comparison(KeyRange(key), .equal, .modRevision(revision.rawValue))
      // Only the allocators' records are compared by value, and they are never encrypted.
      case .holding(let value): Comparison(KeyRange(key), .equal, .value(value))
      }
    }
    success.reserveCapacity(changes.writes.count)
    for (key, value) in changes.writes {
      if let value {
        var put = PutOperation(key: key, value: try store.encrypted(value, at: key))
        put.lease = changes.lease
        success.append(.put(put))
      } else {
        success.append(.deleteRange(DeleteRangeOperation(KeyRange(key))))
      }
    }
  }
}

extension RecordTransaction {
  /// Whether it writes several objects of one resource and namespace. If they shared a revision, a
  /// watch that resumes after the first would miss the others.
  var writesSiblings: Bool {
    if writes.count < 2 { return false }
    var folders: [ArraySlice<UInt8>] = []
    for (key, _) in writes {
      let folder = key[..<(key.lastIndex(of: UInt8(ascii: "/")) ?? 0)]
      if folders.contains(folder), ResourceTable.kubernetes.type(ofKey: key) != nil { return true }
      folders.append(folder)
    }
    return false
  }
}

extension TransactionResult {
  /// The revision of the first write, which precedes `revision` in a batch.
  var firstRevision: Revision {
    switch steps.first {
    case .put(let put)?: put.revision
    case .deleteRange(let deletion)?: deletion.revision
    default: revision
    }
  }
}
