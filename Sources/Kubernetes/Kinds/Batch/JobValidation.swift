internal import APIMachinery
internal import Documents
internal import Primitives

extension RuleChecker {
  /// Validates the spec of a Job, or of a CronJob's template.
  mutating func checkJob(_ spec: Value) {
    checkJobPods(spec)
    allowChoice("completionMode", of: spec, ["NonIndexed", "Indexed"])
    allowChoice(
      "podReplacementPolicy", of: spec,
      spec["podFailurePolicy"] == nil ? ["Failed", "TerminatingOrFailed"] : ["Failed"])
    if spec["maxFailedIndexes"] != nil, spec["backoffLimitPerIndex"] == nil {
      required("backoffLimitPerIndex", "when maxFailedIndexes is specified")
    }
    if let manager = spec["managedBy"]?.string { checkJobManager(manager) }
    if spec["completionMode"] == "Indexed" {
      checkIndexedJob(spec)
    } else {
      let isPlain = spec["completionMode"] ?? "NonIndexed" == "NonIndexed"
      for field in (isPlain ? ["backoffLimitPerIndex", "maxFailedIndexes"] : []) + ["successPolicy"]
      {
        if let value = spec[field] { invalid(field, value, "requires indexed completion mode") }
      }
    }
    ifSet("podFailurePolicy", of: spec) { checker, policy in
      checker.limitJobRules("rules", of: policy)
      checker.each("rules", of: policy) { $0.checkFailureRule($2, of: spec) }
    }
    if kind == "batch/Job" { return checkJobSelector(spec) }
    if spec["manualSelector"] == true { unsupported("manualSelector", true, ["nil", "false"]) }
    if let selector = spec["selector"] {
      invalid("selector", selector, "`selector` will be auto-generated")
      skippedFields.append("selector")
    }
  }

  private mutating func checkJobPods(_ spec: Value) {
    let field = "template.spec.restartPolicy"
    switch spec[path: "template", "spec", "restartPolicy"] {
    case "Never": break
    case "OnFailure":
      if spec["podFailurePolicy"] == nil { break }
      invalid(
        field, "OnFailure", ["only \"Never\" is supported when podFailurePolicy is specified"])
    case "Always", nil: required(field, "valid values: \"OnFailure\", \"Never\"")
    case let policy: unsupported(field, policy, ["OnFailure", "Never"])
    }
  }

  private mutating func checkJobManager(_ name: ByteString) {
    let parts = name.parts(separatedBy: "/", maxSplits: 1)
    if name.isEmpty {
      required("managedBy")
    } else if parts.count != 2 || parts.contains("") {
      invalid("managedBy", name, ["must be a domain-prefixed path (such as \"acme.io/foo\")"])
    } else {
      check(.string(parts[0]), .subdomain, at: "managedBy")
      let isPath = parts[1].allSatisfy {
        $0.isASCIIAlphanumeric || "/-._~%!$&'()*+,;=:".contains($0)
      }
      let rule = #"Invalid path (regex used for validation is '[A-Za-z0-9/\-._~%!$&'()*+,;=:]+')"#
      if !isPath { invalid("managedBy", parts[1], [rule]) }
    }
    if name.utf8.count > 63 { tooLong("managedBy", bytesMax: 63) }
  }

  private mutating func limitJobRules(_ field: ByteString, of owner: Value, max: Int = 20) {
    if owner.list(field).count > max { tooMany(field, owner.list(field).count, max: max) }
  }

  // MARK: Indexed Jobs

  private mutating func checkIndexedJob(_ spec: Value) {
    func limit(_ field: ByteString, to max: Int64, _ text: ByteString) {
      if let number = spec[field]?.integerValue, number > max {
        invalid(field, spec[field], "must be less than or equal to \(text)")
      }
    }
    limit("parallelism", to: 100_000, "100000 when completion mode is Indexed")
    limit("maxFailedIndexes", to: 100_000, "100000")
    guard let completions = spec["completions"]?.integerValue else {
      return required("completions", "when completion mode is Indexed")
    }
    limit("maxFailedIndexes", to: completions, "completions")
    if completions > 100_000, spec["backoffLimitPerIndex"] != nil {
      if spec["maxFailedIndexes"] == nil {
        required("maxFailedIndexes", "must be specified when completions is above 100000")
      }
      for field in ["parallelism", "maxFailedIndexes"] {
        limit(
          field, to: 10_000,
          "10000 when completions are above 100000 and used with backoff limit per index")
      }
    }
    ifSet("successPolicy", of: spec) { checker, policy in
      if policy["rules"] == nil {
        checker.required(
          "rules", "at least one rules must be specified when the successPolicy is specified")
      }
      checker.limitJobRules("rules", of: policy)
      checker.each("rules", of: policy) { $0.checkSuccessRule($2, completions: completions) }
    }
    guard kind == "batch/Job", completions > 0 else { return }
    let name = root.string("metadata", "name")
    let host = "\(name)-\(completions - 1)"
    if NameRules.errorMessages(label: host).isEmpty { return }
    outside {
      $0.invalid(
        "metadata.name", name, ["will not able to create pod with invalid DNS label: \(host)"])
    }
  }

  private mutating func checkSuccessRule(_ rule: Value, completions: Int64) {
    var limits = [(completions, "specified completions")]
    if let text = rule["succeededIndexes"]?.string {
      if text.utf8.count > 65_536 { tooLong("succeededIndexes", bytesMax: 65_536) }
      let indexes = JobIndexes(text, below: completions)
      checkIndexes(indexes, at: "succeededIndexes")
      limits.append((indexes.count, "indexes in the specified succeededIndexes field"))
    } else if rule["succeededCount"] == nil {
      required("", "at least one of succeededCount or succeededIndexes must be specified")
    }
    guard let count = rule["succeededCount"]?.integerValue else { return }
    check(.integer(count), .nonNegative, at: "succeededCount")
    for (max, title) in limits where count > max {
      invalid(
        "succeededCount", .integer(count),
        "must be less than or equal to \(max) (the number of \(title))")
    }
  }

  mutating func checkIndexes(_ indexes: JobIndexes, at field: ByteString) {
    if let message = indexes.errorMessage {
      invalid(field, indexes.text, ["error parsing \(field): \(message)"])
    }
  }

  // MARK: Pod failure policy

  private mutating func requireListedChoice(
    _ field: ByteString, of owner: Value, _ choices: [ByteString]
  ) {
    let list = choices.map(GoText.quoted).joined(separator: " ")
    requireChoice(field, of: owner, choices, "valid values: [\(list)]")
  }

  private mutating func checkFailureRule(_ rule: Value, of spec: Value) {
    requireListedChoice("action", of: rule, ["Count", "FailIndex", "FailJob", "Ignore"])
    if rule["action"] == "FailIndex", spec["backoffLimitPerIndex"] == nil {
      invalid("action", rule["action"], "requires the backoffLimitPerIndex to be set")
    }
    ifSet("onExitCodes", of: rule) { $0.checkExitCodes($1, of: spec) }
    limitJobRules("onPodConditions", of: rule)
    each("onPodConditions", of: rule) { checker, _, pattern in
      checker.checkMembers(
        of: pattern, ["type": .qualifiedName, "status": .oneOf(["False", "True", "Unknown"])])
    }
    let pair = "OnExitCodes and OnPodConditions"
    switch (rule["onExitCodes"], rule["onPodConditions"]) {
    case (nil, nil): report(.invalid, "", "Invalid value: specifying one of \(pair) is required")
    case (_?, _?): report(.invalid, "", "Invalid value: specifying both \(pair) is not supported")
    default: break
    }
  }

  private mutating func checkExitCodes(_ codes: Value, of spec: Value) {
    requireListedChoice("operator", of: codes, ["In", "NotIn"])
    let containers = ["containers", "initContainers"].flatMap { spec.list("template", "spec", $0) }
    guard WorkBudget.spend(steps: 5 * containers.count) else { return }
    if let name = codes["containerName"], !containers.contains(where: { $0["name"] == name }) {
      invalid(
        "containerName", name,
        "must be one of the container or initContainer names in the pod template")
    }
    let values = codes.list("values")
    if values.isEmpty { invalid("values", .array([]), "at least one value is required") }
    limitJobRules("values", of: codes, max: 255)
    for (index, value) in values.enumerated() where value == 0 && codes["operator"] == "In" {
      invalid("values[\(index)]", 0, "must not be 0 for the In operator")
    }
    rejectRepeats(values, in: "values")
    let numbers = values.compactMap(\.integerValue)
    if numbers != numbers.sorted() { invalid("values", .array(values), "must be ordered") }
  }

  // MARK: Selector

  /// Checks that the selector is derived from the Job's UID, unless it is manual, so that no two Jobs share pods.
  private mutating func checkJobSelector(_ spec: Value) {
    let labels = spec[path: "template", "metadata", "labels"]
    let selector = spec["selector"]
    let isValid = selector.map(Self.isValidSelector) ?? true
    if selector == nil {
      required("selector")
    } else if spec["manualSelector"] != true,
      let generated = JobSelector.labels(of: root["metadata"])
    {
      for label in generated.members where labels?[label.name] != label.value {
        let field = "template.metadata.labels[\(label.name)]"
        let rule = "must be '\(label.value.string ?? "")'"
        if labels?[label.name] == nil {
          required(field, rule)
        } else {
          invalid(field, labels, rule)
        }
      }
      if isValid, !Self.matches(selector, .object(generated)) {
        invalid("selector", selector, "`selector` not auto-generated")
      }
    }
    if isValid, !Self.matches(selector, labels) {
      invalid("template.metadata.labels", labels, "`selector` does not match template `labels`")
    }
  }
}
