internal import KeelsonAuthentication
internal import KeelsonDocuments
internal import KeelsonHTTPTransport
internal import KeelsonIdentity
internal import KeelsonKubernetesAPI
internal import KeelsonKubernetesAuthentication
internal import KeelsonLinuxEnvironment
internal import KeelsonPrimitives

/// Parses the Kubernetes API's token flags: `--service-account-…`, `--api-audiences` and `--oidc-…`.
enum TokenFlags {
  private static let longest: Int64 = 1 << 32

  static func rules(_ values: FlagValues) throws(FlagError) -> TokenRules {
    var rules = TokenRules()
    rules.issuers = values.list("service-account-issuer").map(ByteString.init)
    if rules.issuers.isEmpty {
      throw FlagError(description: "--service-account-issuer must not be empty")
    }
    rules.apiAudiences = values.list("api-audiences").map(ByteString.init)
    let seconds = values.nanoseconds("service-account-max-token-expiration") / 1_000_000_000
    if values.nanoseconds("service-account-max-token-expiration") != 0 {
      guard (3_600...longest).contains(seconds) else {
        throw FlagError(
          description:
            "--service-account-max-token-expiration must be between 1 hour and 2^32 seconds")
      }
      rules.secondsMax = seconds
    }
    rules.extendsTokenExpiration = values.flag("service-account-extend-token-expiration")
    let place = values.text("service-account-jwks-uri")
    if !place.isEmpty {
      try checkURL(place, of: "service-account-jwks-uri")
      rules.keysURL = ByteString(place)
    }
    return rules
  }

  /// Returns the signing key, if one is given, and then the other keys that verify tokens.
  static func keys(_ values: FlagValues) throws(FlagError) -> [TokenKey] {
    var keys: [TokenKey] = []
    func add(_ path: String, _ flag: String, _ parse: (Bytes) throws -> [TokenKey])
      throws(FlagError)
    {
      for key in try ConfigurationFile.parse(path, flag: flag, parse)
      where !keys.contains(where: { $0.id == key.id }) {
        keys.append(key)
      }
    }
    let signing = values.text("service-account-signing-key-file")
    if !signing.isEmpty {
      try add(signing, "service-account-signing-key-file") { [try TokenKey(privateKey: $0)] }
    }
    for path in values.list("service-account-key-file") {
      try add(path, "service-account-key-file", TokenKey.publicKeys)
    }
    return keys
  }

  /// Returns the socket of the external signer, or nil if there is none.
  static func signerPath(_ values: FlagValues) throws(FlagError) -> String? {
    let path = values.text("service-account-signing-endpoint")
    if path.isEmpty { return nil }

    guard values.text("service-account-signing-key-file").isEmpty else {
      throw FlagError(
        description:
          "--service-account-signing-endpoint cannot be combined with --service-account-signing-key-file"
      )
    }
    guard !path.contains("://") else {
      throw FlagError(
        description:
          "--service-account-signing-endpoint is \"\(path)\"; a path or @NAME is expected"
      )
    }
    return path
  }

  /// Returns the OIDC configuration, or nil if no issuer is set.
  static func openID(
    _ values: FlagValues, besides issuers: [String]
  ) throws(FlagError) -> OpenIDConfiguration? {
    let issuer = values.text("oidc-issuer-url")
    let client = values.text("oidc-client-id")
    guard issuer.isEmpty == client.isEmpty else {
      throw FlagError(
        description: "--oidc-issuer-url and --oidc-client-id should be specified together")
    }
    if issuer.isEmpty { return nil }
    try checkURL(issuer, of: "oidc-issuer-url")
    if issuers.contains(issuer) {
      throw FlagError(
        description: "--oidc-issuer-url \(issuer) is the issuer of service accounts' tokens as well"
      )
    }
    var rules = OpenIDRules(issuer: ByteString(issuer), client: ByteString(client))
    rules.userClaim = ByteString(values.text("oidc-username-claim"))
    let prefix = values.text("oidc-username-prefix")
    if !prefix.isEmpty { rules.userPrefix = prefix == "-" ? "" : ByteString(prefix) }
    rules.allowsSystemNames = values.flag("allow-oidc-system-names")
    rules.groupsClaim = ByteString(values.text("oidc-groups-claim"))
    rules.groupsPrefix = ByteString(values.text("oidc-groups-prefix"))
    for claim in values.list("oidc-required-claim") {
      let sides = claim.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      guard sides.count == 2, !sides[0].isEmpty else {
        throw FlagError(description: "--oidc-required-claim: \"\(claim)\" is not NAME=VALUE")
      }
      rules.requiredClaims.append(("\(sides[0])", "\(sides[1])"))
    }
    let methods = values.list("oidc-signing-algs")
    for method in methods where !OpenIDConfiguration.methods.contains(ByteString(method)) {
      throw FlagError(
        description: "--oidc-signing-algs: \"\(method)\" is none of "
          + String(OpenIDConfiguration.methods.joined(separator: ", ")))
    }
    let path = values.text("oidc-ca-file")
    let authorities =
      path.isEmpty ? [] : try ConfigurationFile.bytes(of: path, flag: "oidc-ca-file")
    do throws(TransportError) {
      var configuration = OpenIDConfiguration(
        rules, methods: methods.map(ByteString.init),
        trust: try ServerTrust(authorities: authorities))
      configuration.environment = Subprocess.environment
      return configuration
    } catch { throw FlagError(description: "--oidc-ca-file \(path): \(error.message)") }
  }

  private static func checkURL(_ url: String, of flag: String) throws(FlagError) {
    guard OpenIDRules.isIssuerURL(ByteString(url)) else {
      throw FlagError(
        description: "--\(flag) is \"\(url)\"; an https URL is expected, such as"
          + " https://login.example.com")
    }
  }
}
