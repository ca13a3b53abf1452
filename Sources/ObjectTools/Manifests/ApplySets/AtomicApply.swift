package import KeelsonAPIMachinery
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
  /// Returns the admission for one plan. The flag says whether quotas reject single objects.
  package var admission: (StagedStore, Bool) throws(APIError) -> any WriteAdmission = { _, _ in
    DirectAdmission()
  }

  /// How often everything is planned after a conflict.
  private static let conflictsMax = 8
  /// How often it is planned without further objects. Each phase of a plan may find some.
  private static let reductionsMax = 12

  /// - Parameter author: the user that a new version of the apply set names.
  package init(
    _ request: AtomicRequest, to store: any WritableObjectStore, by author: ByteString,
    now: @escaping @Sendable () -> Int64, random: @escaping @Sendable () -> UInt64
  ) {
    (self.request, self.store, self.author) = (request, store, author)
    (self.now, self.random) = (now, random)
  }

  /// What the earlier plans of a request have found out.
  struct Obstacles {
    /// Whether there is no space for a new version.
    var lacksSpace = false
    /// Whether the plan as a whole has exceeded a quota.
    var exceedsQuota = false
    /// The objects to leave out, with their errors.
    var leftOut: [Bytes: ManifestError] = [:]
  }

  /// One plan, and what it is made with.
  struct Attempt {
    let staged: StagedStore
    var planner: ManifestImport
    var plan = Plan()
    /// Nil without an apply set.
    var set: OpenSet?

    var hasFailed: Bool { planner.summary.failed > 0 }
  }

  enum Outcome {
    case done(ApplyResult)
    /// Nothing was written. The blocked objects fail because of the store's state.
    case rejected(ApplyResult, blocked: [Bytes: ManifestError])
    case exceedsQuota(ApplyResult)
    /// The store has changed in a way that needs a new plan.
    case conflict
    /// A plan that only prunes must pass, but its version and its hooks are data like any other.
    case noSpaceForVersion
  }

  /// Returns the errors of objects in the result, and throws those of the whole request.
  package func run(_ files: [any ManifestFile]) async throws(APIError) -> ApplyResult {
    if case .view = request.operation { throw .badRequest("view needs GET") }
    var obstacles = Obstacles()
    var reductions = request.operation.leavesOutBlockedObjects ? 0 : Self.reductionsMax
    var conflicts = 0

    while conflicts < Self.conflictsMax {
      switch try await outcome(of: files, obstacles) {
      case .done(var result):
        result.leftOut = obstacles.leftOut.sorted { isOrdered($0.key, before: $1.key) }.map(\.value)
        return result

      case .rejected(let result, let blocked):
        let isProgress = blocked.keys.contains { obstacles.leftOut[$0] == nil }
        guard isProgress, reductions < Self.reductionsMax else { return result }
        obstacles.leftOut.merge(blocked) { first, _ in first }
        reductions += 1

      case .exceedsQuota(let result):
        guard reductions < Self.reductionsMax else { return result }
        // Charging each object finds all that do not fit, unless they have been charged that way.
        if obstacles.exceedsQuota {
          guard let error = result.errors.first, let object = error.blockedObject else {
            return result
          }
          obstacles.leftOut[object.key] = error
        }
        obstacles.exceedsQuota = true
        reductions += 1

      case .noSpaceForVersion:
        obstacles.lacksSpace = true
        conflicts += 1
      case .conflict: conflicts += 1
      }
    }
    throw APIError(
      409, "Conflict", "nothing was written, because others kept changing the objects; try again")
  }

  private func outcome(of files: [any ManifestFile], _ obstacles: Obstacles)
    async throws(APIError) -> Outcome
  {
    do {
      let staged = StagedStore(over: store, bytesMax: 4 * BatchLimits.bytesMax)
      let admission = try admission(staged, !request.isAtomic || obstacles.exceedsQuota)
      if case .record(let outcome, let version) = request.operation {
        return try await record(outcome, of: version, staged, admission)
      }

      var attempt = try await plan(files, in: staged, admission, obstacles)
      if request.isAtomic, attempt.hasFailed {
        return .rejected(attempt.plan.rejected, blocked: attempt.plan.blocked)
      }
      if let refusal = try await fitBudgets(&attempt) { return refusal }
      return try await commit(&attempt)
    } catch let failure as StoreFailure {
      throw APIError(failure)
    } catch { throw error as? APIError ?? .internalError("\(error)") }
  }

  private func plan(
    _ files: [any ManifestFile], in staged: StagedStore, _ admission: any WriteAdmission,
    _ obstacles: Obstacles
  ) async throws -> Attempt {
    var options = request.options
    options.objectsMax = ApplyLimits.appliedObjects
    options.parsingStepsMax = ApplyLimits.applyParsingSteps
    options.mode = request.isAtomic ? .atomic : .eachObject
    var set = try await openSet(in: staged, admission)
    set?.membership.leftOut = Set(obstacles.leftOut.keys)
    if let set {
      options.mode = .applySet(set.membership)
    }

    var planner = ManifestImport(
      into: staged, options: options, admission: admission, now: now, random: random)
    var plan = Plan()
    _ = try await planner.run(set?.membership.rollback?.files ?? files) { plan.add($0) }
    if set?.state.hasChanged(hooks: planner.hooks.record) != true {
      plan.noteWhetherDeletion(after: set?.membership.previous)
    }

    var attempt = Attempt(staged: staged, planner: planner, plan: plan, set: set)
    let hasSpace = !(obstacles.lacksSpace && plan.isDeletion)
    if !attempt.hasFailed {
      try await finishMembers(&attempt, hasSpace: hasSpace)
    }
    if request.isAtomic, !attempt.hasFailed {
      try await attempt.planner.checkDeletions { attempt.plan.add($0) }
    }

    // Some prunes precede the input, and must not be all that is written.
    let summary = attempt.planner.summary
    let hasOnlySkipped = summary.skipped > 0 && attempt.plan.pruned.isEmpty
    guard attempt.planner.hasInput || attempt.hasFailed || hasOnlySkipped else {
      throw APIError.badRequest("the files hold no objects")
    }
    attempt.plan.result.postponed = attempt.planner.postponed
    if !attempt.hasFailed, attempt.planner.hasInput {
      try await recordVersion(&attempt, hasSpace: hasSpace)
    }
    attempt.plan.result.summary = attempt.planner.summary
    return attempt
  }
}
