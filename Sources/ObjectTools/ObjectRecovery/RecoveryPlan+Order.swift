internal import KeelsonAPIMachinery
internal import KeelsonDependencies
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects

extension RecoveryPlan {
  /// The size of one transaction, below the defaults of `--max-txn-ops` and `--max-request-bytes`.
  static let batchObjects = 32
  private static let batchBytes = 1 << 20
  /// What a Service can write besides itself: three allocation records, and two new and two old IPAddresses.
  private static let serviceRecords = 7

  /// Plans the transactions, so that a live object is overwritten before it loses its owners, or
  /// in the same transaction. The others become `endangered`.
  mutating func orderWrites(
    to store: some WritableObjectStore, _ live: [Bytes: StoredRecord], _ table: ResourceTable
  ) async throws(StoreFailure) {
    guard let first = items.first(where: \.isWritten) else { return }
    let operationsMax = try await store.transactionOperations(
      upTo: Self.batchObjects + Self.serviceRecords, probing: first.past.record.key)
    func makeBatches(startingWith early: [Int]) -> [[Int]] {
      ([early] + groups(without: early)).flatMap { split($0, operationsMax: operationsMax) }
    }

    let replacements = items.filter(\.isReplacement)
    guard !replacements.isEmpty else {
      batches = makeBatches(startingWith: [])
      return
    }

    let graph = DependencyGraph(complete: live.values, table)
    let unchanged = graph.forecast()
    let collectable = Self.collectableKeys(afterWriting: replacements, unchanged)
    for index in items.indices {
      items[index].mayBeCollected = collectable.contains(items[index].past.record.key)
    }

    // An object that is written early must not refer to an owner that is missing at any time.
    let unreliableUIDs =
      collectable.compactMap { graph.nodes[$0]?.uid }
      + items.filter(\.isRevived).compactMap(\.past.metadata?.uid)
    let early = movableItems(
      among: endangeredItems(in: makeBatches(startingWith: []), after: unchanged),
      unreliableUIDs: Set(unreliableUIDs), table)
    batches = makeBatches(startingWith: early)
    endangered = endangeredItems(in: batches, after: unchanged)
  }

  /// Returns the keys of the live objects that controllers may delete because others are replaced.
  private static func collectableKeys(afterWriting replacements: [Item], _ start: Forecast)
    -> Set<Bytes>
  {
    var forecast = start
    let collected = forecast.apply(replacements.map { .write($0.past.record) })

    // A replaced object can itself be collected before its turn.
    let replaced = replacements.compactMap { start.graph.nodes[$0.past.record.key] }
    let dependents = start.graph.descendants(of: replaced) { $0.uid != nil && $0.uid == $1.uid }
    return dependents.intersection(replaced.map(\.key)).union(collected)
  }

  /// Returns the items that must stay live, but are deleted if controllers react to each transaction at once.
  private func endangeredItems(in batches: [[Int]], after start: Forecast) -> [Int] {
    var forecast = start
    var deleted: Set<Bytes> = []
    for batch in batches {
      deleted.formUnion(forecast.apply(batch.map { .write(items[$0].past.record) }))
    }
    return items.indices.filter {
      items[$0].mustStayLive && deleted.contains(items[$0].past.record.key)
    }
  }

  /// Returns the items that need no other write before theirs, and whose own write harms no other.
  private func movableItems(
    among candidates: [Int], unreliableUIDs: Set<ByteString>, _ table: ResourceTable
  ) -> [Int] {
    let writtenKeys = Set(items.filter(\.isWritten).map(\.past.record.key))
    return candidates.filter { index in
      let item = items[index]
      if item.isReplacement || item.past.type.isA(.resourceQuotas) { return false }
      let neededKeys = [Self.crdKey(of: item), Self.claimKey(of: item)].compactMap(\.self)
      let parentUIDs = DependencyNode(item.past.record, table)?.dependencies.compactMap(\.uid) ?? []
      return unreliableUIDs.isDisjoint(with: parentUIDs) && writtenKeys.isDisjoint(with: neededKeys)
    }
  }

  /// Returns the indexes of the items to write, by group and in order.
  ///
  /// Objects that owner references connect go together, owners first, so that no controller sees one without the others.
  /// Namespaces follow their contents: until then, no controller can create a replacement for those.
  private func groups(without early: [Int]) -> [[Int]] {
    let written = Set(items.indices).subtracting(early).filter { items[$0].isWritten }.sorted()
    let byUID = Dictionary(written.map { (items[$0].past.metadata?.uid ?? "", $0) }) { first, _ in
      first
    }
    func owners(of index: Int) -> [Int] {
      (items[index].past.metadata?.owners ?? []).compactMap { byUID[$0.uid] }
    }
    let newNamespaces = Set(
      items.filter { $0.action == .create && $0.past.type.isA(.namespaces) }.map(\.past.name))
    // These must follow their Namespace or its contents, but must not delay their owners.
    var late = Set(
      written.filter { index in
        let object = items[index].past
        return object.type.isA(.resourceQuotas)
          || object.type.isA(.roleBindings) && newNamespaces.contains(object.namespace ?? "")
      })
    var group = Array(items.indices)
    func representative(_ start: Int) -> Int {
      var index = start
      while group[index] != index { (group[index], index) = (group[group[index]], group[index]) }
      return index
    }
    // These get the places in their owners' transaction. A Namespace or CRD has the most to lose.
    let urgent = written.filter { items[$0].mayBeCollected && items[$0].mustStayLive }
    let starts = urgent.filter { items[$0].past.isContainer } + urgent + written
    // A depth-first search without recursion, which lists each object after its owners.
    var (order, visited) = ([Int](), Set<Int>())
    var stack = starts.reversed().map { (index: $0, isExpanded: false) }
    while let (index, isExpanded) = stack.popLast() {
      if isExpanded {
        order.append(index)
      } else if visited.insert(index).inserted {
        stack += [(index, true)] + owners(of: index).map { ($0, false) }
      }
    }
    for index in order where owners(of: index).contains(where: late.contains) { late.insert(index) }
    for index in order {
      for owner in owners(of: index) where !late.contains(index) || late.contains(owner) {
        group[representative(index)] = representative(owner)
      }
    }
    func rank(_ members: [Int]) -> (Int, Int) {
      func has(_ type: ResourceType) -> Bool { members.contains { items[$0].past.type.isA(type) } }
      // A storage budget would refuse the rest of a namespace that had exceeded it.
      if has(.resourceQuotas) { return (5, members[0]) }
      // After an interruption, a binding without its Namespace would apply to the next one of that name.
      if members.contains(where: late.contains) { return (4, members[0]) }
      // The token controller deletes a token Secret whose ServiceAccount is missing.
      return (
        has(.namespaces) ? 3 : has(.customResourceDefinitions) ? 0 : has(.serviceAccounts) ? 1 : 2,
        members[0]
      )
    }
    let groups = Dictionary(grouping: order, by: representative).values.map { (rank($0), $0) }
    return groups.sorted { $0.0 < $1.0 }.map(\.1)
  }

  /// Splits a group into transactions. Each has at most one Service, because all Services write the same allocation records.
  private func split(_ group: [Int], operationsMax: Int) -> [[Int]] {
    var batches: [[Int]] = []
    var (bytes, hasService) = (0, false)
    for index in group {
      let (size, isService) = (
        items[index].past.record.value.count, items[index].past.type.isA(.services)
      )
      let reserved = hasService || isService ? Self.serviceRecords : 0
      let objectsMax = min(Self.batchObjects, operationsMax - reserved)
      if batches.last?.count ?? .max >= objectsMax || bytes + size > Self.batchBytes
        || hasService && isService
      {
        batches.append([])
        (bytes, hasService) = (0, false)
      }
      batches[batches.count - 1].append(index)
      (bytes, hasService) = (bytes + size, hasService || isService)
    }
    return batches
  }
}
