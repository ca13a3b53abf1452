internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonRequests
internal import KeelsonSerialization

/// Plans the `eviction` subresource, which deletes a pod if its PodDisruptionBudget allows it.
///
/// Source: https://kubernetes.io/docs/concepts/scheduling-eviction/api-eviction.
struct PodEviction: Sendable {
  var target: WriteTarget
  var eviction: Value
  /// The namespace's PodDisruptionBudgets by key. Other records are ignored.
  var budgets: [Bytes: StoredRecord]

  /// The maximum number of evictions per budget that the disruption controller has not yet confirmed.
  private static let unconfirmedMax = 2_000
  private static let message =
    "Cannot evict pod as it would violate the pod's disruption budget."
  private static let budgetType = ResourceType.builtIn("poddisruptionbudgets")

  static func requiredKeys(of target: WriteTarget) -> [Bytes] {
    [budgetType.prefix(namespace: target.namespace)]
  }

  static func validate(_ eviction: Value, _ target: WriteTarget) throws(APIError) {
    if eviction.string("metadata", "name") != target.name {
      throw .badRequest("name in URL does not match name in Eviction object")
    }
  }

  func plan(_ current: StoredRecord?) throws(APIError) -> WritePlan {
    guard let current else { throw .notFound(target.type, target.name) }
    var target = target
    if let options = eviction["deleteOptions"] {
      let isDryRun = target.options.isDryRun
      target.options = try WriteOptions(deletion: options)
      target.options.isDryRun = target.options.isDryRun || isDryRun
    }
    let pod = try target.read(current)
    let budget = Self.isGuarded(pod) ? try budget(of: pod) : nil
    let removal = try ObjectRemoval(target: target, isEviction: true).plan(current)
    var plan = WritePlan(removal.change, done: nil, status: 201)
    if let budget, !target.options.isDryRun { plan.related = [budget] }
    return plan
  }

  /// Whether evicting the pod counts as a disruption.
  private static func isGuarded(_ pod: Value) -> Bool {
    pod[path: "metadata", "deletionTimestamp"] == nil
      && !["Succeeded", "Failed", "Pending"].contains(pod.string("status", "phase"))
  }

  /// Returns the write that charges one disruption to the pod's budget, or nil if no budget is charged.
  private func budget(of pod: Value) throws(APIError) -> RelatedRecord? {
    let labels = pod[path: "metadata", "labels"]
    let prefix = Self.budgetType.prefix(namespace: target.namespace)
    let found = budgets.values.filter { record in
      record.key.starts(with: prefix)
        && ObjectRules.selects(StoredValue(record.value).object?[path: "spec", "selector"], labels)
    }
    guard let record = found.first else { return nil }
    if found.count > 1 {
      throw .unknown(
        "This pod has more than one PodDisruptionBudget, which the eviction subresource does not support."
      )
    }
    var budgetTarget = WriteTarget(
      type: Self.budgetType, version: Self.budgetType.versions[0], namespace: target.namespace,
      name: "", kinds: target.kinds, options: target.options, stamp: target.stamp)
    let budget = try budgetTarget.read(record)
    budgetTarget.name = budget.string("metadata", "name")
    let conditions = pod.list("status", "conditions")
    let isReady = conditions.contains { $0["type"] == "Ready" && $0["status"] == "True" }
    if !isReady, allowsUnhealthyEviction(budget) { return nil }
    let decremented = try decremented(budget, budgetTarget)
    // kube-apiserver makes this write through its own API, and so becomes a manager of the status.
    budgetTarget.options.fieldManager = "kube-apiserver"
    let owned = try budgetTarget.owned(
      decremented, ProposedObject(decremented), replacing: budget, "status")
    return RelatedRecord(
      key: record.key, state: .changed(at: record.modRevision),
      value: try budgetTarget.stored(owned, replacing: record))
  }

  /// Whether a pod that is not ready can be evicted without charging the budget.
  private func allowsUnhealthyEviction(_ budget: Value) -> Bool {
    if budget.string("spec", "unhealthyPodEvictionPolicy") == "AlwaysAllow" { return true }
    let wanted = budget.number("status", "desiredHealthy")
    return wanted > 0 && budget.number("status", "currentHealthy") >= wanted
  }

  private func decremented(_ budget: Value, _ budgetTarget: WriteTarget) throws(APIError) -> Value {
    let allowed = budget.number("status", "disruptionsAllowed")
    let evicted = budget[path: "status", "disruptedPods"]?.object ?? Value.Object()
    if budget.number("status", "observedGeneration") < budget.number("metadata", "generation") {
      throw tooManyRequests(
        "The disruption budget \(budgetTarget.name) is still being processed by the server.",
        retryAfterSeconds: 10)
    }
    if allowed < 0 {
      throw .forbidden(budgetTarget.type, budgetTarget.name, "pdb disruptions allowed is negative")
    }
    if evicted.members.count > Self.unconfirmedMax {
      throw .forbidden(
        budgetTarget.type, budgetTarget.name,
        "DisruptedPods map too big - too many evictions not confirmed by PDB controller")
    }
    if allowed == 0 {
      throw tooManyRequests(
        "The disruption budget \(budgetTarget.name) needs \(budget.number("status", "desiredHealthy")) "
          + "healthy pods and has \(budget.number("status", "currentHealthy")) currently")
    }
    var pods = evicted
    pods[target.name] = target.time
    var status = (budget["status"] ?? .emptyObject)
      .with("disruptionsAllowed", .integer(allowed - 1)).with("disruptedPods", .object(pods))
    if allowed == 1 { status = exhausted(status) }
    return budget.with("status", status)
  }

  /// Sets the `DisruptionAllowed` condition to false.
  private func exhausted(_ status: Value) -> Value {
    let type: Value = "DisruptionAllowed"
    let condition: Value = .object([
      "type": type, "status": "False", "reason": "InsufficientPods", "message": "",
      "lastTransitionTime": target.time,
      "observedGeneration": status["observedGeneration"] ?? 0,
    ])
    let others = status.list("conditions").filter { $0["type"] != type }
    return status.with("conditions", .array(others + [condition]))
  }

  private func tooManyRequests(_ cause: ByteString, retryAfterSeconds seconds: Int64 = 0)
    -> APIError
  {
    var details = APIError.Details()
    details.causes = [FieldError(.disruptionBudget, "", cause)]
    details.retryAfterSeconds = seconds
    return APIError(429, "TooManyRequests", Self.message, details)
  }
}
