internal import APIMachinery
public import Authorization
internal import Documents
internal import Environment
public import HTTPTransport
internal import Identity
internal import LinuxEnvironment
internal import Member
internal import Primitives
internal import Synchronization

/// An issuer of OpenID Connect whose tokens count.
public struct OpenIDConfiguration: Sendable {
  /// Whom its tokens stand for.
  public var rules: OpenIDRules
  /// How tokens may be signed, by the names in them.
  public var allowedMethods: [String]
  /// How the issuer's server is known.
  public var trust: ServerTrust

  /// The names that there are.
  public static let methods =
    ["RS", "PS", "ES"].flatMap { family in [256, 384, 512].map { "\(family)\($0)" } }

  /// Describes an issuer.
  public init(_ rules: OpenIDRules, methods: [String], trust: ServerTrust) {
    self.rules = rules
    allowedMethods = methods
    self.trust = trust
  }
}

/// Checks the tokens of an issuer by the keys that it publishes.
///
/// They are fetched when somebody needs them: no thread waits for that, only the requests with tokens of this issuer do.
final class OpenIDIssuer: Sendable {
  private struct Verified: Sendable {
    var requester: UserInfo
    var end: Int64
  }

  private struct State {
    var keys: [TokenKey] = []
    /// When the keys came.
    var arrival: MonotonicTime?
    /// When they were last asked for.
    var attempt: MonotonicTime?
    /// Why they did not come; nil if they did.
    var failure: String?
    var isFetching = false
    /// Who waits for them.
    var waiting: [@Sendable () -> Void] = []
  }

  private let configuration: OpenIDConfiguration
  private let methods: [SigningMethod]
  private let log: @Sendable (MemberNotice) -> Void
  private let clock = LinuxClock()
  private let state = Mutex(State())
  private let verified = TokenVerificationCache<Verified>()

  /// Between two attempts to get the keys, whoever brings tokens of unknown ones.
  private static let fetchInterval = Duration.seconds(10)
  /// After this time keys are fetched again, since the issuer may have taken some back.
  private static let lifetime = Duration.seconds(3_600)
  private static let fetchSeconds = 10.0
  private static let keysMax = 100

  init(_ configuration: OpenIDConfiguration, log: @escaping @Sendable (MemberNotice) -> Void) {
    self.configuration = configuration
    self.log = log
    methods = configuration.allowedMethods.compactMap(SigningMethod.init)
  }

  /// What tokens call the issuer.
  var name: String { configuration.rules.issuer }

  // MARK: Tokens

  /// Whether a token's signature has been checked.
  func hasVerified(_ token: String) -> Bool { verified.finding(for: token) != nil }

  /// Whose a token is that names the issuer; nil if newer keys may tell.
  /// - Parameter isFinalAttempt: whether newer ones have been asked for.
  func review(
    _ text: String, for audiences: [String], _ rules: TokenRules, isFinalAttempt: Bool
  ) -> TokenResult? {
    let now = clock.wallTime().seconds
    if areKeysStale { fetch() }
    if let cached = verified.finding(for: text), cached.end >= now {
      return TokenResult(cached.requester, for: audiences, rules)
    }
    guard let token = JSONWebToken(Bytes(text.utf8), bytesMax: KubernetesLimits.bearerTokenBytes)
    else {
      return .nobody(nil)
    }
    guard methods.contains(token.method) else {
      return .nobody("oidc: verify token: \(token.method.name) is no method that is allowed")
    }
    let (keys, arrival, failure) = state.withLock { ($0.keys, $0.arrival, $0.failure) }
    let named = keys.filter { token.keyID == nil || $0.id == token.keyID }
    guard named.contains(where: { $0.hasSigned(token) }) else {
      // A new key may have the name of an old one.
      if !isFinalAttempt, canFetch { return nil }
      return .nobody(failure ?? "oidc: verify token: no key of the issuer's has signed it")
    }
    do throws(OpenIDRules.Refusal) {
      let (requester, end) = try configuration.rules.user(of: token.claims, at: now)
      verified.note(Verified(requester: requester, end: end), for: text)
      // The key may have been taken back meanwhile.
      if state.withLock({ $0.arrival }) != arrival { verified.forgetAll() }
      return TokenResult(requester, for: audiences, rules)
    } catch {
      return .nobody(error.reason)
    }
  }

  // MARK: Keys

  private var areKeysStale: Bool {
    let now = clock.now()
    return state.withLock { state in state.arrival.map { now - $0 > Self.lifetime } ?? false }
  }

  /// Whether an attempt is under way, or may begin.
  private var canFetch: Bool {
    let now = clock.now()
    return state.withLock { $0.isFetching || Self.canStart($0, at: now) }
  }

  private static func canStart(_ state: State, at now: MonotonicTime) -> Bool {
    state.attempt.map { now - $0 >= fetchInterval } ?? true
  }

  /// Fetches the keys, with others who want that, unless it was tried a moment ago.
  /// - Parameter completion: called once, on any thread, whatever comes of it; nil: nobody waits.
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
    let base = issuer.hasSuffix("/") ? String(issuer.dropLast()) : issuer
    get(base + IssuerDocument.configuration.rawValue) { document in
      guard document["issuer"]?.text == issuer else {
        return self.end(nil, "its configuration names another issuer")
      }
      guard let keysURL = document["jwks_uri"]?.text, keysURL.hasPrefix(HTTPSAddress.start) else {
        return self.end(nil, "its configuration names no https URL of keys")
      }
      self.get(keysURL) { document in
        let keys = (document["keys"]?.elements ?? []).prefix(Self.keysMax).compactMap { key in
          var members: [String: String] = [:]
          for member in key.object?.members ?? [] { members[member.name] = member.value.text }
          return TokenKey(webKey: members, for: self.methods)
        }
        self.end(keys, keys.isEmpty ? "it publishes no key that can be used" : nil)
      }
    }
  }

  /// Gets a document of the issuer's. Where that fails, the attempt ends, and `body` is not called.
  private func get(_ url: String, _ body: @escaping @Sendable (Value) -> Void) {
    let address = HTTPSAddress(url)
    var request = HTTP1Request("GET", address.path)
    request.host = address.authority
    request.headers = [("accept", "application/json")]
    request.send(
      to: .tcp(host: address.host, port: address.port), trusting: configuration.trust,
      seconds: Self.fetchSeconds, limit: KubernetesLimits.issuerDocumentBytes
    ) { result in
      switch result {
      case .failure(let error): self.end(nil, "\(url): \(error.message)")
      case .success(let response) where response.status != 200:
        self.end(nil, "\(url): it answers \(response.status)")
      case .success(let response):
        guard let document = try? Value(json: response.body) else {
          return self.end(nil, "\(url): it answers no JSON")
        }
        body(document)
      }
    }
  }

  /// Ends an attempt: new keys take the place of the old ones, and without any those stay.
  private func end(_ keys: [TokenKey]?, _ problem: String?) {
    let now = clock.now()
    let waiting = state.withLock { state in
      state.isFetching = false
      if let keys, !keys.isEmpty { (state.keys, state.arrival) = (keys, now) }
      state.failure = problem.map { "oidc: the issuer's keys are not known: \($0)" }
      defer { state.waiting = [] }
      return state.waiting
    }
    if let problem {
      log(
        MemberNotice(
          .warning, "the keys of an OpenID Connect issuer can't be fetched",
          [.init("issuer", configuration.rules.issuer), .init("error", problem)]))
    } else {
      // What was signed with a key that is gone counts no longer.
      verified.forgetAll()
    }
    for completion in waiting { completion() }
  }
}
