internal import KeelsonAuthentication
internal import KeelsonDocuments
internal import KeelsonIdentity
internal import KeelsonKubernetesAPI
internal import KeelsonKubernetesAuthentication
internal import KeelsonPrimitives

/// The authentication and authorization flags of the Kubernetes API.
struct KubernetesAccessFlags: Sendable {
  var authorizers = AuthorizerFlags()
  /// The users of `--token-auth-file`.
  var tokens = StaticTokens()
  /// How service account tokens are issued and validated.
  var tokenRules = TokenRules()
  /// The external OIDC issuers.
  var openID: [OpenIDConfiguration] = []
  var authenticationFile: AuthenticationFile?
  var tokenWebhook: ReviewWebhookOptions?
  var acceptsBootstrapTokens = false
  var anonymous = AuthenticationOptions.Anonymous.restricted
  /// The keys of `--service-account-signing-key-file` and `--service-account-key-file`, in this order.
  var tokenKeys: [TokenKey] = []
  /// The socket of `--service-account-signing-endpoint`.
  var signerPath: String?
  /// Client CAs that are trusted in addition to the cluster's CA, and their CRLs.
  var clientCAFile: String?
  var crlFile: String?

  var authorization: AuthorizationMode { authorizers.mode }

  init() {}

  init(_ values: FlagValues) throws(FlagError) {
    authorizers = try AuthorizerFlags(values)
    let mode = authorizers.mode
    if values.isGiven("anonymous-auth") {
      // As in kube-apiserver, AlwaysAllow never extends to anonymous users.
      anonymous = values.flag("anonymous-auth") && mode != .everyone ? .authorized : .rejected
    }
    tokenRules = try TokenFlags.rules(values)
    signerPath = try TokenFlags.signerPath(values)
    tokenKeys = try TokenFlags.keys(values)
    tokenWebhook = try WebhookFlags.token(values)
    authenticationFile = try AuthenticationFile(
      values, besides: tokenRules.issuers.map(String.init))
    openID = authenticationFile?.issuers ?? []
    if let issuer = try TokenFlags.openID(values, besides: tokenRules.issuers.map(String.init)) {
      openID = [issuer]
    }
    if let configured = authenticationFile?.anonymous {
      anonymous = configured.isEnabled && mode != .everyone ? .authorized : .rejected
    }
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
    tokens = try ConfigurationFile.parse(path, flag: "token-auth-file") { try StaticTokens($0) }
  }
}
