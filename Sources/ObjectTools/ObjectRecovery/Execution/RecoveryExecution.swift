internal import KeelsonAPIMachinery
package import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// Carries a plan out beside the controllers, which may still be at the deletion that it takes back.
///
/// It stops them, takes in what they have deleted meanwhile, makes the garbage collector forget the
/// deleted owners, writes, and checks the result (ADR 54).
package struct RecoveryExecution {
  /// Makes a plan for the store as it is now, and throws if that plan must not run.
  package typealias Planner = (RecoveryGoal) async throws -> RecoveryPlan

  /// How long controllers get to react before the written objects are read again.
  static let settleTime = Duration.seconds(2)

  private let cluster: LiveCluster
  private let planner: Planner
  private var goal: RecoveryGoal
  /// The plan of the current round.
  private var plan: RecoveryPlan
  /// The plans of the earlier rounds, as one.
  private var done: RecoveryPlan?
  /// Nil if the user may not read the history of all objects.
  private var late: LateDeletions?
  private var eviction: AbsentOwnerCache.Eviction?
  private var notices: [RecoveryNotice] = []
  /// Whether controllers have been seen at the deletion.
  private var isUnderWay = false

  /// - Parameter revision: the store's, before the search for the goal.
  package init(
    of plan: RecoveryPlan, towards goal: RecoveryGoal, after revision: Revision?,
    in cluster: LiveCluster, planner: @escaping Planner
  ) {
    self.plan = plan
    self.goal = goal
    self.cluster = cluster
    self.planner = planner
    late = revision.map(LateDeletions.init)
  }

  /// The steps with their outcomes so far, also after an error.
  package var outcome: RecoveryPlan {
    var outcome = done?.followed(by: plan) ?? plan
    outcome.add(notices)
    return outcome
  }

  package mutating func run() async throws {
    let containers = plan.steps.filter { $0.isCancellation && $0.object.isContainer }.map(\.object)
    notices += try await cluster.halt(containers).map { .unconfirmedHalt($0.title) }
    isUnderWay = plan.steps.contains(where: \.isCancellation)
    try await outlastDeletions(replanning: !containers.isEmpty)
    try checkEviction()
    try await runFinalizers()
    try await write()

    // A request that a controller had sent before the write can arrive after it.
    for round in 1...RecoveryLimits.recoveryRounds where isUnderWay {
      let earlier = outcome
      goal.targets = []
      guard try await takeLateDeletions(), !goal.targets.isEmpty else { break }
      if round == RecoveryLimits.recoveryRounds {
        notices.append(.omission(.deletionsGoOn))
        break
      }
      done = earlier
      try await outlastDeletions(replanning: true)
      try await write()
    }
    try await finish(reopening: containers.filter { $0.type.isA(.namespaces) })
  }

  private mutating func write() async throws {
    try await plan.execute(in: cluster.store, at: cluster.stamp())
    try await cluster.pause(Self.settleTime)
    try await plan.confirm(in: cluster.store)
  }

  /// Lets operators finalize the objects that the write would take from them, and plans again.
  private mutating func runFinalizers() async throws {
    let deleted = goal.isForced ? [] : plan.finalizedBeforeOperatorsGo
    let replaced = plan.steps.filter(\.finalizesLiveObject).compactMap(\.liveObject)
    if deleted.isEmpty, replaced.isEmpty { return }

    let keys = Set(deleted.map(\.key))
    for index in plan.steps.indices where !keys.contains(plan.steps[index].key) {
      plan.steps[index].action = .unchanged
    }
    try await plan.execute(in: cluster.store, at: cluster.stamp())
    for object in replaced {
      guard let revision = try await cluster.terminateInPlace(object) else { continue }
      plan.noteCommit(of: [], at: revision)
    }

    goal.unfinalized = try await cluster.waitForFinalizers(of: deleted + replaced).map(\.fullTitle)
    // The next plan says what has become of these.
    plan.notices.removeAll { if case .runsFinalizers = $0 { true } else { false } }
    done = plan
    plan = try await planner(goal)
  }

  /// Returns when the plan has all that is deleted, and no deletion has followed the last eviction.
  private mutating func outlastDeletions(replanning: Bool) async throws {
    var isStale = replanning
    for _ in 0...RecoveryLimits.recoveryRounds {
      if try await takeLateDeletions() || isStale {
        plan = try await planner(goal)
        isStale = false
      }
      guard eviction == nil, plan.steps.contains(where: \.isRevived) else { return }
      eviction = try await AbsentOwnerCache.evict(in: cluster)
    }
  }

  /// Adds to the goal what controllers have deleted since the last call. Returns whether they have.
  private mutating func takeLateDeletions() async throws -> Bool {
    guard var deletions = late else { return false }
    let objects = try await deletions.read(for: plan, in: cluster, goal.pastTable)
    late = deletions
    if objects.isEmpty { return false }
    isUnderWay = true
    goal.add(late: objects)

    // To delete a dependent, the collector has looked its owner up, and so renewed that entry.
    if case .proven(let start)? = eviction, deletions.last > start {
      eviction = nil
    }
    return true
  }

  /// Refuses to write dependents that the collector would delete again.
  private func checkEviction() throws {
    guard case .failed(let reason)? = eviction, !goal.isForced else { return }
    let owners = Set(plan.steps.filter(\.isRevived).compactMap(\.object.metadata?.uid))
    let hasDependents = plan.steps.contains { step in
      step.isWritten && step.object.metadata?.owners.contains { owners.contains($0.uid) } == true
    }
    guard hasDependents else { return }
    throw SourceFailure(
      "no object was recovered: kube-controller-manager may take the deleted owners for absent, and "
        + "would delete their dependents again, because \(String(reason)). Restart it, and repeat "
        + "the command. --force skips this check")
  }

  private mutating func finish(reopening namespaces: [PastObject]) async throws {
    let steps = outcome.steps.filter(\.isCommitted)
    for claim in steps where claim.replacesClaim {
      let staying = try await cluster.restartPods(using: claim.object)
      notices += staying.map { .omission(.podKeepsVolume($0.fullTitle)) }
    }

    var needsEviction = eviction == nil && steps.contains(where: \.isRevived)
    for namespace in namespaces where steps.contains(where: { $0.key == namespace.key }) {
      needsEviction = try await cluster.resumeWorkloads(in: namespace.name) || needsEviction
    }
    if needsEviction {
      eviction = try await AbsentOwnerCache.evict(in: cluster)
    }

    if case .failed(let reason)? = eviction {
      notices.append(.omission(.unprovenEviction(reason)))
    }
    // That collector never forgets a deletionTimestamp.
    let owned = steps.filter { $0.isCancellation && $0.object.metadata?.owners.isEmpty == false }
    if eviction != .needless, !owned.isEmpty {
      notices.append(.staysUncollected(owned.map(\.object.fullTitle)))
    }
  }
}

extension RecoveryPlan {
  /// The custom resources with finalizers that it deletes, if it also deletes a workload. That may be
  /// their operator, without which they would stay terminating for ever.
  fileprivate var finalizedBeforeOperatorsGo: [PastObject] {
    guard steps.contains(where: { $0.action == .delete && $0.object.accountKey != nil }) else {
      return []
    }
    // An earlier run may have begun a deletion.
    let ending = steps.filter { step in
      step.action == .delete || step.action == .unchanged && step.live?.isTerminating == true
    }
    return ending.compactMap(\.liveObject)
      .filter { $0.type.isCustom && !$0.operatorFinalizers.isEmpty }
  }

  /// Returns this plan with the outcomes of a later one, for a report.
  fileprivate func followed(by later: RecoveryPlan) -> RecoveryPlan {
    var whole = self
    var byKey = Dictionary(uniqueKeysWithValues: steps.map { ($0.key, $0) })
    for step in later.steps where step.action != .unchanged {
      byKey[step.key] = step
    }
    whole.steps = byKey.values.sorted { isOrdered($0.key, before: $1.key) }
    whole.add(later.notices)

    if let first = writtenRevisions, let last = later.writtenRevisions {
      whole.writtenRevisions = nil
      whole.add(isUndo ? [.interleavedWrites(first.lowerBound...last.upperBound)] : [])
    }
    return whole
  }
}
