internal import Dispatch
package import KeelsonAPIMachinery
internal import KeelsonCertificates
package import KeelsonDocuments
package import KeelsonHTTPTransport
package import KeelsonKubernetesMetrics
internal import KeelsonKubernetesRuntime
package import KeelsonMember
package import KeelsonPrimitives
internal import Synchronization

/// How to reach a token or authorization webhook, and how long its responses are cached.
package struct ReviewWebhookOptions: Sendable {
  package var endpoint: Endpoint
  /// The request without its body.
  package var request: HTTP1Request
  /// Nil for plain HTTP.
  package var trust: ServerTrust?
  package var version = "v1beta1"
  package var allowedLifetime = Duration.zero
  package var otherLifetime = Duration.zero
  /// The time for a review with its retries.
  package var timeout = Duration.seconds(30)

  package init(_ request: HTTP1Request, to endpoint: Endpoint, trust: ServerTrust?) {
    (self.request, self.endpoint, self.trust) = (request, endpoint, trust)
  }
}

/// Sends TokenReviews or SubjectAccessReviews, and caches the `status` of the responses. Equal
/// concurrent reviews share one call, and failures are not cached.
package final class ReviewWebhook: Sendable {
  package typealias Completion = @Sendable (Result<Value, APIError>) -> Void
  /// Gets the result of each call, and its time with all retries.
  package typealias Observer = @Sendable (AuthorizationMetrics.CallResult, Duration) -> Void

  private struct Entry {
    var status: Value
    var expiry: ContinuousClock.Instant
  }

  /// The keys are digests, so that the cache holds no token.
  private struct State {
    /// When `recent` has half of the allowed size, it replaces `older`.
    var recent: [Bytes: Entry] = [:]
    var older: [Bytes: Entry] = [:]
    var recentBytes = 0
    var calls: [Bytes: [Completion]] = [:]
    var waitingCount = 0
  }

  /// kube-apiserver's backoff.
  private static let retrySeconds = [0.5, 0.75, 1.125, 1.7]

  package let options: ReviewWebhookOptions
  private let envelope: Value
  private let log: @Sendable (MemberNotice) -> Void
  private let observe: Observer
  private let logLimit = LogRateLimiter()
  private let state = Mutex(State())
  private let connections = HTTP1ConnectionPool(
    countMax: KubernetesLimits.idleWebhookConnections,
    idleSeconds: Double(KubernetesLimits.idleWebhookSeconds))

  package init(
    _ options: ReviewWebhookOptions, kind: ByteString, group: ByteString,
    log: @escaping @Sendable (MemberNotice) -> Void, observe: @escaping Observer = { _, _ in }
  ) {
    self.options = options
    self.log = log
    self.observe = observe
    envelope = .object([
      "apiVersion": .string("\(group)/\(options.version)"), "kind": .string(kind),
      "metadata": .emptyObject,
    ])
  }

  package func cached(_ spec: Value) -> (status: Value, isFresh: Bool)? {
    let key = sha256(spec.json)
    return state.withLock { $0.recent[key] ?? $0.older[key] }.map { ($0.status, $0.expiry > .now) }
  }

  /// - Parameter completion: called once, on any thread.
  package func review(_ spec: Value, completion: @escaping Completion) {
    let key = sha256(spec.json)
    let position = state.withLock { state -> Int? in
      guard state.waitingCount < KubernetesLimits.waitingWebhookReviews,
        state.calls[key] != nil || state.calls.count < KubernetesLimits.callsOfOneWebhook
      else { return nil }
      state.waitingCount += 1
      state.calls[key, default: []].append(completion)
      return state.calls[key]?.count
    }
    guard let position else { return completion(.failure(.tooManyRequests)) }
    if position > 1 { return }

    var request = options.request
    request.headers.append([("content-type", "application/json"), ("accept", "application/json")])
    request.body = envelope.with("spec", spec).json
    send(request, key, retries: Self.retrySeconds[...], deadline: .now + options.timeout)
  }

  private func send(
    _ request: HTTP1Request, _ key: Bytes, retries: ArraySlice<Double>,
    deadline: ContinuousClock.Instant
  ) {
    request.send(
      to: options.endpoint, trusting: options.trust,
      seconds: max(0, (deadline - .now) / .seconds(1)),
      limit: KubernetesLimits.webhookReviewBytes, over: connections
    ) { [self] result in
      let elapsed = options.timeout - (deadline - .now)
      var failure = AuthorizationMetrics.CallResult.error
      let problem: ByteString
      let isTransient: Bool
      switch result {
      case .success(let response) where (200..<300).contains(response.status):
        if let review = try? Value(json: response.body), review.object != nil {
          observe(.success, elapsed)
          return finish(key, .success(review["status"] ?? .emptyObject))
        }
        (problem, isTransient) = ("the response is no JSON object", false)
      case .success(let response):
        problem = "the response has status \(response.status)"
        isTransient =
          [429, 500, 504].contains(response.status)
          || response.headers.first(named: "retry-after") != nil
      case .failure(let error):
        (problem, isTransient) = (ByteString(error.message), error.code == .closed)
        failure = error.code == .timeout ? .timeout : .error
      }

      if isTransient, let pause = retries.first, .now + .seconds(pause) < deadline {
        return DispatchQueue.global().asyncAfter(deadline: .now() + pause) {
          self.send(request, key, retries: retries.dropFirst(), deadline: deadline)
        }
      }
      let title = "the \(envelope.string("kind")) webhook failed"
      if logLimit.take() != nil {
        log(MemberNotice(.warning, String(title), [.init("error", problem)]))
      }
      observe(failure, elapsed)
      finish(key, .failure(.internalError("\(title): \(problem)")))
    }
  }

  private func lifetime(of status: Value) -> Duration {
    // The next request asks again after a token webhook's error. The entry must still replace an
    // earlier success, or a watch with a revoked token would go on.
    if status["authenticated"] != true, !status.string("error").isEmpty { return .zero }
    return status["allowed"] == true ? options.allowedLifetime : options.otherLifetime
  }

  private func finish(_ key: Bytes, _ result: Result<Value, APIError>) {
    let waiting = state.withLock { state in
      if case .success(let status) = result {
        if state.recentBytes > KubernetesLimits.cachedReviewBytes / 2 {
          (state.older, state.recent, state.recentBytes) = (state.recent, [:], 0)
        }
        state.recent[key] = Entry(status: status, expiry: .now + lifetime(of: status))
        state.recentBytes += 256 + status.json.count
      }
      let waiting = state.calls.removeValue(forKey: key) ?? []
      state.waitingCount -= waiting.count
      return waiting
    }
    for completion in waiting { completion(result) }
  }
}
