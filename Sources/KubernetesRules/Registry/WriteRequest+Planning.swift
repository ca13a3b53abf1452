public import KeelsonAPIMachinery
internal import KeelsonAdmission
internal import KeelsonAuthorization
internal import KeelsonDocuments
internal import KeelsonFieldManager
internal import KeelsonKinds
public import KeelsonPrimitives
internal import KeelsonRequests
public import KeelsonSerialization

/// Computes what a request changes, from the records that it needs.
extension WriteRequest {
  /// Plans the write, or throws the error to return to the client. It uses the current
  /// `WorkBudget`, or else one of its own.
  /// - Parameter current: the record at `key`, if it exists.
  /// - Parameter records: the records at `requiredKeys`.
  /// - Parameter allocator: if nil, a Service gets only the ClusterIPs and NodePorts that it specifies.
  public func plan(
    _ current: StoredRecord?, _ records: [Bytes: StoredRecord] = [:],
    allocator: ServiceAllocator? = nil
  ) throws(APIError) -> WritePlan {
    try WorkBudget.run { () throws(APIError) in
      if RawExtensions.occur(in: target.type) {
        var write = self
        write.target.rawExtensions.add(from: current?.value ?? [], target.type.storageSchema)
        return try write.convertedPlan(current, records, allocator)
      }
      return try convertedPlan(current, records, allocator)
    }
  }

  private func convertedPlan(
    _ current: StoredRecord?, _ records: [Bytes: StoredRecord], _ allocator: ServiceAllocator?
  ) throws(APIError) -> WritePlan {
    // Policy parameters may need conversion too.
    if !target.type.isCustom, !policies.haveParameters {
      return try admittedPlan(current, records, allocator)
    }
    let conversions = PlannedConversions(conversions, target.stamp, target.kinds.schema)
    var write = self
    write.target.conversions = conversions
    if keepsVersion { write.target = write.target.keepingVersion(of: current) }
    let plan = Result { () throws(APIError) in
      let plan = try write.admittedPlan(current, records, allocator)
      return try write.target.readBack(plan, subresource: subresource, isDeletion: verb == .delete)
    }
    // Discard a plan that was made while a webhook conversion was still pending.
    if let call = conversions.pendingCall { return WritePlan(awaiting: .conversion(call)) }
    if let refusal = conversions.failure { throw refusal }
    return try plan.get()
  }

  private func admittedPlan(
    _ current: StoredRecord?, _ records: [Bytes: StoredRecord], _ allocator: ServiceAllocator?
  ) throws(APIError) -> WritePlan {
    var admission = AdmissionChain(
      target: target, subresource: subresource, current: current, records: records, read: read,
      policies: policies)
    let allocator = isService ? allocator : nil
    auditAnnotations?.removeAll()
    admission.auditAnnotations = auditAnnotations
    admission.podSecurityTally = podSecurityTally
    admission.settings = settings
    admission.quotas = quotas
    admission.lookUp = lookUp
    if let authorizer {
      admission.authorization = (authorizer, verb == .patch ? "patch" : "update")
    }
    if policies.isEmpty { return try plan(current, admission, allocator) }
    admission.escalationGuard = escalationGuard
    admission.policyAuthorizer = policyAuthorizer
    let dispatcher = WebhookDispatcher(replies, target.stamp, progress)
    admission.dispatcher = dispatcher
    admission.progress = progress
    do throws(APIError) {
      var plan = try plan(current, admission, allocator)
      plan.warnings += dispatcher.warnings
      return plan
    } catch {
      if !dispatcher.pendingCalls.isEmpty {
        return WritePlan(awaiting: .admission(dispatcher.pendingCalls))
      }
      var error = error
      error.warnings += dispatcher.warnings
      throw error
    }
  }

  private func plan(
    _ current: StoredRecord?, _ admission: AdmissionChain, _ allocator: ServiceAllocator?
  ) throws(APIError) -> WritePlan {
    switch verb {
    case .delete:
      if target.options.ignoresReadError, let current, StoredValue(current.value).object == nil {
        var plan = WritePlan(.delete, done: APIError.Details(target.type, name: target.name))
        plan.removesObject = true
        return plan
      }
      try admission.checkDeletion()
      var plan = try ObjectRemoval(
        target: target.keepingVersion(of: current), readDefaults: readDefaults,
        isMetadataOnly: isMetadataOnly,
        partial: isMetadataOnly ? nil : current.flatMap { PartialUpdate(self, $0) }
      ).plan(current)
      if isService, plan.change == .delete, let current,
        let service = StoredValue(current.value).object
      {
        plan.related = ServiceAllocator.related(
          toRemovalOf: service, admission.records, at: target.stamp)
      }
      if admission.needsSlowAdmission(.delete), let current {
        let old = try shown(current)
        plan.warnings += try admission.validateDynamically(.delete, nil, replacing: old)
      }
      return plan
    case .review, .connect:
      let admitted = try admission.admit(body ?? .emptyObject, by: operations[0]) {
        body throws(APIError) in try prepare?(body, current) ?? body
      }
      return WritePlan(.none, response: admitted.body, warnings: admitted.warnings)
    case .create where subresource != nil: return try planBindingOrEviction(current, admission)
    case .create:
      let proposed = ProposedObject(body ?? .emptyObject)
      try escalationGuard?.check(proposed.object, replacing: nil)
      let plan = try ObjectCreation(target: target, admission: admission, allocator: allocator)
        .plan(proposed, current)
      return try allowed(plan, replacing: nil, admission)
    case .update, .patch, .configure:
      guard let current else {
        if !mayCreate { throw .notFound(target.type, target.name) }
        var new = try admission.once("proposed") { () throws(APIError) in try proposed(nil, nil) }
        if verb == .update {
          // A UID precondition must fail for a deleted object, while its old resourceVersion is ignored.
          try target.check("UID", new.object.string("metadata", "uid"), "")
          new.object = new.object.withMetadata { $0["resourceVersion"] = nil }
        }
        try escalationGuard?.checkCreation()
        try escalationGuard?.check(new.object, replacing: nil)
        let plan = try ObjectCreation(target: target, admission: admission, allocator: allocator)
          .plan(new, nil)
        return try allowed(plan, replacing: nil, admission)
      }
      var change = ObjectUpdate(
        target: target, subresource: subresource, admission: admission, allocator: allocator,
        time: target.time, skipsNoOpWrite: verb == .configure)
      if isMetadataOnly, let patch {
        return try change.plan(metadata: patch.body, current, with: readDefaults)
      }
      if let partial = PartialUpdate(self, current) {
        change.partial = partial
        do throws(APIError) { return try plan(change, of: current, partial.value) } catch {
          if error.reason == "Conflict" { throw error }
        }
        change.partial = nil
        auditAnnotations?.removeAll()
      }
      return try plan(
        change, of: current, admission.once("decoded") { StoredValue(current.value) })
    }
  }

  private func plan(
    _ change: ObjectUpdate, of current: StoredRecord, _ stored: StoredValue
  ) throws(APIError) -> WritePlan {
    let (old, shown, new) = try change.admission.once("proposed") { () throws(APIError) in
      let old =
        try change.partial == nil
        ? target.read(replaced: current, with: readDefaults, readAs: stored)
        : target.read(current, readAs: stored)
      let shown = change.part(of: old)
      var new = try proposed(old, shown, isPartial: change.partial != nil)
      if change.partial != nil, new.object[path: "metadata", "managedFields"] != nil {
        new.object = new.object.withMetadata { $0["managedFields"] = nil }
      }
      if !decodesWholeObject { new.object = new.object.sharingStorage(with: old) }
      return (old, shown, new)
    }
    let part = verb == .configure ? old : shown
    if verb == .update { try change.checkIdentity(new.object, old) }
    if verb == .configure, target.isSame(new.object, old) {
      return WritePlan(.none, unfinished: old, target)
    }
    try change.admission.checkUpdate(new.object, replacing: part)
    try escalationGuard?.check(new.object, replacing: part)
    do throws(APIError) {
      let plan = try change.plan(from: old, shown: shown, to: new, current, losing: stored.issues)
      return try allowed(plan, replacing: part, change.admission)
    } catch {
      var error = error
      error.warnings = new.warnings + error.warnings
      throw error
    }
  }

  /// Returns the plan if the user may read the parameters that the policy or binding refers to.
  private func allowed(
    _ plan: WritePlan, replacing old: Value?, _ admission: AdmissionChain
  ) throws(APIError) -> WritePlan {
    guard let authorizer, target.type.group == ParameterGuard.group else { return plan }
    try ParameterGuard(authorizer: authorizer, target: target)
      .check(plan.response(at: .zero), replacing: old, admission.records)
    return plan
  }

  private func planBindingOrEviction(
    _ current: StoredRecord?, _ admission: AdmissionChain
  ) throws(APIError) -> WritePlan {
    let isBinding = subresource == "binding"
    let (body, warnings) = try admission.admit(body ?? .emptyObject, by: .create) {
      body throws(APIError) in
      try isBinding ? PodBinding.validate(body, target) : PodEviction.validate(body, target)
      return body
    }
    var plan =
      try isBinding
      ? PodBinding(target: target, binding: body).plan(current)
      : PodEviction(target: target, eviction: body, budgets: admission.records).plan(current)
    plan.warnings = warnings
    return plan
  }

  private var escalationGuard: EscalationGuard? {
    authorizer.map { EscalationGuard(authorizer: $0, target: target) }
  }

  /// Returns the proposed object. `part` is `old` as the subresource presents it, and both are nil on create.
  private func proposed(_ old: Value?, _ part: Value?, isPartial: Bool = false) throws(APIError)
    -> ProposedObject
  {
    if verb == .configure { return ProposedObject(configured(old)) }
    if !isPartial, let sent = encodedBody?.object, !sent.managedFields.isEmpty {
      let kind = GroupVersionKind(apiVersion: target.apiVersion, kind: target.type.kind)
      return ProposedObject(try ObjectBody(sent.bytes, .protobuf, as: kind, kinds: kinds).object)
    }
    guard let patch else { return ProposedObject(quotas?.counted ?? body ?? .emptyObject) }
    let proposed: ProposedObject
    if patch.kind == .apply {
      proposed = try ProposedObject(applying: patch, to: old, subresource, target)
    } else {
      let kind = ObjectBody.bodyKind(
        of: target.type, version: target.version, subresource: subresource)
      proposed = try ProposedObject(patch, of: part ?? .emptyObject, kind, target)
    }
    let uid = proposed.object.string("metadata", "uid")
    if old == nil, !uid.isEmpty {
      throw .conflict(
        target.type, target.name,
        "uid mismatch: the provided object specified uid \(uid), and no existing object was found")
    }
    try target.checkNamespace(of: proposed.object)
    try Self.check(name: proposed.object, target)
    return proposed
  }

  /// Merges the manifest into the object, and records it in the last-applied annotation.
  private func configured(_ old: Value?) -> Value {
    let body = body ?? .emptyObject
    let applied = applied ?? body
    let manifest = LastApplied.annotated(body, with: applied)
    guard let old else { return manifest }
    // An apply set promises that a version gives the same object, whichever came before it.
    let merged = ManifestMerge.merged(
      manifest, into: old, target.type, target.schema, applying: applied, after: previouslyApplied,
      renewsDefaults: previouslyApplied != nil)
    return amendMerge?(merged, old) ?? merged
  }
}
