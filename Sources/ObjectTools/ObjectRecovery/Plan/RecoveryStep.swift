internal import KeelsonAPIMachinery
internal import KeelsonDependencies
internal import KeelsonDocuments
internal import KeelsonObjectPrinting
package import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonSerialization
package import KeelsonStoredObjects

/// What a plan does to one key.
package struct RecoveryStep: Sendable {
  package enum Action: Hashable, Sendable {
    case create
    case overwrite
    case delete
    /// The live object equals the past one.
    case unchanged
    /// The object still exists and has changed, and is left as it is.
    case keep
    case conflict(RecoveryConflict)
  }

  /// What is written, or the object that is deleted.
  var object: PastObject
  var live: StoredRecord?
  @Indirect var reversal: Reversal?
  package internal(set) var action = Action.create
  package let deletedBy: ChangeAuthor?
  /// For an undo: the users or tools whose writes it reverses.
  package let authors: [ByteString]
  /// Whether Kubernetes is known to have deleted it with another object.
  let followsDeletion: Bool
  /// The versions that follow the object, if it is the parent of an apply set.
  @Indirect var versions: PastVersions?
  /// The reclaim policy that a volume had, if it is written with `Retain` instead.
  private(set) var formerReclaimPolicy: ByteString?
  /// Whether the live object depends on a replaced one, and may be deleted before it is overwritten.
  var mayBeCollected = false
  /// Whether its transaction has been committed.
  package internal(set) var isCommitted = false

  var key: Bytes { object.key }
  var liveObject: PastObject? { live.map { PastObject($0, of: type) } }
  var type: ResourceType { object.type }
  package var title: ByteString { object.title }
  package var namespace: ByteString? { object.namespace }
  package var reference: ObjectReference {
    ObjectReference(type, namespace: namespace, name: object.name)
  }
  /// The revision at which the past object was written.
  package var revision: Revision { object.record.modRevision }

  var isWritten: Bool { action == .create || action == .overwrite }
  package var changesStore: Bool { isWritten || action == .delete }
  /// Whether it brings back an object that has been deleted.
  var isRevived: Bool {
    action == .create || action == .overwrite && live?.uid != object.metadata?.uid
  }
  /// Whether it ends the termination of the live object.
  package var isCancellation: Bool {
    action == .overwrite && !isRevived && live?.isTerminating == true
  }
  /// Whether the object of an undo has been created again as it was, as by a team's undo.
  var isRecreated: Bool {
    guard let earlier = reversal?.earlier, let liveObject else { return false }
    return PastObject(earlier, of: type).isRecreated(as: liveObject)
  }
  /// Whether it takes a deletion back, finished or not.
  var returns: Bool { isRevived || isCancellation }
  /// Whether it overwrites another object of its name, which controllers take for a deletion.
  var isReplacement: Bool { action == .overwrite && isRevived }
  /// Whether an object that a controller has created in its place is as good.
  var isReplaceable: Bool {
    type.isDerived && !object.isNamed && object.metadata?.owners.isEmpty == false
  }
  var replacesClaim: Bool { isReplacement && type.isA(.persistentVolumeClaims) }
  /// Whether it replaces an object that has an operator's finalizer.
  var replacesFinalizers: Bool { isReplacement && liveObject?.operatorFinalizers.isEmpty == false }
  /// Whether that finalizer can run first. The deletion of a container or a volume would erase the
  /// contents that its replacement keeps.
  var finalizesLiveObject: Bool { replacesFinalizers && !object.isContainer && !type.isVolume }
  /// Whether deleting the live object loses dependents or contents that its overwrite would keep.
  var mustStayLive: Bool { action == .overwrite && (!isReplacement || object.isContainer) }
  /// Whether the live object ends, or may end because it cannot be decoded.
  var endsLiveObject: Bool {
    action == .delete || isReplacement || action == .overwrite && live?.uid == nil
  }

  /// The changes to the live object as a unified diff, with Secret data masked.
  package var difference: ByteString {
    func yaml(_ record: StoredRecord?) -> ByteString {
      guard let stored = record.map({ StoredValue($0.value) }) else { return "" }
      guard let object = stored.object else { return "(\(stored.name))\n" }
      // The status stays, and the generation rises as in any other update.
      let isUpdate = reversal != nil || !isRevived
      return ObjectDifference.shown(isUpdate ? PastWrite.content(of: object) : object).yaml
    }
    let isRemoved = reversal.map { $0.earlier == nil } ?? false
    return LineDiff.unified(
      yaml(live), yaml(isRemoved ? nil : object.record), oldName: "LIVE/\(title)",
      newName: "RECOVERED/\(title)")
  }
}

// MARK: Deciding alone

extension RecoveryStep {
  /// Decides as far as the object itself tells. `Outcome` may reject the step later.
  /// - Parameter pending: the deletions that are under way in the store.
  init(_ target: RecoveryGoal.Target, _ goal: RecoveryGoal, _ state: LiveState, _ pending: Forecast)
  {
    object = target.object
    _reversal = target.$reversal
    deletedBy = target.deletedBy
    authors = target.authors
    followsDeletion = target.followsDeletion
    live = state.records[target.object.key]

    action = reverse(overwrites: goal.overwrites) ?? restore(goal)
    let isHarmless = action == .delete || retainVolume(among: state.records, pending)
    // An earlier run has written the volume, with another reclaim policy.
    if formerReclaimPolicy != nil, !returns, action != .delete,
      PastUpdate(type, from: live?.object, to: object.record.object)?.changesContent == false
    {
      action = .unchanged
    }

    if isWritten || action == .unchanged {
      versions = target.versions
    }
    // Versions are only written with their parent, whose write is authorized and audited.
    if action == .unchanged, goal.overwrites, state.versions[key] == .missing {
      action = .overwrite
    }
    if let conflict = obstacle(goal, state, isHarmless: isHarmless) {
      action = .conflict(conflict)
    }
  }

  /// Returns what `recover` does.
  private mutating func restore(_ goal: RecoveryGoal) -> Action {
    guard let live else { return .create }
    if live.value == object.record.value { return .unchanged }
    if isBehindTerminatingSuccessor { return .conflict(.isEmptying) }
    guard live.uid == object.metadata?.uid else {
      if goal.overwrites { return .overwrite }
      if isReplaceable { return .keep }
      return .conflict(live.isTerminating ? .isTerminating : .nameIsTaken)
    }

    let update = PastUpdate(type, from: live.object, to: object.record.object)
    if update?.changesContent == false { return .unchanged }
    let isWanted = goal.overwrites || live.isTerminating
    if !keepLiveStatus(), isWanted, !live.isTerminating, !goal.isForced {
      return .conflict(.turnsStatusBack)
    }
    if isWanted { return .overwrite }
    return object.isNamed ? .conflict(.hasChanged) : .keep
  }

  /// Makes the past object an update of the live one. Returns false if its status would go back.
  mutating func keepLiveStatus() -> Bool {
    guard let update = PastUpdate(type, from: live?.object, to: object.record.object) else {
      return true
    }
    guard object.record.isWhollyKnown, let value = update.value else {
      return update.current["status"] == update.wanted["status"]
    }
    object.record.value = value
    return true
  }

  /// Whether another Namespace or CRD of its name is being emptied.
  private var isBehindTerminatingSuccessor: Bool {
    object.isContainer && live?.isTerminating == true && live?.uid != object.metadata?.uid
  }

  /// Brings an undo up to date with the live object, and returns what it does. Nil for `recover`.
  mutating func reverse(overwrites: Bool) -> Action? {
    let live = live
    // A mutation ends the sharing with the goal, even if it changes nothing.
    if reversal?.current?.value != live?.value {
      reversal?.catchUp(with: live)
    }
    guard let reversal else { return nil }

    let action: Action
    switch reversal.result {
    case .reached: return .unchanged
    case .unwritable(let conflict): return .conflict(conflict)
    case .deletion: action = .delete
    case .write(let value):
      object.record.value = value
      if isBehindTerminatingSuccessor { return .conflict(.isEmptying) }
      action = live == nil ? .create : .overwrite
    }
    guard let interference = reversal.interference, !overwrites else { return action }
    // An overwrite would also bring back a status, or an account's tokens.
    let isAsGood =
      isRecreated && !type.isA(.serviceAccounts)
      && live?.object?["status"] == reversal.earlier?.object?["status"]
    return isAsGood ? .unchanged : .conflict(interference)
  }

  private func obstacle(_ goal: RecoveryGoal, _ state: LiveState, isHarmless: Bool)
    -> RecoveryConflict?
  {
    if !goal.allowed.contains(.erasedVolume) {
      // `recover` deletes nothing itself, and counts a replaced claim's volume among its losses.
      if goal.isUndo, endsLiveObject, type.isClaimOrVolume { return .holdsData }
      if action == .overwrite, type.scalesClaimsAway(from: live?.object, to: object.record.object) {
        return .scalesClaimsAway
      }
    }
    guard isWritten else { return finalizerConflict(goal) }
    guard isHarmless else { return .undecodableVolume }
    return state.unwritable[key] ?? finalizerConflict(goal)
  }

  /// Returns how the step would keep an operator from cleaning up outside the store.
  private func finalizerConflict(_ goal: RecoveryGoal) -> RecoveryConflict? {
    if goal.isForced { return nil }
    if action == .delete, let objects = goal.unfinalized, !objects.isEmpty {
      return .awaitsFinalizers(of: objects)
    }

    guard replacesFinalizers, let finalizers = liveObject?.operatorFinalizers else { return nil }
    guard finalizesLiveObject else { return .skipsFinalizers(finalizers) }
    if goal.unfinalized == nil { return nil }
    return live?.isHalted == true ? .unfinishedFinalizers(finalizers) : .skipsFinalizers(finalizers)
  }

  /// The live record as controllers treat it. While a replaced object is halted, its dependents stay.
  var effectiveLive: StoredRecord? {
    guard isReplacement, var record = live, record.isHalted,
      let object = record.object?.withMetadata({ $0["deletionTimestamp"] = nil }),
      let encoded = try? ObjectCodec.encodeForStorage(object, type)
    else { return live }
    record.value = encoded.bytes
    return record
  }

  /// Returns why an API server would refuse the overwrite.
  func invalidity(in table: ResourceTable) -> RecoveryConflict? {
    guard action == .overwrite,
      let update = PastUpdate(type, from: live?.object, to: object.record.object)
    else { return nil }
    let errors = update.errors(in: table)
    return errors.isEmpty ? nil : .forbiddenUpdate(errors)
  }

  /// Gives a volume the policy `Retain`, because controllers erase one whose claim is absent even for
  /// a moment. Returns false if that is impossible.
  private mutating func retainVolume(among records: [Bytes: StoredRecord], _ pending: Forecast)
    -> Bool
  {
    guard type.isVolume, live?.value != object.record.value else { return true }
    guard let volume = Volume(object.record) else { return false }
    if volume.isRetained { return true }
    if let current = Volume(live), current.isBound, current.policy == volume.policy,
      current.claimUID == volume.claimUID, volume.hasLastingClaim(among: records, pending)
    {
      return true
    }

    formerReclaimPolicy = volume.policy
    return applyRetention()
  }

  /// Sets the policy that `retainVolume` has chosen. Returns false if that is impossible.
  mutating func applyRetention() -> Bool {
    guard formerReclaimPolicy != nil else { return true }
    guard let retained = object.record.object?.with(path: Volume.policyPath[...], "Retain"),
      let encoded = try? ObjectCodec.encodeForStorage(retained, type)
    else { return false }
    object.record.value = encoded.bytes
    return true
  }

  /// Claims a Service's ClusterIPs and NodePorts, and returns the records for that.
  func reclaim(from allocator: inout ServiceAllocator, at stamp: RequestStamp) throws(APIError)
    -> [RelatedRecord]
  {
    guard type.isA(.services), let service = object.record.object else { return [] }
    return try allocator.reclaim(service, replacing: live?.object, at: stamp)
  }
}
