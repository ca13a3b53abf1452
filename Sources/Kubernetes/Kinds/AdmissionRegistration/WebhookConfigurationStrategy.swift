internal import APIMachinery
internal import APITypes
internal import Documents
internal import Primitives

struct WebhookConfigurationStrategy: ResourceStrategy {
  typealias Object = MutatingWebhookConfiguration

  var kinds: [ByteString] {
    [
      "admissionregistration.k8s.io/MutatingWebhookConfiguration",
      "admissionregistration.k8s.io/ValidatingWebhookConfiguration",
    ]
  }
  var traits: KindTraits {
    KindTraits {
      $0.allowsUnconditionalUpdate = false
      $0.finalizerDomains = .optional
      $0.generation = .countsChangesAndEmptyValues
    }
  }

  var typeRules: [TypeRule] {
    [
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
}

extension RuleChecker {
  fileprivate mutating func checkWebhook(_ webhook: MutatingWebhook) {
    let name = webhook.name
    requireName(\.name, of: webhook, .subdomain)
    if NameRules.isSubdomain(name), name.parts(separatedBy: ".").count < 3 {
      invalid(
        \MutatingWebhook.name, name,
        ["should be a domain with at least three segments separated by dots"])
    }
    if webhook.sideEffects == nil {
      required(\MutatingWebhook.sideEffects, "must specify one of None, NoneOnDryRun")
    }
    allowChoice(\.sideEffects, of: webhook, ["None", "NoneOnDryRun"])
    allowChoice(\.failurePolicy, of: webhook, ["Fail", "Ignore"])
    allowChoice(\.matchPolicy, of: webhook, ["Equivalent", "Exact"])
    allowChoice(\.reinvocationPolicy, of: webhook, ["IfNeeded", "Never"])
    checkReviewVersions(of: webhook)
    if let seconds = webhook.timeoutSeconds, !(1...30).contains(seconds) {
      invalid(
        \.timeoutSeconds, of: webhook, "the timeout value must be between 1 and 30 seconds")
    }
    checkClientConfig(webhook.clientConfig, at: \MutatingWebhook.clientConfig)
    if webhook.clientConfig.url == nil {
      ifSet(\.clientConfig.service, of: webhook) { $0.checkWebhookService($1) }
    }
    checkMatchConditions(of: webhook)
  }

  private mutating func checkReviewVersions(of webhook: MutatingWebhook) {
    let field = \MutatingWebhook.admissionReviewVersions
    let versions = webhook.admissionReviewVersions
    if versions.isEmpty { return required(field, "must specify one of v1, v1beta1") }
    var seen: Set<ByteString> = []
    each(field, of: webhook) { checker, _, text in
      checker.invalid(
        "", text,
        seen.insert(text).inserted
          ? NameRules.errorMessages(label1035: text) : ["duplicate version"])
    }
    if seen.isDisjoint(with: ["v1", "v1beta1"]) {
      invalid(field, versions.raw, "must include at least one of v1, v1beta1")
    }
  }

  private mutating func checkWebhookService(_ service: ServiceReference) {
    // kube-apiserver reports a missing name as a missing namespace, and the reverse.
    if service.namespace.isEmpty { required(\ServiceReference.name) }
    if service.name.isEmpty { required(\ServiceReference.namespace) }
    checkBackendPort(of: service)
    let (path, field) = (service.path ?? "", \ServiceReference.path)
    if path.isEmpty || path == "/" { return }
    if !path.hasPrefix("/") { invalid(field, path, ["must start with a '/'"]) }
    var segments = ByteString(decoding: path.utf8.dropFirst()).parts(separatedBy: "/")
    if segments.count > 1, segments.last == "" { segments.removeLast() }
    for (index, segment) in segments.prefix(FieldError.countMax).enumerated() {
      let messages =
        segment.isEmpty
        ? [" may not be empty"] : NameRules.errorMessages(subdomain: segment).map { ": " + $0 }
      invalid(field, path, messages.map { "segment[\(index)]\($0)" })
    }
  }
}

extension WebhookConfigurationStrategy: TableStrategy {
  var cells: [ByteString: CellOf<MutatingWebhookConfiguration>] {
    ["Webhooks": { configuration, _ in ByteString(configuration.webhooks.count) }]
  }
}
