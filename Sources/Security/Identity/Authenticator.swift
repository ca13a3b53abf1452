internal import Glibc
public import KeelsonAccess
public import KeelsonEnvironment
public import KeelsonLinuxEnvironment
public import KeelsonPrimitives

public struct AuthenticatorConfiguration: Sendable {
  public enum Tokens: Sendable {
    /// Random tokens that every member stores, and that expire `lifetime` after their last use.
    case simple(lifetime: Duration)
    /// Self-contained signed tokens (JWT).
    case signed(SignedTokenConfiguration)
  }

  /// The token type and lifetime (`--auth-token` and `--auth-token-ttl`).
  public var tokens = Tokens.simple(lifetime: .seconds(300))
  /// The bcrypt cost of new password hashes (`--bcrypt-cost`).
  public var hashCost = PasswordHash.standardCost
  /// Whether a verified client certificate authenticates the user in its common name (`--client-cert-auth`).
  public var usesCertificates = false

  /// Creates a configuration with etcd's defaults.
  public init() {}
}

/// The authenticated identity of a caller.
public struct VerifiedCaller: Hashable, Sendable {
  /// The user name. The user does not necessarily exist.
  public var user: AccessName
  /// The auth revision in a signed token; nil if the current revision applies.
  public var revision: AuthRevision?
  /// Whether the caller used a token, which a password change invalidates, rather than a certificate.
  public var isToken: Bool

  public init(user: AccessName, revision: AuthRevision? = nil, isToken: Bool = true) {
    self.user = user
    self.revision = revision
    self.isToken = isToken
  }
}

/// Authenticates callers by token, certificate or password. Authorization happens elsewhere.
public final class Authenticator: Sendable {
  public let configuration: AuthenticatorConfiguration
  /// The simple tokens on this member; empty if tokens are signed.
  public let simpleTokens: SimpleTokens
  private let signedTokens: SignedTokens?
  private let pool: PasswordHashingPool
  private let entropy: any Entropy

  /// Loads the signing keys, if any.
  public init(
    _ configuration: AuthenticatorConfiguration = AuthenticatorConfiguration(),
    clock: any Clock = LinuxClock(), entropy: any Entropy = LinuxEntropy()
  ) throws(IdentityError) {
    guard PasswordHash.costs.contains(configuration.hashCost) else {
      throw .options("\(configuration.hashCost) is not a valid bcrypt cost; use one from 4 to 31")
    }
    self.configuration = configuration
    self.entropy = entropy
    switch configuration.tokens {
    case .simple(let lifetime):
      simpleTokens = SimpleTokens(lifetime: lifetime, clock: clock)
      signedTokens = nil
    case .signed(let options):
      simpleTokens = SimpleTokens(lifetime: .zero, clock: clock)
      signedTokens = try SignedTokens(options, clock: clock)
    }
    pool = PasswordHashingPool(threads: min(4, ResourceLimits.present.threads))
  }

  // MARK: Tokens and certificates

  /// Whether tokens are signed. Otherwise each token must be replicated to every member.
  public var signsTokens: Bool { signedTokens != nil }

  /// Returns a token's identity; nil if it is forged, unknown, expired or from another cluster.
  public func proof(ofToken token: ByteString, in cluster: ClusterID) -> VerifiedCaller? {
    if let signedTokens { return signedTokens.proof(of: token, in: cluster) }
    return simpleTokens.user(of: Bytes(token.utf8)).map { VerifiedCaller(user: $0) }
  }

  /// Returns the identity of a verified DER client certificate; nil if certificate auth is off or there is no common
  /// name.
  public func proof(ofCertificate certificate: Bytes) -> VerifiedCaller? {
    guard configuration.usesCertificates else { return nil }
    return CertificateSubject.commonName(certificate).map {
      VerifiedCaller(user: $0, isToken: false)
    }
  }

  /// Returns the prefix of a new simple token: 16 random letters, which is 91 bits of entropy.
  public func makeTokenPrefix() -> Bytes {
    (0..<16).map { _ in
      let index = UInt8(entropy.next(below: 52))
      return index < 26 ? UInt8(ascii: "A") + index : UInt8(ascii: "a") + index - 26
    }
  }

  /// Signs a token for a user. Do not call this on an event loop.
  ///
  /// - Throws: `verifyOnly`.
  public func signToken(
    for user: AccessName, at revision: AuthRevision, in cluster: ClusterID
  ) throws(IdentityError) -> Bytes {
    guard let signedTokens else { throw .options("tokens are not signed") }
    return try signedTokens.sign(for: user, at: revision, in: cluster)
  }

  // MARK: Passwords

  /// Hashes a password on the hashing pool.
  /// - Parameter completion: called on any thread with the hash, or with nil if the queue is full.
  public func hash(
    _ password: Bytes, for source: LoginSource,
    completion: @escaping @Sendable (_ hash: Bytes?) -> Void
  ) {
    let salt = Self.random(16, entropy)
    let cost = configuration.hashCost
    pool.run(for: source) {
      completion(PasswordHash.make(password, cost: cost, random: salt))
    } refuse: {
      completion(nil)
    }
  }

  /// Verifies a password on the hashing pool. A nil hash matches nothing.
  /// - Parameter leastCost: the minimum bcrypt cost of a failure. Pass the highest cost of any stored hash, so that
  ///   timing does not reveal the user or whether it exists.
  /// - Parameter completion: called on any thread with the result, or with nil if the queue is full.
  public func verify(
    _ password: Bytes, against hash: Bytes?, leastCost: Int, for source: LoginSource,
    completion: @escaping @Sendable (_ isRight: Bool?) -> Void
  ) {
    let leastCost = max(leastCost, configuration.hashCost)
    pool.run(for: source) {
      completion(PasswordHash.verify(password, against: hash, leastCost: leastCost))
    } refuse: {
      completion(nil)
    }
  }

  private static func random(_ count: Int, _ entropy: any Entropy) -> Bytes {
    // Avoid zero bytes, which bcrypt treats as a terminator.
    (0..<count).map { _ in UInt8(1 + entropy.next(below: 255)) }
  }
}
