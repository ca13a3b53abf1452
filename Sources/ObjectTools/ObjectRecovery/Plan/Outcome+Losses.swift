internal import KeelsonAPIMachinery
internal import KeelsonDependencies
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// What controllers delete because the steps end a live object.
struct RecoveryLoss: Hashable {
  /// The key of that live object.
  var origin: Bytes
  var description: ByteString
  var isData = false
  /// Whether a controller has created it because of the writes that are undone.
  var isControllerMade = false

  var harms: Set<Harm> {
    Set((isData ? [.erasedVolume] : []) + (isControllerMade ? [] : [.deletedDependents]))
  }
}

extension Outcome {
  /// - Parameter collected: the steps whose live objects are deleted before they are overwritten.
  ///   These return, but without what their deletion takes along.
  func losses(besides collected: [RecoveryStep] = []) -> [RecoveryLoss] {
    let bindings = steps.compactMap(Self.lostBinding)
    let ended = steps.filter(\.endsLiveObject)
    if ended.isEmpty { return bindings }

    let changed = steps.filter(\.changesStore)
    let live = Dictionary((state.dependents + changed.compactMap(\.live)).map { ($0.key, $0) }) {
      $1
    }
    var graph = DependencyGraph(goal.table)
    for record in live.values {
      graph.insert(record)
    }
    let changes = changed.map { step -> Forecast.Change in
      step.isWritten ? .write(step.object.record) : .delete(step.key)
    }
    let forecast = graph.forecast(after: changes + collected.map { .delete($0.key) })

    // An overwritten object is only as safe as the owners that it gets. The others are written anew.
    let rewritten = Set(
      steps.filter { $0.isWritten && !$0.mustStayLive && !goal.isUndo }.map(\.key))
    let deleted = forecast.consequences.filter { !rewritten.contains($0.key) }
    let nodes = deleted + collected.compactMap { forecast.graph.nodes[$0.key] }
    let objects = nodes.compactMap { node -> RecoveryLoss? in
      guard let deletion = forecast.deletion(of: node.key), !isExpendable(node, live[node.key])
      else { return nil }
      let isVolume = node.type?.isVolume == true
      return loss(
        of: node.key, isVolume ? "\(node.title) with its data" : node.place, deletion.origin)
    }

    // Even a retained volume stays bound to the UID of the claim that is replaced.
    let volumes = (ended + collected).filter(\.isWritten).compactMap { step -> RecoveryLoss? in
      guard let key = step.live.flatMap({ PastObject($0, of: step.type).volumeKey }) else {
        return nil
      }
      return loss(of: key, "\(goal.table.title(ofKey: key)) with its data", step.key)
    }
    return bindings + objects + volumes
  }

  /// Whether objects that cannot be decrypted may depend on one that the steps end.
  var hasUnknownLosses: Bool {
    steps.contains(where: \.endsLiveObject)
      && state.dependents.contains { $0.isEncrypted && step(at: $0.key)?.changesStore != true }
  }

  /// Rejects the steps of an undo that would take along more than it may. `recover` refuses as a
  /// whole instead.
  func lossConflicts() -> [Int: RecoveryConflict] {
    guard goal.isUndo else { return [:] }
    let forbidden = Dictionary(
      grouping: losses().filter { !$0.harms.isSubset(of: goal.allowed) }, by: \.origin)

    var found: [Int: RecoveryConflict] = [:]
    for (index, step) in steps.enumerated() where step.changesStore {
      guard let losses = forbidden[step.key] else { continue }
      found[index] = .takesAlong(
        Set(losses.map(\.description)).sorted(),
        includesData: !goal.allowed.contains(.erasedVolume) && losses.contains(where: \.isData))
    }
    return found
  }

  private func loss(of key: Bytes, _ description: ByteString, _ origin: Bytes) -> RecoveryLoss {
    RecoveryLoss(
      origin: origin,
      description: goal.visible?.covers(key) == false
        ? "objects that you may not list" : description,
      isData: goal.table.type(ofKey: key)?.isClaimOrVolume == true,
      isControllerMade: goal.controllerMade.contains(key))
  }

  /// Whether controllers make an object again, so that its loss is not worth a word.
  private func isExpendable(_ node: DependencyNode, _ record: StoredRecord?) -> Bool {
    guard let type = node.type else { return false }
    guard goal.isUndo else { return type.isDerived }
    if type.isDerived { return !node.owners.isEmpty }
    return record?.object.map { RuntimeState.isAutomatic($0, type) } ?? false
  }

  /// Returns the binding of a live claim that the write of a volume would end.
  private static func lostBinding(of step: RecoveryStep) -> RecoveryLoss? {
    guard step.isWritten, step.type.isVolume, let current = Volume(step.live), current.isBound,
      current.claimUID != Volume(step.object.record)?.claimUID
    else { return nil }
    let claim =
      "persistentvolumeclaim/\(current.claim.string("name")) in \(current.claim.string("namespace"))"
    return RecoveryLoss(origin: step.key, description: "the binding of \(claim)", isData: true)
  }
}
