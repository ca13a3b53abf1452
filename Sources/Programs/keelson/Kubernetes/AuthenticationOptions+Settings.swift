internal import KeelsonAuthentication
internal import KeelsonKubernetesAPI
internal import KeelsonKubernetesAuthentication
internal import KeelsonPrimitives
internal import KeelsonProxy

extension AuthenticationOptions {
  /// Combines the flags with the administrator's token, which is stored with the CA.
  init(_ settings: ServerSettings, _ authority: ClusterCA) throws {
    let access = settings.kubernetesAccess
    let proxy = settings.kubernetes.proxy
    self.init(
      administrator: StoredCA.administrator, token: ByteString(authority.token),
      others: access.tokens)
    replaceAdministratorToken(
      ByteString(authority.token), notBefore: authority.administratorNotBefore)

    openID = access.openID
    tokenWebhook = access.tokenWebhook
    anonymousPaths = access.authenticationFile?.anonymous?.paths ?? []
    anonymous = access.anonymous
    tokenKeys = access.tokenKeys
    frontProxy = try proxy.frontProxyCAFile.map {
      try FrontProxyAuthenticator(proxy.frontProxy, caFile: $0)
    }
    acceptsBootstrapTokens = access.acceptsBootstrapTokens
  }
}
