package import KeelsonAPIMachinery
internal import KeelsonCEL
internal import KeelsonDocuments
package import KeelsonPrimitives

/// The file of `--authentication-config`.
///
/// Source: https://kubernetes.io/docs/reference/config-api/apiserver-config.v1.
package struct AuthenticationConfiguration: Sendable {
  package typealias Failure = ConfigurationField.Failure

  package struct Issuer: Sendable {
    package var rules: OpenIDRules
    package var discoveryURL: ByteString?
    /// PEM; empty for the system's CAs.
    package var authorities: Bytes
  }

  package struct Anonymous: Hashable, Sendable {
    package var isEnabled: Bool
    /// The only paths for anonymous requests; empty for all.
    package var paths: [ByteString]
  }

  package private(set) var issuers: [Issuer] = []
  package private(set) var anonymous: Anonymous?

  private static let issuersMax = 64

  /// - Parameter reserved: the issuers of service account tokens.
  package init(_ text: Bytes, besides reserved: [ByteString]) throws(Failure) {
    let root = try ConfigurationField(document: text)
    try root.requireKind("AuthenticationConfiguration")
    try root.allow("apiVersion", "kind", "jwt", "anonymous")

    for entry in try root["jwt"].elements() {
      guard issuers.count < Self.issuersMax else {
        throw root["jwt"].failure("has more than \(Self.issuersMax) issuers")
      }
      try entry.allow("issuer", "claimValidationRules", "claimMappings", "userValidationRules")
      var issuer = try Self.issuer(entry["issuer"])
      if (reserved + issuers.map(\.rules.issuer)).contains(issuer.rules.issuer) {
        throw entry["issuer"]["url"].failure(
          "is also that of another issuer, or of service accounts")
      }
      try issuer.rules.readMappings(entry["claimMappings"])
      try issuer.rules.readValidation(entry)
      issuers.append(issuer)
    }
    if root["anonymous"].isSet { anonymous = try Self.anonymous(root["anonymous"]) }
  }

  private static func issuer(_ field: ConfigurationField) throws(Failure) -> Issuer {
    try field.allow(
      "url", "discoveryURL", "certificateAuthority", "audiences", "audienceMatchPolicy")
    var rules = OpenIDRules(issuer: try field["url"].url(), client: "")
    rules.audiences = try field["audiences"].elements().map { audience throws(Failure) in
      try audience.required()
    }
    if rules.audiences.isEmpty { throw field["audiences"].failure("is required") }
    let policy = try field["audienceMatchPolicy"].string()
    guard policy == "MatchAny" || policy.isEmpty && rules.audiences.count == 1 else {
      throw field["audienceMatchPolicy"].failure("must be MatchAny")
    }

    let discovery =
      try field["discoveryURL"].string().isEmpty ? nil : try field["discoveryURL"].url()
    if discovery == rules.issuer { throw field["discoveryURL"].failure("must differ from url") }
    return Issuer(
      rules: rules, discoveryURL: discovery,
      authorities: Bytes(try field["certificateAuthority"].string().utf8))
  }

  private static func anonymous(_ field: ConfigurationField) throws(Failure) -> Anonymous {
    try field.allow("enabled", "conditions")
    let isEnabled = try field["enabled"].boolean(or: false)
    let paths = try field["conditions"].elements().map { condition throws(Failure) in
      try condition.allow("path")
      return try condition["path"].required()
    }
    guard isEnabled || paths.isEmpty else {
      throw field["conditions"].failure("need enabled: true")
    }
    return Anonymous(isEnabled: isEnabled, paths: paths)
  }
}

extension OpenIDRules {
  fileprivate typealias Failure = AuthenticationConfiguration.Failure

  fileprivate mutating func readMappings(_ field: ConfigurationField) throws(Failure) {
    try field.allow("username", "groups", "uid", "extra")
    let user = try Self.mapping(field["username"])
    if user.claim.isEmpty, user.expression == nil {
      throw field["username"].failure("needs a claim or an expression")
    }
    (userClaim, userPrefix, userExpression) = (user.claim, user.prefix, user.expression)
    (groupsClaim, groupsPrefix, groupsExpression) = try Self.mapping(field["groups"])
    (uidClaim, _, uidExpression) = try Self.mapping(field["uid"], hasPrefix: false)

    for entry in try field["extra"].elements() {
      try entry.allow("key", "valueExpression")
      let key = try entry["key"].required()
      let domain = ByteString(decoding: key.utf8.prefix { $0 != UInt8(ascii: "/") })
      guard NameRules.isSubdomain(domain), key.utf8.count > domain.utf8.count + 1,
        key == key.lowercased()
      else {
        throw entry["key"].failure(
          "must be a lowercase path with a domain, such as example.com/team")
      }
      if [".k8s.io", ".kubernetes.io"].contains(where: ("." + domain).hasSuffix) {
        throw entry["key"].failure("has a domain that is reserved for Kubernetes")
      }
      if extra.contains(where: { $0.key == key }) { throw entry["key"].failure("is a duplicate") }
      extra.append((key, try entry["valueExpression"].expression()))
    }
  }

  private static func mapping(_ field: ConfigurationField, hasPrefix: Bool = true) throws(Failure)
    -> (claim: ByteString, prefix: ByteString, expression: ClaimExpression?)
  {
    try field.allow("claim", "prefix", "expression")
    let claim = try field["claim"].string()
    let needsPrefix = hasPrefix && !claim.isEmpty
    guard field["prefix"].isSet == needsPrefix else {
      throw field["prefix"].failure(
        needsPrefix ? "is required with claim; it may be \"\"" : "must not be set")
    }
    if try field["expression"].string().isEmpty {
      return (claim, try field["prefix"].string(), nil)
    }
    guard claim.isEmpty else { throw field.failure("has both a claim and an expression") }
    return ("", "", try field["expression"].expression())
  }

  fileprivate mutating func readValidation(_ entry: ConfigurationField) throws(Failure) {
    for rule in try entry["claimValidationRules"].elements() {
      if try rule["claim"].string().isEmpty {
        try rule.allow("claim", "expression", "message")
        claimRules.append(try rule.rule(over: ClaimExpression.claims))
      } else {
        try rule.allow("claim", "requiredValue")
        requiredClaims.append((try rule["claim"].string(), try rule["requiredValue"].string()))
      }
    }
    for rule in try entry["userValidationRules"].elements() {
      try rule.allow("expression", "message")
      userRules.append(try rule.rule(over: ClaimExpression.user))
    }

    // Many issuers let users enter any address.
    guard let userExpression, userExpression.selects("email") else { return }
    let all = [userExpression] + claimRules + extra.map(\.values)
    guard all.contains(where: { $0.selects("email_verified") }) else {
      throw Failure(
        description:
          "\(userExpression.field) uses claims.email, so an expression must check claims.email_verified"
      )
    }
  }
}

extension ClaimExpression {
  /// Whether the source has `claims.NAME` or `claims.?NAME`.
  fileprivate func selects(_ claim: ByteString) -> Bool {
    let words = code.source.utf8.split { " \t\n.?()[]{}+-=!<>&|,:".utf8.contains($0) }
    return zip(words, words.dropFirst()).contains {
      $0.elementsEqual("claims".utf8) && $1.elementsEqual(claim.utf8)
    }
  }
}

extension ConfigurationField {
  fileprivate func url() throws(Failure) -> ByteString {
    let url = try required()
    guard OpenIDRules.isIssuerURL(url) else {
      throw failure("must be an https URL without user, query or fragment")
    }
    return url
  }

  fileprivate func expression() throws(Failure) -> ClaimExpression {
    ClaimExpression(code: try code(over: ClaimExpression.claims), field: path)
  }

  /// Reads a validation rule with its message.
  fileprivate func rule(over variable: ExpressionVariable) throws(Failure) -> ClaimExpression {
    try ClaimExpression(
      code: self["expression"].condition(over: variable), field: self["expression"].path,
      message: self["message"].string())
  }
}
