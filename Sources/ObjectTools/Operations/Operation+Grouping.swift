internal import KeelsonDependencies
internal import KeelsonPrimitives

extension Operation {
  /// Groups changes into operations. Each change is in exactly one, and the changes of an operation
  /// have one origin, and so one author.
  ///
  /// Cost: O(changes).
  /// - Parameter changes: oldest first.
  /// - Parameter scope: what the changes were narrowed to. An ID selects no write outside it.
  /// - Returns: the operations in the order of their first writes.
  package static func group(_ changes: some Sequence<StoreChange>, in scope: OperationScope)
    -> [Operation]
  {
    var grouping = Grouping(scope)
    for change in changes {
      grouping.add(change)
    }
    return grouping.operations
  }
}

private struct Grouping {
  /// The newest operation of an origin, which its next write may continue.
  private struct Run {
    let index: Int
    var places: Set<ByteString> = []
    var helmStep: WriteTraits.HelmStep?
  }

  /// The last write of an object, and its operation.
  private struct Touch {
    let index: Int
    let kind: PastWrite.Kind
  }

  private let scope: OperationScope
  private(set) var operations: [Operation] = []
  private var runs: [WriteOrigin: Run] = [:]
  private var touches: [ByteString: Touch] = [:]

  init(_ scope: OperationScope) { self.scope = scope }

  mutating func add(_ change: StoreChange) {
    let traits = change.traits ?? WriteTraits()
    let index: Int
    if let cause = cause(of: change, traits) {
      index = cause
      operations[index].consequences.append(change)
    } else {
      index = addRequest(change, traits)
    }

    // The finalization of an object does not take its deletion from the operation that began it.
    if traits.kind != .finalization || touches[traits.key]?.kind != .deletion {
      touches[traits.key] = Touch(index: index, kind: traits.kind)
    }
  }

  private mutating func addRequest(_ change: StoreChange, _ traits: WriteTraits) -> Int {
    let origin = change.origin
    var run: Run
    if let current = runs.removeValue(forKey: origin), continues(current, with: change, traits) {
      run = current
      operations[run.index].changes.append(change)
    } else {
      run = Run(index: operations.count)
      operations.append(Operation(changes: [change], scope: scope))
    }

    if !traits.keepsContent {
      run.places.insert(change.place)
    }
    run.helmStep = traits.helmStep ?? run.helmStep
    runs[origin] = run
    return run.index
  }

  private func continues(_ run: Run, with change: StoreChange, _ traits: WriteTraits) -> Bool {
    let last = operations[run.index].last
    // An ID cannot name a part of a transaction.
    if change.revision == last.revision { return true }
    if change.applied != nil || last.applied != nil { return change.applied == last.applied }

    if let step = run.helmStep {
      let startsCommand = traits.helmStep != nil && traits.helmStep != .end
      if startsCommand { return false }
      if step != .end, traits.showsHelm {
        return change.follows(last, within: OperationLimits.helmPauseSeconds) ?? true
      }
    } else if ClientName.isInteractive(manager: traits.tool), !traits.keepsContent,
      run.places.contains(change.place)
    {
      // One command of kubectl changes an object once.
      return false
    }

    // Without times, only the lack of any other write shows that there was no pause.
    return change.follows(last, within: OperationLimits.operationPauseSeconds)
      ?? (change.revision == last.revision.next)
  }

  /// Returns the operation that a change is a consequence of.
  private func cause(of change: StoreChange, _ traits: WriteTraits) -> Int? {
    guard change.traits != nil else { return nil }
    let own = touches[traits.key].map { [$0] } ?? []
    let owners = traits.owners.compactMap { touches[$0] }
    let containers = traits.containers.compactMap { touches[$0] }

    let deletable: [Touch] =
      switch traits.kind {
      case .creation, .modification: []
      case .deletion: owners + containers
      case .finalization: own + owners + containers
      }
    // Without an author, the garbage collector's deletion of a person's object looks like theirs.
    let mayBeController = change.isControllerWork || change.author?.isEtcdClient != false
    if mayBeController, let deletion = deletable.first(where: { $0.kind == .deletion }) {
      return deletion.index
    }
    guard change.isControllerWork else { return nil }

    // A program may be a user's script, so only an owner shows that it has reacted.
    var candidates = owners
    if traits.isControlPlane {
      candidates += own
      if candidates.isEmpty, traits.kind == .creation {
        candidates = containers.filter { $0.kind == .creation }
      }
    }
    return candidates.map(\.index).filter {
      change.follows(operations[$0].last, within: OperationLimits.consequenceSeconds) == true
    }.max()
  }
}

extension StoreChange {
  /// Returns nil if a time is unknown.
  fileprivate func follows(_ earlier: StoreChange, within seconds: Int) -> Bool? {
    guard let time, let start = earlier.time else { return nil }
    return time - start <= .seconds(seconds)
  }
}
