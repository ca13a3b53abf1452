internal import APIMachinery
internal import Documents

struct WebhookConfigurationStrategy: ResourceStrategy {
  var kinds: [String] {
    [
      "admissionregistration.k8s.io/MutatingWebhookConfiguration",
      "admissionregistration.k8s.io/ValidatingWebhookConfiguration",
    ]
  }
  var allowsUnconditionalUpdate: Bool { false }
  var generation: GenerationPolicy { .countsChanges }
  var cells: [String: Cell] { Cells.webhookConfigurationCells }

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
      "admissionregistration.v1.ValidatingWebhook admissionregistration.v1.MutatingWebhook": [
        "name": .custom, "sideEffects": .custom, "timeoutSeconds": .custom,
      ]
    ]
  }

  var typeRules: TypeChecks {
    [
      "admissionregistration.v1.ValidatingWebhookConfiguration admissionregistration.v1.MutatingWebhookConfiguration":
        { $0.checkWebhooks($1) }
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
  mutating func checkWebhooks(_ configuration: Value) {
    var names: Set<String> = []
    each("webhooks", of: configuration) { checker, _, webhook in
      let name = webhook["name"]?.string ?? ""
      if name.isEmpty {
        checker.required("name")
      } else if !NameRules.isSubdomain(name) || name.split(separator: ".").count < 3 {
        checker.invalid(
          "name", .string(name), "should be a domain with at least three segments separated by dots"
        )
      }
      if !name.isEmpty, !names.insert(name).inserted { checker.duplicate("name", .string(name)) }
      checker.checkWebhook(webhook)
    }
  }

  private mutating func checkWebhook(_ webhook: Value) {
    let effects = ["None", "NoneOnDryRun"]
    if Value.isMissing(webhook["sideEffects"]) {
      required("sideEffects", "must specify one of None, NoneOnDryRun")
    } else if !effects.contains(webhook["sideEffects"]?.string ?? "") {
      unsupported("sideEffects", webhook["sideEffects"], effects)
    }
    let versions = webhook["admissionReviewVersions"]?.elements ?? []
    if versions.isEmpty {
      required("admissionReviewVersions", "must specify one of v1, v1beta1")
    } else if !versions.contains("v1"), !versions.contains("v1beta1") {
      invalid(
        "admissionReviewVersions", .array(versions), "must include at least one of v1, v1beta1")
    }
    if let seconds = webhook["timeoutSeconds"]?.integerValue, !(1...30).contains(seconds) {
      invalid(
        "timeoutSeconds", .integer(seconds), "the timeout value must be between 1 and 30 seconds")
    }
    checkClientConfig(webhook["clientConfig"] ?? .emptyObject, at: "clientConfig")
    for (index, rule) in (webhook["rules"]?.elements ?? []).enumerated() {
      checkAdmissionRule(rule, at: "rules[\(index)]")
    }
  }
}

extension Cells {
  fileprivate static let webhookConfigurationCells: [String: Cell] = [
    "Webhooks": { object, _ in String(object.list("webhooks").count) }
  ]
}
