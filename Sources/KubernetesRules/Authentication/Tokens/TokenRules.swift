public import KeelsonPrimitives

/// The settings for service account tokens, following kube-apiserver's `--service-account-*` flags.
public struct TokenRules: Hashable, Sendable {
  /// The accepted issuers. New tokens use the first.
  public var issuers = ["https://kubernetes.default.svc"]
  /// The value of `--api-audiences`. If empty, the issuers are the audiences.
  public var apiAudiences: [ByteString] = []
  /// The maximum token lifetime; nil for no limit.
  public var secondsMax: Int64?
  /// Whether injected pod tokens last a year, for clients that never reload their token.
  public var extendsTokenExpiration = true
  /// The lifetime of such a token, which only an external signer can shorten.
  package var extendedSeconds: Int64 = 365 * 86_400
  /// The JWKS URL in the discovery document; nil for this server's own.
  public var keysURL: ByteString?

  public init() {}

  public func accepts(issuer name: ByteString) -> Bool {
    name == ServiceAccountClaims.legacyIssuer || issuers.contains(name)
  }

  /// The audiences that the API accepts, which are also the default for new tokens.
  public var audiences: [ByteString] { apiAudiences.isEmpty ? issuers : apiAudiences }
}
