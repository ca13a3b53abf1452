internal import KeelsonAPIMachinery
internal import KeelsonAdmission
internal import KeelsonDocuments
internal import KeelsonObjectPrinting
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// Reads and writes the versions of the request's apply set.
extension AtomicApply {
  func membership(
    in set: ApplySet, _ history: ApplySetHistory
  ) async throws(APIError) -> Membership {
    let current = history.nextNumber - 1
    if let expected = request.expectedVersion, expected != current {
      throw APIError(
        409, "Conflict",
        "nothing was written, because the apply set is at version \(current), not \(expected)")
    }
    var membership = Membership(id: set.id, parent: set.parent, author: author)
    if let last = history.versions.last {
      let contents = try await history.contents(of: last)
      membership.previous = contents.manifests
      membership.adopted = contents.adopted ?? []
      membership.restricted = await history.restrictions(in: contents)
      membership.hooks = contents.hooks
    }
    membership.isInstallation = !history.hasParent
    if request.deletesSet {
      try history.requireParent()
      membership.isRemoval = true
      membership.earliestCreations = try await history.earliestCreations(since: 0)
    }
    if let prunable = request.prunable { membership.postpones = { !prunable.contains($0) } }
    return membership
  }

  /// Returns the input of a rollback, and adds to `membership` what the rollback must spare.
  func files(
    ofVersion number: Int64, _ history: ApplySetHistory, _ membership: inout Membership,
    _ admission: any WriteAdmission
  ) async throws(APIError) -> [LoadedFile] {
    let version = try history.version(number)
    let contents = try await history.contents(of: version)
    var manifests = contents.manifests
    try Self.checkReading(manifests, admission)
    membership.isRollback = true
    membership.restrictedInput = await history.restrictions(in: contents)
    membership.isInputUnchecked = contents.restricted == nil
    if request.prunesSet {
      membership.earliestCreations = try await history.earliestCreations(since: number)
    }

    var skipped: Set<Bytes> = []
    for title in request.skipped {
      let matches = manifests.merging(membership.previous) { $1 }.filter { key, manifest in
        ObjectReference(member: manifest, at: key).isNamed(title)
      }
      if matches.isEmpty { throw .badRequest("skip: neither version has the object \(title)") }
      skipped.formUnion(matches.keys)
    }
    membership.skipped = skipped
    if let restorable = request.restorable {
      skipped.formUnion(Set(manifests.keys).subtracting(restorable))
    }
    // A rollback runs no hook.
    skipped.formUnion(manifests.filter { ReleaseHook($0.value) != nil }.keys)
    membership.restoredManifests = contents.manifests
    membership.restoredHooks = contents.hooks.restored(wasReady: version.wasReady)
    for key in skipped { manifests[key] = nil }
    for (key, manifest) in manifests
    where ![manifest, membership.previous[key] ?? manifest].contains(
      where: ApplyRule.mayWithholdValues)
    {
      membership.restored.insert(key)
    }
    membership.postpones = { [skipped] in skipped.contains($0) }

    return manifests.sorted { isOrdered($0.key, before: $1.key) }.map { _, manifest in
      let title = manifest.string("kind") + " " + manifest.string("metadata", "name")
      return LoadedFile(
        name: "version \(number), \(TerminalText.printable(title))", bytes: manifest.json)
    }
  }

  /// Throws unless the user may read all members of a version, whose errors would quote them.
  static func checkReading(
    _ manifests: [Bytes: Value], _ admission: any WriteAdmission
  ) throws(APIError) {
    for (key, manifest) in manifests {
      guard try admission.allows("get", ObjectReference(member: manifest, at: key)) else {
        throw APIError(403, "Forbidden", "the apply set has objects that this user cannot get")
      }
    }
  }

  /// Stages the set's parent, and a new version unless the manifests equal the last ones.
  func addVersion(
    to history: ApplySetHistory, after last: Membership, _ plan: inout Plan,
    _ planner: inout ManifestImport, _ staged: StagedStore
  ) async throws {
    guard let set = request.applySet, let selector = set.selector else { return }
    // Members that were not pruned are part of the new version, so that a rollback keeps them.
    let previous = last.previous
    var members = plan.members
    let absent = previous.keys.filter { members[$0] == nil && !plan.pruned.contains($0) }
    var vanished = Set(absent)
    for record in try await store.records(at: absent) {
      // The plan may have removed the set's label from an object that is kept.
      let live = StoredValue((staged.knownRecord(record.key) ?? record).value).object
      if live?.isTerminating != true {
        vanished.remove(record.key)
      }
      if live.map({ selector.matches($0) && !$0.isTerminating }) ?? true {
        members[record.key] = previous[record.key]
      }
    }

    // A file that is still being written must not make the set forget what it has created once.
    for key in absent where members[key] == nil {
      guard let manifest = previous[key], ApplyRule.createOnce.mark(on: manifest) != nil,
        !request.prunesSet || last.postpones(key)
      else { continue }
      members[key] = manifest
      if request.prunesSet { plan.result.postponed.append(.init(member: manifest, at: key)) }
    }

    // A hook that has gone is no change. It leaves the set with the next version.
    let goneHooks = vanished.filter {
      members[$0] == nil && previous[$0].flatMap(ReleaseHook.init) != nil
    }
    let adopted = planner.adopted.intersection(members.keys)
    let restricted = planner.restricted.filter { members[$0.key] != nil }
    let current = history.versions.last
    // The same input must not get past its failed hook, even if it is recorded as a new version.
    let isRepetition =
      last.isRollback
      ? request.rollbackTo == current?.number
      : !planner.hooks.hasChanged && !isUpgrade(plan, after: last)

    var hooks = planner.hooks.record
    if last.isRollback {
      hooks =
        isRepetition
        ? last.hooks : last.hooksAfterRollback(to: members, wasReady: current?.wasReady)
    } else {
      let earlier = last.hooks.inherited(wasReady: current?.outcome == .ready)
      hooks.digests.merge(earlier.digests.filter { members[$0.key] != nil }) { new, _ in new }
    }

    // A rollback leaves hooks and some CRDs as they are, but must still end a failed version.
    let leavesFailure = last.isRollback && !isRepetition && current?.outcome == .failed
    // An input that drops the failed hook needs a version of its own, which can become ready.
    let dropsHook = last.hooks.digests.keys.contains {
      members[$0] == nil && hooks.digests[$0] == nil
    }
    let changesHooks =
      last.isRollback
      ? hooks.digests != last.hooks.digests : dropsHook && current?.hasFailed == true
    let isNew =
      members != previous.filter { !goneHooks.contains($0.key) }
      || adopted != last.adopted.subtracting(goneHooks)
      || Set(restricted.keys) != Set(last.restricted.keys).subtracting(goneHooks)
      || current?.isPruned == true || planner.hooks.hasChanged || leavesFailure || changesHooks
    if !isNew {
      members = previous
    }
    if !isNew || isRepetition {
      hooks.ran.formUnion(last.hooks.ran)
      hooks.unseen = last.hooks.unseen.intersection(hooks.digests.keys)
      Self.reportEarlierHooks(of: planner.hooks, after: last, in: &plan.result)
    }

    let number = history.nextNumber - (isNew ? 0 : 1)
    let parent = set.parentManifest(for: members.values, version: number)
    let failed = try await planner.apply([parent]) { plan.add($0) }
    plan.result.summary.failed = failed
    plan.result.version = number
    if isNew, failed == 0 {
      try await history.append(
        .init(manifests: members, adopted: adopted, restricted: restricted, hooks: hooks),
        by: author, at: now(),
        restoring: request.rollbackTo)
    }
  }

  /// Reports the hooks of an unchanged input that count for the outcome of the last version.
  static func reportEarlierHooks(
    of hooks: HookSchedule, after last: Membership, in result: inout ApplyResult
  ) {
    func objects(at keys: Set<Bytes>) -> [ApplyResult.Object] {
      (hooks.postponed + hooks.skipped)
        .filter { keys.contains($0.key) }
        .map { .init(title: $0.title, namespace: $0.namespace, action: .unchanged, difference: "") }
    }
    result.earlierHooks = objects(at: last.hooks.ran)
    result.unseenHooks = objects(at: last.hooks.unseen)

    if last.isRollback { return }
    let given = (hooks.postponed + hooks.skipped).map(\.key)
    result.lacksHooks = last.hooks.ran.union(last.hooks.unseen).subtracting(given).contains {
      last.hooks.digests[$0] != nil || last.previous[$0] != nil
    }
  }

  /// Whether a plan changes what the set should hold. Undoing drift does not.
  func isUpgrade(_ plan: Plan, after last: Membership) -> Bool {
    // A folder prunes a while after its change, whose hooks must not run a second time.
    let prunes = request.prunable == nil && !plan.pruned.isEmpty
    return prunes
      || plan.members.contains { !Membership.isSame($0.value, as: last.previous[$0.key]) }
  }

  /// Records how the wait for a version has ended. Returns nil after a conflict.
  func record(
    _ outcome: ApplySetHistory.Outcome, _ staged: StagedStore, _ admission: any WriteAdmission
  ) async throws -> ApplyResult? {
    guard let set = request.applySet, let number = request.version else { return ApplyResult() }
    let history = try await ApplySetHistory(of: set, in: staged, for: admission)
    try admission.authorize("patch", set.parent)
    let version = try history.version(number)

    // Outcomes choose the version that another user's rollback applies.
    if version.user != author {
      for (key, manifest) in try await history.contents(of: version).manifests
      where try !admission.allows("patch", ObjectReference(member: manifest, at: key)) {
        throw APIError(
          403, "Forbidden",
          "the version is another user's, and has objects that this user cannot patch")
      }
    }

    var result = ApplyResult()
    result.version = history.nextNumber - 1
    // A later outage does not make a version bad that has worked.
    if version.outcome == .ready || version.outcome == outcome || request.options.isDryRun {
      return result
    }
    // The wait may have succeeded only because a later change has repaired or removed a member.
    if outcome == .ready, version.isPruned || number != result.version {
      let text = "version \(number) is not recorded as ready, because the set has changed since"
      result.warnings.append(ManifestError(set.parent, text))
      return result
    }
    try await history.record(outcome, of: version)
    guard case .written = try await store.commit(staged.transaction()) else { return nil }
    return result
  }
}
