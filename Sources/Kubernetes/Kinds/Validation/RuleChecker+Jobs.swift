internal import APIMachinery
internal import Documents

/// What the API server asks of jobs, and of what makes them.
extension RuleChecker {
  mutating func checkJob(_ spec: Value) {
    let isTemplate = kind != "batch/Job"
    checkJobPods(spec)
    checkIndexes(spec, isTemplate: isTemplate)
    checkFailurePolicy(spec)
    if isTemplate {
      if spec["manualSelector"] == .bool(true) {
        unsupported("manualSelector", true, ["false"])
      }
      if let selector = spec["selector"] {
        invalid("selector", selector, "`selector` will be auto-generated")
      }
    } else {
      checkGeneratedSelector(spec)
    }
  }

  private mutating func checkJobPods(_ spec: Value) {
    let policy = spec[path: "template", "spec", "restartPolicy"]
    if policy == "Always" {
      required("template.spec.restartPolicy", "valid values: \"OnFailure\", \"Never\"")
    } else if spec["podFailurePolicy"] != nil, policy != "Never" {
      invalid(
        "template.spec.restartPolicy", policy,
        "only \"Never\" is supported when podFailurePolicy is specified")
    }
  }

  private mutating func checkIndexes(_ spec: Value, isTemplate: Bool) {
    let isIndexed = spec["completionMode"] == "Indexed"
    if isIndexed, spec["completions"] == nil {
      required("completions", "when completion mode is Indexed")
    }
    if isIndexed { return }
    for field in ["backoffLimitPerIndex", "maxFailedIndexes"] {
      if let limit = spec[field] { invalid(field, limit, "requires indexed completion mode") }
    }
    if let policy = spec["successPolicy"] {
      invalid("successPolicy", policy, "requires indexed completion mode")
    }
  }

  private mutating func checkFailurePolicy(_ spec: Value) {
    for (index, rule) in (spec[path: "podFailurePolicy", "rules"]?.elements ?? []).enumerated() {
      let place = "podFailurePolicy.rules[\(index)]"
      let codes = rule["onExitCodes"]
      let conditions = rule["onPodConditions"]
      switch (codes, conditions) {
      case (nil, nil):
        invalid(place, rule, "specifying one of onExitCodes and onPodConditions is required")
      case (_?, _?): invalid(place, rule, "onExitCodes and onPodConditions exclude one another")
      default: break
      }
      if rule["action"] == "FailIndex", spec["backoffLimitPerIndex"] == nil {
        invalid("\(place).action", rule["action"], "requires the backoffLimitPerIndex to be set")
      }
      let values = codes?["values"]?.elements ?? []
      if codes != nil, values.isEmpty {
        invalid("\(place).onExitCodes.values", .array([]), "at least one value is required")
      }
      for (number, value) in values.enumerated() where value == 0 && codes?["operator"] == "In" {
        invalid("\(place).onExitCodes.values[\(number)]", 0, "must not be 0 for the In operator")
      }
    }
  }

  /// The selector follows from the job's identity, so that no two jobs share their pods.
  private mutating func checkGeneratedSelector(_ spec: Value) {
    let labels = spec[path: "template", "metadata", "labels"]
    let selector = spec["selector"]
    if selector == nil { required("selector") }
    if spec["manualSelector"] != .bool(true), let identity = root[path: "metadata", "uid"] {
      for label in JobSelector.identityLabels where labels?[label] != identity {
        invalid(
          "template.metadata.labels[\(label)]", labels, "must be '\(identity.text ?? "")'")
      }
      let own = selector?["matchLabels"]?.object?.members ?? []
      if own.count != 1 || !JobSelector.identityLabels.contains(own[0].name)
        || selector?["matchExpressions"] != nil
      {
        invalid("selector", selector, "`selector` not auto-generated")
      }
    }
    if selector != nil, !Self.matches(selector, labels) {
      invalid("template.metadata.labels", labels, "`selector` does not match template `labels`")
    }
  }

  mutating func checkCronJob(_ spec: Value) {
    let schedule = spec["schedule"]?.text ?? ""
    if schedule.contains("TZ") {
      invalid(
        "schedule", .string(schedule),
        "cannot use TZ or CRON_TZ in schedule, use timeZone field instead")
    } else if !schedule.isEmpty, let errorMessage = CronSchedule.errorMessage(schedule) {
      invalid("schedule", .string(schedule), errorMessage)
    }
    guard let zone = spec["timeZone"]?.text else { return }
    if zone.isEmpty {
      invalid("timeZone", "", "timeZone must be nil or non-empty string")
    } else if !TimeZones.contains(zone) {
      let near = TimeZones.nearest(zone)
      invalid(
        "timeZone", .string(zone), "unknown time zone \(zone)",
        hint: near.map { "; did you mean \($0)?" } ?? "")
    }
  }
}

/// The labels by which a Job knows its pods; the shorter names are older.
enum JobSelector {
  static let identityLabels = ["controller-uid", "batch.kubernetes.io/controller-uid"]
  static let nameLabels = ["job-name", "batch.kubernetes.io/job-name"]

  /// Adds selector and labels to a Job that has an identity, unless it brings its own.
  static func generate(_ job: inout Value.Object) {
    guard case .object(var spec)? = job["spec"], spec["manualSelector"] != .bool(true),
      let identity = job["metadata"]?["uid"], let name = job["metadata"]?["name"]
    else { return }
    var template = spec["template"]?.object ?? Value.Object()
    var metadata = template["metadata"]?.object ?? Value.Object()
    var labels = metadata["labels"]?.object ?? Value.Object()
    for label in nameLabels { labels[label] = name }
    // A label that somebody wrote stays, and is refused.
    for label in identityLabels where labels[label] == nil { labels[label] = identity }
    metadata["labels"] = .object(labels)
    template["metadata"] = .object(metadata)
    spec["template"] = .object(template)
    var selector = spec["selector"]?.object ?? Value.Object()
    var wanted = selector["matchLabels"]?.object ?? Value.Object()
    if !identityLabels.contains(where: { wanted[$0] != nil }) {
      wanted[identityLabels[1]] = identity
    }
    selector["matchLabels"] = .object(wanted)
    spec["selector"] = .object(selector)
    job["spec"] = .object(spec)
  }

  /// A Job without labels of its own shows those of its pods.
  static func shareLabels(_ job: inout Value.Object) {
    guard case .object(var metadata)? = job["metadata"], metadata["labels"] == nil else { return }
    metadata["labels"] = job["spec"]?[path: "template", "metadata", "labels"]
    job["metadata"] = .object(metadata)
  }
}
