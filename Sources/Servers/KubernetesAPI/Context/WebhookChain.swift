package import KeelsonAuthorization
package import KeelsonKubernetesAuthentication
internal import KeelsonKubernetesMetrics
internal import KeelsonMember
internal import KeelsonPrimitives

/// An entry of `--authorization-config`, or of an `--authorization-mode` that has a webhook or ABAC.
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
  /// All built-in links as one authorizer, which knows the rules of users and roles.
  let builtIn: any Authorizer

  /// Returns nil if no entry is a webhook.
  init?(
    _ entries: [AuthorizerEntry], _ authorizers: BuiltInAuthorizers,
    _ metrics: AuthorizationMetrics, log: @escaping @Sendable (MemberNotice) -> Void
  ) {
    guard entries.contains(where: { $0.type == .webhook }) else { return nil }
    links = entries.compactMap { entry in
      guard case .webhook(let webhook) = entry else {
        return authorizers[entry.type].map { .builtIn($0, type: entry.type.rawValue) }
      }
      let client = ReviewWebhook(
        webhook.options, kind: "SubjectAccessReview", group: "authorization.k8s.io", log: log
      ) { result, time in
        metrics.noteCall(
          of: webhook.rules.name, result, time, failsOpen: !webhook.rules.deniesOnFailure)
      }
      return .webhook(client, webhook.rules)
    }
    builtIn = authorizers.union
    self.metrics = metrics
  }
}
