internal import Dispatch
internal import KeelsonAPIMachinery
internal import KeelsonAuthorization
internal import KeelsonDocuments
internal import KeelsonKubernetesAuthentication
internal import KeelsonKubernetesMetrics
internal import KeelsonKubernetesRuntime
internal import KeelsonPrimitives
internal import KeelsonRequests
internal import Synchronization

/// A chain of authorizers with webhooks among them, for one request.
///
/// An `Authorizer` must not block. So a review that is not cached counts as denied, and is noted.
/// Before the request would fail, the noted reviews are sent and it runs again (ADR 29). Responses
/// then hold until the request ends.
final class WebhookAuthorizer: Authorizer {
  private struct Review: Hashable {
    let webhook: ReviewWebhook
    let spec: Value

    static func == (one: Self, other: Self) -> Bool {
      one.webhook === other.webhook && one.spec == other.spec
    }

    func hash(into hasher: inout Hasher) { hasher.combine(spec) }
  }

  private struct State {
    var matches: [Review: Result<Bool, APIError>] = [:]
    var responses: [Review: Result<Value, APIError>] = [:]
    var missing: Set<Review> = []
    /// The distinct errors of failed decisions.
    var failures: [APIError] = []
    /// The decisions that the metrics have, because a request repeats them.
    var counted: Set<AuthorizationAttributes> = []
    /// How long the request's thread has waited for reviews that then failed.
    var lostTime = Duration.zero
    /// Once set, further reviews fail with this error instead of being sent.
    var exhaustion: APIError?
    var mayBlock = false
    var rounds = 0
  }

  private struct Outcome {
    var decision = AuthorizationDecision.denied(isVeto: false)
    var reason = ""
    /// The built-in authorizer that has allowed the request. It can give a reason on demand.
    var builtIn: (any Authorizer)?
  }

  /// Each impersonated group can need a round of its own.
  private static let roundsMax = 128
  private static let reviewsPerRound = 32
  /// Keeps an apply of many objects from holding its thread through a timeout for each.
  private static let lostTimeMax = Duration.seconds(10)

  private let chain: WebhookChain
  private let state = Mutex(State())

  init(_ chain: WebhookChain) { self.chain = chain }

  /// Whether every review so far has a response or has failed.
  var hasAllResponses: Bool { state.withLock { $0.missing.isEmpty } }

  /// Whether an error may come from a decision, so that the noted reviews could change it.
  func mayHaveCaused(_ error: APIError) -> Bool {
    // These are the codes of a denial by an authorizer, an escalation check or admission.
    [403, 404, 422].contains(error.code) || state.withLock { $0.failures.contains(error) }
  }

  /// Makes decisions wait for the webhook, for a request that has a thread of its own.
  func allowBlocking() {
    state.withLock { state in
      state.mayBlock = true
      state.missing = []
    }
  }

  /// Sends the noted reviews, and then calls `completion`. Returns false if there are none.
  func sendMissing(then completion: @escaping @Sendable () -> Void) -> Bool {
    let reviews = state.withLock { state in
      state.rounds += 1
      if state.rounds == Self.roundsMax {
        state.exhaustion = .internalError(
          "the request needs too many calls of an authorization webhook")
      }
      return Array(exchange(&state.missing, with: []))
    }
    if reviews.isEmpty { return false }
    send(reviews).notify(queue: .global(), execute: completion)
    return true
  }

  private func send(_ reviews: [Review]) -> DispatchGroup {
    let group = DispatchGroup()
    let start = ContinuousClock.now
    for review in reviews {
      group.enter()
      review.webhook.review(review.spec) { result in
        self.state.withLock { state in
          state.responses[review] = result
          guard state.mayBlock, case .failure(let error) = result else { return }
          state.lostTime += .now - start
          if state.lostTime > Self.lostTimeMax {
            state.exhaustion = error
          }
        }
        group.leave()
      }
    }
    return group
  }

  /// Returns nil if the review has not been sent.
  private func response(to review: Review) -> Result<Value, APIError>? {
    let mustWait = state.withLock { state in
      if state.responses[review] != nil { return false }
      if let cached = review.webhook.cached(review.spec), cached.isFresh {
        state.responses[review] = .success(cached.status)
        return false
      }
      if state.exhaustion != nil { return false }
      if !state.mayBlock, state.missing.count < Self.reviewsPerRound {
        state.missing.insert(review)
      }
      return state.mayBlock
    }
    if mustWait { send([review]).wait() }
    return state.withLock { $0.responses[review] }
  }

  // MARK: Decisions

  private func outcome(of request: AuthorizationAttributes, by user: UserInfo) -> Outcome {
    if user.isAdministrator { return Outcome(decision: .allowed) }
    var outcome = Outcome()
    for link in chain.links {
      switch link {
      case .builtIn(let authorizer, let type):
        guard authorizer.allows(request, to: user) else { continue }
        count(request, isAllowed: true, type: type, name: type.lowercased())
        return Outcome(decision: .allowed, builtIn: authorizer)
      case .webhook(let webhook, let rules):
        guard ask(webhook, rules, about: Self.spec(request, user), updating: &outcome) else {
          // The webhook might deny a review that it has not seen, so no failure policy applies.
          let exhaustion = state.withLock { $0.exhaustion }
          return Outcome(
            decision: exhaustion.map { .failed($0, isVeto: true) } ?? .denied(isVeto: true))
        }
        let isAllowed = outcome.decision == .allowed
        guard isAllowed || outcome.decision.isVeto else { continue }
        count(request, isAllowed: isAllowed, type: "Webhook", name: rules.name)
        return outcome
      }
    }
    return outcome
  }

  /// Adds a webhook's opinion to the outcome. Returns false if its review has not been sent.
  private func ask(
    _ webhook: ReviewWebhook, _ rules: AuthorizationWebhookRules, about spec: Value,
    updating outcome: inout Outcome
  ) -> Bool {
    do throws(APIError) {
      guard try matches(Review(webhook: webhook, spec: spec), rules) else { return true }
      let sent =
        webhook.options.version == "v1"
        ? spec : spec.with("groups", nil).with("group", spec["groups"])
      guard let response = try response(to: Review(webhook: webhook, spec: sent))?.get() else {
        return false
      }

      outcome.reason = response["reason"]?.string ?? outcome.reason
      if response["denied"] == true {
        outcome.decision = .denied(isVeto: true)
      } else if response["allowed"] == true {
        outcome.decision = .allowed
      }
    } catch {
      state.withLock { state in
        if state.failures.contains(error) { return }
        state.failures.append(error)
      }
      // Overloading this member must not be a way past a webhook that would deny.
      outcome.decision = .failed(error, isVeto: rules.deniesOnFailure || error == .tooManyRequests)
    }
    return true
  }

  /// Evaluates a webhook's match conditions, once for each review.
  private func matches(_ review: Review, _ rules: AuthorizationWebhookRules) throws(APIError)
    -> Bool
  {
    guard rules.hasConditions else { return true }
    if let known = state.withLock({ $0.matches[review] }) { return try known.get() }

    let start = ContinuousClock.now
    let result = Result { () throws(APIError) in try rules.matches(review.spec) }
    chain.metrics.noteConditions(of: rules.name, isMatch: try? result.get(), .now - start)
    state.withLock { $0.matches[review] = result }
    return try result.get()
  }

  private func count(
    _ request: AuthorizationAttributes, isAllowed: Bool, type: ByteString, name: ByteString
  ) {
    guard state.withLock({ $0.counted.insert(request).inserted }) else { return }
    chain.metrics.noteDecision(isAllowed: isAllowed, type: type, name: name)
  }

  func decision(on request: AuthorizationAttributes, by user: UserInfo) -> AuthorizationDecision {
    outcome(of: request, by: user).decision
  }

  func allows(_ request: AuthorizationAttributes, to user: UserInfo) -> Bool {
    decision(on: request, by: user) == .allowed
  }

  func status(of request: AuthorizationAttributes, by user: UserInfo) -> Value {
    let outcome = outcome(of: request, by: user)
    if let authorizer = outcome.builtIn { return authorizer.status(of: request, by: user) }

    let status = Value.object(["allowed": .bool(outcome.decision == .allowed)])
      .with("denied", outcome.decision.isVeto ? .bool(true) : .none)
      .with("reason", outcome.reason.isEmpty ? .none : .string(outcome.reason))
    guard case .failed(let error, _) = outcome.decision else { return status }
    return status.with("evaluationError", .string(error.message))
  }

  func reason(for request: AuthorizationAttributes, of user: UserInfo) -> ByteString {
    status(of: request, by: user).string("reason")
  }

  func rules(for user: UserInfo, in namespace: ByteString) -> (
    rules: [PolicyRule], resolutionError: ByteString
  ) {
    chain.builtIn.rules(for: user, in: namespace)
  }

  func effectiveRules(for user: UserInfo, in namespace: ByteString) -> (
    rules: [PolicyRule], resolutionError: ByteString
  ) {
    chain.builtIn.effectiveRules(for: user, in: namespace)
  }

  func rules(ofRole name: ByteString, in namespace: ByteString) -> [PolicyRule]? {
    chain.builtIn.rules(ofRole: name, in: namespace)
  }

  func incompletenessReason(for user: UserInfo) -> ByteString? {
    "webhook authorizer does not support user rule resolution"
  }

  // MARK: The SubjectAccessReview

  /// Returns the spec in version v1.
  private static func spec(_ request: AuthorizationAttributes, _ user: UserInfo) -> Value {
    let identity = user.value
    let spec = identity.with("username", nil).with("user", identity["username"])
    if let path = request.path {
      return spec.with(
        "nonResourceAttributes", .object(["path": .string(path), "verb": .string(request.verb)]))
    }

    let fields = [
      "group": request.apiGroup, "name": request.name, "namespace": request.namespace,
      "resource": request.baseResource, "subresource": request.subresource, "verb": request.verb,
      "version": request.version,
    ]
    var resource = Value.Object()
    for (name, text) in fields where !text.isEmpty { resource[name] = .string(text) }
    resource["fieldSelector"] = Self.selector(
      request.selectedFields.map { ($0.field, $0.isEqual ? "In" : "NotIn", [$0.value]) })
    resource["labelSelector"] = labelSelector(request.selectedLabels)
    return spec.with("resourceAttributes", .object(resource))
  }

  private static func labelSelector(_ selection: LabelSelection) -> Value? {
    Self.selector(
      selection.requirements.compactMap { requirement in
        switch requirement {
        case .exists(let key): (key, "Exists", [])
        case .isAbsent(let key): (key, "DoesNotExist", [])
        case .isOneOf(let key, let values): (key, "In", values)
        case .isNoneOf(let key, let values): (key, "NotIn", values)
        case .isGreater, .isLess: nil
        }
      })
  }

  private static func selector(
    _ terms: [(key: ByteString, relation: ByteString, values: [ByteString])]
  )
    -> Value?
  {
    let requirements = terms.map {
      Value.object(["key": .string($0.key), "operator": .string($0.relation)])
        .with("values", $0.values.isEmpty ? nil : .array($0.values.map(Value.string)))
    }
    return terms.isEmpty ? nil : .object(["requirements": .array(requirements)])
  }
}
