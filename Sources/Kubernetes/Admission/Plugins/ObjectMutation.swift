public import APIMachinery
public import Documents
internal import Encoding
internal import FieldManager
internal import Requests

/// An object on its way through the policies and webhooks that may change it, one after the other.
///
/// Source: "Reinvocation policy" in
/// https://kubernetes.io/docs/reference/access-authn-authz/extensible-admission-controllers.
public struct ObjectMutation {
  /// Makes what the request would have made of the object, had it come with the changes of others.
  public typealias Completion = (Value) throws(APIError) -> Value

  private let admission: AdmissionChain
  private let namespace: Value?
  /// The request, with the object as it is by now.
  private var request: AdmissionAttributes
  /// The object, if somebody has changed it.
  private(set) var changed: Value?
  /// Who was asked, and wants to see what others change afterwards.
  private var invoked: Set<String> = []
  /// Who has to be asked once more.
  private var toReinvoke: Set<String> = []

  /// - Parameter namespace: the object's namespace; nil if there is none.
  init(_ admission: AdmissionChain, _ request: AdmissionAttributes, in namespace: Value?) {
    self.admission = admission
    self.namespace = namespace
    self.request = request
    self.request.object = request.object.map(shown)
  }

  /// Asks all that the request concerns, and some of them a second time.
  mutating func run(_ completed: Completion) throws(APIError) {
    try invokeAll(isReinvocation: false, completed)
    guard let object = changed else { return }
    if request.subresource.isEmpty, request.old == nil {
      // A container that a webhook has added gets what containers get.
      let admitted = try admission.mutate(object)
      if !admitted.isIdentical(to: object) { accept(admitted) }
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
        let call = try webhook.call(about: request, in: namespace)
      else { continue }
      for reply in try dispatcher.replies(to: [call]) {
        guard let patch = try admission.verdict(of: reply)?.patch, !patch.isEmpty else {
          continue
        }
        try apply(patch, of: call, completed)
      }
      if webhook.allowsReinvocation { invoked.insert(webhook.identity) }
    }
  }

  private mutating func apply(
    _ patch: JSONPatch, of call: WebhookCall, _ completed: Completion
  ) throws(APIError) {
    guard let object = request.object else {
      throw .internalError(
        "admission webhook \(GoText.quoted(call.webhook.name)) attempted to modify the object, "
          + "which is not supported for this operation")
    }
    let seen = ResponseFormat.value(call.shown(object))
    let patched: Value
    do throws(JSONPatch.OperationError) { patched = try patch.applied(checking: seen) } catch {
      throw .internalError(error.message)
    }
    if !patched.isIdentical(to: seen) { try accept(patched, from: call.matched, completed) }
  }

  // MARK: Policies

  /// A policy with what it is evaluated with for one request.
  private struct Invocation {
    var policy: MutatingPolicy
    var binding: PolicyBinding
    var matched: MatchedResource
    var parameters: Value?

    /// What tells it apart from others.
    var identity: String {
      let metadata = parameters?["metadata"]
      return [
        "policy", policy.base.name, binding.name, metadata?.text("namespace") ?? "",
        metadata?.text("name") ?? "",
      ].joined(separator: "/")
    }
  }

  private mutating func applyPolicies(
    isReinvocation: Bool, _ completed: Completion
  ) throws(APIError) {
    var failures = PolicyFailures()
    for invocation in invocations(&failures)
    where !isReinvocation || toReinvoke.contains(invocation.identity) {
      do throws(PolicyError) {
        for mutation in try mutations(of: invocation) {
          guard let object = request.object else { break }
          let seen = request.converted(object, to: invocation.matched)
          let patched = try mutation.applied(
            to: seen, request.target.kinds.schema.type(request.kind(at: invocation.matched)),
            scope(of: invocation))
          if patched.isIdentical(to: seen) { continue }
          do throws(APIError) { try accept(patched, from: invocation.matched, completed) } catch {
            throw PolicyError(error.message)
          }
        }
      } catch {
        failures.add(error, invocation.policy.base, invocation.binding)
      }
      if invocation.policy.allowsReinvocation { invoked.insert(invocation.identity) }
    }
    if let error = failures.error(request.target) { throw error }
  }

  private func scope(of invocation: Invocation) -> AdmissionScope {
    AdmissionScope(
      request, as: invocation.matched, in: namespace, parameters: invocation.parameters,
      variables: invocation.policy.base.variables)
  }

  /// What a policy does to an object; nothing if its conditions do not hold.
  private func mutations(
    of invocation: Invocation
  ) throws(PolicyError) -> [MutatingPolicy.Mutation] {
    switch invocation.policy.base.conditions.outcome(scope(of: invocation)) {
    case .met: return invocation.policy.mutations
    case .unmet: return []
    case .failed(let message): throw PolicyError(message)
    }
  }

  /// The policies that the request concerns, each with its bindings and their parameters.
  private func invocations(_ failures: inout PolicyFailures) -> [Invocation] {
    var invocations: [Invocation] = []
    for (policy, bindings) in admission.policies.mutatingPolicies(request) {
      guard let matched = policy.base.matcher.match(request, in: namespace) else { continue }
      for binding in bindings where binding.matcher.match(request, in: namespace) != nil {
        do throws(PolicyError) {
          invocations += try binding.parameters(
            policy.base.parameterKind, request.target, admission.records
          ).map {
            Invocation(policy: policy, binding: binding, matched: matched, parameters: $0)
          }
        } catch {
          let problem = PolicyError("failed to configure binding: \(error.message)")
          failures.add(problem, policy.base, binding, reason: "Forbidden")
        }
      }
    }
    return invocations
  }

  // MARK: Changes

  /// The object in the form in which answers have it; parts of objects have it already.
  private func shown(_ object: Value) -> Value {
    request.kind.kind == request.target.type.kind ? request.target.inResponseForm(object) : object
  }

  /// Takes an object that somebody has changed, so that others see it.
  private mutating func accept(_ object: Value) {
    changed = object
    request.object = shown(object)
    toReinvoke.formUnion(invoked)
    invoked = []
  }

  /// Takes an object as it came out of a change.
  /// - Parameter matched: the resource and version in which it was changed.
  private mutating func accept(
    _ patched: Value, from matched: MatchedResource, _ completed: Completion
  ) throws(APIError) {
    let kind = request.kind(at: matched)
    var object = patched
    if let schema = request.target.kinds.schema.type(kind) {
      var reader = FieldReader()
      do throws(FieldReader.Failure) {
        object = try reader.read(OrderedValue(patched), as: schema)
      } catch {
        throw .internalError(error.message)
      }
    }
    object = object.with("apiVersion", .string(kind.apiVersion)).with("kind", .string(kind.kind))
    if kind != request.kind {
      object = try request.target.converted(object, to: request.kind.apiVersion)
    }
    accept(try completed(object))
  }
}

/// Why policies could not do what they are to do.
private struct PolicyFailures {
  private var messages: [String] = []
  /// Of the first one.
  private var reason = ""

  mutating func add(
    _ problem: PolicyError, _ policy: PolicyBase, _ binding: PolicyBinding,
    reason: String = "Invalid"
  ) {
    if policy.ignoresFailures { return }
    if messages.isEmpty { self.reason = reason }
    messages.append(
      "policy '\(policy.name)' with binding '\(binding.name)' denied request: \(problem.message)")
  }

  /// The answer to the request; nil if nothing was noted.
  func error(_ target: WriteTarget) -> APIError? {
    guard let first = messages.first else { return nil }
    var error = APIError.forbidden(target.type, target.name, first)
    error.message = first
    error.reason = reason
    error.details?.causes = messages.map { FieldError(.unexpected, "", $0) }
    return error
  }
}
