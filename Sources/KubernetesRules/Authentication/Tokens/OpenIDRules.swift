public import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonKinds
public import KeelsonPrimitives

/// Maps the claims of OpenID Connect tokens to users, by `--oidc-*` or `--authentication-config`.
///
/// Source: "OpenID Connect Tokens" in https://kubernetes.io/docs/reference/access-authn-authz/authentication.
public struct OpenIDRules: Sendable {
  /// The URL that the `iss` claim must equal.
  public var issuer: ByteString
  /// The `aud` claim must contain one of these.
  public var audiences: [ByteString]
  public var userClaim = "sub"
  /// The prefix of user names. If nil, it is the issuer and `#`, unless `userClaim` is `email`.
  public var userPrefix: ByteString?
  /// The claim that lists the user's groups; empty if groups are not mapped.
  public var groupsClaim = ""
  public var groupsPrefix = ""
  public var requiredClaims: [(name: ByteString, value: ByteString)] = []
  /// Whether users and groups may have the names that Kubernetes reserves, such as `system:masters`.
  package var allowsSystemNames = false
  var uidClaim = ""
  /// An expression replaces the corresponding claim and prefix.
  var userExpression: ClaimExpression?
  var groupsExpression: ClaimExpression?
  var uidExpression: ClaimExpression?
  var extra: [(key: ByteString, values: ClaimExpression)] = []
  var claimRules: [ClaimExpression] = []
  var userRules: [ClaimExpression] = []

  /// The clock skew that kube-apiserver tolerates for these tokens.
  private static let leewaySeconds: Int64 = 60

  public init(issuer: ByteString, client: ByteString) {
    self.issuer = issuer
    audiences = [client]
  }

  package static func isIssuerURL(_ url: ByteString) -> Bool {
    let address = HTTPSAddress(url)
    return url.hasPrefix(HTTPSAddress.start) && !address.host.isEmpty && address.port != 0
      && !url.utf8.contains(where: "?#@".utf8.contains)
  }

  public struct ValidationError: Error, Hashable, Sendable {
    public let reason: ByteString

    init(_ reason: ByteString) { self.reason = "oidc: " + reason }
  }

  /// Validates the JSON claims of a token whose signature has been verified. Returns its user and expiry time.
  public func user(
    of claims: Bytes, at seconds: Int64
  ) throws(ValidationError) -> (requester: UserInfo, end: Int64) {
    guard let claims = try? Value(json: claims) else {
      throw ValidationError("parse claims: invalid JSON")
    }
    guard claims["iss"]?.string == issuer else {
      throw ValidationError("verify token: unexpected issuer")
    }
    let named = claims["aud"]?.string.map { [$0] } ?? claims.list("aud").compactMap(\.string)
    guard audiences.contains(where: { named.contains($0) }) else {
      let expected = audiences.map(GoText.quoted).joined(separator: " or ")
      throw ValidationError("verify token: expected audience \(expected)")
    }
    guard let end = try Self.time("exp", in: claims), end >= seconds else {
      throw ValidationError("verify token: token is expired")
    }
    _ = try Self.time("iat", in: claims)
    if claims["nbf"] != .null, let start = try Self.time("nbf", in: claims),
      start > seconds + Self.leewaySeconds
    {
      throw ValidationError("verify token: token is not valid yet")
    }
    for (name, value) in requiredClaims where claims[name] != .string(value) {
      throw ValidationError("required claim \(name) is missing or has a different value")
    }
    for rule in claimRules { try rule.check(claims) }

    let (name, uid, groups, extra) = try (user(claims), uid(claims), groups(claims), extra(claims))
    // The rules see the user without the group system:authenticated.
    let mapped = Value.object([
      "extra": extra, "groups": .array(groups.map(Value.string)), "uid": .string(uid),
      "username": .string(name),
    ])
    for rule in userRules { try rule.check(mapped) }
    if !allowsSystemNames { try Self.checkIsUnreserved(name, groups) }

    var requester = UserInfo(name, uid: uid, groups: groups)
    requester.setExtra(extra)
    return (requester, end)
  }

  /// Whoever can name a user or a group at the issuer would otherwise get the rights of an
  /// administrator, a node or a service account, without any binding.
  private static func checkIsUnreserved(_ name: ByteString, _ groups: [ByteString])
    throws(ValidationError)
  {
    // Every user of an issuer is in this group anyway.
    let names = [name] + groups.filter { $0 != "system:authenticated" }
    guard let reserved = names.first(where: { $0.hasPrefix("system:") }) else { return }
    throw ValidationError(
      "the name \(GoText.quoted(reserved)) is reserved; set a prefix, or --allow-oidc-system-names")
  }

  /// Reads a number of seconds, which kube-apiserver also accepts as a string.
  private static func time(_ name: ByteString, in claims: Value) throws(ValidationError) -> Int64? {
    guard let claim = claims[name] else { return nil }
    let number = claim.string.flatMap { try? Value(json: Bytes($0.utf8)) } ?? claim
    guard let seconds = number.numericDate else {
      throw ValidationError("verify token: the claim \(name) is not a time")
    }
    return seconds
  }

  private func uid(_ claims: Value) throws(ValidationError) -> ByteString {
    if let uidExpression { return try uidExpression.string(claims) }
    if uidClaim.isEmpty { return "" }
    guard let uid = claims[uidClaim]?.string else {
      throw ValidationError("parse uid claim \(GoText.quoted(uidClaim)): not a string")
    }
    return uid
  }

  private func extra(_ claims: Value) throws(ValidationError) -> Value {
    var map = Value.Object()
    if let id = claims["jti"]?.string, !id.isEmpty {
      map[UserInfo.credentialID] = .array([.string("JTI=" + id)])
    }
    for (key, expression) in extra {
      let values = try expression.strings(claims)
      if !values.isEmpty { map[key] = .array(values.map(Value.string)) }
    }
    return .object(map)
  }

  private func user(_ claims: Value) throws(ValidationError) -> ByteString {
    if let name = try userExpression?.string(claims) {
      if name.isEmpty {
        throw ValidationError("the expression for the user name returned an empty string")
      }
      return name
    }
    guard let name = claims[userClaim]?.string, !name.isEmpty else {
      throw ValidationError("parse username claims \(GoText.quoted(userClaim)): claim not present")
    }
    guard userClaim == "email" else { return (userPrefix ?? "\(issuer)#") + name }
    if let isVerified = claims["email_verified"], isVerified != true {
      throw ValidationError("email not verified")
    }
    return (userPrefix ?? "") + name
  }

  private func groups(_ claims: Value) throws(ValidationError) -> [ByteString] {
    if let groupsExpression { return try groupsExpression.strings(claims) }
    guard !groupsClaim.isEmpty, let claim = claims[groupsClaim], claim != .null else { return [] }
    // Some issuers send a single string instead of a list.
    let names = claim.string.map { [$0] } ?? claim.elements?.compactMap(\.string)
    guard let names, names.count == claim.elements?.count ?? 1 else {
      throw ValidationError(
        "parse groups claim \(GoText.quoted(groupsClaim)): not a list of strings")
    }
    return names.map { groupsPrefix + $0 }
  }
}
