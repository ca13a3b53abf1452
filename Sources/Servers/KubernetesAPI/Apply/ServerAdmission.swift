internal import KeelsonAPIMachinery
internal import KeelsonAdmission
internal import KeelsonAuthorization
internal import KeelsonKubernetesCaches
internal import KeelsonKubernetesRuntime
internal import KeelsonKubernetesWebhooks
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonRequests
internal import KeelsonSerialization
internal import KeelsonStoredObjects
internal import Synchronization

/// Treats each object of a plan as the request that `kubectl apply` would send for it.
///
/// Rights, policies and webhooks are those in the store. A policy or webhook stops judging the plan
/// only after its own removal has been admitted.
struct ServerAdmission: WriteAdmission {
  private let apply: ServerApply
  let staged: StagedStore
  private let served: ResourceTable
  /// Whether quotas reject single objects. Otherwise they judge only the whole result.
  var chargesEachObject = false
  /// The verb that a write to an existing object needs.
  var updateVerb: ByteString = "patch"
  let policies: AdmissionPolicies?

  var store: MemberObjectStore { apply.store }
  var context: KubernetesContext { apply.store.context }
  var user: UserInfo { apply.user }
  var serviceRanges: ServiceRanges.Flags? { context.options.serviceRanges }

  init(_ apply: ServerApply, _ staged: StagedStore) throws(APIError) {
    (self.apply, self.staged) = (apply, staged)
    served = try apply.store.context.kinds.refresh().table
    policies = try apply.store.context.writes.policies.refresh()
  }

  func authorize(_ verb: ByteString, _ object: ObjectReference) throws(APIError) {
    do throws(APIError) { try apply.check(object.access(verb)) } catch {
      apply.audit?.recordDenial(of: verb, object, error)
      throw error
    }
    if ObjectAudit.isRead(verb) { try apply.audit?.recordRead(verb, object) }
  }

  func prepare(
    _ request: inout WriteRequest, _ records: inout WriteMachine.Records
  ) async throws(APIError) {
    try apply.store.checkIsRunning()
    request.settings = context.writes.admission
    request.readDefaults = context.writes.readDefaults
    request.policyAuthorizer = context.access.policyAuthorizer
    request.lookUp = { [store = context.store] key, limit throws(APIError) in
      try store.readPage(at: key, limit: limit)
    }
    request.auditAnnotations = apply.audit.map { _ in AuditAnnotations() }
    if !user.isAdministrator {
      // The checks for escalation read further records and kinds.
      request.authorizer = nil
      let known = request.requiredKeys
      request.authorizer = StagedRoles(apply.authorizer ?? context.access.authorizer, staged)
      let further = request.requiredKeys.filter { !known.contains($0) }
      do throws(StoreFailure) {
        for record in try await staged.records(at: further) { records.others[record.key] = record }
      } catch { throw .unavailable(error.message) }
      if request.needsKinds { request.kinds = kinds(adding: request.kinds) }
    }
    if chargesEachObject || !context.options.admission.limitedResources.isEmpty {
      records.quotas = try quotas(for: request, exists: records.current != nil)
      records.quotas?.areCharged = chargesEachObject
    }
  }

  func supervise(
    _ write: ObjectWrite, exists: Bool, _ makePlan: () throws(APIError) -> WritePlan
  ) throws(APIError) -> WritePlan {
    let (type, version) = (write.object.type, write.object.version)
    let isServed =
      type.isCustom
      ? type.isServed(version)
      : served.served(group: type.group, version: version, resource: type.plural) != nil
    guard isServed || write.body == nil else {
      throw .badRequest("\(type.apiVersion(version)) \(type.plural) are not served")
    }

    let verb = write.body == nil ? "delete" : exists ? updateVerb : "create"
    let access = write.object.access(verb)
    if (try? apply.check(access)) == nil {
      // kubectl sends no patch for an unchanged object, and so needs no right to.
      if verb == "patch", let plan = try? makePlan(), plan.change == .none, plan.pendingCalls == nil
      {
        try apply.audit?.record(write, write.object.access("get"), .success(plan), nil)
        return plan
      }
      try authorize(verb, write.object)
    }

    let outcome = Result(catching: makePlan)
    let plan = try? outcome.get()
    // A write that waits for webhooks is audited with its next plan.
    if let plan, plan.pendingCalls != nil { return plan }
    if let annotations = write.request.auditAnnotations { noteWithdrawals(write, in: annotations) }
    try apply.audit?.record(
      write, plan?.change == WritePlan.Change.none ? write.object.access("get") : access,
      outcome,
      write.request.auditAnnotations)
    return try outcome.get()
  }

  /// Names the policies and webhook configurations that have not judged a write in full.
  private func noteWithdrawals(_ write: ObjectWrite, in annotations: AuditAnnotations) {
    for key in write.request.policies.withdrawn {
      guard let type = served.type(ofKey: key), let name = type.identity(ofKey: key)?.name else {
        continue
      }
      annotations.add("apply.keelson.dev/removed-admission", type.title(of: name))
    }
  }

  func makeWebhookCaller() -> WebhookCaller {
    { [session = WebhookSession(context.writes.webhooks)] calls in
      await withCheckedContinuation { continuation in
        session.call(calls) { continuation.resume(returning: $0) }
      }
    }
  }

  /// Returns the served kinds, with those that the input defines.
  func kinds(adding planned: ResourceTable) -> ResourceTable {
    planned.types.last?.isCustom == true ? planned : served
  }

  /// Reads the quotas with what the plan has charged so far.
  private func quotas(for request: WriteRequest, exists: Bool) throws(APIError) -> NamespaceQuotas?
  {
    guard request.quotaNamespace(exists: exists) != nil else { return nil }
    let stored = MemberStoreView(kinds: kinds(adding: request.kinds), store: context.store)
    do throws(StoreFailure) {
      return try NamespaceQuotas(
        for: request, in: StagedStore.View(staged, over: stored),
        hasController: context.writes.countsQuotas.load(ordering: .acquiring),
        at: RequestStamp(seconds: RequestStamp.currentSeconds, random: 0))
    } catch { throw .unavailable(error.message) }
  }
}

/// Lets a binding refer to a role in the same input. The user's own rights stay the stored ones.
private struct StagedRoles: Authorizer {
  private let stored: any Authorizer
  private let staged: StagedStore

  init(_ stored: any Authorizer, _ staged: StagedStore) {
    (self.stored, self.staged) = (stored, staged)
  }

  func allows(_ request: AuthorizationAttributes, to user: UserInfo) -> Bool {
    stored.allows(request, to: user)
  }

  func decision(on request: AuthorizationAttributes, by user: UserInfo) -> AuthorizationDecision {
    stored.decision(on: request, by: user)
  }

  func reason(for request: AuthorizationAttributes, of user: UserInfo) -> ByteString {
    stored.reason(for: request, of: user)
  }

  func rules(
    for user: UserInfo, in namespace: ByteString
  ) -> (rules: [PolicyRule], resolutionError: ByteString) {
    stored.rules(for: user, in: namespace)
  }

  /// Returns the rules before and after the apply, because the user must hold both.
  func rules(ofRole name: ByteString, in namespace: ByteString) -> [PolicyRule]? {
    let key =
      namespace.isEmpty
      ? ResourceType.clusterRoles.key(namespace: nil, name: name)
      : ResourceType.roles.key(namespace: namespace, name: name)
    let before = stored.rules(ofRole: name, in: namespace)
    guard let role = staged.knownRecord(key).flatMap({ StoredValue($0.value).object }) else {
      return before
    }
    return (before ?? []) + PolicyRule.all(of: role)
  }
}

extension ObjectReference {
  /// Returns what RBAC checks for a request to the object or collection.
  func access(_ verb: ByteString) -> AuthorizationAttributes {
    // A POST has no name in its path, so rules with resourceNames do not allow it.
    var object = self
    if verb == "create" { object.name = "" }
    return AuthorizationAttributes(
      verb, type.plural, apiGroup: type.group, version: version, name: object.name,
      namespace: object.authorizationScope)
  }
}
