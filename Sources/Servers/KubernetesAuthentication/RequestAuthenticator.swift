internal import Glibc
package import KeelsonAPIMachinery
package import KeelsonAuthentication
internal import KeelsonDocuments
package import KeelsonHTTPServer
internal import KeelsonIdentity
package import KeelsonKubernetesMetrics
package import KeelsonKubernetesRuntime
internal import KeelsonMVCC
package import KeelsonMember
package import KeelsonPrimitives
internal import KeelsonSerialization
internal import Synchronization

/// Authenticates requests by a client certificate from the cluster's CA, or by any kind of bearer token.
package final class RequestAuthenticator: Sendable {
  package let keyring: TokenKeyring
  private let configuration: AuthenticationOptions
  private let certificates: ClientCertificates
  private let revoked: RevokedCredentials
  private let store: DecryptingStore
  private let accounts: ServiceAccountTokens
  package let openID: OpenIDIssuers
  private let webhook: TokenWebhook?
  private let member: Member
  private let readers: ReaderPool
  private let metrics: AuthenticationMetrics
  private let failureLog: AuthenticationFailureLog
  /// The audiences that a token must match to authenticate a request.
  private let audiences: [ByteString]

  /// Creates an authenticator that reports authentication failures to `log`.
  package init(
    _ configuration: AuthenticationOptions, _ member: Member, _ store: DecryptingStore,
    _ readers: ReaderPool,
    _ metrics: AuthenticationMetrics, log: @escaping @Sendable (MemberNotice) -> Void
  ) {
    self.configuration = configuration
    self.member = member
    self.store = store
    self.readers = readers
    self.metrics = metrics
    audiences = configuration.tokenRules.audiences
    keyring = TokenKeyring(
      member, store, fixed: configuration.tokenKeys, signer: configuration.externalSigner)
    if let signer = configuration.externalSigner {
      metrics.followSignerKeys { [weak signer] in signer?.keySet.timestamp }
    }
    certificates = ClientCertificates(store)
    revoked = RevokedCredentials(member.store)
    accounts = ServiceAccountTokens(configuration.tokenRules, keyring, store, revoked, metrics)
    openID = OpenIDIssuers(configuration.openID, log: log)
    webhook = configuration.tokenWebhook.map {
      TokenWebhook($0, apiAudiences: configuration.tokenRules.audiences, log: log)
    }
    failureLog = AuthenticationFailureLog(log)
  }

  package var rules: TokenRules { configuration.tokenRules }

  package var tokenUses: TokenUseRecorder { accounts.uses }

  /// Whether a token file, an issuer or a webhook signs users in.
  package var acceptsUserTokens: Bool { configuration.acceptsUserTokens }

  package var authorizesAnonymous: Bool { configuration.anonymous == .authorized }

  // MARK: Requests

  /// Authenticates a request without blocking. Returns nil if it must wait, in which case use `findSender`.
  /// - Throws: 401 for an invalid certificate or token.
  package func sender(
    of request: HTTPRequest, at seconds: Int64? = nil
  ) throws(APIError) -> UserInfo? {
    let client = ConnectionIdentity.at(request.peer)
    return try sender(of: request, client, client.fields(of: request.headers), at: seconds)
  }

  /// Authenticates a request whose certificate and headers are already parsed.
  package func sender(
    of request: HTTPRequest, _ client: ConnectionIdentity, _ fields: ParsedHeaders,
    at seconds: Int64? = nil
  ) throws(APIError) -> UserInfo? {
    var errorMessage = request.peer.refusal
    if let user = configuration.frontProxy?.user(of: request) ?? client.user {
      guard certificates.isUpToDate else { return nil }
      errorMessage = certificates.errorMessage(about: client, at: seconds ?? Int64(time(nil))).map(
        String.init)
      if errorMessage == nil {
        metrics.note(isSuccess: true)
        return user
      }
    }
    guard let token = fields.token else {
      if let errorMessage { throw unauthorized(of: request, certificate: ByteString(errorMessage)) }
      // Not logged, because probes and scanners send such requests all the time.
      let paths = configuration.anonymousPaths
      if configuration.anonymous == .rejected
        || !paths.isEmpty && !paths.contains(request.path)
      {
        metrics.note(isSuccess: false)
        throw APIError(401, "Unauthorized", "Unauthorized")
      }
      metrics.note(isSuccess: true)
      return .anonymous
    }
    if let user = configuration.requester(withToken: token, unless: revoked) {
      metrics.note(isSuccess: true)
      return user
    }
    guard let result = review(token, for: audiences, isFinalAttempt: false) else { return nil }
    return try requester(result, of: request)
  }

  /// Authenticates a request that needs the store or an OIDC issuer.
  /// - Parameter completion: called once, on any thread.
  package func findSender(
    of request: HTTPRequest,
    completion: @escaping @Sendable (Result<UserInfo, APIError>) -> Void
  ) {
    if !request.peer.certificates.isEmpty || request.peer.refusal != nil, !certificates.isUpToDate {
      let isAccepted = readers.submit {
        do throws(APIError) {
          try self.certificates.refresh()
          if let sender = try self.sender(of: request) { return completion(.success(sender)) }
        } catch { return completion(.failure(error)) }
        self.findSender(of: request, completion: completion)
      }
      if !isAccepted { completion(.failure(.tooManyRequests)) }
      return
    }
    let token = ConnectionIdentity.at(request.peer).fields(of: request.headers).token
    reviewAfterSync(token ?? "", for: audiences) { result in
      completion(
        result.flatMap { result in
          Result { () throws(APIError) in try self.requester(result, of: request) }
        })
    }
  }

  private func requester(
    _ result: TokenResult, of request: HTTPRequest
  ) throws(APIError) -> UserInfo {
    switch result {
    case .user(let requester, _):
      metrics.note(isSuccess: true)
      return requester
    case .unauthenticated(let reason):
      throw unauthorized(
        of: request, "a bearer token",
        reason ?? "it is not a static token, and no trusted issuer signed it")
    }
  }

  /// Logs the reason for an authentication failure, and returns a 401 that does not reveal it.
  private func unauthorized(of request: HTTPRequest, _ credential: ByteString, _ reason: ByteString)
    -> APIError
  {
    metrics.note(isSuccess: false)
    failureLog.note(credential, reason, from: ByteString(request.peer.remoteAddress))
    return APIError(401, "Unauthorized", "Unauthorized")
  }

  /// Returns a 401 with the reason. The client has proved that it holds the certificate's key, so it may learn why.
  private func unauthorized(of request: HTTPRequest, certificate reason: ByteString) -> APIError {
    var error = unauthorized(of: request, "a client certificate", reason)
    // Omit the text after the colon, which is advice for the server's operator.
    let end = reason.firstRange(of: ": ")?.lowerBound ?? reason.endIndex
    error.message = ByteString(reason[..<end])
    return error
  }

  // MARK: Long-running requests

  /// Verifies again the certificate or token that authenticated the request's user.
  /// - Parameter isFinalAttempt: whether this thread may block on disk I/O.
  /// - Returns: false if the check would block, which never happens with `isFinalAttempt`.
  /// - Throws: 401 if the credential is no longer valid.
  package func reverify(
    _ request: HTTPRequest, from sender: UserInfo, isFinalAttempt: Bool
  ) throws(APIError) -> Bool {
    func isSender(_ user: UserInfo) -> Bool {
      (user.name, user.uid, user.groups) == (sender.name, sender.uid, sender.groups)
    }
    let client = ConnectionIdentity.at(request.peer)
    var errorMessage: ByteString?
    if let user = configuration.frontProxy?.user(of: request) ?? client.user, isSender(user) {
      if isFinalAttempt {
        try certificates.refresh()
      } else if !certificates.isUpToDate {
        return false
      }
      errorMessage = certificates.errorMessage(about: client, at: Int64(time(nil)))
      if errorMessage == nil { return true }
    }
    var reason: ByteString?
    if let token = client.fields(of: request.headers).token {
      switch review(token, for: audiences, isFinalAttempt: isFinalAttempt) {
      case .user(let user, _)? where isSender(user): return true
      case .unauthenticated(let why)?: reason = why
      case .user?: break
      case nil: return false
      }
    } else if errorMessage == nil, sender.isAnonymous {
      // An anonymous client has no credential that could expire.
      return true
    }
    if let errorMessage { throw unauthorized(of: request, certificate: errorMessage) }
    throw unauthorized(of: request, "a bearer token", reason ?? "it is no longer valid")
  }

  // MARK: Tokens

  /// Returns the makers of the token that a request asks for. May block on disk I/O.
  /// - Throws: 401 if one of them has been revoked since the request was authenticated.
  package func makers(of request: HTTPRequest, from sender: UserInfo, as requester: UserInfo)
    throws(APIError) -> TokenMakers
  {
    let token = ConnectionIdentity.at(request.peer).fields(of: request.headers).token ?? ""
    let credential = JSONWebToken(Bytes(token.utf8), bytesMax: KubernetesLimits.bearerTokenBytes)
      .flatMap { ServiceAccountClaims($0.claims) }
    let makers = try TokenMakers(
      sender: sender, requester: requester,
      credential: credential?.requester.name == sender.name ? credential : nil, revoked.revocations)

    // A request that has waited for admission must not pass as one from after the revocation.
    if makers.followRevocation { _ = try reverify(request, from: sender, isFinalAttempt: true) }
    return makers
  }

  /// Authenticates a token for `audiences`, and waits for the store or the OIDC issuer if necessary.
  /// - Parameter completion: called once, on any thread. A failure means that the token could not be checked.
  package func reviewToken(
    _ token: ByteString, for audiences: [ByteString],
    completion: @escaping @Sendable (Result<TokenResult, APIError>) -> Void
  ) {
    if let result = review(token, for: audiences, isFinalAttempt: false) {
      completion(.success(result))
    } else {
      reviewAfterSync(token, for: audiences, completion: completion)
    }
  }

  /// Authenticates a token after a fetch of the OIDC keys or after a read barrier.
  private func reviewAfterSync(
    _ token: ByteString, for audiences: [ByteString],
    completion: @escaping @Sendable (Result<TokenResult, APIError>) -> Void
  ) {
    let last: @Sendable () -> Void = {
      let isAccepted = self.readers.submit {
        let result = self.reviewLocally(token, for: audiences, isFinalAttempt: true)
        if let webhook = self.webhook, case .unauthenticated? = result {
          return webhook.review(token, for: audiences, completion: completion)
        }
        completion(.success(result ?? .unauthenticated(nil)))
      }
      if !isAccepted { completion(.failure(.tooManyRequests)) }
    }
    switch issuer(of: token) {
    case .openID(let issuer): return issuer.fetch(last)
    case nil where webhook != nil && BootstrapToken(token) == nil: return last()
    default: break
    }
    // Wait for a read barrier: another member may just have created the service account and signed the token.
    member.linearizableRead { result in
      if case .failure(let error) = result { return completion(.failure(APIError(error))) }
      self.keyring.fetchKey(of: token, completion: last)
    }
  }

  /// Authenticates a token. Returns nil if the result must wait, which never happens with `isFinalAttempt`.
  private func review(
    _ token: ByteString, for audiences: [ByteString], isFinalAttempt: Bool
  ) -> TokenResult? {
    let result = reviewLocally(token, for: audiences, isFinalAttempt: isFinalAttempt)
    guard case .unauthenticated? = result, let webhook else { return result }
    return isFinalAttempt
      ? webhook.latest(token, for: audiences) ?? result : webhook.cached(token, for: audiences)
  }

  private func reviewLocally(_ token: ByteString, for audiences: [ByteString], isFinalAttempt: Bool)
    -> TokenResult?
  {
    if let requester = configuration.requester(withToken: token, unless: revoked) {
      return TokenResult(requester, for: audiences, rules)
    }
    if configuration.acceptsBootstrapTokens, let token = BootstrapToken(token) {
      return review(token, for: audiences, isFinalAttempt: isFinalAttempt)
    }
    switch issuer(of: token) {
    case .accounts: return accounts.review(token, for: audiences, isFinalAttempt: isFinalAttempt)
    case .openID(let issuer):
      return issuer.review(token, for: audiences, rules, isFinalAttempt: isFinalAttempt)
    case nil: return .unauthenticated(nil)
    }
  }

  /// Authenticates a bootstrap token. Its Secret is not cached, because such requests are rare.
  private func review(
    _ token: BootstrapToken, for audiences: [ByteString], isFinalAttempt: Bool
  ) -> TokenResult? {
    let key = token.key
    let found = member.store.get(key, in: 0..<key.count).record
    var record = found.flatMap(store.resident).map(StoredRecord.init)
    if found != nil, record == nil {
      if !isFinalAttempt { return nil }
      record = try? store.readRecord(key)
    }
    let requester = record.flatMap { token.requester(by: $0, at: Int64(time(nil))) }
    // Another member may just have created the Secret, so retry after a read barrier.
    if requester == nil, !isFinalAttempt { return nil }
    return TokenResult(requester, for: audiences, rules)
  }

  private enum Issuer {
    case accounts
    case openID(OpenIDIssuer)
  }

  /// Returns the issuer that a JWT claims, without verifying it. Nil if the issuer is not trusted.
  private func issuer(of token: ByteString) -> Issuer? {
    // A token in a verification cache needs no parsing.
    if accounts.hasVerified(token) { return .accounts }
    if let issuer = openID.havingVerified(token) { return .openID(issuer) }
    guard let read = JSONWebToken(Bytes(token.utf8), bytesMax: KubernetesLimits.bearerTokenBytes)
    else {
      return nil
    }
    let name = (try? Value(json: read.claims))?["iss"]?.string ?? ""
    if rules.accepts(issuer: name) { return .accounts }
    return openID.named(name).map(Issuer.openID)
  }
}
