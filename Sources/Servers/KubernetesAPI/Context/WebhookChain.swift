package import KeelsonAuthorization
package import KeelsonKubernetesAuthentication
internal import KeelsonKubernetesCaches
internal import KeelsonKubernetesMetrics
internal import KeelsonMember
internal import KeelsonPrimitives

/// An entry of `--authorization-config`, or of an `--authorization-mode` that has a webhook.
package typealias AuthorizerEntry = AuthorizationConfiguration.Entry<
  (options: ReviewWebhookOptions, rules: AuthorizationWebhookRules)
>

/// The authorization webhooks and the built-in authorizers, in the order in which they are asked.
final class WebhookChain: Sendable {
  enum Link {
    case builtIn(any Authorizer, type: ByteString)
    case webhook(ReviewWebhook, AuthorizationWebhookRules)
  }

  let links: [Link]
  let metrics: AuthorizationMetrics
  /// Escalation checks use the stored roles, even if RBAC authorizes nothing.
  let roles: StoredRBACIndex

  init?(
    _ entries: [AuthorizerEntry], _ roles: StoredRBACIndex?, _ nodes: StoredNodeIndex?,
    _ metrics: AuthorizationMetrics, log: @escaping @Sendable (MemberNotice) -> Void
  ) {
    guard !entries.isEmpty, let roles, let nodes else { return nil }
    let hasNode = entries.contains { if case .node = $0 { true } else { false } }
    links = entries.map { entry in
      switch entry {
      case .node: .builtIn(NodeAuthorizer(RBACIndex(), nodes), type: "Node")
      // As without a webhook, RBAC implies the Node authorizer.
      case .rbac: .builtIn(hasNode ? roles : NodeAuthorizer(roles, nodes), type: "RBAC")
      case .webhook(let webhook):
        .webhook(
          ReviewWebhook(
            webhook.options, kind: "SubjectAccessReview", group: "authorization.k8s.io", log: log
          ) { result, time in
            metrics.noteCall(
              of: webhook.rules.name, result, time, failsOpen: !webhook.rules.deniesOnFailure)
          },
          webhook.rules)
      }
    }
    self.roles = roles
    self.metrics = metrics
  }
}
