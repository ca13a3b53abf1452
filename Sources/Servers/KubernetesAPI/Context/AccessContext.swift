internal import KeelsonAPIMachinery
internal import KeelsonAdmission
internal import KeelsonAuthorization
internal import KeelsonKubernetesAuthentication
internal import KeelsonKubernetesCaches
internal import KeelsonKubernetesMetrics
internal import KeelsonKubernetesRuntime
internal import KeelsonMember
public import KeelsonPrimitives

/// The authorization modes. `RBAC`, `AlwaysDeny` and `AlwaysAllow` are kube-apiserver's names.
public enum AuthorizationMode: ByteString, CaseIterable, Sendable {
  /// RBAC, and the Node authorizer for kubelets.
  case rbac = "RBAC"
  /// Like `rbac`, and RBAC also governs the `/registry/` keys in the etcd API.
  case rbacWithRegistryKeys = "registry"
  /// Only administrators are allowed.
  case administrators = "AlwaysDeny"
  /// Every authenticated user may do everything.
  case everyone = "AlwaysAllow"
}

/// The state with which requests are authenticated and authorized.
final class AccessContext: Sendable {
  let authenticator: RequestAuthenticator
  /// The RBAC index. Nil if RBAC is disabled.
  let roles: StoredRBACIndex?
  /// The node graph. Nil if RBAC is disabled.
  let nodes: StoredNodeIndex?
  /// RBAC and the Node authorizer. Requests use their own `authorizer`, which adds the webhook.
  let authorizer: any Authorizer
  let webhookChain: WebhookChain?
  /// Whether RBAC is among the authorizers.
  let usesRBAC: Bool
  let policyAuthorizer: PolicyAuthorizer

  init(
    _ member: Member, _ store: DecryptingStore, clients: AuthenticationOptions,
    _ authorization: AuthorizationMode, _ keyAuthorizer: RegistryKeyAuthorizer?,
    _ options: KubernetesOptions, _ metrics: RequestMetrics,
    log: @escaping @Sendable (MemberNotice) -> Void
  ) {
    authenticator = RequestAuthenticator(
      clients, member, store, member.readers, metrics.authentication, log: log)

    let roles =
      authorization == .administrators || authorization == .everyone
      ? nil : keyAuthorizer?.roles ?? StoredRBACIndex(store, member.watches)
    self.roles = roles
    let isInChain = options.authorizers.contains { if case .rbac = $0 { true } else { false } }
    usesRBAC = roles != nil && (options.authorizers.isEmpty || isInChain)
    nodes = roles.map { _ in StoredNodeIndex(store, member.watches) }
    if let roles, let nodes {
      authorizer = NodeAuthorizer(roles, nodes)
    } else {
      authorizer = authorization == .everyone ? AlwaysAllowAuthorizer() : RBACIndex()
    }
    webhookChain = WebhookChain(options.authorizers, roles, nodes, metrics.authorization, log: log)
    policyAuthorizer = { [authorizer] request, user throws(APIError) in
      // A policy can ask about another user than the requester, for whom the roles may not be loaded.
      if let roles, !roles.isUpToDate() { try roles.refresh() }
      return (authorizer.allows(request, to: user), authorizer.reason(for: request, of: user))
    }
  }
}
