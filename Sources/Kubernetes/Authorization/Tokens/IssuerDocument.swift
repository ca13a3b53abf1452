internal import Documents
public import Primitives

/// What others read who check the tokens of service accounts themselves.
///
/// Source: "ServiceAccount token issuer discovery" in
/// https://kubernetes.io/docs/tasks/configure-pod-container/configure-service-account.
public enum IssuerDocument: String, CaseIterable, Sendable {
  /// Who issues tokens, and where the keys are.
  case configuration = "/.well-known/openid-configuration"
  /// The keys that check them.
  case keys = "/openid/v1/jwks"

  /// Nil for other paths. A slash at the end says nothing.
  public init?(path: String) {
    // Almost every request is for something else.
    guard path.hasPrefix("/.w") || path.hasPrefix("/ope") else { return nil }
    self.init(rawValue: path.hasSuffix("/") ? String(path.dropLast()) : path)
  }

  /// What the header `Content-Type` says.
  public var contentType: String {
    self == .keys ? "application/jwk-set+json" : "application/json"
  }

  /// The document; nil if the issuer is no URL under which somebody could look for it.
  /// - Parameter keys: web keys, in JSON.
  /// - Parameter serverAddress: where clients reach the server, as `HOST:PORT`.
  public func text(_ rules: TokenRules, keys: [String], serverAddress: String) -> Bytes? {
    let issuer = rules.issuers[0]
    guard issuer.hasPrefix("https://"), !issuer.contains("?"), !issuer.contains("#") else {
      return nil
    }
    if self == .keys { return Bytes("{\"keys\":[\(keys.joined(separator: ","))]}".utf8) }
    let url = rules.keysURL ?? "https://\(serverAddress)\(Self.keys.rawValue)"
    return OrderedValue.members([
      ("issuer", .scalar(.string(issuer))), ("jwks_uri", .scalar(.string(url))),
      ("response_types_supported", .array(["id_token"])),
      ("subject_types_supported", .array(["public"])),
      ("id_token_signing_alg_values_supported", .array(["RS256"])),
    ]).goJSON
  }
}
