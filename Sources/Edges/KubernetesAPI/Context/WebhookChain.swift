internal import Authorization
internal import KubernetesAuthentication
internal import KubernetesCaches
internal import Member
package import Primitives

/// An entry of an `--authorization-mode` that has a webhook.
package enum AuthorizerName: ByteString, Sendable {
  case node = "Node"
  case rbac = "RBAC"
  case webhook = "Webhook"
}

/// The authorization webhook, and the authorizers before and after it.
final class WebhookChain: Sendable {
  let webhook: ReviewWebhook
  let before: [any Authorizer]
  let after: [any Authorizer]
  /// Escalation checks use the stored roles, even if RBAC authorizes nothing.
  let roles: StoredRBACIndex

  init?(
    _ options: KubernetesOptions, _ roles: StoredRBACIndex?, _ nodes: StoredNodeIndex?,
    log: @escaping @Sendable (MemberNotice) -> Void
  ) {
    guard let (settings, order) = options.authorizationWebhook, let roles, let nodes else {
      return nil
    }
    func authorizer(_ name: AuthorizerName) -> any Authorizer {
      if name == .node { return NodeAuthorizer(RBACIndex(), nodes) }
      // As without a webhook, RBAC implies the Node authorizer.
      return order.contains(.node) ? roles : NodeAuthorizer(roles, nodes)
    }
    webhook = ReviewWebhook(
      settings, kind: "SubjectAccessReview", group: "authorization.k8s.io", log: log)
    before = order.prefix { $0 != .webhook }.map(authorizer)
    after = order.drop { $0 != .webhook }.dropFirst().map(authorizer)
    self.roles = roles
  }
}
