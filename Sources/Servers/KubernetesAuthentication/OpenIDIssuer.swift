internal import KeelsonAPIMachinery
public import KeelsonAuthentication
internal import KeelsonDocuments
internal import KeelsonEnvironment
public import KeelsonHTTPTransport
internal import KeelsonIdentity
internal import KeelsonKubernetesRuntime
internal import KeelsonLinuxEnvironment
internal import KeelsonMember
public import KeelsonPrimitives
internal import KeelsonURLs
internal import Synchronization

public struct OpenIDConfiguration: Sendable {
  /// Maps a token's claims to a user.
  public var rules: OpenIDRules
  /// The accepted signing algorithms, by their JWS names.
  public var allowedMethods: [ByteString]
  /// The CAs that verify the issuer's TLS certificate.
  public var trust: ServerTrust
  /// Replaces the URL of the discovery document below the issuer.
  package var discoveryURL: ByteString?
  /// The variables that select a proxy.
  package var environment: [String: String] = [:]

  public static let methods =
    ["RS", "PS", "ES"].flatMap { family in [256, 384, 512].map { "\(family)\($0)" } }

  public init(_ rules: OpenIDRules, methods: [ByteString], trust: ServerTrust) {
    self.rules = rules
    allowedMethods = methods
    self.trust = trust
  }
}

/// Verifies OIDC tokens against the keys that the issuer publishes.
///
/// Keys are fetched asynchronously, so only requests with this issuer's tokens wait for them.
final class OpenIDIssuer: Sendable {
  private struct Verified: Sendable {
    var requester: UserInfo
    var end: Int64
  }

  private struct State {
    var keys: [TokenKey] = []
    /// The time of the last successful fetch.
    var arrival: MonotonicTime?
    /// The start time of the last key fetch.
    var attempt: MonotonicTime?
    /// The error of the last fetch, if it failed.
    var failure: ByteString?
    var isFetching = false
    /// The completions that wait for the current fetch.
    var waiting: [@Sendable () -> Void] = []
  }

  private let configuration: OpenIDConfiguration
  private let methods: [SigningMethod]
  private let log: @Sendable (MemberNotice) -> Void
  private let clock = LinuxClock()
  private let state = Mutex(State())
  private let verified = TokenVerificationCache<Verified>()

  /// The minimum interval between fetches, however many tokens name unknown keys.
  private static let fetchInterval = Duration.seconds(10)
  /// The maximum age of the cached keys. They are then fetched again, because the issuer may have revoked some.
  private static let lifetime = Duration.seconds(3_600)
  private static let fetchSeconds = 10.0
  private static let keysMax = 100

  init(
    _ configuration: OpenIDConfiguration, replacing former: OpenIDIssuer?,
    log: @escaping @Sendable (MemberNotice) -> Void
  ) {
    self.configuration = configuration
    self.log = log
    methods = configuration.allowedMethods.compactMap(SigningMethod.init)
    // A reload must not lock users out while their issuer is unreachable.
    guard let former, former.configuration.discoveryURL == configuration.discoveryURL else {
      return
    }
    let known = former.state.withLock { ($0.keys, $0.arrival) }
    state.withLock { ($0.keys, $0.arrival) = known }
  }

  /// The `iss` claim of this issuer's tokens.
  var name: ByteString { configuration.rules.issuer }

  // MARK: Tokens

  /// Returns whether the token's signature is cached as valid.
  func hasVerified(_ token: ByteString) -> Bool { verified.finding(for: token) != nil }

  /// Authenticates a token of this issuer. Returns nil if fetching the keys might change the result.
  /// - Parameter isFinalAttempt: whether a fetch was already attempted for this token.
  func review(
    _ text: ByteString, for audiences: [ByteString], _ rules: TokenRules, isFinalAttempt: Bool
  ) -> TokenResult? {
    let now = clock.wallTime().seconds
    if areKeysStale { fetch() }
    if let cached = verified.finding(for: text), cached.end >= now {
      return TokenResult(cached.requester, for: audiences, rules)
    }
    guard let token = JSONWebToken(Bytes(text.utf8), bytesMax: KubernetesLimits.bearerTokenBytes)
    else {
      return .unauthenticated(nil)
    }
    guard methods.contains(token.method) else {
      return .unauthenticated(
        "oidc: verify token: \(token.method.name) is not an allowed signing algorithm")
    }
    let (keys, arrival, failure) = state.withLock { ($0.keys, $0.arrival, $0.failure) }
    let named = keys.filter { token.keyID == nil || $0.id == token.keyID }
    guard named.contains(where: { $0.hasSigned(token) }) else {
      // A new key may reuse the ID of an old one, so fetch the keys before rejecting the signature.
      if !isFinalAttempt, canFetch { return nil }
      return .unauthenticated(
        failure ?? "oidc: verify token: no key of the issuer matches the signature")
    }
    do throws(OpenIDRules.ValidationError) {
      let (requester, end) = try configuration.rules.user(of: token.claims, at: now)
      verified.note(Verified(requester: requester, end: end), for: text)
      // A concurrent fetch may have removed the signing key, so discard the cached verifications.
      if state.withLock({ $0.arrival }) != arrival { verified.forgetAll() }
      return TokenResult(requester, for: audiences, rules)
    } catch {
      return .unauthenticated(error.reason)
    }
  }

  // MARK: Keys

  private var areKeysStale: Bool {
    let now = clock.now()
    return state.withLock { state in state.arrival.map { now - $0 > Self.lifetime } ?? false }
  }

  /// Whether a fetch is running or may start.
  private var canFetch: Bool {
    let now = clock.now()
    return state.withLock { $0.isFetching || Self.canStart($0, at: now) }
  }

  private static func canStart(_ state: State, at now: MonotonicTime) -> Bool {
    state.attempt.map { now - $0 >= fetchInterval } ?? true
  }

  /// Starts a fetch of the keys or joins the running one, unless the last one was too recent.
  /// - Parameter completion: called once, on any thread, even if the fetch fails or is skipped.
  func fetch(_ completion: (@Sendable () -> Void)? = nil) {
    let now = clock.now()
    let (begins, waits) = state.withLock { state -> (Bool, Bool) in
      let begins = !state.isFetching && Self.canStart(state, at: now)
      if begins { (state.isFetching, state.attempt) = (true, now) }
      guard let completion, state.isFetching,
        state.waiting.count < KubernetesLimits.waitingTokenChecks
      else {
        return (begins, false)
      }
      state.waiting.append(completion)
      return (begins, true)
    }
    if begins { fetchKeys() }
    if !waits { completion?() }
  }

  private func fetchKeys() {
    let issuer = configuration.rules.issuer
    let base = issuer.hasSuffix("/") ? ByteString(issuer.dropLast()) : issuer
    get(configuration.discoveryURL ?? base + IssuerDocument.configuration.rawValue) { document in
      guard document["issuer"]?.string == issuer else {
        return self.end(nil, "its configuration names another issuer")
      }
      guard let keysURL = document["jwks_uri"]?.string, keysURL.hasPrefix(HTTPSAddress.start) else {
        return self.end(nil, "its configuration has no https jwks_uri")
      }
      self.get(keysURL) { document in
        let listed = document["keys"] ?? .null
        guard document.object != nil, listed.isNull || listed.elements != nil else {
          return self.end(nil, "\(keysURL): the response is not a key set")
        }
        let keys = (listed.elements ?? []).prefix(Self.keysMax).compactMap { key in
          var members: [ByteString: ByteString] = [:]
          for member in key.object?.members ?? [] { members[member.name] = member.value.string }
          return TokenKey(webKey: members, for: self.methods)
        }
        self.end(keys, keys.isEmpty ? "it publishes no usable key" : nil)
      }
    }
  }

  /// Downloads a JSON document. A failure ends the fetch without calling `body`.
  private func get(_ url: ByteString, _ body: @escaping @Sendable (Value) -> Void) {
    let address = HTTPSAddress(url)
    var request = HTTP1Request("GET", String(address.path))
    request.host = String(address.authority)
    request.headers = [("accept", "application/json")]
    do { request.proxy = try HTTPAddress(String(url))?.proxy(in: configuration.environment) } catch
    {
      return end(nil, "\(url): \(error.message)")
    }
    request.send(
      to: .tcp(host: String(address.host), port: address.port), trusting: configuration.trust,
      seconds: Self.fetchSeconds, limit: KubernetesLimits.issuerDocumentBytes
    ) { result in
      switch result {
      case .failure(let error): self.end(nil, "\(url): \(error.message)")
      case .success(let response) where response.status != 200:
        self.end(nil, "\(url): the response has status \(response.status)")
      case .success(let response):
        guard let document = try? Value(json: response.body) else {
          return self.end(nil, "\(url): the response is not JSON")
        }
        body(document)
      }
    }
  }

  /// Completes a fetch.
  /// - Parameter keys: nil after a failure, so that the old keys stay in use. An empty set replaces
  ///   them, because the issuer has withdrawn them.
  private func end(_ keys: [TokenKey]?, _ problem: ByteString?) {
    let now = clock.now()
    let waiting = state.withLock { state in
      state.isFetching = false
      if let keys { (state.keys, state.arrival) = (keys, now) }
      state.failure = problem.map { "oidc: the issuer's keys are unavailable: \($0)" }
      defer { state.waiting = [] }
      return state.waiting
    }
    // Tokens that were signed with a removed key are no longer valid.
    if keys != nil { verified.forgetAll() }
    if let problem {
      log(
        MemberNotice(
          .warning, "the keys of an OpenID Connect issuer can't be fetched",
          [.init("issuer", configuration.rules.issuer), .init("error", problem)]))
    }
    for completion in waiting { completion() }
  }
}
