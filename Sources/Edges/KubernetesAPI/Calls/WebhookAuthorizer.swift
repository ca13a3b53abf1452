internal import APIMachinery
internal import Authorization
internal import Dispatch
internal import Documents
internal import KubernetesAuthentication
internal import KubernetesCaches
internal import KubernetesRuntime
internal import Primitives
internal import Requests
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
    var responses: [Review: Result<Value, APIError>] = [:]
    var missing: Set<Review> = []
    var failure: APIError?
    /// From then on, further reviews count as denied without being sent.
    var deadline: ContinuousClock.Instant?
    var mayBlock = false
    var rounds = 0
  }

  /// Each impersonated group can need a round of its own.
  private static let roundsMax = 128
  private static let reviewsPerRound = 32
  /// Keeps an apply of many objects from waiting for a timeout for each.
  private static let timeAfterFailure = Duration.seconds(10)

  private let chain: WebhookChain
  private let attributes: RequestAttributes
  private let query: QueryParameters
  private let state = Mutex(State())

  init(_ chain: WebhookChain, for call: KubernetesCall) {
    (self.chain, attributes, query) = (chain, call.attributes, call.query)
  }

  /// Why a webhook gave no decision, if it failed.
  var failure: APIError? { state.withLock { $0.failure } }

  /// Whether the webhooks have responded to every review so far.
  var hasAllResponses: Bool { state.withLock { $0.missing.isEmpty && $0.failure == nil } }

  /// Makes decisions wait for the webhook, for a request that has a thread of its own.
  func allowBlocking() { state.withLock { ($0.mayBlock, $0.missing) = (true, []) } }

  /// Sends the noted reviews, and then calls `completion`. Returns false if there are none.
  func sendMissing(then completion: @escaping @Sendable () -> Void) -> Bool {
    let reviews = state.withLock { state -> [Review] in
      defer { (state.missing, state.rounds) = ([], state.rounds + 1) }
      return state.rounds < Self.roundsMax ? Array(state.missing) : []
    }
    if reviews.isEmpty { return false }
    send(reviews).notify(queue: .global(), execute: completion)
    return true
  }

  private func send(_ reviews: [Review]) -> DispatchGroup {
    let group = DispatchGroup()
    for review in reviews {
      group.enter()
      review.webhook.review(review.spec) { result in
        self.state.withLock { state in
          state.responses[review] = result
          guard case .failure(let error) = result else { return }
          state.failure = error
          state.deadline = state.deadline ?? .now + Self.timeAfterFailure
        }
        group.leave()
      }
    }
    return group
  }

  private func response(to review: Review) -> Result<Value, APIError>? {
    let (known, mayBlock) = state.withLock { state -> (Result<Value, APIError>?, Bool) in
      if state.responses[review] == nil, let cached = review.webhook.cached(review.spec),
        cached.isFresh
      {
        state.responses[review] = .success(cached.status)
      }
      // One failed review says nothing about the others, which the webhook may deny.
      let known = state.responses[review]
      if let deadline = state.deadline, deadline < .now { return (known, false) }
      if known == nil, !state.mayBlock, state.missing.count < Self.reviewsPerRound {
        state.missing.insert(review)
      }
      return (known, state.mayBlock)
    }
    guard known == nil, mayBlock else { return known }
    send([review]).wait()
    return state.withLock { $0.responses[review] }
  }

  // MARK: Decisions

  func status(of request: AuthorizationAttributes, by user: UserInfo) -> Value {
    if user.isAdministrator { return .object(["allowed": true]) }
    var status = Value.object(["allowed": false])
    for link in chain.links {
      switch link {
      case .builtIn(let authorizer):
        if authorizer.allows(request, to: user) { return authorizer.status(of: request, by: user) }
      case .webhook(let webhook, let rules):
        if ask(webhook, rules, about: spec(request, user), updating: &status) { return status }
      }
    }
    return status
  }

  /// Adds a webhook's opinion to the status. Returns true if later authorizers must not be asked.
  private func ask(
    _ webhook: ReviewWebhook, _ rules: AuthorizationWebhookRules, about spec: Value,
    updating status: inout Value
  ) -> Bool {
    do throws(APIError) {
      guard try rules.matches(spec) else { return false }
      let sent =
        webhook.options.version == "v1"
        ? spec : spec.with("groups", nil).with("group", spec["groups"])
      guard let response = try response(to: Review(webhook: webhook, spec: sent))?.get() else {
        return true
      }

      if let reason = response["reason"]?.string { status = status.with("reason", .string(reason)) }
      guard let decision = ["denied", "allowed"].first(where: { response[$0] == true }) else {
        return false
      }
      status = status.with(decision, true).with("evaluationError", nil)
      return true
    } catch {
      state.withLock { $0.failure = $0.failure ?? error }
      status = status.with("evaluationError", .string(error.message))
      if rules.deniesOnFailure { status = status.with("denied", true) }
      // Overloading this member must not be a way past a webhook that would deny.
      return rules.deniesOnFailure || error == .tooManyRequests
    }
  }

  func allows(_ request: AuthorizationAttributes, to user: UserInfo) -> Bool {
    // Most requests are allowed before the first webhook, and need no status.
    for link in chain.links {
      guard case .builtIn(let authorizer) = link else { break }
      if authorizer.allows(request, to: user) { return true }
    }
    return status(of: request, by: user)["allowed"] == true
  }

  func reason(for request: AuthorizationAttributes, of user: UserInfo) -> ByteString {
    status(of: request, by: user).string("reason")
  }

  func rules(for user: UserInfo, in namespace: ByteString) -> (
    rules: [PolicyRule], resolutionError: ByteString
  ) {
    chain.roles.rules(for: user, in: namespace)
  }

  func rules(ofRole name: ByteString, in namespace: ByteString) -> [PolicyRule]? {
    chain.roles.rules(ofRole: name, in: namespace)
  }

  func incompletenessReason(for user: UserInfo) -> ByteString? {
    "webhook authorizer does not support user rule resolution"
  }

  // MARK: The SubjectAccessReview

  /// Returns the spec in version v1.
  private func spec(_ request: AuthorizationAttributes, _ user: UserInfo) -> Value {
    let identity = user.value
    let spec = identity.with("username", nil).with("user", identity["username"])
    if let path = request.path {
      return spec.with(
        "nonResourceAttributes", .object(["path": .string(path), "verb": .string(request.verb)]))
    }

    let isRequested =
      request.baseResource == attributes.resource && request.apiGroup == attributes.group
    let fields = [
      "group": request.apiGroup, "name": request.name, "namespace": request.namespace,
      "resource": request.baseResource, "subresource": request.subresource, "verb": request.verb,
      "version": isRequested && request.verb != "escalate" ? attributes.version : "*",
    ]
    var resource = Value.Object()
    for (name, text) in fields where !text.isEmpty { resource[name] = .string(text) }
    resource["fieldSelector"] = Self.selector(
      request.selectedFields.map { ($0.field, $0.isEqual ? "In" : "NotIn", [$0.value]) })
    if isRequested, ["list", "watch", "deletecollection"].contains(request.verb) {
      resource["labelSelector"] = labelSelector
    }
    return spec.with("resourceAttributes", .object(resource))
  }

  private var labelSelector: Value? {
    let requirements = (try? LabelSelector(query["labelSelector"] ?? ""))?.requirements ?? []
    return Self.selector(
      requirements.compactMap { requirement in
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
