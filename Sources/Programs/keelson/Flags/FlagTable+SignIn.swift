extension FlagDefinition {
  static let signIn = [
    works(
      "authentication-config", .text, "", .apiServer,
      "AuthenticationConfiguration file with OIDC issuers, instead of the --oidc flags. Changes apply without a restart."
    ),
    works(
      "allow-oidc-system-names", .boolean, "false", .apiServer,
      "Accept OIDC tokens whose user or groups begin with system:, such as system:masters."),
    works(
      "authentication-token-webhook-config-file", .text, "", .apiServer,
      "Kubeconfig of a webhook that authenticates bearer tokens."),
    works(
      "authentication-token-webhook-version", .text, "v1beta1", .apiServer,
      "Version of its TokenReviews: v1 or v1beta1."),
    works(
      "authentication-token-webhook-cache-ttl", .duration, "2m", .apiServer,
      "How long its responses are cached."),
    works(
      "authorization-config", .text, "", .apiServer,
      "AuthorizationConfiguration file with a chain of authorizers, instead of the other --authorization flags. Changes of its webhooks apply without a restart."
    ),
    works(
      "authorization-policy-file", .text, "", .apiServer,
      "Policies for ABAC in --authorization-mode, one JSON object on each line."),
    works(
      "authorization-webhook-config-file", .text, "", .apiServer,
      "Kubeconfig of the Webhook in --authorization-mode."),
    works(
      "authorization-webhook-version", .text, "v1beta1", .apiServer,
      "Version of its SubjectAccessReviews: v1 or v1beta1."),
    works(
      "authorization-webhook-cache-authorized-ttl", .duration, "5m", .apiServer,
      "How long its approvals are cached."),
    works(
      "authorization-webhook-cache-unauthorized-ttl", .duration, "30s", .apiServer,
      "How long its other responses are cached."),
  ]
}
