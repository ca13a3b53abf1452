public import APIMachinery
internal import Documents
public import Primitives

/// Whom the tokens of an OpenID Connect issuer stand for, in the terms of kube-apiserver's flags.
///
/// Source: "OpenID Connect Tokens" in https://kubernetes.io/docs/reference/access-authn-authz/authentication.
public struct OpenIDRules: Sendable {
  /// The issuer's URL, as its tokens name it.
  public var issuer: String
  /// The client for whom tokens must be.
  public var client: String
  /// The claim that names the user.
  public var userClaim = "sub"
  /// What stands in front of users' names; nil: the issuer and `#`, unless the claim is `email`.
  public var userPrefix: String?
  /// The claim that names the user's groups; empty: there are none.
  public var groupsClaim = ""
  /// What stands in front of their names.
  public var groupsPrefix = ""
  /// Claims that a token must have, with their texts.
  public var requiredClaims: [(name: String, value: String)] = []

  /// By how much clocks may differ, as kube-apiserver has it for these tokens.
  private static let leewaySeconds: Int64 = 300

  /// Describes an issuer.
  public init(issuer: String, client: String) {
    self.issuer = issuer
    self.client = client
  }

  /// Why a token counts for nothing.
  public struct ValidationError: Error, Hashable, Sendable {
    /// What is told about it.
    public let reason: String

    init(_ reason: String) { self.reason = "oidc: " + reason }
  }

  /// Who is meant by a token whose signature has been checked, and until when.
  /// - Parameter claims: what it says, as JSON.
  public func user(
    of claims: Bytes, at seconds: Int64
  ) throws(ValidationError) -> (requester: UserInfo, end: Int64) {
    guard let claims = try? Value(json: claims) else {
      throw ValidationError("parse claims: no JSON")
    }
    guard claims["iss"]?.text == issuer else {
      throw ValidationError("verify token: another issuer")
    }
    let audiences = claims["aud"]?.text.map { [$0] } ?? claims.list("aud").compactMap(\.text)
    guard audiences.contains(client) else {
      throw ValidationError("verify token: expected audience \(GoText.quoted(client))")
    }
    guard let end = claims["exp"]?.numericDate, end >= seconds else {
      throw ValidationError("verify token: token is expired")
    }
    if let start = claims["nbf"]?.numericDate, start > seconds + Self.leewaySeconds {
      throw ValidationError("verify token: token is not valid yet")
    }
    for (name, value) in requiredClaims where claims[name]?.text != value {
      throw ValidationError("required claim \(name) is not there, or has another value")
    }
    let requester = UserInfo(try user(claims), groups: try groups(claims))
    return (requester, end)
  }

  private func user(_ claims: Value) throws(ValidationError) -> String {
    guard let name = claims[userClaim]?.text, !name.isEmpty else {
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
    // Some issuers have one role, and no list.
    let names = claim.text.map { [$0] } ?? claim.elements?.compactMap(\.text)
    guard let names, names.count == claim.elements?.count ?? 1 else {
      throw ValidationError(
        "parse groups claim \(GoText.quoted(groupsClaim)): it is no list of texts")
    }
    return names.map { groupsPrefix + $0 }
  }
}
