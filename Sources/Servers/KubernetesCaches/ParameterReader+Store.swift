internal import KeelsonAPIMachinery
package import KeelsonAdmission
internal import KeelsonDocuments
package import KeelsonKubernetesRuntime
internal import KeelsonMVCC
internal import KeelsonPrimitives
internal import KeelsonRequests
internal import KeelsonSerialization

extension ParameterReader {
  /// Creates a reader of a member's store, which selects by labels as a list does.
  package convenience init(_ store: DecryptingStore, _ indexes: SelectorIndexes) {
    self.init { query in
      Result { () throws(APIError) in try Self.select(query, store, indexes) }
    }
  }

  private static func select(_ query: Query, _ store: DecryptingStore, _ indexes: SelectorIndexes)
    throws(APIError) -> [StoredRecord]
  {
    guard query.isPrefix else { return try store.readRecords(at: [query.key]) }
    let records =
      if let indexed = Self.candidates(for: query, store, indexes) {
        indexed
      } else {
        try store.range(RangeOperation(.prefix(query.key))).records
      }
    WorkBudget.charge(steps: Self.stepsPerRecord * records.count)
    return records.filter { $0.withValueSpan(query.selector.matches(stored:)) }
      .map(StoredRecord.init)
  }

  /// Returns a superset of the selected records, or nil if the caller must scan.
  private static func candidates(
    for query: Query, _ store: DecryptingStore, _ indexes: SelectorIndexes
  ) -> [Record]? {
    let revision = store.raw.currentRevision
    guard revision <= store.raw.completeRevision, let count = store.raw.count(below: query.key),
      count >= SizeThreshold.indexedCostlyObjects
    else { return nil }

    // A write may hold locks, so it starts the build of an index but does not wait for it.
    let lookup = indexes.lookUp(
      query.selector, below: query.key, isClusterWide: false, at: revision, maximum: count / 4,
      waiter: {})
    guard case .candidates(let keys) = lookup else { return nil }

    return try? keys.sorted { isOrdered($0, before: $1) }.flatMap { key in
      var read = RangeOperation(KeyRange(key))
      read.revision = revision
      return try store.range(read).records
    }
  }
}
