public import KeelsonAPIMachinery
internal import KeelsonAPITypes
public import KeelsonDocuments
internal import KeelsonEncoding
internal import KeelsonFieldManager
internal import KeelsonPrimitives
internal import KeelsonRequests
internal import KeelsonSerialization
internal import KeelsonKinds

/// Runs one object through the mutating policies and webhooks in order.
///
/// Source: "Reinvocation policy" in
/// https://kubernetes.io/docs/reference/access-authn-authz/extensible-admission-controllers.
public struct ObjectMutation {
  /// Normalizes and defaults a mutated object, as if the client had sent it. `previous` is an earlier result, whose
  /// unchanged parts need no work.
  public typealias Completion = (_ object: Value, _ previous: Value?) throws(APIError) -> Value

  private let admission: AdmissionChain
  private let namespace: Value?
  /// The request with the mutations so far.
  private var request: AdmissionAttributes
  /// The mutated object; nil until a policy or webhook changes it.
  private(set) var changed: Value?
  /// The last result of the `Completion`. Unlike `changed`, it has nothing that built-in plugins have added since.
  private var lastCompleted: Value?
  /// The reinvocable policies and webhooks that have run since the last mutation.
  private var invoked: Set<ByteString> = []
  /// The policies and webhooks that must be reinvoked, because the object changed after they ran.
  private var toReinvoke: Set<ByteString> = []

  init(_ admission: AdmissionChain, _ request: AdmissionAttributes, in namespace: Value?) {
    self.admission = admission
    self.namespace = namespace
    self.request = request
    self.request.object = admission.once("shown", of: request.object) { request.object.map(shown) }
  }

  mutating func run(_ completed: Completion) throws(APIError) {
    try invokeAll(isReinvocation: false, completed)
    guard let object = changed else { return }
    if request.operation == .create {
      // Rerun the built-in plugins, for example to default a container that a webhook injected.
      let admitted = try admission.once("readmitted", of: object) { () throws(APIError) in
        try admission.mutate(object)
      }
      if admitted != object { accept(admitted) }
    }
    if !toReinvoke.isEmpty { try invokeAll(isReinvocation: true, completed) }
  }

  private mutating func invokeAll(
    isReinvocation: Bool, _ completed: Completion
  ) throws(APIError) {
    if request.object != nil { try applyPolicies(isReinvocation: isReinvocation, completed) }
    for webhook in admission.policies.webhooks(isMutating: true, request)
    where !isReinvocation || toReinvoke.contains(webhook.identity) {
      guard let dispatcher = admission.dispatcher,
        var call = try webhook.call(about: request, in: namespace)
      else { continue }
      call.isReinvocation = isReinvocation
      for reply in try dispatcher.replies(to: [call]) {
        try apply(
          reply, WebhookAnnotator(webhook, isReinvocation: isReinvocation, in: admission), completed
        )
      }
      if webhook.allowsReinvocation { invoked.insert(webhook.identity) }
    }
  }

  private mutating func apply(
    _ reply: WebhookReply, _ annotator: WebhookAnnotator?, _ completed: Completion
  ) throws(APIError) {
    var hasMutated = false
    defer { annotator?.noteCall(hasMutated: hasMutated) }
    guard let verdict = try admission.verdict(of: reply, annotator), !verdict.patch.isEmpty else {
      return
    }

    let patched = try admission.once(reply.call.uid) { () throws(APIError) in
      // Webhooks with old client libraries drop the parts of `managedFields` that they do not know.
      let managers = request.object?.metadata[\.managedFields]
      var isDamaged = false
      let object = try applying(verdict.patch, of: reply.call) {
        (mutated: Value, previous: Value?) throws(APIError) in
        let returned = mutated.metadata[\.managedFields]
        isDamaged = !ManagedFields.isWellFormed(returned) && ManagedFields.isWellFormed(managers)
        return try completed(
          isDamaged ? mutated.changingMetadata { $0[\.managedFields] = managers } : mutated,
          previous)
      }
      return object.map { (object: $0, shown: shown($0), isDamaged: isDamaged) }
    }
    annotator?.notePatch(of: verdict)
    guard let patched else { return }
    if patched.isDamaged {
      admission.dispatcher?.warnings.append(Self.damageWarning(reply.call.webhook))
    }
    lastCompleted = patched.object
    accept(patched.object, shown: patched.shown)
    hasMutated = true
  }

  private static func damageWarning(_ webhook: Webhook) -> ByteString {
    ".metadata.managedFields was in an invalid state after admission; this could be caused by an outdated "
      + "mutating admission controller; please fix your requests: webhook \(GoText.quoted(webhook.name)) returned a malformed entry"
  }

  /// Returns the patched object, or nil if the patch changes nothing.
  private func applying(
    _ patch: JSONPatch, of call: WebhookCall, _ completed: Completion
  ) throws(APIError) -> Value? {
    guard let object = request.object else {
      throw .internalError(
        "admission webhook \(GoText.quoted(call.webhook.name)) attempted to modify the object, "
          + "which is not supported for this operation")
    }
    if call.showsObjectUnchanged, DocumentLimits().allow(object),
      let patched = try? patch.applied(checking: object)
    {
      return patched == object ? nil : try decoded(patched, by: call, completed)
    }

    // The patch may refer to what only the JSON has.
    guard let seen = ResponseFormat.value(call.shown(object)) else {
      throw .internalError("the object is too large for a webhook's patch")
    }
    let patched: Value
    do throws(JSONPatch.OperationError) { patched = try patch.applied(checking: seen) } catch {
      throw .internalError(error.message)
    }
    return patched == seen ? nil : try decoded(patched, by: call, completed)
  }

  /// Decodes an object that a webhook has patched. As in kube-apiserver, its nulls in a custom
  /// resource are not dropped like a client's, so that validation rejects them.
  private func decoded(_ patched: Value, by call: WebhookCall, _ completed: Completion)
    throws(APIError) -> Value
  {
    let object = try decoded(patched, from: call.matched, completed)
    guard request.target.type.isCustom, request.kind(at: call.matched) == request.kind,
      let type = request.target.kinds.schema.type(request.kind), let schema = type.structural
    else { return object }

    // The part of the object that the request cannot change is not validated as it was patched.
    var written = patched
    if request.subresource == "status" {
      written = GenericObject { $0[\.status] = GenericObject(patched)[\.status] }.raw
    } else if type.hasStatusSubresource {
      written = GenericObject(patched).changed { $0[\.status] = nil }.raw
    }
    return schema.restoringNulls(of: written, in: object)
  }

  // MARK: Policies

  /// One evaluation of a policy, for one binding and one parameter object.
  private struct Invocation {
    var policy: MutatingPolicy
    var binding: PolicyBinding
    var matched: MatchedResource
    var parameters: Value?

    var identity: ByteString {
      let metadata = parameters?.metadata
      return [
        "policy", policy.base.name, binding.name, metadata?.text(\.namespace) ?? "",
        metadata?.text(\.name) ?? "",
      ].joined(separator: "/")
    }
  }

  private mutating func applyPolicies(
    isReinvocation: Bool, _ completed: Completion
  ) throws(APIError) {
    var failures = PolicyFailures()
    for invocation in invocations(&failures)
    where !isReinvocation || toReinvoke.contains(invocation.identity) {
      try WorkBudget.require(steps: 100)
      do throws(PolicyError) {
        for mutation in try mutations(of: invocation) {
          guard let object = request.object else { break }
          let seen = request.converted(object, to: invocation.matched)
          let patched = try mutation.applied(
            to: seen, request.target.kinds.schema.type(request.kind(at: invocation.matched)),
            scope(of: invocation))
          if patched == seen { continue }
          do throws(APIError) {
            accept(try decoded(patched, from: invocation.matched, completed))
          } catch {
            throw PolicyError(error.message)
          }
        }
      } catch {
        failures.add(error, invocation.policy.base, invocation.binding)
      }
      if invocation.policy.allowsReinvocation { invoked.insert(invocation.identity) }
    }
    try admission.policies.parameterReader?.checkReads()
    if let error = failures.error(request.target) { throw error }
  }

  private func scope(of invocation: Invocation) -> AdmissionScope {
    AdmissionScope(
      request, as: invocation.matched, in: namespace, parameters: invocation.parameters,
      variables: invocation.policy.base.variables)
  }

  /// Returns the policy's mutations, or none if its match conditions are not met.
  private func mutations(
    of invocation: Invocation
  ) throws(PolicyError) -> [MutatingPolicy.Mutation] {
    switch invocation.policy.base.conditions.outcome(scope(of: invocation)) {
    case .met: return invocation.policy.mutations
    case .unmet: return []
    case .failed(let message): throw PolicyError(message)
    }
  }

  private func invocations(_ failures: inout PolicyFailures) -> [Invocation] {
    var invocations: [Invocation] = []
    for (policy, bindings) in admission.policies.mutatingPolicies(request) {
      guard let matched = policy.base.matcher.match(request, in: namespace) else { continue }
      for binding in bindings.matching(request, in: namespace) {
        do throws(PolicyError) {
          invocations += try binding.parameters(
            policy.base.parameterKind, request.target, admission.records,
            admission.policies.parameterReader
          ).map {
            Invocation(policy: policy, binding: binding, matched: matched, parameters: $0)
          }
        } catch {
          let problem = PolicyError(
            "failed to configure binding: \(error.message)", canBeIgnored: error.canBeIgnored)
          failures.add(problem, policy.base, binding, reason: "Forbidden")
        }
      }
    }
    return invocations
  }

  /// Returns the object as a response would contain it. Subresource objects need no conversion.
  private func shown(_ object: Value) -> Value {
    request.kind.kind == request.target.type.kind ? request.target.inResponseForm(object) : object
  }

  /// Replaces the request's object with a mutated one, and marks earlier policies and webhooks for reinvocation.
  private mutating func accept(_ object: Value, shown: Value? = nil) {
    changed = object
    request.object = shown ?? self.shown(object)
    toReinvoke.formUnion(invoked)
    invoked = []
  }

  /// Decodes an object that was patched in the `matched` version, and converts it back.
  private func decoded(
    _ patched: Value, from matched: MatchedResource, _ completed: Completion
  ) throws(APIError) -> Value {
    let kind = request.kind(at: matched)
    var object = patched
    if let schema = request.target.kinds.schema.type(kind) {
      var reader = FieldReader()
      do throws(FieldReader.Failure) {
        object = try reader.read(parsed: patched, as: schema)
      } catch {
        throw .internalError(error.message)
      }
    }
    object =
      GenericObject(object).changed {
        ($0[\.apiVersion], $0[\.kind]) = (kind.apiVersion.raw, kind.kind.raw)
      }.raw
    if kind != request.kind {
      object = try request.target.converted(object, to: request.kind.apiVersion)
    }
    return try completed(object, lastCompleted)
  }
}

private struct PolicyFailures {
  private var messages: [ByteString] = []
  private var reason = ""

  mutating func add(
    _ problem: PolicyError, _ policy: PolicyBase, _ binding: PolicyBinding,
    reason: ByteString = "Invalid"
  ) {
    if policy.ignoresFailures, problem.canBeIgnored { return }
    WorkBudget.charge(bytes: problem.message.utf8.count)
    if messages.isEmpty { self.reason = reason }
    messages.append(
      "policy '\(policy.name)' with binding '\(binding.name)' denied request: \(problem.message)")
  }

  /// Returns the error for the response, or nil if no policy failed.
  func error(_ target: WriteTarget) -> APIError? {
    guard let first = messages.first else { return nil }
    var error = target.denial(first)
    error.message = first
    error.reason = reason
    error.details?.causes = messages.map { FieldError(.unexpected, "", $0) }
    return error
  }
}
