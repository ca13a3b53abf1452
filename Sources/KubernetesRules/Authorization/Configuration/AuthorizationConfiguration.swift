package import KeelsonAPIMachinery
package import KeelsonPrimitives

/// The types of authorizers in a chain, with kube-apiserver's names.
package enum AuthorizerType: ByteString, Sendable {
  case node = "Node"
  case rbac = "RBAC"
  case abac = "ABAC"
  case webhook = "Webhook"
}

/// The file of `--authorization-config`.
///
/// Source: https://kubernetes.io/docs/reference/config-api/apiserver-config.v1.
package struct AuthorizationConfiguration {
  package typealias Failure = ConfigurationField.Failure

  /// A built-in authorizer, or a webhook.
  package enum Entry<Webhook: Sendable>: Sendable {
    case node
    case rbac
    /// Only flags can configure it, as in kube-apiserver.
    case abac(ABACAuthorizer)
    case webhook(Webhook)

    package var type: AuthorizerType {
      switch self {
      case .node: .node
      case .rbac: .rbac
      case .abac: .abac
      case .webhook: .webhook
      }
    }

    package func mapWebhook<Other, Problem>(_ transform: (Webhook) throws(Problem) -> Other)
      throws(Problem) -> Entry<Other>
    {
      switch self {
      case .node: .node
      case .rbac: .rbac
      case .abac(let policies): .abac(policies)
      case .webhook(let webhook): .webhook(try transform(webhook))
      }
    }
  }

  package struct Webhook: Sendable {
    package let kubeconfig: ByteString
    package let version: ByteString
    package let timeout: Duration
    package let allowedLifetime: Duration
    package let otherLifetime: Duration
    package let rules: AuthorizationWebhookRules
  }

  package private(set) var entries: [Entry<Webhook>] = []

  package init(_ text: Bytes) throws(Failure) {
    let root = try ConfigurationField(document: text)
    try root.requireKind("AuthorizationConfiguration")
    try root.allow("apiVersion", "kind", "authorizers")

    var names: Set<ByteString> = []
    for entry in try root["authorizers"].elements() {
      try entry.allow("type", "name", "webhook")
      let type = try entry["type"].choice("Node", "RBAC", "Webhook")
      let name =
        try type == "Webhook" ? entry["name"].required() : entry["name"].choice(type.lowercased())
      guard names.insert(name).inserted else { throw entry["name"].failure("is a duplicate") }
      guard entry["webhook"].isSet == (type == "Webhook") else {
        throw entry["webhook"].failure("must be set for the type Webhook, and for no other")
      }
      entries.append(
        type == "Webhook"
          ? .webhook(try Self.webhook(entry["webhook"], named: name))
          : type == "Node" ? .node : .rbac)
    }
    if entries.isEmpty { throw root["authorizers"].failure("is required") }
  }

  private static func webhook(_ field: ConfigurationField, named name: ByteString) throws(Failure)
    -> Webhook
  {
    try field.allow(
      "authorizedTTL", "cacheAuthorizedRequests", "unauthorizedTTL", "cacheUnauthorizedRequests",
      "timeout", "subjectAccessReviewVersion", "matchConditionSubjectAccessReviewVersion",
      "failurePolicy", "connectionInfo", "matchConditions")
    let connection = field["connectionInfo"]
    try connection.allow("type", "kubeConfigFile")
    _ = try connection["type"].choice("KubeConfigFile")
    let kubeconfig = try connection["kubeConfigFile"].required()
    guard kubeconfig.hasPrefix("/") else {
      throw connection["kubeConfigFile"].failure("must be an absolute path")
    }
    guard let timeout = try duration(field["timeout"]), timeout <= .seconds(30) else {
      throw field["timeout"].failure("is required, and must be at most 30s")
    }

    let allowedLifetime = try duration(field["authorizedTTL"]) ?? .seconds(300)
    let otherLifetime = try duration(field["unauthorizedTTL"]) ?? .seconds(30)
    return try Webhook(
      kubeconfig: kubeconfig, version: field["subjectAccessReviewVersion"].choice("v1", "v1beta1"),
      timeout: timeout,
      allowedLifetime: field["cacheAuthorizedRequests"].boolean(or: true) ? allowedLifetime : .zero,
      otherLifetime: field["cacheUnauthorizedRequests"].boolean(or: true) ? otherLifetime : .zero,
      rules: AuthorizationWebhookRules(field, named: name))
  }

  /// Returns nil for an absent duration and for zero, which both select the default.
  private static func duration(_ field: ConfigurationField) throws(Failure) -> Duration? {
    guard field.isSet else { return nil }
    guard let nanoseconds = GoDuration.nanoseconds(try field.string()), nanoseconds >= 0 else {
      throw field.failure("must be a duration such as 3s")
    }
    return nanoseconds == 0 ? nil : .nanoseconds(nanoseconds)
  }
}
