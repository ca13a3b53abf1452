internal import KeelsonAPIMachinery
internal import KeelsonDependencies
internal import KeelsonPrimitives
internal import KeelsonSerialization

/// The transactions of a plan, in an order that is safe if controllers react to each at once.
///
/// A live object is overwritten before it loses its owners, or in the same transaction. All values
/// are indexes of steps.
struct WriteOrder: Sendable {
  enum Transaction: Sendable {
    case write([Int])
    case deletion(Int)
  }

  /// The order of the cases is the order of the writes.
  private enum Phase: Comparable {
    case crds
    /// The token controller deletes a token Secret whose ServiceAccount is missing.
    case serviceAccounts
    case contents
    /// Until a Namespace exists, no controller can create a replacement for its contents.
    case namespaces
    /// After an interruption, a binding without its Namespace would apply to the next one of that name.
    case bindings
    /// A storage budget would refuse the rest of a namespace that had exceeded it.
    case quotas
  }

  /// The size of one transaction, below the defaults of `--max-txn-ops` and `--max-request-bytes`.
  static let batchObjects = 32
  static let batchBytes = 1 << 20
  /// What a Service can write besides itself: three allocation records, and two new and two old IPAddresses.
  private static let serviceRecords = 7
  static let operationsMax = batchObjects + serviceRecords

  private(set) var transactions: [Transaction] = []
  /// The steps that must stay live, but lose their owners before their transaction.
  private(set) var endangered: [Int] = []

  /// Also marks the steps whose live objects may be collected.
  /// - Parameter live: the forecast for the store as it is.
  init(of steps: inout [RecoveryStep], _ live: Forecast, operationsMax: Int) {
    let collectable = Self.collectableKeys(afterWriting: steps.filter(\.isReplacement), live)
    for index in steps.indices where collectable.contains(steps[index].key) {
      steps[index].mayBeCollected = true
    }

    let planner = Planner(steps: steps, live: live, operationsMax: operationsMax)
    var batches = planner.batches(startingWith: [])
    if !collectable.isEmpty {
      let early = planner.movableSteps(among: planner.endangeredSteps(in: batches), collectable)
      batches = planner.batches(startingWith: early)
      endangered = planner.endangeredSteps(in: batches)
    }

    // A Service goes first, because another one may need its address. A container goes last,
    // because the deletion of its contents reads it.
    let deleted = steps.indices.filter { steps[$0].action == .delete }
    let services = deleted.filter { steps[$0].type.isA(.services) }
    let containers = deleted.filter { steps[$0].object.isContainer }
    let others = deleted.filter { !steps[$0].type.isA(.services) && !steps[$0].object.isContainer }
    transactions =
      services.map(Transaction.deletion) + batches.map(Transaction.write)
      + (others + containers).map(Transaction.deletion)
  }

  /// Returns the keys of the live objects that controllers may delete because others are replaced.
  private static func collectableKeys(afterWriting replacements: [RecoveryStep], _ start: Forecast)
    -> Set<Bytes>
  {
    if replacements.isEmpty { return [] }
    var forecast = start
    let collected = forecast.apply(replacements.map { .write($0.object.record) })

    // A replaced object can itself be collected before its turn.
    let replaced = replacements.compactMap { start.graph.nodes[$0.key] }
    let dependents = start.graph.descendants(of: replaced) { $0.uid != nil && $0.uid == $1.uid }
    return dependents.intersection(replaced.map(\.key)).union(collected)
  }

  private struct Planner {
    let steps: [RecoveryStep]
    let live: Forecast
    let operationsMax: Int

    func batches(startingWith early: [Int]) -> [[Int]] {
      ([early] + groups(without: early)).flatMap(split)
    }

    /// Returns the steps that must stay live, but are deleted if controllers react to each batch at once.
    func endangeredSteps(in batches: [[Int]]) -> [Int] {
      var forecast = live
      var deleted: Set<Bytes> = []
      for batch in batches {
        deleted.formUnion(forecast.apply(batch.map { .write(steps[$0].object.record) }))
      }
      return steps.indices.filter { steps[$0].mustStayLive && deleted.contains(steps[$0].key) }
    }

    /// Returns the steps that need no other write before theirs, and whose own write harms no other.
    func movableSteps(among candidates: [Int], _ collectable: Set<Bytes>) -> [Int] {
      // An object that is written early must not refer to an owner that is missing at any time.
      let unreliableUIDs = Set(
        collectable.compactMap { live.graph.nodes[$0]?.uid }
          + steps.filter(\.isRevived).compactMap(\.object.metadata?.uid))
      let writtenKeys = Set(steps.filter(\.isWritten).map(\.key))

      return candidates.filter { index in
        let step = steps[index]
        if step.isReplacement || step.type.isA(.resourceQuotas) { return false }
        let neededKeys = [step.object.crdKey, step.object.claimKey].compactMap(\.self)
        let parents = DependencyNode(step.object.record, live.graph.table)?.dependencies ?? []
        return unreliableUIDs.isDisjoint(with: parents.compactMap(\.uid))
          && writtenKeys.isDisjoint(with: neededKeys)
      }
    }

    /// Returns the steps to write, by group and in order. Objects that owner references connect go
    /// together, owners first, so that no controller sees one without the others.
    private func groups(without early: [Int]) -> [[Int]] {
      let written = Set(steps.indices).subtracting(early).filter { steps[$0].isWritten }.sorted()
      let byUID = Dictionary(written.map { (steps[$0].object.metadata?.uid ?? "", $0) }) {
        first, _ in first
      }
      func owners(of index: Int) -> [Int] {
        (steps[index].object.metadata?.owners ?? []).compactMap { byUID[$0.uid] }
      }

      let order = ownersFirst(written, owners)
      // These must follow their Namespace or its contents, but must not delay their owners.
      var late = lateSteps(among: written)
      for index in order where owners(of: index).contains(where: late.contains) {
        late.insert(index)
      }

      var families = DisjointSets(count: steps.count)
      for index in order {
        for owner in owners(of: index) where !late.contains(index) || late.contains(owner) {
          families.merge(index, into: owner)
        }
      }
      let groups = Dictionary(grouping: order) { families.representative(of: $0) }.values
      return groups.map { (phase: phase(of: $0, late: late), members: $0) }
        .sorted { ($0.phase, $0.members[0]) < ($1.phase, $1.members[0]) }.map(\.members)
    }

    /// Lists each step after its owners, by a depth-first search without recursion.
    private func ownersFirst(_ written: [Int], _ owners: (Int) -> [Int]) -> [Int] {
      // These get the places in their owners' transaction. A Namespace or CRD has the most to lose.
      let urgent = written.filter { steps[$0].mayBeCollected && steps[$0].mustStayLive }
      let starts = urgent.filter { steps[$0].object.isContainer } + urgent + written

      var order: [Int] = []
      var visited: Set<Int> = []
      var stack = starts.reversed().map { (index: $0, isExpanded: false) }
      while let (index, isExpanded) = stack.popLast() {
        if isExpanded {
          order.append(index)
        } else if visited.insert(index).inserted {
          stack += [(index, true)] + owners(index).map { ($0, false) }
        }
      }
      return order
    }

    private func lateSteps(among written: [Int]) -> Set<Int> {
      let newNamespaces = Set(
        steps.filter { $0.action == .create && $0.type.isA(.namespaces) }.map(\.object.name))
      let late = written.filter { index in
        let step = steps[index]
        return step.type.isA(.resourceQuotas)
          || step.type.isA(.roleBindings) && newNamespaces.contains(step.namespace ?? "")
      }
      return Set(late)
    }

    private func phase(of members: [Int], late: Set<Int>) -> Phase {
      func has(_ type: ResourceType) -> Bool { members.contains { steps[$0].type.isA(type) } }
      if has(.resourceQuotas) { return .quotas }
      if members.contains(where: late.contains) { return .bindings }
      if has(.namespaces) { return .namespaces }
      if has(.customResourceDefinitions) { return .crds }
      return has(.serviceAccounts) ? .serviceAccounts : .contents
    }

    /// Splits a group into transactions. Each has at most one Service, because all Services write
    /// the same allocation records.
    private func split(_ group: [Int]) -> [[Int]] {
      var batches: [[Int]] = []
      var bytes = 0
      var hasService = false
      for index in group {
        let size = steps[index].object.record.value.count
        let isService = steps[index].type.isA(.services)
        let reserved = hasService || isService ? WriteOrder.serviceRecords : 0
        let objectsMax = min(WriteOrder.batchObjects, operationsMax - reserved)
        let isFull =
          batches.last?.count ?? .max >= objectsMax || bytes + size > WriteOrder.batchBytes
        if isFull || hasService && isService {
          batches.append([])
          bytes = 0
          hasService = false
        }

        batches[batches.count - 1].append(index)
        bytes += size
        hasService = hasService || isService
      }
      return batches
    }
  }
}

/// A union-find structure with path halving.
private struct DisjointSets {
  private var parents: [Int]

  init(count: Int) { parents = Array(0..<count) }

  mutating func representative(of element: Int) -> Int {
    var index = element
    while parents[index] != index {
      parents[index] = parents[parents[index]]
      index = parents[index]
    }
    return index
  }

  mutating func merge(_ element: Int, into other: Int) {
    let root = representative(of: other)
    parents[representative(of: element)] = root
  }
}
