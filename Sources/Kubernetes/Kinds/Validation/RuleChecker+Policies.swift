internal import APIMachinery
internal import Documents

/// What the API server asks of scalers, budgets and priorities, of its own and of others' policies.
extension RuleChecker {
  // MARK: Scaling and disruption

  mutating func checkScaler(_ spec: Value) {
    let low = spec["minReplicas"]?.integerValue ?? 1
    let high = spec["maxReplicas"]?.integerValue ?? 0
    if low < 1 {
      invalid("minReplicas", .integer(low), "must be greater than or equal to 1")
      let metrics = spec["metrics"]?.elements ?? []
      if !metrics.contains(where: { $0["type"] == "Object" || $0["type"] == "External" }) {
        forbidden(
          "metrics",

          "must specify at least one Object or External metric to support scaling to zero replicas")
      }
    }
    if high < 1 { required("maxReplicas", "must be set and greater than 0") }
    if high < low {
      invalid("maxReplicas", .integer(high), "must be greater than or equal to `minReplicas`")
    }
    let target = spec["scaleTargetRef"]
    let version = target?["apiVersion"]?.text ?? ""
    if ResourceTable.groupAndVersion(version).group.isEmpty,
      target?["kind"] != "ReplicationController"
    {
      invalid("scaleTargetRef.apiVersion", version, ["apiVersion must specify API group"])
    }
  }

  /// Where a metric of each type has its contents.
  private static let metricSources = [
    "Object": "object", "Pods": "pods", "Resource": "resource", "External": "external",
    "ContainerResource": "containerResource",
  ]

  mutating func checkMetric(_ metric: Value) {
    guard let type = metric["type"]?.text, !type.isEmpty else { return }
    guard let source = Self.metricSources[type] else {
      return unsupported("type", .string(type), Self.metricSources.keys.sorted())
    }
    guard let contents = metric[source] else {
      return required(source, "must populate information for the given metric source")
    }
    let target = contents["target"] ?? .emptyObject
    let amounts = ["averageUtilization", "averageValue", "value"].filter { target[$0] != nil }
    if amounts.isEmpty {
      required("\(source).target", "must set an amount")
    }
    if let share = target["averageUtilization"]?.integerValue, share < 1 {
      invalid("\(source).target.averageUtilization", .integer(share), "must be greater than 0")
    }
  }

  mutating func checkScalingRules(_ rules: Value) {
    guard let seconds = rules["stabilizationWindowSeconds"]?.integerValue else { return }
    let field = "stabilizationWindowSeconds"
    if seconds < 0 { invalid(field, .integer(seconds), "must be greater than or equal to zero") }
    if seconds > 3600 { invalid(field, .integer(seconds), "must be less than or equal to 3600") }
  }

  mutating func checkBudget(_ spec: Value) {
    if spec["minAvailable"] != nil, spec["maxUnavailable"] != nil {
      invalid(
        "", shown: InternalForm.text(spec, as: .disruptionBudget),
        "minAvailable and maxUnavailable cannot be both set")
    }
  }

  mutating func checkPriority(_ priority: Value) {
    let name = priority[path: "metadata", "name"]?.text ?? ""
    let value = priority["value"]?.integerValue ?? 0
    let known = ["system-cluster-critical": 2_000_000_000, "system-node-critical": 2_000_001_000]
    if name.hasPrefix("system-") {
      if known[name] != Int(value) {
        let reason =
          known[name] == nil
          ? "\(name) is not a known system priority class"
          : "value of \(name) PriorityClass must be \(known[name] ?? 0)"
        forbidden(
          "metadata.name",
          "priority class names with 'system-' prefix are reserved for system use only. error: "
            + reason)
      }
    } else if value > 1_000_000_000 {
      forbidden("value", "maximum allowed value of a user defined priority is 1000000000")
    }
  }

  // MARK: Flow control

  mutating func checkFlowSchema(_ spec: Value) {
    let precedence = spec["matchingPrecedence"]?.integerValue ?? 0
    if precedence < 1 {
      invalid("matchingPrecedence", .integer(precedence), "must be a positive value")
    } else if precedence > 10_000 {
      invalid("matchingPrecedence", .integer(precedence), "must not be greater than 10000")
    }
  }

  mutating func checkPriorityLevel(_ spec: Value) {
    let isExempt = spec["type"] == "Exempt"
    if isExempt != (root[path: "metadata", "name"] == "exempt") {
      invalid("type", spec["type"], "must be 'Exempt' if and only if `name` is 'exempt'")
    }
    if spec["type"] == "Limited", spec["limited"] == nil {
      required("limited", "must not be empty when type is Limited")
    }
  }

  // MARK: Admission

  mutating func checkWebhooks(_ configuration: Value) {
    var names: Set<String> = []
    each("webhooks", of: configuration) { checker, _, webhook in
      let name = webhook["name"]?.text ?? ""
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
    } else if !effects.contains(webhook["sideEffects"]?.text ?? "") {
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
    checkClient(webhook["clientConfig"] ?? .emptyObject, at: "clientConfig")
    for (index, rule) in (webhook["rules"]?.elements ?? []).enumerated() {
      checkAdmissionRule(rule, at: "rules[\(index)]")
    }
  }

  /// Where something outside of the API server is called.
  mutating func checkClient(_ client: Value, at field: String) {
    let address = client["url"]?.text
    if (address == nil) == (client["service"] == nil) {
      return required(field, "exactly one of url or service is required")
    }
    guard let address else { return }
    let scheme = address.prefix { $0 != ":" }
    if scheme != "https" || !address.hasPrefix("https://") {
      invalid(
        "\(field).url", .string(String(scheme)),
        "'https' is the only allowed URL scheme; desired format: https://host[/path]")
    } else if address.contains(where: { "?#@".contains($0) }) {
      invalid("\(field).url", .string(address), "must have no user, query or fragment")
    }
  }

  private mutating func checkAdmissionRule(_ rule: Value, at field: String) {
    for list in ["operations", "apiGroups", "apiVersions", "resources"]
    where (rule[list]?.elements ?? []).isEmpty {
      required("\(field).\(list)")
    }
  }

  private mutating func checkConstraints(_ spec: Value) {
    guard let constraints = spec["matchConstraints"] else { return required("matchConstraints") }
    let rules = constraints["resourceRules"]?.elements ?? []
    if rules.isEmpty { required("matchConstraints.resourceRules") }
    for (index, rule) in rules.enumerated() {
      checkAdmissionRule(rule, at: "matchConstraints.resourceRules[\(index)]")
    }
  }

  mutating func checkValidatingPolicy(_ spec: Value) {
    checkConstraints(spec)
    if spec["validations"] == nil, spec["auditAnnotations"] == nil {
      for field in ["validations", "auditAnnotations"] {
        required(field, "validations or auditAnnotations must contain at least one item")
      }
    }
  }

  mutating func checkMutatingPolicy(_ spec: Value) {
    checkConstraints(spec)
    if spec["mutations"] == nil {
      required("mutations", "mutations must contain at least one item")
    }
  }

  mutating func checkPolicyBinding(_ spec: Value) {
    let actions = spec["validationActions"]?.elements ?? []
    if actions.isEmpty {
      required("validationActions", "at least one validation action is required")
    }
    check(spec["validationActions"], .eachOf(["Audit", "Deny", "Warn"]), at: "validationActions")
    if actions.contains("Deny"), actions.contains("Warn") {
      invalid(
        "validationActions", .array(actions),
        "must not contain both Deny and Warn (repeating the same validation failure information in the "
          + "API response and headers serves no purpose)")
    }
  }
}
