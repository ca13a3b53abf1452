internal import KeelsonAPIMachinery
internal import KeelsonAdmission
internal import KeelsonDocuments
internal import KeelsonFieldManager
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonRequests
internal import KeelsonSerialization

/// Computes the store transaction and the response for updating an object or one of its subresources.
struct ObjectUpdate: Sendable {
  var target: WriteTarget
  var subresource: ByteString?
  var admission: AdmissionChain
  var allocator: ServiceAllocator?
  /// `target.time`, which several steps need.
  let time: Value
  /// Whether to skip the write if the object is unchanged, even if its stored encoding would differ.
  var skipsNoOpWrite = false
  /// Set if the old object lacks the fields that keep their stored bytes.
  var partial: PartialUpdate?

  private var strategy: AnyStrategy { target.type.strategy }

  /// Returns the object as the subresource presents it.
  func part(of object: Value) -> Value { target.view(subresource, of: object) }

  /// Plans the update. `old` is the decoded `current` record, and `issues` lists the fields lost in decoding it.
  /// `shown` is `part(of: old)`.
  func plan(
    from old: Value, shown: Value, to proposed: ProposedObject, _ current: StoredRecord,
    losing issues: [FieldIssue]
  ) throws(APIError) -> WritePlan {
    try checkVersion(proposed.object, current)
    var proposed = proposed
    if subresource == "scale" {
      proposed.object = try admission.mutateDynamically(
        proposed.object, by: .update, replacing: shown)
    }
    var (new, changes) = try admission.once("owned", of: proposed.object) { () throws(APIError) in
      var owned = try owned(proposed, replacing: old)
      admission.mutate(&owned.object, replacing: old)
      return owned
    }
    if subresource != "scale" { new = try mutated(new, old, shown: shown) }
    var warnings = proposed.warnings
    new = ProposedObject.withDistinctOwners(
      new, after: " after mutating admission happens", warnings: &warnings)
    warnings += try target.applyGates(of: admission.settings, to: &new, replacing: old)
    if !target.type.isCustom, case .object(var members) = new {
      strategy.prepareForUpdate(&members, from: old, now: time)
      // A strategy that changes the spec may write to skipped fields, which would be lost.
      if partial?.skipsContent == true, members["spec"] != new["spec"] {
        throw PartialUpdate.needsWholeObject
      }
      new = .object(members)
    }
    let unavailable =
      try allocator?.complete(&new, replacing: old, requested: proposed.object, target) ?? []
    new = withGeneration(new, old, requested: proposed.object)
    // The rules for a workload's metadata read the spec.
    if partial?.skipsContent == true,
      subresource == nil ? new["spec"] != old["spec"] : !hasSameMetadata(new, old)
    {
      throw PartialUpdate.needsWholeObject
    }
    var errors = admission.once("validated", of: new) {
      onlyRemovesFinalizers(new, old) ? [] : self.errors(from: old, to: new)
    }
    if subresource == nil { errors += strategy.validateEmptyLists(in: proposed.object) }
    if subresource != "status", subresource != "scale" {
      errors += admission.privilegeErrors(in: new)
    }
    if errors.isEmpty { errors = unavailable }
    errors += AdmissionObjectRules.errors(in: new, replacing: old, target.type)
    if errors.isEmpty {
      errors = strategy.validateContent(of: new, replacing: old, subresource: subresource)
    }
    if !errors.isEmpty, let isExcused = target.options.excusesError {
      errors.removeAll(where: isExcused)
    }
    if !errors.isEmpty { throw target.invalid(errors, new) }
    new = FieldOwnership.keepingTimes(new, of: old)
    if subresource == nil {
      warnings += ObjectWarnings.texts(for: new, replacing: old, target.type)
    }
    warnings += try admission.validate(new, replacing: old)
    let needsSlowAdmission = admission.needsSlowAdmission(.update)
    // Most responses are encoded from the stored bytes, so build the response form only when it is needed.
    let response = needsSlowAdmission || subresource == "scale" ? part(of: new) : new
    if needsSlowAdmission {
      warnings += try admission.validateDynamically(
        .update, response, replacing: shown)
    }
    let quotas = try admission.chargeQuotas(new, replacing: old)
    func plan(_ change: WritePlan.Change) -> WritePlan {
      subresource == "scale"
        ? WritePlan(change, response: response, warnings: warnings)
        : WritePlan(change, unfinished: response, target, warnings: warnings)
    }
    let isDryRun = target.options.isDryRun
    if skipsNoOpWrite && new == old { return plan(.none) }
    // A dry run must still convert a custom resource to its storage version, which can reject or change it.
    if isDryRun && !target.type.isCustom {
      var preview = plan(.none)
      if !isFinished(new, old) { preview.dryRunValue = try? target.stored(new, losing: issues) }
      return preview
    }
    if isFinished(new, old) {
      if partial != nil { throw PartialUpdate.needsWholeObject }
      var plan = plan(isDryRun ? .none : .delete)
      plan.related = releases(old)
      return plan
    }
    let bytes =
      if let partial, let changes {
        try partial.encoded(new, replacing: old, changes, target, subresource ?? "")
      } else {
        try target.stored(new, losing: issues)
      }
    var written = plan(isDryRun || bytes == current.value ? .none : .write(bytes))
    if isDryRun { written.dryRunValue = bytes }
    written.isPartial = partial != nil
    written.isStatusUpdate = subresource == "status" && hasSameMetadata(new, old)
    if target.type.isCustom || written.isPartial { written.stored = bytes }
    written.related = allocator?.related(to: new, replacing: old, at: target.stamp) ?? []
    if !quotas.isEmpty { written.related += quotas }
    return written
  }

  /// Returns the stored object with the proposed changes, and with the field ownership that results from them.
  /// For a partial update, it returns the changed fields instead of recording their owner.
  private func owned(
    _ proposed: ProposedObject, replacing old: Value
  ) throws(APIError) -> (object: Value, changes: FieldComparison?) {
    let object = subresource == "scale" ? proposed.object : try proposed.decoded(for: target)
    let special = strategy.merge(subresource ?? "", of: object, into: old, now: time)
    let new =
      if let special { completed(special, old) } else {
        completed(try merged(object, into: old), old)
      }
    try WorkBudget.require()
    let (before, after): (Value, Value)
    if subresource == "scale", let paths = target.type.scalePaths(in: target.version) {
      // A `Scale` without managers is not tracked.
      if proposed.applied == nil, !FieldOwnership.isOwned(paths.replicas, in: old) {
        return (new, nil)
      }
      (before, after) = (
        Scale.withoutZeroReplicas(old, paths), Scale.withoutZeroReplicas(new, paths)
      )
    } else if special != nil || target.type.isCustom && subresource == "status" {
      // As in kube-apiserver, the manager also takes fields whose changes are discarded, unless they are reset fields.
      (before, after) = (
        old, ResetFields.kept(completed(object, old), from: old, target.schema, subresource ?? "")
      )
    } else if partial == nil {
      return (try target.owned(new, proposed, replacing: old, subresource), nil)
    } else {
      (before, after) = (old, new)
    }
    if partial != nil {
      return (new, target.changes(from: before, to: after, proposed, subresource))
    }
    let owned = try target.owned(after, proposed, replacing: before, subresource)
    let managedFields = owned[path: "metadata", "managedFields"]
    return (new.withMetadata { $0["managedFields"] = managedFields }, nil)
  }

  /// Runs mutating policies and webhooks, keeping only the changes that the request itself could have made.
  private func mutated(_ new: Value, _ old: Value, shown: Value) throws(APIError) -> Value {
    if !admission.needsSlowAdmission(.update) { return new }
    let managers = new[path: "metadata", "managedFields"]
    return try admission.mutateDynamically(new, by: .update, replacing: shown) {
      (object: Value, _) throws(APIError) in
      try target.checkNamespace(of: object)
      return completed(try merged(target.decoded(object), into: old), old)
        .withMetadata { $0["managedFields"] = managers }
    }
  }

  /// Returns the stored object with the changes that a write to the subresource, or to the object itself, may make.
  private func merged(_ proposed: Value, into old: Value) throws(APIError) -> Value {
    if let merged = strategy.merge(subresource ?? "", of: proposed, into: old, now: time) {
      return merged
    }
    switch subresource {
    case nil: return ResetFields.kept(proposed, from: old, target.schema, "")
    case "status" where target.type.isCustom: return old.with("status", proposed["status"])
    case "status": return ResetFields.kept(proposed, from: old, target.schema, "status")
    case "scale":
      guard let paths = target.type.scalePaths(in: target.version) else { throw .unknownResource }
      return try Scale.applied(proposed, to: old, paths, name: target.name)
    default: throw .unknownResource
    }
  }

  /// Returns the writes that release a Service's addresses when its last finalizer is removed. A write to a subresource
  /// can do that too, and has no allocator.
  func releases(_ object: Value) -> [RelatedRecord] {
    guard strategy.traits.allocatesAddresses else { return [] }
    return allocator?.related(to: .emptyObject, replacing: object, at: target.stamp)
      ?? ServiceAllocator.related(toRemovalOf: object, admission.records, at: target.stamp)
  }

  /// Checks that a UID in the proposed object matches the stored one.
  func checkIdentity(_ proposed: Value, _ old: Value) throws(APIError) {
    try target.check("UID", proposed.string("metadata", "uid"), old.string("metadata", "uid"))
  }

  func checkVersion(_ proposed: Value, _ current: StoredRecord) throws(APIError) {
    let text = proposed.string("metadata", "resourceVersion")
    guard let version = text.isEmpty ? 0 : UInt64(text) else {
      throw .unknown(GoText.errorMessage(number: text, "ParseUint"))
    }
    if version == 0 {
      if subresource == "scale"
        || strategy.traits.allowsUnconditionalUpdate
      {
        return
      }
      throw .invalid(
        group: target.type.group, kind: target.type.plural, name: target.name,
        [.invalid("metadata.resourceVersion", 0, "must be specified for an update")])
    }
    if version != UInt64(current.modRevision.rawValue) {
      throw .conflict(
        target.type, target.name,
        "the object has been modified; please apply your changes to the latest version and try again"
      )
    }
  }

  private func completed(_ proposed: Value, _ old: Value) -> Value {
    var new = strategy.normalize(proposed)
    let before = old["metadata"]
    if let before, new["metadata"] == before, before["selfLink"] == nil,
      before["namespace"]?.string == target.namespace
    {
      return target.completed(strategy.withOwnedDefaults(new, now: time), replacing: old)
    }
    new = new.withMetadata { metadata in
      metadata["generation"] = before?["generation"]
      metadata["namespace"] = target.namespace.map(Value.string)
      if Value.isMissing(metadata["uid"]) { metadata["uid"] = before?["uid"] }
      for field in ["creationTimestamp", "deletionTimestamp"] where before?[field] != nil {
        metadata[field] = before?[field]
      }
      if metadata["deletionGracePeriodSeconds"] == nil {
        metadata["deletionGracePeriodSeconds"] = before?["deletionGracePeriodSeconds"]
      }
      metadata["resourceVersion"] = before?["resourceVersion"]
      metadata["selfLink"] = nil
      // A missing owner gets an object deleted, so no subresource may name one. kube-apiserver allows it for some kinds.
      if subresource != nil { metadata["ownerReferences"] = before?["ownerReferences"] }
    }
    new = strategy.withOwnedDefaults(new, now: time)
    return target.completed(new, replacing: old)
  }

  /// Increments `metadata.generation` if the desired state has changed.
  private func withGeneration(_ new: Value, _ old: Value, requested: Value) -> Value {
    guard strategy.traits.generation != .unset, strategy.traits.generation != .constant,
      subresource != "status",
      !hasSameDesiredState(new, old)
        || strategy.traits.generation == .countsChangesAndEmptyValues
          && hasDroppedValue(requested, new)
    else { return new }
    let generation = old.number("metadata", "generation")
    return new.withMetadata { $0["generation"] = .integer(generation &+ 1) }
  }

  /// Whether defaulting has dropped an empty list or map from the desired state.
  private func hasDroppedValue(_ requested: Value, _ new: Value) -> Bool {
    func isDropped(_ requested: Value?, _ new: Value?) -> Bool {
      switch (requested, new) {
      case (.object?, nil), (.array?, nil): true
      case (.object(let object)?, let new?):
        object.members.contains { isDropped($0.value, new[$0.name]) }
      case (.array(let elements)?, .array(let kept)?):
        zip(elements, kept).contains(where: isDropped)
      default: false
      }
    }
    return isDropped(requested.with("metadata", nil).with("status", nil), new)
  }

  private func hasSameDesiredState(_ new: Value, _ old: Value) -> Bool {
    // The status of a custom resource can differ here only if it is no subresource, and then it counts.
    if target.type.isCustom, new["status"] != old["status"] { return false }
    if strategy.traits.generation == .countsChangesAndAnnotations,
      new[path: "metadata", "annotations"] != old[path: "metadata", "annotations"]
    {
      return false
    }
    return ServerFields.counted(new) == ServerFields.counted(old)
  }

  private func errors(from before: Value, to new: Value) -> [FieldError] {
    guard let schema = target.schema else { return [] }
    let hasSameMetadata = hasSameMetadata(new, before)
    let metadata = hasSameMetadata ? [] : MetadataRules.errors(from: before, to: new)
    let isBuiltInStatus = subresource == "status" && !target.type.isCustom
    func statusErrors() -> [FieldError] {
      func errors(in object: Value) -> [FieldError] {
        strategy.validate("status", from: before, to: object) + strategy.validateStatus(of: object)
      }
      // In a partial object, an error can mean that a rule needs a skipped field.
      return errors(in: new).ratcheted { partial == nil ? errors(in: before) : [] }
    }
    // Most status updates change nothing else, so the other rules need not run.
    if isBuiltInStatus, hasSameMetadata { return statusErrors() }
    var old = before
    if let subresource {
      // Exempt the otherwise immutable fields that this subresource exists to change.
      old = old.resetting(strategy.specFields(writtenBy: subresource), to: new)
    }
    var errors =
      target.type.isCustom
      ? CustomObjectRules.errors(
        in: new, replacing: old, target.type, schema, subresource: subresource)
      : ObjectRules.errors(in: new, replacing: old, target.type, schema, isDefaulted: true)
    if isBuiltInStatus {
      // A status update must not fail because of errors in the spec.
      errors = errors.filter {
        $0.field.hasPrefix("metadata.") && !$0.field.hasPrefix("metadata.finalizers[")
      }
      return metadata + metadata + errors + statusErrors()
    }
    if let subresource { errors = strategy.validate(subresource, from: before, to: new) + errors }
    // kube-apiserver validates metadata updates twice, and reports each error twice.
    let finalizers = errors.filter { $0.field == "metadata.finalizers" && $0.reason == .forbidden }
    return metadata + finalizers + metadata + errors
  }

  /// Whether an update only removes finalizers from a terminating object. It has nothing new to
  /// validate, and must succeed even if validating the stored content would exceed the budget.
  private func onlyRemovesFinalizers(_ new: Value, _ old: Value) -> Bool {
    guard old[path: "metadata", "deletionTimestamp"] != nil else { return false }
    func rest(_ object: Value) -> Value {
      object.withMetadata { $0.set(("finalizers", nil), ("managedFields", nil)) }
    }
    return Set(new.list("metadata", "finalizers")).isStrictSubset(
      of: old.list("metadata", "finalizers")) && rest(new) == rest(old)
  }

  private func hasSameMetadata(_ new: Value, _ old: Value) -> Bool {
    MemberPairs(changedFrom: old["metadata"]?.object, to: new["metadata"]?.object).allSatisfy {
      $0.name == "managedFields"
    }
  }

  /// Whether the update leaves a terminating object without finalizers or a grace period, so that it can be removed.
  func isFinished(_ new: Value, _ old: Value) -> Bool {
    old[path: "metadata", "deletionTimestamp"] != nil
      && old.number("metadata", "deletionGracePeriodSeconds") == 0
      && new.list("metadata", "finalizers").isEmpty
      && !strategy.hasOwnFinalizers(new)
  }
}
