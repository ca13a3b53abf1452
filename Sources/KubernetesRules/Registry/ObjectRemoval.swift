internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonRequests
internal import KeelsonSerialization

/// Plans the deletion of an object, or marks it as terminating if it has finalizers or a grace period.
struct ObjectRemoval: Sendable {
  var target: WriteTarget
  var readDefaults = ReadDefaults()
  /// Whether a terminating object keeps its stored version and content.
  var isMetadataOnly = false
  /// Whether the object is a pod that is being evicted, which its status must record.
  var isEviction = false
  /// Set if only a part of the object is decoded.
  var partial: PartialUpdate?

  func plan(_ current: StoredRecord?) throws(APIError) -> WritePlan {
    do throws(APIError) { return try attempt(current) } catch {
      guard error == PartialUpdate.needsWholeObject else { throw error }
      return try ObjectRemoval(target: target, readDefaults: readDefaults).plan(current)
    }
  }

  private func attempt(_ current: StoredRecord?) throws(APIError) -> WritePlan {
    let strategy = target.type.strategy
    guard let current else { throw .notFound(target.type, target.name) }
    let stored =
      if let partial { try target.read(current, readAs: partial.value) } else {
        try target.read(replaced: current, with: readDefaults)
      }
    try checkPreconditions(stored)
    let object = isEviction ? disrupted(stored) : stored
    let context = DeletionContext(
      key: current.key, now: target.stamp.seconds,
      gracePeriodSeconds: target.options.gracePeriodSeconds, finalizers: finalizers(of: object))
    return switch strategy.deletion(of: object, context) {
    case .immediate(let last): try removed(last, .delete)
    case .pending(let terminating): try terminatingPlan(terminating, from: stored, current)
    case .unchanged where isEviction: try terminatingPlan(object, from: stored, current)
    case .unchanged: try removed(object, .none)
    }
  }

  /// A Job's `podFailurePolicy` tells a disruption from a failure by this condition.
  private func disrupted(_ pod: Value) -> Value {
    var conditions = StatusConditions(of: pod, time: target.time)
    conditions.set("DisruptionTarget", true, "EvictionByEvictionAPI", "Eviction API: evicting")
    return conditions.applied(to: pod)
  }

  private func checkPreconditions(_ object: Value) throws(APIError) {
    func conflict(_ message: ByteString) -> APIError {
      // kube-apiserver names the kind here, but the resource in other conflicts.
      let group = target.type.group
      let title = target.type.kind + (group.isEmpty ? "" : ".\(group)")
      var error = APIError.conflict(target.type, target.name, message)
      error.message = "Operation cannot be fulfilled on \(title) \"\(target.name)\": \(message)"
      error.details?.kind = target.type.kind
      return error
    }
    let uid = object.string("metadata", "uid")
    if let wanted = target.options.uid, wanted != uid {
      throw conflict(
        "the UID in the precondition (\(wanted)) does not match the UID in record (\(uid)). The "
          + "object might have been deleted and then recreated")
    }
    let version = object.string("metadata", "resourceVersion")
    if let wanted = target.options.resourceVersion, wanted != version {
      throw conflict(
        "the ResourceVersion in the precondition (\(wanted)) does not match the ResourceVersion in "
          + "record (\(version)). The object might have been modified")
    }
  }

  private func terminatingPlan(_ object: Value, from old: Value, _ current: StoredRecord)
    throws(APIError)
    -> WritePlan
  {
    var plan = try plan(.none, responding: object)
    // The deletion of a Namespace or a CRD also changes its status.
    let keepsContent = isMetadataOnly && object["status"] == old["status"]
    let bytes =
      if let stored = plan.stored { stored } else {
        try keepsContent
          ? target.marked(current, as: object) : target.stored(object, replacing: current)
      }
    if !target.options.isDryRun, bytes != current.value { plan.change = .write(bytes) }
    return plan
  }

  private func plan(_ change: WritePlan.Change, responding object: Value) throws(APIError)
    -> WritePlan
  {
    var plan = WritePlan(change, unfinished: object, target)
    guard let partial else { return plan }
    let bare = object.withMetadata { $0["resourceVersion"] = nil }
    guard let bytes = partial.stored.encoded(bare, managedFields: nil) else {
      throw PartialUpdate.needsWholeObject
    }
    (plan.stored, plan.isPartial) = (bytes, true)
    return plan
  }

  /// Plans a deletion that removes the object now, or that leaves a terminating object unchanged.
  private func removed(_ object: Value, _ change: WritePlan.Change) throws(APIError) -> WritePlan {
    let effective = target.options.isDryRun ? .none : change
    var plan: WritePlan
    if target.type.strategy.traits.returnsDeletedObject {
      plan = try self.plan(effective, responding: object)
    } else {
      var details = APIError.Details(target.type, name: target.name)
      details.uid = object.string("metadata", "uid")
      plan = WritePlan(effective, done: details)
    }
    plan.removesObject = change == .delete
    return plan
  }

  /// Returns the object's finalizers, adjusted to the request's propagation policy.
  private func finalizers(of object: Value) -> [Value] {
    let present = object.list("metadata", "finalizers")
    if !target.type.strategy.traits.isGarbageCollected { return present }
    let policies: [Value] = ["orphan", "foregroundDeletion"]
    let wanted: Value?
    if let orphans = target.options.orphansDependents {
      wanted = orphans ? policies[0] : nil
    } else {
      wanted =
        switch target.options.propagationPolicy {
        case .orphan: policies[0]
        case .foreground: policies[1]
        case .background: nil
        case nil:
          present.first(where: policies.contains)
            ?? (target.type.strategy.traits.orphansDependentsByDefault ? policies[0] : nil)
        }
    }
    let finalizers = present.filter { !policies.contains($0) } + (wanted.map { [$0] } ?? [])
    return Set(finalizers) == Set(present) ? present : finalizers
  }

}
