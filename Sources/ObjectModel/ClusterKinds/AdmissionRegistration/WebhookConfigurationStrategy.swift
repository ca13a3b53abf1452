internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct WebhookConfigurationStrategy: ResourceStrategy {
  typealias Object = MutatingWebhookConfiguration

  static let kinds = [
    "admissionregistration.k8s.io/MutatingWebhookConfiguration",
    "admissionregistration.k8s.io/ValidatingWebhookConfiguration",
  ]
  static let traits = KindTraits {
    $0.allowsUnconditionalUpdate = false
    $0.finalizerDomains = .optional
    $0.generation = .countsChangesAndEmptyValues
  }

  static let typeRules: [TypeRule] = [
    .defaults(
      ValidatingWebhook.self, also: MutatingWebhook.self,
      values: [
        \.failurePolicy: "Fail", \.matchPolicy: "Equivalent", \.namespaceSelector: .emptyObject,
        \.objectSelector: .emptyObject, \.timeoutSeconds: 10,
      ]),
    .defaults(MutatingWebhook.self, values: [\.reinvocationPolicy: "Never"]),
    .defaults(
      RuleWithOperations.self, also: NamedRuleWithOperations.self, values: [\.scope: "*"]),
    .defaults(
      ServiceReference.self, also: ApiextensionsV1ServiceReference.self,
      ApiregistrationV1ServiceReference.self, values: [\.port: 443]),
    .fields(
      ValidatingWebhook.self, also: MutatingWebhook.self, ServiceReference.self,
      replacesSchema: true),
    .fields(
      RuleWithOperations.self, also: NamedRuleWithOperations.self,
      rules: [
        \.operations: .eachOf(["*", "CONNECT", "CREATE", "DELETE", "UPDATE"]),
        \.scope: .alwaysOneOf(["*", "Cluster", "Namespaced"]),
      ]),
    .check(MutatingWebhookConfiguration.self, also: ValidatingWebhookConfiguration.self) {
      $0.rejectRepeatedNames($1.webhooks.map(\.name), in: \Object.webhooks)
    },
    .check(MutatingWebhook.self, also: ValidatingWebhook.self) { $0.checkWebhook($1) },
    .check(NamedRuleWithOperations.self, also: RuleWithOperations.self) {
      $0.checkAdmissionRule($1)
    },
  ]
}

extension RuleChecker {
  fileprivate mutating func checkWebhook(_ webhook: MutatingWebhook) {
    let name = webhook.name
    requireName(\.name, of: webhook, .subdomain)
    if NameRules.isSubdomain(name), name.parts(separatedBy: ".").count < 3 {
      invalid(
        \.name, of: webhook, "should be a domain with at least three segments separated by dots")
    }
    if webhook.sideEffects == nil {
      required(\MutatingWebhook.sideEffects, "must specify one of None, NoneOnDryRun")
    }
    allowChoice(\.sideEffects, of: webhook, ["None", "NoneOnDryRun"])
    allowChoice(\.failurePolicy, of: webhook, ["Fail", "Ignore"])
    allowChoice(\.matchPolicy, of: webhook, ["Equivalent", "Exact"])
    allowChoice(\.reinvocationPolicy, of: webhook, ["IfNeeded", "Never"])
    checkReviewVersions(
      webhook.admissionReviewVersions, at: \MutatingWebhook.admissionReviewVersions,
      "must specify one of v1, v1beta1")
    check(
      \.timeoutSeconds, of: webhook, min: 1, max: 30,
      "the timeout value must be between 1 and 30 seconds")
    checkClientConfig(webhook.clientConfig, at: \MutatingWebhook.clientConfig)
    checkMatchConditions(of: webhook)
  }

}

extension WebhookConfigurationStrategy: TableStrategy {
  static let cells: [ByteString: CellOf<MutatingWebhookConfiguration>] = [
    "Webhooks": { configuration, _ in ByteString(configuration.webhooks.count) }
  ]
}
