public import APIMachinery
internal import Documents
public import Primitives

/// Maps the claims of OpenID Connect tokens to users, following kube-apiserver's `--oidc-*` flags.
///
/// Source: "OpenID Connect Tokens" in https://kubernetes.io/docs/reference/access-authn-authz/authentication.
public struct OpenIDRules: Sendable {
  /// The URL that the `iss` claim must equal.
  public var issuer: String
  /// The client ID that the `aud` claim must contain.
  public var client: String
  public var userClaim = "sub"
  /// The prefix of user names. If nil, it is the issuer and `#`, unless `userClaim` is `email`.
  public var userPrefix: String?
  /// The claim that lists the user's groups; empty if groups are not mapped.
  public var groupsClaim = ""
  public var groupsPrefix = ""
  public var requiredClaims: [(name: String, value: String)] = []

  /// The clock skew that kube-apiserver tolerates for these tokens.
  private static let leewaySeconds: Int64 = 300

  public init(issuer: String, client: String) {
    self.issuer = issuer
    self.client = client
  }

  public struct ValidationError: Error, Hashable, Sendable {
    public let reason: String

    init(_ reason: String) { self.reason = "oidc: " + reason }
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
    let audiences = claims["aud"]?.string.map { [$0] } ?? claims.list("aud").compactMap(\.string)
    guard containsExact(audiences, client) else {
      throw ValidationError("verify token: expected audience \(GoText.quoted(client))")
    }
    guard let end = claims["exp"]?.numericDate, end >= seconds else {
      throw ValidationError("verify token: token is expired")
    }
    if let start = claims["nbf"]?.numericDate, start > seconds + Self.leewaySeconds {
      throw ValidationError("verify token: token is not valid yet")
    }
    for (name, value) in requiredClaims where claims[name] != .string(value) {
      throw ValidationError("required claim \(name) is missing or has a different value")
    }
    let requester = UserInfo(try user(claims), groups: try groups(claims))
    return (requester, end)
  }

  private func user(_ claims: Value) throws(ValidationError) -> String {
    guard let name = claims[userClaim]?.string, !name.isEmpty else {
      throw ValidationError("parse username claims \(GoText.quoted(userClaim)): claim not present")
    }
    guard userClaim == "email" else { return (userPrefix ?? "\(issuer)#") + name }
    if let isVerified = claims["email_verified"], isVerified != true {
      throw ValidationError("email not verified")
    }
    return (userPrefix ?? "") + name
  }

  private func groups(_ claims: Value) throws(ValidationError) -> [String] {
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
