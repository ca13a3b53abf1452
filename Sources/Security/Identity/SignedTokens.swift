internal import KeelsonAccess
internal import KeelsonEnvironment
internal import KeelsonPrimitives

/// How tokens are signed and checked (`--auth-token jwt,…`).
public struct SignedTokenConfiguration: Sendable {
  /// The signing algorithm. A token with any other is invalid.
  public var method: SigningMethod
  /// PEM files with verification keys. There can be several during a key rotation.
  public var publicKeyFiles: [String]
  /// Files with PEM private keys or HMAC secrets. The first one signs, and all of them verify.
  public var privateKeyFiles: [String]
  public var lifetime: Duration

  public init(
    method: SigningMethod, publicKeyFiles: [String] = [], privateKeyFiles: [String] = [],
    lifetime: Duration = .seconds(300)
  ) {
    self.method = method
    self.publicKeyFiles = publicKeyFiles
    self.privateKeyFiles = privateKeyFiles
    self.lifetime = lifetime
  }
}

/// Signs and verifies JWTs (RFC 7519) with etcd's claims `username`, `revision` and `exp`. An additional `cluster`
/// claim keeps a token from being accepted by other clusters that have the same key.
final class SignedTokens: Sendable {
  private struct Verified: Sendable {
    var proof: VerifiedCaller
    var end: UInt64
    /// The cluster ID. Nil for tokens from etcd and from Keelson's first release, which have no `cluster` claim.
    var cluster: ByteString?

    func stands(in cluster: ClusterID, at time: UInt64) -> Bool {
      end > time && (self.cluster.map(String.init) ?? cluster.description) == cluster.description
    }
  }

  private let method: SigningMethod
  private let lifetimeSeconds: UInt64
  private let signer: SigningKey?
  private let keys: [SigningKey]
  private let clock: any Clock
  private let verified = TokenVerificationCache<Verified>()

  init(_ configuration: SignedTokenConfiguration, clock: any Clock) throws(IdentityError) {
    method = configuration.method
    lifetimeSeconds = UInt64(max(1, configuration.lifetime.components.seconds))
    self.clock = clock
    var keys: [SigningKey] = []
    for file in configuration.privateKeyFiles {
      keys.append(try SigningKey(privateFile: file, method: method))
    }
    signer = keys.first
    for file in configuration.publicKeyFiles where !method.isSymmetric {
      keys.append(try SigningKey(publicFile: file, method: method))
    }
    if keys.isEmpty {
      throw .options(
        "tokens of \(method.name) need \(method.isSymmetric ? "priv-key" : "pub-key or priv-key")")
    }
    self.keys = keys
  }

  func sign(
    for user: AccessName, at revision: AuthRevision, in cluster: ClusterID
  ) throws(IdentityError) -> Bytes {
    guard let signer, signer.isPrivate else { throw .verifyOnly }
    let end = now + lifetimeSeconds
    let header = "{\"alg\":\"\(method.name)\",\"typ\":\"JWT\"}"
    let claims =
      "{\"cluster\":\"\(cluster)\",\"exp\":\(end),\"revision\":\(revision),"
      + "\"username\":\(Self.quoted(user.description))}"
    return try JSONWebToken.make(header: ByteString(header), claims: Bytes(claims.utf8), by: signer)
  }

  /// Returns a token's identity; nil if it is invalid, expired, not yet valid, or from another cluster.
  func proof(of token: ByteString, in cluster: ClusterID) -> VerifiedCaller? {
    let now = now
    if let known = verified.finding(for: token) {
      return known.stands(in: cluster, at: now) ? known.proof : nil
    }
    guard let checked = check(Bytes(token.utf8)), checked.stands(in: cluster, at: now) else {
      return nil
    }
    verified.note(checked, for: token)
    return checked.proof
  }

  private var now: UInt64 { UInt64(max(0, clock.wallTime().seconds)) }

  private func check(_ token: Bytes) -> Verified? {
    guard let token = JSONWebToken(token), token.method == method,
      keys.contains(where: { $0.verify(token.signature, of: token.signed) }),
      let claims = JSONWebToken.members(token.claims),
      let user = claims["username"]?.string, let revision = Self.unsigned(claims["revision"]),
      let end = Self.unsigned(claims["exp"])
    else { return nil }
    if claims["nbf"] != nil {
      guard let begin = Self.unsigned(claims["nbf"]), begin <= now else { return nil }
    }
    if claims["cluster"] != nil, claims["cluster"]?.string == nil { return nil }
    return Verified(
      proof: VerifiedCaller(user: AccessName(String(user)), revision: AuthRevision(revision)),
      end: end,
      cluster: claims["cluster"]?.string)
  }

  /// Returns a non-negative numeric claim, rounded down.
  private static func unsigned(_ claim: RawJSON?) -> UInt64? {
    guard let literal = claim?.literal else { return nil }
    if let integer = UInt64(literal) { return integer }
    guard let number = Double(literal), number >= 0, number < 0x1p63 else { return nil }
    return UInt64(number)
  }

  private static func quoted(_ text: String) -> String {
    var quoted = "\""
    for scalar in text.unicodeScalars {
      switch scalar {
      case "\"", "\\": quoted += "\\\(scalar)"
      case _ where scalar.value < 0x20:
        let digits = String(scalar.value, radix: 16)
        quoted += "\\u" + String(repeating: "0", count: 4 - digits.count) + digits
      default: quoted.unicodeScalars.append(scalar)
      }
    }
    return quoted + "\""
  }
}
