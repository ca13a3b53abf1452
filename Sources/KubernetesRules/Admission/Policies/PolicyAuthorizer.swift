public import KeelsonAPIMachinery
public import KeelsonAuthorization
internal import KeelsonCEL
internal import KeelsonDocuments
public import KeelsonPrimitives
internal import KeelsonRequests

/// Decides the checks of `authorizer` in policies and match conditions. It may block while roles are loaded.
public typealias PolicyAuthorizer =
  @Sendable (AuthorizationAttributes, UserInfo) throws(APIError) -> (
    isAllowed: Bool, reason: ByteString
  )

extension AdmissionAttributes {
  /// The values of `authorizer` and `authorizer.requestResource`.
  var accessChecks: [AccessCheck] {
    let root = AccessCheck { [authorizer, requester = target.options.requester] check, verb in
      let user = check.serviceAccount.map(Self.user) ?? requester
      if user.isAdministrator { return (true, "") }
      guard let authorizer else {
        throw UndecidedCheck(description: "only the Kubernetes API can check this user's access")
      }
      do throws(APIError) { return try authorizer(Self.attributes(of: check, verb), user) } catch {
        throw UndecidedCheck(description: error.message)
      }
    }
    var own = root.narrowed(group: target.type.group, resource: MatchedResource(target).plural)
    (own.subresource, own.namespace, own.name) = (
      target.isLegacyBinding ? "" : subresource, namespace, target.name
    )
    return [root, own]
  }

  private static func user(_ account: (namespace: ByteString, name: ByteString)) -> UserInfo {
    var user = UserInfo()
    user.name = UserInfo.name(ofAccount: account.name, in: account.namespace)
    user.groups = UserInfo.groups(ofAccountIn: account.namespace)
    return user
  }

  private static func attributes(of check: AccessCheck, _ verb: ByteString)
    -> AuthorizationAttributes
  {
    if !check.path.isEmpty { return AuthorizationAttributes(verb, path: check.path) }
    return AuthorizationAttributes(
      verb, check.resource, subresource: check.subresource, apiGroup: check.group, name: check.name,
      namespace: check.namespace
    ).selecting(check.fieldSelector)
  }
}

private struct UndecidedCheck: Error, ByteStringConvertible {
  let description: ByteString
}
