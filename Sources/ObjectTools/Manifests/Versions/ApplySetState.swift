internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonStoredObjects

/// The life of an apply set: its versions, hooks and outcomes. Events go in, and effects come out.
///
/// It does no I/O. `ApplySetHistory` reads the state, and `AtomicApply` performs the effects.
struct ApplySetState: Equatable, Sendable {
  /// The versions, oldest first.
  private(set) var versions: [ApplySetVersion] = []
  /// What the last version holds.
  private(set) var contents = VersionContents()

  /// Who writes a new version, and when.
  struct Stamp: Sendable {
    var user: ByteString
    /// Seconds since 1970.
    var seconds: Int64
  }

  /// What a plan makes of the set's members.
  struct PlannedMembers: Sendable {
    /// The manifests of the input's objects, whether or not they were written.
    var applied: [Bytes: Value] = [:]
    /// The earlier members that the input lacks, and that stay in the set.
    var staying: Set<Bytes> = []
    /// The earlier members that the input lacks, and whose objects other clients have deleted.
    var vanished: Set<Bytes> = []
    /// Whether members are pruned as a part of this change of the input.
    var prunes = false
    var adopted: Set<Bytes> = []
    var restricted: [Bytes: ByteString] = [:]
    /// The input's upgrade hooks, and the hooks that the plan has run.
    var hooks = HookRecord()
  }

  enum Event {
    /// An input has been planned, with the hooks that were due.
    case applied(PlannedMembers, Stamp)
    case rolledBack(Rollback, PlannedMembers, Stamp)
    /// Another set has taken these members over.
    case lost(Set<Bytes>, Stamp)
    /// Members were pruned, and there is no space for a version.
    case prunedWithoutSpace
    /// A storage budget refuses the version that has just been added.
    case exceededBudget
    case waited(for: Int64, ApplySetVersion.Outcome)
    case deleted
  }

  /// The writes of one step belong into the transaction of its plan, in this order.
  enum Effect: Equatable {
    /// Apply the set's parent. The index names its UID, so it comes first.
    case writeParent
    case writeContents(of: ApplySetVersion, chunks: [Bytes])
    case deleteContents(of: ApplySetVersion)
    case writeIndex([ApplySetVersion])
    case deleteIndex
    /// The input is that of the last version, so these hooks count for the outcome of a wait.
    case reportEarlierHooks(HookRecord)
    case warn(ByteString)
  }

  init(versions: [ApplySetVersion] = [], contents: VersionContents = VersionContents()) {
    self.versions = versions
    self.contents = contents
  }

  /// The number of the last version, or zero.
  var number: Int64 { versions.last?.number ?? 0 }

  /// Whether an input changes what the set should hold, so that the upgrade hooks run. Undoing drift
  /// does not.
  func isUpgrade(_ plan: PlannedMembers) -> Bool {
    plan.prunes || hasChanged(hooks: plan.hooks)
      || plan.applied.contains { !Self.isSame($0.value, as: contents.manifests[$0.key]) }
  }

  /// Whether an input has an upgrade hook that is new, different, or due again.
  func hasChanged(hooks: HookRecord) -> Bool {
    hooks.digests.contains { contents.hooks.digests[$0.key] != $0.value }
  }

  mutating func step(_ event: Event) -> [Effect] {
    switch event {
    case .applied(let plan, let stamp): return record(proposal(applying: plan), stamp)
    case .rolledBack(let rollback, let plan, let stamp):
      return record(proposal(for: rollback, plan), stamp)
    case .lost(let keys, let stamp): return record(proposal(losing: keys), stamp)

    case .prunedWithoutSpace:
      guard versions.last?.isPruned == false else { return [] }
      versions[versions.count - 1].isPruned = true
      return [.writeIndex(versions)]

    case .exceededBudget:
      guard let oldest = dispensable.first else { return [] }
      versions.removeAll { $0 == oldest }
      return [.deleteContents(of: oldest), .writeIndex(versions)]

    case .waited(let number, let outcome): return record(outcome, of: number)

    case .deleted:
      let effects = versions.map { Effect.deleteContents(of: $0) } + [.deleteIndex]
      self = ApplySetState()
      return effects
    }
  }

  // MARK: Versions

  /// What an event would make of the last version.
  private struct Proposal {
    var contents: VersionContents
    /// The upgrade hooks that the set knows to have seen afterwards, without those that are due.
    var knownHooks: [Bytes: ByteString]
    /// Whether the set's input is the same as before, so that its hooks still count for the outcome.
    var isRepetition: Bool
    /// The hooks that leave the set only because their objects have gone. That is no change.
    var goneHooks: Set<Bytes> = []
    var restores: Int64?
  }

  private func proposal(applying plan: PlannedMembers) -> Proposal {
    var next = members(after: plan)
    let inherited = contents.hooks.inherited(wasReady: versions.last?.outcome == .ready)
    next.hooks = plan.hooks
    next.hooks.digests.merge(inherited.digests.filter { next.manifests[$0.key] != nil }) { own, _ in
      own
    }

    var known = contents.hooks.digests.merging(plan.hooks.digests) { $1 }
    // An input that drops the failed hook needs a version of its own, which can become ready.
    if versions.last?.hasFailed == true {
      known = known.filter { next.manifests[$0.key] != nil || next.hooks.digests[$0.key] != nil }
    }
    return Proposal(
      contents: next, knownHooks: known, isRepetition: !isUpgrade(plan),
      goneHooks: goneHooks(after: plan))
  }

  private func proposal(for rollback: Rollback, _ plan: PlannedMembers) -> Proposal {
    var next = members(after: plan)
    let isRepetition = rollback.number == number
    next.hooks = isRepetition ? contents.hooks : hooks(after: rollback, with: next.manifests)
    return Proposal(
      contents: next, knownHooks: next.hooks.digests, isRepetition: isRepetition,
      goneHooks: goneHooks(after: plan), restores: rollback.number)
  }

  private func proposal(losing keys: Set<Bytes>) -> Proposal {
    Proposal(
      contents: contents.removing(keys), knownHooks: contents.hooks.digests, isRepetition: true)
  }

  /// Members that were not pruned are part of the new version, so that a rollback keeps them.
  private func members(after plan: PlannedMembers) -> VersionContents {
    let manifests = contents.manifests.filter { plan.staying.contains($0.key) }
      .merging(plan.applied) { $1 }
    return VersionContents(
      manifests: manifests, adopted: plan.adopted.intersection(manifests.keys),
      restricted: plan.restricted.filter { manifests[$0.key] != nil })
  }

  private func goneHooks(after plan: PlannedMembers) -> Set<Bytes> {
    plan.vanished.subtracting(plan.staying).filter {
      contents.manifests[$0].flatMap(ReleaseHook.init) != nil
    }
  }

  private func hooks(after rollback: Rollback, with members: [Bytes: Value]) -> HookRecord {
    let isComplete = members.merging(rollback.manifests) { $1 }.allSatisfy { key, manifest in
      ReleaseHook(manifest) != nil || Self.isSame(members[key], as: rollback.manifests[key])
    }
    if isComplete { return rollback.hooks }

    // No hook has run with a mixture of two versions. It is due if it has failed with either.
    let unfailed = contents.hooks.restored(wasReady: versions.last?.wasReady).digests
    let digests = rollback.hooks.digests.filter { unfailed[$0.key] != nil }
    return HookRecord(digests: digests, ran: rollback.hooks.ran, unseen: Set(digests.keys))
  }

  /// Whether the last version can stand for a proposal, so that no new one is needed.
  private func covers(_ proposal: Proposal) -> Bool {
    guard let last = versions.last, !last.isPruned else { return false }
    // A rollback leaves hooks and some CRDs as they are, but must still end a failed version.
    if last.outcome == .failed, proposal.restores != nil, !proposal.isRepetition { return false }

    let old = contents.removing(proposal.goneHooks)
    let new = proposal.contents
    return new.manifests == old.manifests && proposal.knownHooks == old.hooks.digests
      && new.adopted ?? [] == old.adopted ?? []
      && Set((new.restricted ?? [:]).keys) == Set((old.restricted ?? [:]).keys)
  }

  private mutating func record(_ proposal: Proposal, _ stamp: Stamp) -> [Effect] {
    let earlier = contents.hooks
    if covers(proposal) { return [.writeParent, .reportEarlierHooks(earlier)] }

    var effects: [Effect] = [.writeParent]
    contents = proposal.contents
    // The same input must not get past its failed hook, even if it is recorded as a new version.
    if proposal.isRepetition {
      contents.hooks.ran.formUnion(earlier.ran)
      contents.hooks.unseen = earlier.unseen.intersection(contents.hooks.digests.keys)
      effects.append(.reportEarlierHooks(earlier))
    }

    let chunks = contents.chunks
    let new = ApplySetVersion(
      number: number + 1, time: Timestamp.text(stamp.seconds), user: stamp.user,
      objects: Int64(contents.manifests.count), restores: proposal.restores,
      chunks: Int64(chunks.count))
    versions = ApplySetVersion.markingRestoredFailures(in: versions + [new])

    let surplus = Array(dispensable.prefix(max(0, versions.count - ApplyLimits.applySetVersions)))
    versions.removeAll(where: surplus.contains)
    effects += surplus.map { .deleteContents(of: $0) }
    return effects + [.writeContents(of: new, chunks: chunks), .writeIndex(versions)]
  }

  /// The version that always stays beside the last one, so that the set has a way back.
  var fallback: ApplySetVersion? {
    let earlier = Array(versions.dropLast())
    return ApplySetVersion.lastWithoutFailure(among: earlier) ?? earlier.last
  }

  /// The versions that may be dropped, oldest first.
  var dispensable: [ApplySetVersion] {
    let protected = fallback?.number
    return versions.dropLast().filter { $0.number != protected }
  }

  /// Compares manifests without their owner references, whose UIDs change when drift is undone.
  private static func isSame(_ manifest: Value?, as other: Value?) -> Bool {
    manifest?.with(path: ["metadata", "ownerReferences"], nil)
      == other?.with(path: ["metadata", "ownerReferences"], nil)
  }

  // MARK: Outcomes

  private mutating func record(_ outcome: ApplySetVersion.Outcome, of number: Int64) -> [Effect] {
    guard let index = versions.firstIndex(where: { $0.number == number }) else { return [] }
    let version = versions[index]
    // A later outage does not make a version bad that has worked.
    if version.outcome == .ready || version.outcome == outcome { return [] }

    // The wait may have succeeded only because a later change has repaired or removed a member.
    if outcome == .ready, version.isPruned || number != self.number {
      return [
        .warn("version \(number) is not recorded as ready, because the set has changed since")
      ]
    }
    versions[index].outcome = outcome
    return [.writeIndex(versions)]
  }
}
