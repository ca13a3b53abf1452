internal import KeelsonDocuments
public import KeelsonPrimitives

/// The OIDC discovery documents with which external systems verify service account tokens.
///
/// Source: "ServiceAccount token issuer discovery" in
/// https://kubernetes.io/docs/tasks/configure-pod-container/configure-service-account.
public enum IssuerDocument: ByteString, CaseIterable, Sendable {
  case configuration = "/.well-known/openid-configuration"
  case keys = "/openid/v1/jwks"

  /// Selects the document at a URL path, ignoring a trailing slash; nil if there is none.
  public init?(path: ByteString) {
    // Fast path: almost every request is for another path.
    guard path.hasPrefix("/.w") || path.hasPrefix("/ope") else { return nil }
    self.init(rawValue: path.hasSuffix("/") ? ByteString(path.dropLast()) : path)
  }

  public var contentType: ByteString {
    self == .keys ? "application/jwk-set+json" : "application/json"
  }

  /// Returns the document, or nil if the issuer is not an HTTPS URL that supports discovery.
  /// - Parameter keys: JSON Web Keys.
  /// - Parameter serverAddress: the server's advertised `HOST:PORT`.
  public func text(
    _ rules: TokenRules, keys: [ByteString], algorithms: Set<ByteString> = ["RS256"],
    serverAddress: ByteString
  ) -> Bytes? {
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
      ("id_token_signing_alg_values_supported", .texts(algorithms.sorted())),
    ]).goJSON
  }
}
