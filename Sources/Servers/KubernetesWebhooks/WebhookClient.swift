internal import KeelsonAPIMachinery
internal import KeelsonAdmission
internal import KeelsonEnvironment
internal import KeelsonHTTPTransport
package import KeelsonKubernetesMetrics
package import KeelsonKubernetesRuntime
internal import KeelsonLinuxEnvironment
internal import KeelsonMVCC
package import KeelsonMember
package import KeelsonMemory
internal import KeelsonPrimitives
internal import KeelsonRequests
internal import KeelsonSerialization
internal import Synchronization

/// Calls the admission and conversion webhooks that stored configurations name.
///
/// No thread blocks on a call. Responses arrive on dedicated event loops, which decode small ones and pass large ones
/// to reader threads.
package final class WebhookClient: Sendable {
  private struct State {
    /// The number of calls in flight, in total and for each webhook.
    var count = 0
    var counts: [ByteString: Int] = [:]
    var trusts: [TrustKey: ServerTrust] = [:]
  }

  private struct TrustKey: Hashable {
    /// The CA bundle in PEM.
    let authorities: Bytes
    let user: WebhookCredentials.User?
  }

  /// The maximum number of cached CA bundles. At the limit, the cache is cleared.
  private static let trustsMax = 64

  private let store: DecryptingStore
  private let metrics: WebhookMetrics
  private let readers: ReaderPool
  private let credentials: AdmissionCredentials
  private let memory: MemoryBudget
  private let use: MemoryUse
  private let connections = HTTP1ConnectionPool(
    countMax: KubernetesLimits.idleWebhookConnections,
    idleSeconds: Double(KubernetesLimits.idleWebhookSeconds))
  private let clock = LinuxClock()
  private let state = Mutex(State())

  package init(
    _ store: DecryptingStore, _ metrics: WebhookMetrics, _ member: Member, for use: MemoryUse,
    credentials: AdmissionCredentials = AdmissionCredentials()
  ) {
    self.credentials = credentials
    self.store = store
    self.metrics = metrics
    self.use = use
    readers = member.readers
    memory = member.memory
  }

  /// Returns the memory reservation for all webhook calls of one request.
  func share() -> MemoryReservation { MemoryReservation(for: use, in: memory) }

  /// Calls admission webhooks concurrently. May block on disk I/O.
  /// - Parameter seconds: the time that remains for the request.
  /// - Parameter share: the memory reservation for the request and response bodies. Retain it as long as the replies.
  /// - Parameter completion: called once, on any thread, with the replies in the order of `calls`.
  /// - Throws: 429 if a concurrency or memory limit is reached.
  func invoke(
    _ calls: [WebhookCall], seconds: Double, holding share: MemoryReservation,
    completion: @escaping @Sendable (Result<[WebhookReply], APIError>) -> Void
  ) throws(APIError) {
    try send(calls, seconds: seconds, holding: share, completion: completion) { [metrics] in
      let reply = WebhookReply($1, to: $0)
      metrics.note(reply, seconds: $2)
      return reply
    }
  }

  /// Calls a conversion webhook. Throws 429 if a concurrency or memory limit is reached. May block on disk I/O.
  func invoke(
    _ call: ConversionCall, seconds: Double, holding share: MemoryReservation,
    completion: @escaping @Sendable (Result<ConversionReply, APIError>) -> Void
  ) throws(APIError) {
    let takeReplies: @Sendable (Result<[ConversionReply], APIError>) -> Void = { replies in
      completion(replies.map { $0[0] })
    }
    try send([call], seconds: seconds, holding: share, completion: takeReplies) { [metrics] in
      let reply = ConversionReply($1, to: $0)
      metrics.conversions.note(reply, seconds: $2)
      return reply
    }
  }

  /// Sends webhook requests. `read` decodes a call's response, given the call's duration in seconds.
  private func send<Call: WebhookRequest, Reply: Sendable>(
    _ calls: [Call], seconds: Double, holding share: MemoryReservation,
    completion: @escaping @Sendable (Result<[Reply], APIError>) -> Void,
    read: @escaping @Sendable (Call, WebhookResponse, Double) -> Reply
  ) throws(APIError) {
    let bodies = calls.map(\.body)
    guard share.grow(by: bodies.reduce(0) { $0 + $1.count }), begin(calls) else {
      throw .tooManyRequests
    }
    let replies = PendingReplies<Reply>(calls.count) {
      // An exhausted memory budget is not the webhook's failure, so its failure policy does not apply.
      completion(share.isRefused ? .failure(.tooManyRequests) : .success($0))
    }
    for (index, call) in calls.enumerated() {
      let startTime = clock.now()
      let rest = min(seconds, Double(call.timeoutSeconds))
      invoke(call, bodies[index], seconds: rest, share) { response in
        self.end(call)
        let elapsed = Double((self.clock.now() - startTime).saturatingNanoseconds) / 1e9
        let finish: @Sendable () -> Void = {
          replies.note(read(call, response, elapsed), at: index)
        }
        // A received response is never dropped, so it is decoded inline if the reader queue is full.
        if response.byteCount > SizeThreshold.inlineRead, self.readers.submit(finish) { return }
        finish()
      }
    }
  }

  /// Counts calls as in flight. Returns false if that would exceed a limit.
  private func begin(_ calls: [some WebhookRequest]) -> Bool {
    state.withLock { state in
      var counts = state.counts
      for call in calls { counts[call.webhookIdentity, default: 0] += 1 }
      guard state.count + calls.count <= KubernetesLimits.webhookCalls,
        calls.allSatisfy({
          counts[$0.webhookIdentity, default: 0] <= KubernetesLimits.callsOfOneWebhook
        })
      else { return false }
      state.count += calls.count
      state.counts = counts
      return true
    }
  }

  private func end(_ call: some WebhookRequest) {
    state.withLock { state in
      state.count -= 1
      let rest = state.counts[call.webhookIdentity, default: 1] - 1
      state.counts[call.webhookIdentity] = rest == 0 ? nil : rest
    }
  }

  // MARK: One call

  private func invoke(
    _ call: some WebhookRequest, _ body: Bytes, seconds: Double, _ share: MemoryReservation,
    completion: @escaping @Sendable (WebhookResponse) -> Void
  ) {
    let address = call.address
    let path = address.path(timeoutSeconds: Int64(seconds.rounded(.up)))
    let title = "Post \"https://\(address.authority)\(path)\": "
    let user = user(for: call)
    let trust: ServerTrust
    do throws(TransportError) {
      trust = try self.trust(TrustKey(authorities: address.caBundle, user: user))
    } catch {
      return completion(.unusable("unable to load root certificates: \(error.message)"))
    }
    let endpoint: Endpoint
    do throws(WebhookFailure) { endpoint = try self.endpoint(address) } catch {
      return completion(.none(title + error.message))
    }
    var request = HTTP1Request("POST", String(path))
    request.host = String(address.authority)
    request.serverName = address.serverName.map(String.init)
    request.headers = [
      ("content-type", "application/json"), ("accept", "application/json, */*"),
    ]
    if let token = user?.token { request.headers.append("authorization", "Bearer " + token) }
    request.body = body
    request.room = { share.grow(by: $0) }
    request.send(
      to: endpoint, trusting: trust, seconds: seconds, limit: ObjectLimits.webhookResponseBytes,
      over: connections
    ) { result in
      switch result {
      case .success(let response):
        let type = response.headers.first(named: "content-type") ?? ""
        completion(
          .response(
            status: response.status, isText: type.isEmpty || type.hasPrefix("text/"),
            body: response.body))
      case .failure(let error): completion(.none(title + Self.reason(error, endpoint)))
      }
    }
  }

  /// Describes a transport error in kube-apiserver's words.
  private static func reason(_ error: TransportError, _ endpoint: Endpoint) -> ByteString {
    switch error.code {
    case .timeout: "context deadline exceeded"
    case .connect: "dial tcp \(endpoint): connect: \(error.message)"
    case .tls: "tls: \(error.message)"
    case .bind, .closed: ByteString(error.message)
    }
  }

  private func endpoint(_ address: WebhookAddress) throws(WebhookFailure) -> Endpoint {
    let records: [StoredRecord]
    do throws(APIError) { records = try store.readRecords(at: address.requiredKeys) } catch {
      throw WebhookFailure(error.message)
    }
    let target = try address.resolve(records, random: LinuxEntropy().next())
    // DNS has no longer names, and the pool compares hosts as `String`, which can take quadratic time.
    guard target.host.utf8.count <= 255 else { throw WebhookFailure("the host name is too long") }
    return .tcp(host: String(target.host), port: target.port)
  }

  private func user(for call: some WebhookRequest) -> WebhookCredentials.User? {
    guard credentials.mutating != nil || credentials.validating != nil,
      let call = call as? WebhookCall
    else { return nil }
    let known = call.isMutating ? credentials.mutating : credentials.validating
    return known?.user(forHost: call.address.host, port: call.address.port)
  }

  private func trust(_ key: TrustKey) throws(TransportError) -> ServerTrust {
    if let cached = state.withLock({ $0.trusts[key] }) { return cached }
    let identity = key.user.flatMap { user in user.chain.map { ($0, user.key) } }
    let trust = try ServerTrust(authorities: key.authorities, identity: identity)
    state.withLock { state in
      if state.trusts.count >= Self.trustsMax { state.trusts = [:] }
      state.trusts[key] = trust
    }
    return trust
  }
}

/// Collects replies that arrive in any order.
private final class PendingReplies<Reply: Sendable>: Sendable {
  private struct State {
    var replies: [Reply?]
    var missing: Int
  }

  private let state: Mutex<State>
  private let completion: @Sendable ([Reply]) -> Void

  init(_ count: Int, _ completion: @escaping @Sendable ([Reply]) -> Void) {
    state = Mutex(State(replies: Array(repeating: nil, count: count), missing: count))
    self.completion = completion
  }

  func note(_ reply: Reply, at index: Int) {
    let all = state.withLock { state -> [Reply]? in
      state.replies[index] = reply
      state.missing -= 1
      return state.missing == 0 ? state.replies.compactMap(\.self) : nil
    }
    if let all { completion(all) }
  }
}
