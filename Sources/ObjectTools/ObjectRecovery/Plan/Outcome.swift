internal import KeelsonAPIMachinery
internal import KeelsonDependencies
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// The store as some steps would leave it. It says which of them would not last there, or do harm.
struct Outcome {
  let steps: [RecoveryStep]
  let goal: RecoveryGoal
  let state: LiveState
  /// The live records after the writes. Those that are deleted are still among them.
  let records: [Bytes: StoredRecord]
  /// What controllers delete without the steps, and with them.
  let before: Forecast
  let after: Forecast
  /// The CRDs of the steps' objects, after the writes.
  let crds: [Bytes: CRDShape]
  private let indexes: [Bytes: Int]

  init(of steps: [RecoveryStep], _ goal: RecoveryGoal, _ state: LiveState) {
    self.steps = steps
    self.goal = goal
    self.state = state
    indexes = Dictionary(uniqueKeysWithValues: steps.indices.map { (steps[$0].key, $0) })

    var records = state.records
    for step in steps where step.isReplacement {
      records[step.key] = step.effectiveLive
    }
    before = DependencyGraph(complete: records.values, goal.pastTable).forecast()

    for step in steps where step.isWritten {
      records[step.key] = step.object.record
    }
    self.records = records
    let crdKeys = Set(steps.compactMap(\.object.crdKey))
    crds = records.filter { crdKeys.contains($0.key) }.compactMapValues(CRDShape.init)
    after = DependencyGraph(complete: records.values, goal.pastTable).forecast()
  }

  func step(at key: Bytes?) -> RecoveryStep? { key.flatMap { indexes[$0] }.map { steps[$0] } }

  /// Returns the steps to reject next, by their indexes. It is empty if all may go ahead.
  ///
  /// Owners and containers are decided first: a rejected one is missing, but a rejected overwrite
  /// keeps a live one.
  func rejections() -> [Int: RecoveryConflict] {
    var found: [Int: RecoveryConflict] = [:]
    for (index, step) in steps.enumerated() where step.isWritten {
      found[index] =
        versionConflict(of: step) ?? containerConflict(of: step)
        ?? reusedNamespaceConflict(of: step) ?? lifetimeConflict(of: step)
        ?? updateConflict(of: step) ?? erasedVolumeConflict(of: step)
    }
    found.merge(credentialConflicts()) { first, _ in first }

    // Names and addresses go only to the steps that nothing else rejects.
    let candidates = steps.indices.filter { steps[$0].isWritten && found[$0] == nil }
    found.merge(crdNameConflicts(among: candidates)) { first, _ in first }
    found.merge(allocationConflicts(among: candidates)) { first, _ in first }
    if found.isEmpty { return lossConflicts().merging(operatorConflicts()) { first, _ in first } }

    let roots = found.keys.compactMap { after.graph.nodes[steps[$0].key] }
    let undecided = after.graph.descendants(of: roots) { _, _ in true }
    let decided = found.filter { !undecided.contains(steps[$0.key].key) }
    // In a cycle of owners, none comes first.
    return decided.isEmpty ? found : decided
  }

  /// Returns why an object's namespace or CRD cannot hold it.
  private func containerConflict(of step: RecoveryStep) -> RecoveryConflict? {
    if let key = step.object.namespaceKey {
      guard let namespace = records[key] else { return .namespaceIsGone(step.namespace ?? "") }
      if namespace.isTerminating { return .namespaceIsTerminating(step.namespace ?? "") }
    }

    guard let key = step.object.crdKey else { return nil }
    if records[key]?.isTerminating ?? step.type.isTerminating { return .crdIsTerminating }
    // The kinds of the goal include those of the CRDs that it brings back.
    let isDefined = self.step(at: key) == nil && goal.table.type(ofKey: step.key) != nil
    return records[key] == nil && !isDefined ? .crdIsGone : nil
  }

  /// Keeps two Namespaces of one name apart. They may belong to different tenants.
  private func reusedNamespaceConflict(of step: RecoveryStep) -> RecoveryConflict? {
    guard step.isRevived, !goal.allowed.contains(.otherNamespace) else { return nil }
    // The contents of the live one would stay, and the old bindings would apply to them.
    if step.isReplacement, step.type.isA(.namespaces), step.reversal?.holdsOnlyUndoneWork != true {
      return .replacesNamespace
    }

    guard let namespace = step.object.namespaceKey.flatMap({ records[$0] }) else { return nil }
    if namespace.isEncrypted {
      let isOld = namespace.modRevision <= step.revision
      return isOld ? nil : .namespaceIsEncrypted
    }
    if let own = step.object.namespaceUID {
      return own == namespace.uid ? nil : .belongsToOtherNamespace
    }

    // No object is older than its own namespace.
    guard namespace.modRevision > step.revision, let created = step.object.record.creation,
      let opened = namespace.creation
    else { return nil }
    return opened > created ? .belongsToOtherNamespace : nil
  }

  /// Keeps a live claim if the old one's volume was reclaimed. The live one then has the only data.
  private func erasedVolumeConflict(of step: RecoveryStep) -> RecoveryConflict? {
    guard step.replacesClaim, let volume = self.step(at: step.object.volumeKey),
      volume.formerReclaimPolicy != nil, volume.isRevived || volume.followsDeletion
    else { return nil }
    return .oldVolumeIsErased(volume.title)
  }

  private func updateConflict(of step: RecoveryStep) -> RecoveryConflict? {
    // The schema that is served now says nothing about an object whose CRD goes back too.
    self.step(at: step.object.crdKey)?.isWritten == true ? nil : step.invalidity(in: goal.table)
  }

  /// Returns why writing an object would only get it deleted.
  private func lifetimeConflict(of step: RecoveryStep) -> RecoveryConflict? {
    switch after.deletion(of: step.key)?.cause {
    case .lacks(let dependency) where dependency.relation == .owner:
      let owner = step.object.metadata?.owners.first.map { "\($0.kind.lowercased())/\($0.name)" }
      return .ownerIsGone(owner ?? "")

    case .lacks(let dependency) where dependency.relation == .account:
      return .accountIsGone(goal.pastTable.title(ofKey: dependency.key))

    // A missing object is written all the same, because a finalizer may need it.
    case .follows(let dependency)
    where step.action == .overwrite && before.deletion(of: step.key) == nil:
      return .followsPendingDeletion(of: goal.pastTable.title(ofKey: dependency.key))

    default: return nil
    }
  }

  /// Rejects the Services whose ClusterIPs or NodePorts are in use.
  private func allocationConflicts(among candidates: [Int]) -> [Int: RecoveryConflict] {
    guard var allocator = state.allocator else { return [:] }
    for step in steps where step.action == .delete && step.type.isA(.services) {
      let allocations = ServiceAllocations(step.live?.object ?? .emptyObject)
      allocator.release(allocations)
      for address in allocations.addresses {
        allocator.remove(addressAt: ServiceAllocator.type.key(namespace: nil, name: address))
      }
    }

    var found: [Int: RecoveryConflict] = [:]
    for index in candidates {
      do throws(APIError) {
        _ = try steps[index].reclaim(from: &allocator, at: RequestStamp(seconds: 0, random: 0))
      } catch {
        found[index] = .allocationIsTaken(error.explanation)
      }
    }
    return found
  }
}
