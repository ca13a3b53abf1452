internal import KeelsonAPIMachinery
internal import KeelsonAuthentication
internal import KeelsonDocuments
internal import KeelsonKubernetesRuntime
internal import KeelsonMember
internal import KeelsonPrimitives

/// Authenticates the bearer tokens that no other authenticator accepts.
struct TokenWebhook: Sendable {
  private let webhook: ReviewWebhook
  private let apiAudiences: [ByteString]

  init(
    _ options: ReviewWebhookOptions, apiAudiences: [ByteString],
    log: @escaping @Sendable (MemberNotice) -> Void
  ) {
    webhook = ReviewWebhook(options, kind: "TokenReview", group: "authentication.k8s.io", log: log)
    self.apiAudiences = apiAudiences
  }

  func cached(_ token: ByteString, for audiences: [ByteString]) -> TokenResult? {
    webhook.cached(spec(token, audiences)).flatMap {
      $0.isFresh ? result($0.status, audiences) : nil
    }
  }

  /// Returns the last result, however old, and renews it for the next check of a running watch.
  func latest(_ token: ByteString, for audiences: [ByteString]) -> TokenResult? {
    guard let (status, isFresh) = webhook.cached(spec(token, audiences)) else { return nil }
    if !isFresh { webhook.review(spec(token, audiences)) { _ in } }
    return result(status, audiences)
  }

  func review(
    _ token: ByteString, for audiences: [ByteString],
    completion: @escaping @Sendable (Result<TokenResult, APIError>) -> Void
  ) {
    if let cached = cached(token, for: audiences) { return completion(.success(cached)) }
    webhook.review(spec(token, audiences)) { outcome in
      switch outcome {
      case .success(let status): completion(.success(result(status, audiences)))
      case .failure(let error) where error == .tooManyRequests: completion(.failure(error))
      case .failure(let error): completion(.success(.unauthenticated(error.message)))
      }
    }
  }

  private func spec(_ token: ByteString, _ audiences: [ByteString]) -> Value {
    .object(["audiences": .array(audiences.map(Value.string)), "token": .string(token)])
  }

  private func result(_ status: Value, _ audiences: [ByteString]) -> TokenResult {
    guard status["authenticated"] == true, let found = status["user"],
      !found.string("username").isEmpty
    else {
      return .unauthenticated(status.string("error", or: "the token webhook does not accept it"))
    }
    // A webhook that knows nothing of audiences vouches only for those of this API.
    let named = status.list("audiences").compactMap(\.string)
    let shared = audiences.filter { (named.isEmpty ? apiAudiences : named).contains($0) }
    if shared.isEmpty { return .unauthenticated("the token webhook names other audiences") }

    var user = UserInfo(
      found.string("username"), uid: found.string("uid"),
      groups: found.list("groups").compactMap(\.string))
    user.setExtra(found["extra"])
    return .user(user, audiences: shared)
  }
}
