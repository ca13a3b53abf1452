internal import Authorization
internal import Documents
internal import Identity
internal import KubernetesAPI

/// The authentication and authorization flags of the Kubernetes API.
struct KubernetesAccessFlags: Sendable {
  var authorization = AuthorizationMode.rbac
  /// The users of `--token-auth-file`.
  var tokens = StaticTokens()
  /// How service account tokens are issued and validated.
  var tokenRules = TokenRules()
  /// The external OIDC issuer, if any.
  var openID: OpenIDConfiguration?
  var acceptsBootstrapTokens = false
  /// Client CAs that are trusted in addition to the cluster's CA, and their CRLs.
  var clientCAFile: String?
  var crlFile: String?

  init() {}

  init(_ values: FlagValues) throws(FlagError) {
    let name = values.text("authorization-mode")
    // The Node authorizer is always on, so `Node,RBAC` is the same as `RBAC`.
    guard let mode = AuthorizationMode(rawValue: name == "Node,RBAC" ? "RBAC" : name) else {
      let known = AuthorizationMode.allCases.map(\.rawValue).joined(separator: ", ")
      throw FlagError(
        description: "--authorization-mode is \"\(name)\"; one of \(known) is expected")
    }
    authorization = mode
    tokenRules = try TokenFlags.rules(values)
    openID = try TokenFlags.openID(values, besides: tokenRules.issuers)
    acceptsBootstrapTokens = values.flag("enable-bootstrap-token-auth")
    let (authorities, revoked) = (
      values.text("client-ca-file"), values.text("kube-client-crl-file")
    )
    if authorities.isEmpty, !revoked.isEmpty {
      throw FlagError(
        description:
          "--kube-client-crl-file needs --client-ca-file, the CAs that issued the CRLs; use keelsonctl kube revoke for certificates of the cluster's own CA"
      )
    }
    clientCAFile = authorities.isEmpty ? nil : authorities
    crlFile = revoked.isEmpty ? nil : revoked
    let path = values.text("token-auth-file")
    if path.isEmpty { return }
    let text = try ConfigurationFile.bytes(of: path, flag: "token-auth-file")
    do throws(IdentityError) { tokens = try StaticTokens(text) } catch {
      throw FlagError(description: "--token-auth-file \(path): \(error)")
    }
  }
}
