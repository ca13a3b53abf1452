package import KeelsonAPIMachinery
internal import KeelsonAdmission
internal import KeelsonDocuments
package import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonSerialization
package import KeelsonStoredObjects

/// Plans a whole input in a `StagedStore`, and commits the plan as one transaction.
package struct AtomicApply {
  let request: AtomicRequest
  let store: any WritableObjectStore
  let author: ByteString
  let now: @Sendable () -> Int64
  private let random: @Sendable () -> UInt64
  /// Returns the admission for one plan.
  package var admission: (StagedStore) throws(APIError) -> any WriteAdmission = { _ in
    DirectAdmission()
  }

  /// How often everything is planned.
  private static let attemptsMax = 8
  /// How often each plan is brought up to date. The writers at other members do not wait for it.
  private static let commitsMax = 32
  /// After this many conflicts, the commit stops depending on the records that change the most.
  private static let conflictsBeforeDetaching = 2

  /// - Parameter author: the user that a new version of the apply set names.
  package init(
    _ request: AtomicRequest, to store: any WritableObjectStore, by author: ByteString,
    now: @escaping @Sendable () -> Int64, random: @escaping @Sendable () -> UInt64
  ) {
    (self.request, self.store, self.author) = (request, store, author)
    (self.now, self.random) = (now, random)
  }

  /// Returns the errors of objects in the result, and throws those of the whole request.
  package func run(_ files: [any ManifestFile]) async throws(APIError) -> ApplyResult {
    guard request.view == .versions else { throw .badRequest("view needs GET") }
    var lacksSpace = false
    for _ in 0..<Self.attemptsMax {
      do {
        if let result = try await attempt(files, lacksSpace: lacksSpace) { return result }
      } catch is NoSpaceForVersion {
        lacksSpace = true
      } catch let failure as StoreFailure {
        throw APIError(failure)
      } catch { throw error as? APIError ?? .internalError("\(error)") }
    }
    throw APIError(
      409, "Conflict", "nothing was written, because others kept changing the objects; try again")
  }

  /// A plan that only prunes must pass, but its version and its hooks are data like any other.
  private struct NoSpaceForVersion: Error {}

  /// Returns nil if the store has changed in a way that needs a new plan.
  private func attempt(_ files: [any ManifestFile], lacksSpace: Bool) async throws -> ApplyResult? {
    let staged = StagedStore(over: store, bytesMax: 4 * BatchLimits.bytesMax)
    let admission = try admission(staged)
    if let outcome = request.outcome { return try await record(outcome, staged, admission) }
    var (options, files) = (request.options, files)
    options.objectsMax = ApplyLimits.appliedObjects
    options.parsingStepsMax = ApplyLimits.applyParsingSteps
    options.isAllOrNothing = request.isAtomic
    var history: ApplySetHistory?
    if let set = request.applySet {
      let stored = try await ApplySetHistory(of: set, in: staged, for: admission)
      var membership = try await membership(in: set, stored)
      options.prune = request.prunesSet ? set.selector : nil
      if request.prunesSet { try Self.checkReading(membership.previous, admission) }
      if let number = request.rollbackTo {
        files = try await self.files(ofVersion: number, stored, &membership, admission)
      }
      (options.membership, history) = (membership, stored)
    }

    var plan = Plan()
    var planner = ManifestImport(
      into: staged, options: options, admission: admission, now: now, random: random)
    plan.result.summary = try await planner.run(files) { plan.add($0) }
    if !planner.hooks.hasChanged {
      plan.noteWhetherDeletion(after: options.membership?.previous)
    }
    if let history, let membership = options.membership, planner.summary.failed == 0 {
      if membership.isRemoval {
        try await planner.removeParent(membership.parent) { plan.add($0) }
        try await history.removeAll()
      } else if lacksSpace, plan.isDeletion {
        planner.skipHooks(because: "no space is left") { plan.add($0) }
      } else if !planner.hooks.postponed.isEmpty {
        try await planner.finishHooks(isUpgrade: isUpgrade(plan, after: membership)) {
          plan.add($0)
        }
      }
      for warning in membership.formerHookWarnings { plan.add(.warned(warning)) }
      if history.hasParent, history.versions.isEmpty {
        let text = "its versions are missing, so objects that were applied earlier are not pruned"
        plan.add(.warned(ManifestError(membership.parent, text)))
      }
    }

    if request.isAtomic, planner.summary.failed == 0 {
      try await planner.checkOwners { plan.add($0) }
    }

    let summary = planner.summary
    // Some prunes precede the input, and must not be all that is written.
    guard planner.hasInput || summary.failed > 0 || summary.skipped > 0 && plan.pruned.isEmpty
    else {
      throw APIError.badRequest("the files hold no objects")
    }
    (plan.result.summary, plan.result.postponed) = (summary, planner.postponed)
    if let history, let membership = options.membership, summary.failed == 0, planner.hasInput,
      !membership.isRemoval
    {
      plan.recordsVersion = !(lacksSpace && plan.isDeletion)
      if plan.recordsVersion {
        try await addVersion(to: history, after: membership, &plan, &planner, staged)
      } else {
        let current = history.nextNumber - 1
        let text =
          "no space is left for a new version, so a rollback returns to version \(current)"
        if !plan.pruned.isEmpty { try await history.markAsPruned() }
        plan.result.version = current
        Self.reportEarlierHooks(of: planner.hooks, after: membership, in: &plan.result)
        plan.add(.warned(ManifestError(membership.parent, text)))
      }
    }

    if request.isAtomic, plan.result.summary.failed > 0 { return plan.rejected }
    try await fitBudgets(&plan, staged, history)
    return try await commit(&plan, &planner, staged)
  }

  /// Drops the set's oldest versions while a storage budget would refuse the plan. A dry run then
  /// throws the error that the commit would get.
  private func fitBudgets(
    _ plan: inout Plan, _ staged: StagedStore, _ history: ApplySetHistory?
  ) async throws {
    let hasNewVersion = plan.result.version == history?.nextNumber
    var dispensable = (hasNewVersion ? history?.dispensable ?? [] : [])[...]
    let predicts = request.options.isDryRun && !plan.isEssential
    var lastDropped: Int64?
    while predicts || !dispensable.isEmpty,
      let error = try await store.budgetError(of: staged.transaction())
    {
      guard let oldest = dispensable.popFirst() else {
        if plan.isDeletion { throw NoSpaceForVersion() }
        throw error
      }
      try await history?.drop(oldest)
      lastDropped = oldest.number
    }

    if let lastDropped, let set = request.applySet {
      var text = "its versions up to \(lastDropped) are dropped, to fit a storage budget"
      if let kept = history?.fallback?.number, kept < lastDropped {
        text += "; version \(kept) stays, as the last one that did not fail"
      }
      plan.add(.warned(ManifestError(set.parent, text)))
    }
  }

  // MARK: Committing

  private enum Outcome {
    case done(ApplyResult)
    case conflict
    case needsNewPlan
  }

  /// Returns nil if the store has changed in a way that needs a new plan.
  private func commit(
    _ plan: inout Plan, _ planner: inout ManifestImport, _ staged: StagedStore
  ) async throws -> ApplyResult? {
    var prepaid: Set<Bytes>?
    for count in 0..<Self.commitsMax {
      if count == Self.conflictsBeforeDetaching { prepaid = [] }
      switch try await commitOnce(plan, planner, staged, prepaid: &prepaid) {
      case .done(let result): return result
      case .needsNewPlan: return nil
      case .conflict: break
      }

      // Controllers update some object's status all the time, so a whole new plan, with all its
      // webhook calls, might never win. Plan only the changed objects again.
      guard let changed = try await staged.refresh(except: SharedRecords.holds) else { return nil }
      let manifests = changed.compactMap { plan.repeatable($0) }
      let skipped = planner.summary.skipped
      guard manifests.count == changed.count,
        try await planner.apply(manifests, report: { plan.replace($0) }) == 0,
        planner.summary.skipped == skipped
      else { return nil }
      guard request.isAtomic else { continue }
      // One of them may have got an owner. The new plan then reports it.
      try await planner.checkOwners { _ in }
      if planner.summary.failed > 0 { return nil }
    }
    return nil
  }

  /// - Parameter prepaid: the quotas that were charged apart from the batch; nil until that is needed.
  private func commitOnce(
    _ plan: Plan, _ planner: ManifestImport, _ staged: StagedStore, prepaid: inout Set<Bytes>?
  ) async throws -> Outcome {
    let (admission, shared) = (
      planner.objects.admission, SharedRecords(staged: staged, store: store)
    )
    let unlock = request.options.isDryRun ? nil : await admission.lockSharedRecords(planner.table)
    defer { unlock?() }
    let isStale = try await shared.areStale()
    if isStale {
      let isAllocated = try await shared.reallocate(for: plan.members, admission.serviceRanges) {
        planner.objects.stamp
      }
      guard isAllocated else { return .needsNewPlan }
    }

    // An apply that may write a part has charged each object, to find those that fit.
    if request.isAtomic || isStale || prepaid != nil {
      guard try await shared.resetQuotas(detaches: prepaid != nil) else { return .needsNewPlan }
      if let denial = try await admission.chargeQuotas(planner.table, prepaid: &prepaid) {
        return request.isAtomic ? .done(plan.rejected(by: denial)) : .needsNewPlan
      }
    }

    var transaction = try staged.transaction()
    if prepaid != nil { SharedRecords.dropAddressRanges(from: &transaction) }
    ApplySetHistory.delimit(&transaction)
    transaction.isEssential =
      plan.isEssential && !staged.versions(below: []).contains { $0.old == nil && $0.new != nil }
    if request.options.isDryRun || transaction.writes.isEmpty { return .done(plan.result) }

    let canOmitVersion = plan.isDeletion && plan.recordsVersion
    let outcome =
      try await canOmitVersion ? store.commit(ifSpace: transaction) : store.commit(transaction)
    guard let outcome else { throw NoSpaceForVersion() }
    guard case .written(let revision) = outcome else { return .conflict }
    var result = plan.result
    result.revision = revision
    return .done(result)
  }
}
