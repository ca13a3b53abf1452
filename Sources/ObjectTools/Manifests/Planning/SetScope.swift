internal import KeelsonAPIMachinery
internal import KeelsonDependencies
internal import KeelsonDocuments
internal import KeelsonFieldManager
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// An object of the input whose label assigns it to another apply set.
struct MemberClaim {
  var manifest: Manifest
  /// The ID of the other set.
  var setID: ByteString
}

/// Objects that join an apply set. It collects what the set's next version records about them.
final class SetScope: PlanScope {
  let members: MemberWriter
  let writer: any ManifestWriter
  let kinds: KindCatalog
  /// The hooks of the input, which are no members.
  private(set) var hooks: [Manifest] = []
  /// The members that existed before they joined the set.
  private(set) var adopted: Set<Bytes>
  /// `VersionContents.moved` after the plan.
  private(set) var moved: Set<Bytes>
  /// `VersionContents.restricted` after the plan.
  private(set) var restricted: [Bytes: ByteString]
  /// The fields that people's tools have added to the members, by key.
  private(set) var additions: [Bytes: [OwnedField]] = [:]
  /// The values that controllers have put in place of the manifests', by key.
  private(set) var kept: [Bytes: [KeptValue]] = [:]
  /// The objects of the input that another apply set has.
  private var claims: [MemberClaim] = []
  private var leftOut: LeftOutObjects
  private var unsupported = UnsupportedAnnotations()

  init(_ membership: Membership, _ objects: ObjectImport) {
    var checker = ManifestChecker(for: objects.options)
    checker.expandsLists = membership.readingRules.splitsLists
    checker.hookOperations = Set(ReleaseHook.Operation.allCases)
    kinds = KindCatalog(checker, in: objects.store)

    if let rollback = membership.rollback {
      let restoring = RollbackWriter(rollback, membership, objects)
      members = restoring.members
      writer = restoring
    } else {
      members = MemberWriter(membership, ClusterWriter(objects))
      writer = AuthoredWriter(members)
    }
    adopted = membership.last.adopted ?? []
    moved = membership.last.moved
    restricted = membership.last.restricted ?? [:]
    leftOut = LeftOutObjects(membership, kinds)
  }

  var membership: Membership { members.membership }

  var hasUnwrittenInput: Bool {
    hooks.contains { ReleaseHook($0.object)?.runsAtApply == true } || !membership.leftOut.isEmpty
      || membership.needsNoInput
  }

  var needsNewPlan: Bool { !claims.isEmpty }

  func takeClaims() -> [MemberClaim] { exchange(&claims, with: []) }

  // MARK: Before a write

  func decide(_ manifest: inout Manifest, after earlier: AppliedSet) async -> PlanDecision {
    var decision = PlanDecision(.write, warnings: unsupported.warnings(for: manifest))
    if ReleaseHook(manifest.object) != nil {
      hooks.append(manifest)
      await kinds.define(hook: manifest)
      decision.action = .hold
    } else if earlier.contains(manifest.key) {
      decision.action = .reject(manifest.errorMessage("it occurs more than once in the input"))
    } else if leftOut.contains(manifest) {
      decision.action = .leaveOut(notice: leftOut.add(manifest))
    } else if let notice = await members.cluster.noticeIfForeign(manifest) {
      decision.action = .leaveOut(notice: notice)
    }
    return decision
  }

  func noticeIfLeftOut(dependent: Manifest) -> ManifestError? {
    leftOut.contains(dependent) ? leftOut.add(dependent) : nil
  }

  func mayWriteEarly(_ manifest: Manifest) -> Bool {
    !membership.leftOut.contains(manifest.key) && ReleaseHook(manifest.object) == nil
  }

  func promisedKeys(besides input: AppliedSet) -> Set<Bytes> {
    membership.survivors.union(
      membership.previous.keys.filter { !membership.prunes || input.contains($0) })
  }

  // MARK: After a write

  func note(_ result: ImportResult, of manifest: Manifest) -> [ManifestError] {
    additions[manifest.key] = result.additions.isEmpty ? nil : result.additions
    kept[manifest.key] = result.kept.isEmpty ? nil : result.kept
    restricted[manifest.key] = result.restriction
    return noteOrigin(of: manifest, result) + manifest.warningsIfSuspended(result)
  }

  /// Notes whether the apply set has created an object, or taken it over.
  private func noteOrigin(of manifest: Manifest, _ result: ImportResult) -> [ManifestError] {
    let key = manifest.key
    if result.action == .created {
      adopted.remove(key)
      return []
    }
    guard result.action != .unchanged || membership.previous[key] == nil,
      let stored = result.former.flatMap({ StoredValue($0.value).object }),
      membership.adopts(stored, at: key)
    else { return [] }

    // A chart can have an object twice, because a hook needs it before the set's objects exist.
    let isHookCopy = hasHookCopy(stored, of: manifest)
    if isHookCopy, mayDelete(manifest) { return [] }

    adopted.insert(key)
    moved.remove(key)
    if result.action != .unchanged, membership.isInOtherSet(stored) {
      claims.append(MemberClaim(manifest: manifest, setID: ApplySetLabel.set(of: stored) ?? ""))
      return []
    }
    guard let tool = ApplyRule.otherTool(managing: stored) else { return [] }
    if tool == "Helm", result.action != .unchanged {
      inheritOrigin(of: manifest)
    }
    let text = "the apply set takes it over from \(tool), which may still change or delete it"
    return [manifest.errorMessage(text).harmless(.ownership)]
  }

  /// Lets the set prune an object that its former set or release has created.
  func inheritOrigin(of manifest: Manifest) {
    if mayDelete(manifest) {
      moved.insert(manifest.key)
    }
  }

  /// A hook that holds data may have been merged into an object that was there before.
  private func hasHookCopy(_ stored: Value, of manifest: Manifest) -> Bool {
    ReleaseHook(stored) != nil && !manifest.type.holdsData && !membership.isInOtherSet(stored)
  }

  /// A user who may only patch an object must not have another user's apply delete it.
  private func mayDelete(_ manifest: Manifest) -> Bool {
    (try? members.objects.admission.allows("delete", manifest.reference)) == true
  }
}
