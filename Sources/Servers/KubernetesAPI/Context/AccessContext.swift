internal import KeelsonAPIMachinery
internal import KeelsonAdmission
internal import KeelsonAuthorization
internal import KeelsonKubernetesAuthentication
internal import KeelsonKubernetesCaches
internal import KeelsonKubernetesMetrics
internal import KeelsonKubernetesRuntime
internal import KeelsonMember
public import KeelsonPrimitives
internal import Synchronization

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
  /// The built-in authorizers. Requests use their own `authorizer`, which adds the webhooks.
  let authorizer: any Authorizer
  /// Whether RBAC is among the authorizers.
  let usesRBAC: Bool
  let policyAuthorizer: PolicyAuthorizer
  private let isChainConfigured: Bool
  private let chain: Mutex<WebhookChain?>
  private let makeChain: @Sendable ([AuthorizerEntry]) -> WebhookChain?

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
    nodes = roles.map { _ in StoredNodeIndex(store, member.watches) }

    var builtIn: BuiltInAuthorizers?
    if let roles, let nodes {
      let configured = BuiltInAuthorizers(options.authorizers, roles, nodes)
      builtIn = configured
      authorizer = configured.union
    } else {
      authorizer = authorization == .everyone ? AlwaysAllowAuthorizer() : RBACIndex()
    }
    usesRBAC = builtIn?[.rbac] != nil
    makeChain = { [builtIn] entries in
      builtIn.flatMap { WebhookChain(entries, $0, metrics.authorization, log: log) }
    }
    isChainConfigured = !options.authorizers.isEmpty
    chain = Mutex(makeChain(options.authorizers))

    policyAuthorizer = { [authorizer] request, user throws(APIError) in
      // A policy can ask about another user than the requester, for whom the roles may not be loaded.
      if let roles, !roles.isUpToDate() { try roles.refresh() }
      return (authorizer.allows(request, to: user), authorizer.reason(for: request, of: user))
    }
  }

  /// The chain for a new request, which keeps it until it ends. Nil if there is no webhook.
  var webhookChain: WebhookChain? { isChainConfigured ? chain.withLock { $0 } : nil }

  /// Replaces the webhooks and the order. The entries must have the same built-in authorizers.
  func replaceChain(with entries: [AuthorizerEntry]) {
    let new = makeChain(entries)
    chain.withLock { $0 = new }
  }
}
