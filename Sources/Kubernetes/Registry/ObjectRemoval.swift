internal import APIMachinery
internal import Documents
internal import Kinds
internal import Primitives
internal import Requests
internal import Serialization

/// Plans the deletion of an object, or marks it as terminating if it has finalizers or a grace period.
struct ObjectRemoval: Sendable {
  var target: WriteTarget
  /// Whether a terminating object keeps its stored version and content.
  var isMetadataOnly = false
  /// Whether the object is a pod that is being evicted, which its status must record.
  var isEviction = false

  func plan(_ current: StoredRecord?) throws(APIError) -> WritePlan {
    let strategy = target.type.strategy
    guard let current else { throw .notFound(target.type, target.name) }
    let stored = try target.read(current)
    try checkPreconditions(stored)
    let object = isEviction ? disrupted(stored) : stored
    let context = DeletionContext(
      key: current.key, now: target.stamp.seconds,
      gracePeriodSeconds: target.options.gracePeriodSeconds, finalizers: finalizers(of: object))
    return switch strategy.deletion(of: object, context) {
    case .immediate(let last): removed(last, .delete)
    case .pending(let terminating): try terminatingPlan(terminating, from: stored, current)
    case .unchanged where isEviction: try terminatingPlan(object, from: stored, current)
    case .unchanged: removed(object, .none)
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
    // The deletion of a Namespace or a CRD also changes its status.
    let bytes =
      try isMetadataOnly && object["status"] == old["status"]
      ? target.marked(current, as: object) : target.stored(object, replacing: current)
    let isChanged = !target.options.isDryRun && bytes != current.value
    return WritePlan(isChanged ? .write(bytes) : .none, response: target.inResponseForm(object))
  }

  /// Plans a deletion that removes the object now, or that leaves a terminating object unchanged.
  private func removed(_ object: Value, _ change: WritePlan.Change) -> WritePlan {
    let effective = target.options.isDryRun ? .none : change
    var plan: WritePlan
    if target.type.strategy.traits.returnsDeletedObject {
      plan = WritePlan(effective, response: target.inResponseForm(object))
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
