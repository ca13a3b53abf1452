internal import APIMachinery
internal import Authorization
internal import Documents
internal import Glibc
internal import HTTPTransport
internal import Identity
internal import MVCC
internal import Member
internal import Primitives
internal import Serialization
internal import Synchronization

/// Finds out who sends requests: by a client certificate of the cluster's authority, or by a bearer token of any kind.
final class RequestAuthenticator: Sendable {
  let keyring: TokenKeyring
  private let configuration: AuthenticationOptions
  private let certificates: ClientCertificates
  private let accounts: ServiceAccountTokens
  private let openID: OpenIDIssuer?
  private let member: Member
  private let readers: ReaderScheduler
  private let metrics: AuthenticationMetrics
  private let failureLog: AuthenticationFailureLog
  /// For whom tokens have to be that count for requests.
  private let audiences: [String]

  /// - Parameter log: hears why tokens are refused.
  init(
    _ configuration: AuthenticationOptions, _ member: Member, _ readers: ReaderScheduler,
    _ metrics: AuthenticationMetrics, log: @escaping @Sendable (MemberNotice) -> Void
  ) {
    self.configuration = configuration
    self.member = member
    self.readers = readers
    self.metrics = metrics
    audiences = configuration.tokenRules.audiences
    keyring = TokenKeyring(member)
    certificates = ClientCertificates(member.store)
    accounts = ServiceAccountTokens(configuration.tokenRules, keyring, member.store, metrics)
    openID = configuration.openID.map { OpenIDIssuer($0, log: log) }
    failureLog = AuthenticationFailureLog(log)
    // So that nobody has to wait, and an issuer that cannot be reached is told at the start.
    openID?.fetch()
  }

  /// How tokens are made, and for whom they are.
  var rules: TokenRules { configuration.tokenRules }

  // MARK: Requests

  /// Who sends a request; nil if `findSender` has to find out. Cheap enough for an event loop.
  /// - Throws: if a certificate or a token is sent that does not count.
  func sender(
    of request: HTTPRequest, at seconds: Int64? = nil
  ) throws(APIError) -> UserInfo? {
    let client = ConnectionIdentity.at(request.peer)
    return try sender(of: request, client, client.fields(of: request.headers), at: seconds)
  }

  /// The same if it is known what the client and the header fields say.
  func sender(
    of request: HTTPRequest, _ client: ConnectionIdentity, _ fields: ParsedHeaders,
    at seconds: Int64? = nil
  ) throws(APIError) -> UserInfo? {
    var errorMessage = request.peer.refusal
    if let user = client.user {
      guard certificates.isUpToDate else { return nil }
      errorMessage = certificates.errorMessage(about: client, at: seconds ?? Int64(time(nil)))
      if errorMessage == nil {
        metrics.note(isSuccess: true)
        return user
      }
    }
    guard let token = fields.token else {
      if let errorMessage { throw unauthorized(of: request, certificate: errorMessage) }
      metrics.note(isSuccess: true)
      return .anonymous
    }
    if let user = configuration.requester(withToken: token) {
      metrics.note(isSuccess: true)
      return user
    }
    guard let result = review(token, for: audiences, isFinalAttempt: false) else { return nil }
    return try requester(result, of: request)
  }

  /// Finds out who sends a request that cannot be judged at once.
  /// - Parameter completion: called once, on any thread.
  func findSender(
    of request: HTTPRequest,
    completion: @escaping @Sendable (Result<UserInfo, APIError>) -> Void
  ) {
    if !request.peer.certificates.isEmpty, !certificates.isUpToDate {
      let isAccepted = readers.run {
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
    case .nobody(let reason):
      throw unauthorized(
        of: request, "a bearer token",
        reason ?? "nobody wrote it down, and no issuer that is known signed it")
    }
  }

  /// What somebody is told whose proof counts for nothing; the log is told why.
  private func unauthorized(of request: HTTPRequest, _ credential: String, _ reason: String)
    -> APIError
  {
    metrics.note(isSuccess: false)
    failureLog.note(credential, reason, from: request.peer.remoteAddress)
    return APIError(401, "Unauthorized", "Unauthorized")
  }

  /// The same for a certificate. Who has shown it has its key, and may know why it does not count.
  private func unauthorized(of request: HTTPRequest, certificate reason: String) -> APIError {
    var error = unauthorized(of: request, "a client certificate", reason)
    // What follows is what those can do about it who run the server.
    let end = reason.firstRange(of: ": ")?.lowerBound ?? reason.endIndex
    error.message = String(reason[..<end])
    return error
  }

  // MARK: Answers that last

  /// Looks again whether that counts by which the sender of a request was known: the certificate that the connection has
  /// shown, or the token that came with the request.
  /// - Parameter isFinalAttempt: whether the thread may wait for the engine.
  /// - Returns: false if it cannot be told yet, which it always can with `isFinalAttempt`.
  /// - Throws: if it does not count.
  func reverify(
    _ request: HTTPRequest, from sender: UserInfo, isFinalAttempt: Bool
  ) throws(APIError) -> Bool {
    func isSender(_ user: UserInfo) -> Bool {
      (user.name, user.uid, user.groups) == (sender.name, sender.uid, sender.groups)
    }
    let client = ConnectionIdentity.at(request.peer)
    var errorMessage: String?
    if let user = client.user, isSender(user) {
      if isFinalAttempt {
        try certificates.refresh()
      } else if !certificates.isUpToDate {
        return false
      }
      errorMessage = certificates.errorMessage(about: client, at: Int64(time(nil)))
      if errorMessage == nil { return true }
    }
    var reason: String?
    if let token = client.fields(of: request.headers).token {
      switch review(token, for: audiences, isFinalAttempt: isFinalAttempt) {
      case .user(let user, _)? where isSender(user): return true
      case .nobody(let why)?: reason = why
      case .user?: break
      case nil: return false
      }
    } else if errorMessage == nil {
      // Who has shown nothing is nobody, and stays that.
      return true
    }
    if let errorMessage { throw unauthorized(of: request, certificate: errorMessage) }
    throw unauthorized(of: request, "a bearer token", reason ?? "it counts no longer")
  }

  // MARK: Tokens

  /// Finds out whose a token is, whatever that takes.
  /// - Parameter audiences: for whom it has to be.
  /// - Parameter completion: called once, on any thread; with a failure if it cannot be found out.
  func reviewToken(
    _ token: String, for audiences: [String],
    completion: @escaping @Sendable (Result<TokenResult, APIError>) -> Void
  ) {
    if let result = review(token, for: audiences, isFinalAttempt: false) {
      completion(.success(result))
    } else {
      reviewAfterSync(token, for: audiences, completion: completion)
    }
  }

  /// Finds out whose a token is once it is known all that may decide about it.
  private func reviewAfterSync(
    _ token: String, for audiences: [String],
    completion: @escaping @Sendable (Result<TokenResult, APIError>) -> Void
  ) {
    let last: @Sendable () -> Void = {
      let isAccepted = self.readers.run {
        let result = self.review(token, for: audiences, isFinalAttempt: true)
        completion(.success(result ?? .nobody(nil)))
      }
      if !isAccepted { completion(.failure(.tooManyRequests)) }
    }
    if let openID, issuer(of: token) == .openID { return openID.fetch(last) }
    // Another member may have signed it a moment ago, for an account that is as new.
    member.linearizableRead { result in
      if case .failure(let error) = result { return completion(.failure(APIError(error))) }
      last()
    }
  }

  /// Whose a token is; nil if that cannot be told at once, which it always can with `isFinalAttempt`.
  private func review(
    _ token: String, for audiences: [String], isFinalAttempt: Bool
  ) -> TokenResult? {
    if let requester = configuration.requester(withToken: token) {
      return TokenResult(requester, for: audiences, rules)
    }
    if configuration.acceptsBootstrapTokens, let token = BootstrapToken(token) {
      return review(token, for: audiences, isFinalAttempt: isFinalAttempt)
    }
    switch issuer(of: token) {
    case .accounts: return accounts.review(token, for: audiences, isFinalAttempt: isFinalAttempt)
    case .openID:
      return openID?.review(token, for: audiences, rules, isFinalAttempt: isFinalAttempt) ?? nil
    case nil: return .nobody(nil)
    }
  }

  /// The same for a token of which a Secret knows: it is read each time, for few requests come with one.
  private func review(
    _ token: BootstrapToken, for audiences: [String], isFinalAttempt: Bool
  ) -> TokenResult? {
    let key = token.key
    let found = member.store.get(key, in: 0..<key.count).record
    var record = found.map(StoredRecord.init)
    if found?.lacksValue == true {
      if !isFinalAttempt { return nil }
      record = try? member.store.readRecord(key)
    }
    let requester = record.flatMap { token.requester(by: $0, at: Int64(time(nil))) }
    // Another member may have made the Secret a moment ago.
    if requester == nil, !isFinalAttempt { return nil }
    return TokenResult(requester, for: audiences, rules)
  }

  private enum Issuer {
    case accounts, openID
  }

  /// Who has issued a signed token, as it says; nil if nobody has whose tokens count.
  private func issuer(of token: String) -> Issuer? {
    // What was checked before need not be read again.
    if accounts.hasVerified(token) { return .accounts }
    if let openID, openID.hasVerified(token) { return .openID }
    guard let read = JSONWebToken(Bytes(token.utf8), bytesMax: KubernetesLimits.bearerTokenBytes)
    else {
      return nil
    }
    let name = (try? Value(json: read.claims))?["iss"]?.text ?? ""
    if rules.accepts(issuer: name) { return .accounts }
    return name == openID?.name ? .openID : nil
  }
}
