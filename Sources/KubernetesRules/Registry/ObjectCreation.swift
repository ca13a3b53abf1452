internal import KeelsonAPIMachinery
internal import KeelsonAdmission
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonRequests
internal import KeelsonSerialization

/// Computes the store transaction and the response for creating an object.
struct ObjectCreation: Sendable {
  var target: WriteTarget
  var admission: AdmissionChain
  var allocator: ServiceAllocator?

  private var strategy: AnyStrategy { target.type.strategy }

  /// Plans the creation. It fails if `current`, the record at the object's key, exists.
  func plan(
    _ proposed: ProposedObject, _ current: StoredRecord?
  ) throws(APIError) -> WritePlan {
    if target.type.isTerminating {
      throw .forbidden(
        target.type, proposed.object.string("metadata", "name"),
        "create not allowed while custom resource definition is terminating")
    }
    var (object, fields) = try admission.once("completed", of: proposed.object) {
      () throws(APIError) in try completed(proposed)
    }
    object = try mutated(object, isNamed: !proposed.object.string("metadata", "name").isEmpty)
    let gateWarnings = try target.applyGates(
      of: admission.settings, to: &object, replacing: nil)
    if !target.type.isCustom, case .object(var members) = exchange(&object, with: .null) {
      strategy.prepareForCreate(&members, now: target.time)
      object = .object(members)
    }
    let unavailable =
      try allocator?.complete(&object, replacing: nil, requested: proposed.object, target) ?? []
    var errors = admission.once("validated", of: object) { self.errors(in: object) }
    errors += strategy.validateEmptyLists(in: proposed.object)
    errors += admission.privilegeErrors(in: object)
    if errors.isEmpty { errors = unavailable }
    errors += AdmissionObjectRules.errors(in: object, replacing: nil, target.type)
    if errors.isEmpty {
      errors = strategy.validateContent(of: object, replacing: nil, subresource: nil)
    }
    if !errors.isEmpty, let isExcused = target.options.excusesError {
      errors.removeAll(where: isExcused)
    }
    if !errors.isEmpty { throw target.invalid(errors, object) }
    let shown = admission.needsSlowAdmission(.create) ? target.inResponseForm(object) : nil
    let warnings =
      proposed.warnings + gateWarnings
      + ObjectWarnings.texts(for: object, replacing: nil, target.type)
      + (try admission.validate(object))
      + (try admission.validateDynamically(.create, shown, replacing: nil))
    let quotas = try admission.chargeQuotas(object, replacing: nil)
    let version = proposed.object.string("metadata", "resourceVersion")
    // kube-apiserver's storage layer makes this check, after admission, and a dry run does not reach
    // it. It ignores a version that is not a number.
    if version != "", !version.hasPrefix("+"), UInt64(version) ?? 0 != 0, !target.options.isDryRun {
      throw .unknown("resourceVersion should not be set on objects to be created")
    }
    if let current {
      var error = APIError.alreadyExists(target.type, target.name)
      let isDeleted =
        StoredValue(current.value).object?[path: "metadata", "deletionTimestamp"] != nil
      if isDeleted { error.message = "object is being deleted: \(error.message)" }
      throw error
    }
    let bytes = try target.stored(object, losing: [], ownedBy: fields)
    var plan = WritePlan(
      target.options.isDryRun ? .none : .write(bytes), unfinished: object, target, status: 201,
      warnings: warnings)
    if !showsFields { plan.creatorFields = fields }
    if target.options.isDryRun { plan.dryRunValue = bytes }
    if target.type.isCustom { plan.stored = bytes }
    // The Namespace is a precondition, so that nothing is created after its controller starts to empty it.
    plan.related =
      admission.namespaceRecord
      + (allocator?.related(to: object, replacing: nil, at: target.stamp) ?? [])
    if !quotas.isEmpty { plan.related += quotas }
    return plan
  }

  /// Returns the object after defaults and the built-in plugins, and the creator's field set as JSON if the fast path has made it.
  private func completed(
    _ proposed: ProposedObject
  ) throws(APIError) -> (object: Value, fields: Bytes?) {
    var object = strategy.normalize(try proposed.decoded(for: target))
    if dropsStatus { object = object.with("status", nil) }
    object = object.withMetadata { metadata in
      metadata.set(
        ("creationTimestamp", target.time), ("deletionGracePeriodSeconds", nil),
        ("deletionTimestamp", nil), ("generation", strategy.traits.generation == .unset ? nil : 1),
        ("name", target.name.isEmpty ? nil : .string(target.name)),
        ("namespace", target.namespace.map(Value.string)), ("resourceVersion", nil),
        ("selfLink", nil), ("uid", .string(target.stamp.uniqueIdentifier)))
    }
    object = strategy.withOwnedDefaults(object, now: target.time)
    object = target.completed(object)
    try WorkBudget.require()
    var fields: Bytes?
    if let created = target.created(object, proposed, showsFields: showsFields) {
      (object, fields) = (created.object, created.fields)
    } else {
      object = try target.owned(object, proposed, replacing: nil)
    }
    return (try admission.mutate(object), fields)
  }

  /// Whether policies or webhooks may read the creator's fields before they are stored.
  private var showsFields: Bool { admission.needsSlowAdmission(.create) }

  /// Whether the status is ignored. Each version of a CRD decides that for itself.
  private var dropsStatus: Bool {
    target.type.isCustom
      ? target.schema?.hasStatusSubresource == true : ServerFields.dropsStatus(target.type)
  }

  /// The metadata fields that only the server sets.
  private static let ownFields = [
    "creationTimestamp", "deletionGracePeriodSeconds", "deletionTimestamp", "generation",
    "resourceVersion", "selfLink", "uid",
  ]

  /// Runs mutating policies and webhooks, hiding the server-set metadata and a generated name from them.
  private func mutated(_ object: Value, isNamed: Bool) throws(APIError) -> Value {
    if !admission.needsSlowAdmission(.create) { return object }
    let metadata = object["metadata"]
    let hidden = Self.ownFields + (isNamed ? [] : ["name"])
    func visible(_ object: Value) -> Value {
      object.withMetadata { metadata in for field in hidden { metadata[field] = nil } }
    }
    let changed = try admission.mutateDynamically(
      visible(object), by: .create, isNamed: isNamed
    ) { (object: Value, previous: Value?) throws(APIError) in
      let name = object.string("metadata", "name")
      if name != (isNamed ? target.name : "") {
        throw .internalError("policies and webhooks may not name an object, such as \"\(name)\"")
      }
      try target.checkNamespace(of: object)
      var object = strategy.normalize(target.decoded(visible(object)))
      if dropsStatus { object = object.with("status", nil) }
      object = object.withMetadata {
        $0["managedFields"] = metadata?["managedFields"]
        $0["namespace"] = metadata?["namespace"]
      }
      return target.completed(object, replacing: previous)
    }
    return changed.withMetadata { for field in hidden { $0[field] = metadata?[field] } }
  }

  private func errors(in object: Value) -> [FieldError] {
    guard let schema = target.schema else { return [] }
    return target.type.isCustom
      ? CustomObjectRules.errors(in: object, replacing: nil, target.type, schema)
      : ObjectRules.errors(in: object, replacing: nil, target.type, schema)
  }
}
