internal import KeelsonAPIMachinery
internal import KeelsonAuthorization

/// Authorizes each object or collection of a request that is about several.
struct ObjectAuthorizer: Sendable {
  let authorizer: any Authorizer
  let sender: UserInfo
  var impersonation: Impersonation?

  /// Throws unless the user may make a request.
  func check(_ request: AuthorizationAttributes) throws(APIError) {
    try authorizer.check(request, for: user(for: request))
  }

  func decision(on request: AuthorizationAttributes) -> AuthorizationDecision {
    do throws(APIError) {
      return authorizer.decision(on: request, by: try user(for: request))
    } catch {
      return error.code == 403 ? .denied(isVeto: false) : .failed(error, isVeto: true)
    }
  }

  /// Impersonation can be limited to some verbs and resources.
  private func user(for request: AuthorizationAttributes) throws(APIError) -> UserInfo {
    try impersonation?.grant(for: request, from: sender, authorizer).user ?? sender
  }
}
