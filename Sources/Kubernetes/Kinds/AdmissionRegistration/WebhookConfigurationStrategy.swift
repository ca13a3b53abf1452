internal import APIMachinery
internal import Documents
internal import Primitives

struct WebhookConfigurationStrategy: UntypedStrategy {
  var kinds: [ByteString] {
    [
      "admissionregistration.k8s.io/MutatingWebhookConfiguration",
      "admissionregistration.k8s.io/ValidatingWebhookConfiguration",
    ]
  }
  var allowsUnconditionalUpdate: Bool { false }
  var finalizerDomains: FinalizerDomains { .optional }
  var generation: GenerationPolicy { .countsChangesAndEmptyValues }
  var cells: [ByteString: Cell] { Cells.webhookConfigurationCells }

  var defaults: DefaultValues {
    [
      "admissionregistration.v1.ValidatingWebhook": Self.webhook,
      "admissionregistration.v1.MutatingWebhook": Self.mutatingWebhook,
      "admissionregistration.v1.RuleWithOperations admissionregistration.v1.NamedRuleWithOperations":
        ["scope": "*"],
      "admissionregistration.v1.ServiceReference apiextensions.v1.ServiceReference apiregistration.v1.ServiceReference":
        ["port": 443],
    ]
  }

  var fieldRules: FieldRules {
    [
      """
      admissionregistration.v1.ValidatingWebhook admissionregistration.v1.MutatingWebhook \
      admissionregistration.v1.ServiceReference
      """: ["*": .custom],
      "admissionregistration.v1.RuleWithOperations admissionregistration.v1.NamedRuleWithOperations":
        [
          "operations": .eachOf(["*", "CONNECT", "CREATE", "DELETE", "UPDATE"]),
          "scope": .alwaysOneOf(["*", "Cluster", "Namespaced"]),
        ],
    ]
  }

  var typeChecks: TypeChecks {
    [
      "admissionregistration.v1.ValidatingWebhookConfiguration admissionregistration.v1.MutatingWebhookConfiguration":
        { $0.rejectRepeatedNames("webhooks", of: $1) },
      "admissionregistration.v1.ValidatingWebhook admissionregistration.v1.MutatingWebhook": {
        $0.checkWebhook($1)
      },
      "admissionregistration.v1.RuleWithOperations admissionregistration.v1.NamedRuleWithOperations":
        { $0.checkAdmissionRule($1) },
    ]
  }

  private static let webhook: Value.Object = [
    "failurePolicy": "Fail", "matchPolicy": "Equivalent", "namespaceSelector": .emptyObject,
    "objectSelector": .emptyObject, "timeoutSeconds": 10,
  ]

  private static let mutatingWebhook: Value.Object = {
    var fields = webhook
    fields["reinvocationPolicy"] = "Never"
    return fields
  }()
}

extension RuleChecker {
  fileprivate mutating func checkWebhook(_ webhook: Value) {
    let name = webhook.string("name")
    requireName("name", of: webhook, .subdomain)
    if NameRules.isSubdomain(name), name.parts(separatedBy: ".").count < 3 {
      invalid("name", name, ["should be a domain with at least three segments separated by dots"])
    }
    if webhook["sideEffects"] == nil {
      required("sideEffects", "must specify one of None, NoneOnDryRun")
    }
    allowChoice("sideEffects", of: webhook, ["None", "NoneOnDryRun"])
    allowChoice("failurePolicy", of: webhook, ["Fail", "Ignore"])
    allowChoice("matchPolicy", of: webhook, ["Equivalent", "Exact"])
    allowChoice("reinvocationPolicy", of: webhook, ["IfNeeded", "Never"])
    checkReviewVersions(of: webhook)
    if let seconds = webhook["timeoutSeconds"]?.integerValue, !(1...30).contains(seconds) {
      invalid(
        "timeoutSeconds", .integer(seconds), "the timeout value must be between 1 and 30 seconds")
    }
    let client = webhook["clientConfig"] ?? .emptyObject
    checkClientConfig(client, at: "clientConfig")
    if client["url"] == nil, let service = client["service"] {
      inside(.field("clientConfig"), .field("service")) { $0.checkWebhookService(service) }
    }
    checkMatchConditions(of: webhook)
  }

  private mutating func checkReviewVersions(of webhook: Value) {
    let field = "admissionReviewVersions"
    let versions = webhook.list(field)
    if versions.isEmpty { return required(field, "must specify one of v1, v1beta1") }
    var seen: Set<ByteString> = []
    each(field, of: webhook) { checker, _, version in
      let text = version.string ?? ""
      checker.invalid(
        "", text,
        seen.insert(text).inserted
          ? NameRules.errorMessages(label1035: text) : ["duplicate version"])
    }
    if seen.isDisjoint(with: ["v1", "v1beta1"]) {
      invalid(field, .array(versions), "must include at least one of v1, v1beta1")
    }
  }

  private mutating func checkWebhookService(_ service: Value) {
    // kube-apiserver reports a missing name as a missing namespace, and the reverse.
    check(service["namespace"], .present, at: "name")
    check(service["name"], .present, at: "namespace")
    checkBackendPort(of: service)
    let path = service.string("path")
    if path.isEmpty || path == "/" { return }
    if path.utf8.first != UInt8(ascii: "/") { invalid("path", path, ["must start with a '/'"]) }
    var segments = ByteString(decoding: path.utf8.dropFirst()).parts(separatedBy: "/")
    if segments.count > 1, segments.last == "" { segments.removeLast() }
    for (index, segment) in segments.prefix(FieldError.countMax).enumerated() {
      let messages =
        segment.isEmpty
        ? [" may not be empty"] : NameRules.errorMessages(subdomain: segment).map { ": " + $0 }
      invalid("path", path, messages.map { "segment[\(index)]\($0)" })
    }
  }
}

extension Cells {
  fileprivate static let webhookConfigurationCells: [ByteString: Cell] = [
    "Webhooks": { object, _ in ByteString(object.list("webhooks").count) }
  ]
}
