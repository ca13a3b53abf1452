internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonStoredObjects

/// The apply set that the imported objects join.
struct Membership: Sendable {
  var id: ByteString
  var parent: ObjectReference
  /// The user who applies, or rolls back.
  var author: ByteString
  /// The manifests of the set's last version, by key. Only these objects can be pruned.
  var previous: [Bytes: Value] = [:]
  /// The members that existed before they joined the set.
  var adopted: Set<Bytes> = []
  /// The manifests in `previous` from which their authors could not have created the objects. The
  /// values are these authors.
  var restricted: [Bytes: ByteString] = [:]
  /// The same for the version that a rollback returns to.
  var restrictedInput: [Bytes: ByteString] = [:]
  /// Whether that version was not checked, so that `restrictedInput` is only a precaution.
  var isInputUnchecked = false
  /// For members that joined without such a record, the first second in which the set can have
  /// created them. Only a rollback needs it.
  var earliestCreations: [Bytes: Int64] = [:]
  var isRollback = false
  /// The members whose fields a rollback sets to those of an earlier manifest.
  var restored: Set<Bytes> = []
  /// The objects that `--skip` names. Some may have left the set since that version.
  var skipped: Set<Bytes> = []
  /// Whether the set does not exist yet.
  var isInstallation = false
  /// Whether the set is being deleted.
  var isRemoval = false
  /// The hooks of the last version.
  var hooks = HookRecord()
  /// What a rollback takes over from the hooks of the version that it returns to.
  var restoredHooks = HookRecord()
  /// All manifests of that version.
  var restoredManifests: [Bytes: Value] = [:]
  /// Whether a member that has left the input stays in the set for now.
  var postpones: @Sendable (Bytes) -> Bool = { _ in false }

  /// Whether the input may be empty. Otherwise that is what a failed renderer leaves in a pipe.
  var needsNoInput: Bool { isRollback || isRemoval }

  /// Whether a member is a hook that stays in the set although the input lacks it.
  func retainsHook(at key: Bytes) -> Bool {
    guard !isRemoval, let hook = previous[key].flatMap(ReleaseHook.init) else { return false }
    return isRollback || hook.outlivesInput
  }

  /// Names the ordinary members that a rollback leaves, because its version has them as hooks.
  var formerHookWarnings: [ManifestError] {
    restoredManifests.sorted { isOrdered($0.key, before: $1.key) }.compactMap { key, manifest in
      guard ReleaseHook(manifest) != nil, let last = previous[key], ReleaseHook(last) == nil
      else { return nil }
      return ManifestError(
        ObjectReference(member: last, at: key),
        "not rolled back, because it was a hook in that version")
    }
  }

  /// Returns the hooks of a rollback's version, which has these members.
  /// - Parameter wasReady: the outcome of the version that the rollback replaces, if it has one.
  func hooksAfterRollback(to members: [Bytes: Value], wasReady: Bool?) -> HookRecord {
    let isComplete = members.merging(restoredManifests) { $1 }.allSatisfy { key, manifest in
      ReleaseHook(manifest) != nil || Self.isSame(members[key], as: restoredManifests[key])
    }
    if isComplete { return restoredHooks }

    // No hook has run with a mixture of two versions. It is due if it has failed with either.
    let unfailed = hooks.restored(wasReady: wasReady).digests
    let digests = restoredHooks.digests.filter { unfailed[$0.key] != nil }
    return HookRecord(digests: digests, ran: restoredHooks.ran, unseen: Set(digests.keys))
  }

  /// Compares manifests without their owner references, whose UIDs change when drift is undone.
  static func isSame(_ manifest: Value?, as other: Value?) -> Bool {
    manifest?.with(path: ["metadata", "ownerReferences"], nil)
      == other?.with(path: ["metadata", "ownerReferences"], nil)
  }

  /// Whether an object names its creator, by whose rights a controller then approves it. Its
  /// manifest is always restricted.
  static func namesCreator(at key: Bytes) -> Bool { key.starts(with: signingRequests) }

  private static let signingRequests = ResourceType.certificateSigningRequests.prefix()

  /// Returns a manifest with the set's label.
  func labeled(_ manifest: Value) -> Value {
    manifest.with(path: ["metadata", "labels", ApplySetLabel.member], .string(id))
  }

  /// Returns the manifest whose fields an apply removes, unless the new manifest has them too.
  func lastApplied(at key: Bytes) -> Value? {
    guard let manifest = previous[key] else { return nil }
    // Such a manifest may never have been admitted as an update.
    if ApplyRule.preventsUpdates(of: manifest) { return nil }
    // A user who may only read an object must not choose the fields that the next apply removes.
    return restricted[key] != nil && ApplyRule.mayWithholdValues(of: manifest) ? nil : manifest
  }

  /// Returns why a member is not the set's to delete, if it is not.
  func reasonToKeep(_ object: Value, at key: Bytes) -> ByteString? {
    if let mark = previous[key].flatMap(ApplyRule.suspend.mark) { return "\(mark) keeps it" }
    if adopted.contains(key) {
      let isGivenUp = object[path: "metadata", "annotations", ApplyRule.keep.annotation] == "false"
      // A user who could only patch the object must not have another user's apply delete it.
      let isOwnChoice = restricted[key].map { $0.isEmpty || $0 == author } ?? true
      return isGivenUp && isOwnChoice && !isRollback
        ? nil : "it existed before it joined the apply set"
    }
    guard let earliest = earliestCreations[key] else { return nil }
    let created = object.string("metadata", "creationTimestamp")
    // Times have whole seconds, but another creator has left its name too.
    let hasOtherCreator = object.list("metadata", "managedFields").contains {
      $0.string("time") == created && $0["subresource"] == nil
        && $0.string("manager") != ObjectImport.fieldManager
    }
    guard hasOtherCreator || Timestamp.seconds(created) ?? .min < earliest else { return nil }
    return "it may have existed before it joined the apply set"
  }

  /// Whether applying a manifest to this stored object takes it over.
  func adopts(_ stored: Value, at key: Bytes) -> Bool {
    previous[key] == nil || stored.string("metadata", "labels", ApplySetLabel.member) != id
  }
}
