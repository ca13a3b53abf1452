internal import APIMachinery
internal import Documents

struct JobStrategy: ResourceStrategy {
  var kinds: [String] { ["batch/Job"] }
  var generation: GenerationPolicy { .countsChanges }
  var useOfNameInDNS: String? { "Pod names and hostnames" }
  var podTemplatePath: [String]? { ["spec", "template"] }
  var orphansDependentsByDefault: Bool { true }
  var cells: [String: Cell] { Cells.jobCells }
  var hasMutableTemplate: Bool { false }
  var immutableFields: [ImmutableField] {
    [
      .init("spec.selector"), .init("spec.completionMode"), .init("spec.podFailurePolicy"),
      .init("spec.backoffLimitPerIndex"), .init("spec.successPolicy"), .init("spec.managedBy"),
    ]
  }

  func prepareForCreate(_ object: inout Value.Object, now: Value) {
    JobSelector.generate(&object)
    JobSelector.shareLabels(&object)
  }

  func prepareForUpdate(_ object: inout Value.Object, from old: Value, now: Value) {
    // Generate a selector for a Job that was stored without one, which would otherwise never find its pods.
    if old[path: "spec", "selector"] == nil { JobSelector.generate(&object) }
    JobSelector.shareLabels(&object)
  }

  func validateUpdate(from old: Value, to new: Value) -> [FieldError] {
    var errors: [FieldError] = []
    let before = old["spec"]
    let after = new["spec"]
    // An elastic Indexed Job may change `completions` together with `parallelism`.
    let isElastic =
      after?["completionMode"] == "Indexed" && after?["completions"] == after?["parallelism"]
    if before?["completions"] != after?["completions"], !isElastic {
      errors.append(ImmutableField("spec.completions").error(after?["completions"]))
    }
    let wasSuspended = before?["suspend"] == true
    if before?["template"] != after?["template"], !wasSuspended {
      errors.append(ImmutableField("spec.template").error(after?["template"]))
    }
    return errors
  }

  func selectableFields(in apiVersion: String) -> [String: SelectableField]? {
    ["status.successful": SelectableField(paths: [["status", "succeeded"]], missing: "0")]
  }

  func unsupportedSelectorMessage(_ name: String) -> String {
    "field label \(GoText.quoted(name)) not supported for batchv1.Job"
  }

  var defaults: DefaultValues {
    ["batch.v1.PodFailurePolicyOnPodConditionsPattern": ["status": "True"]]
  }

  var computedDefaults: DefaultFunctions {
    ["batch.v1.JobSpec": { job, root in if root == .job { defaultJob(&job) } }]
  }

  var fieldRules: FieldRules {
    [
      "batch.v1.JobSpec": [
        "parallelism": .nonNegative, "completions": .nonNegative, "backoffLimit": .nonNegative,
        "activeDeadlineSeconds": .nonNegative, "ttlSecondsAfterFinished": .nonNegative,
        "backoffLimitPerIndex": .nonNegative, "maxFailedIndexes": .nonNegative,
      ]
    ]
  }

  var typeRules: TypeChecks { ["batch.v1.JobSpec": { $0.checkJob($1) }] }

  private func defaultJob(_ job: inout Value.Object) {
    if job["completions"] == nil, job["parallelism"] == nil { job["completions"] = 1 }
    let defaults: Value.Object = [
      "parallelism": 1, "backoffLimit": job["backoffLimitPerIndex"] == nil ? 6 : 2_147_483_647,
      "completionMode": "NonIndexed", "suspend": .bool(false), "manualSelector": .bool(false),
      "podReplacementPolicy": job["podFailurePolicy"] == nil ? "TerminatingOrFailed" : "Failed",
    ]
    for field in defaults.members where job[field.name] == nil { job[field.name] = field.value }
  }
}

extension RuleChecker {
  mutating func checkJob(_ spec: Value) {
    let isTemplate = kind != "batch/Job"
    checkJobPods(spec)
    checkIndexes(spec)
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

  private mutating func checkIndexes(_ spec: Value) {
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
      let base = "podFailurePolicy.rules[\(index)]"
      let codes = rule["onExitCodes"]
      let conditions = rule["onPodConditions"]
      switch (codes, conditions) {
      case (nil, nil):
        invalid(base, rule, "specifying one of onExitCodes and onPodConditions is required")
      case (_?, _?): invalid(base, rule, "onExitCodes and onPodConditions exclude one another")
      default: break
      }
      if rule["action"] == "FailIndex", spec["backoffLimitPerIndex"] == nil {
        invalid("\(base).action", rule["action"], "requires the backoffLimitPerIndex to be set")
      }
      let values = codes?["values"]?.elements ?? []
      if codes != nil, values.isEmpty {
        invalid("\(base).onExitCodes.values", .array([]), "at least one value is required")
      }
      for (number, value) in values.enumerated() where value == 0 && codes?["operator"] == "In" {
        invalid("\(base).onExitCodes.values[\(number)]", 0, "must not be 0 for the In operator")
      }
    }
  }

  /// Checks that the selector is derived from the Job's UID, unless it is manual, so that no two Jobs share pods.
  private mutating func checkGeneratedSelector(_ spec: Value) {
    let labels = spec[path: "template", "metadata", "labels"]
    let selector = spec["selector"]
    if selector == nil { required("selector") }
    if spec["manualSelector"] != .bool(true), let identity = root[path: "metadata", "uid"] {
      for label in JobSelector.identityLabels where labels?[label] != identity {
        invalid(
          "template.metadata.labels[\(label)]", labels, "must be '\(identity.string ?? "")'")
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
}

/// The labels by which a Job selects its pods. The unprefixed names are legacy labels.
enum JobSelector {
  static let identityLabels = ["controller-uid", "batch.kubernetes.io/controller-uid"]
  static let nameLabels = ["job-name", "batch.kubernetes.io/job-name"]

  /// Generates the selector and the template's labels from the Job's UID, unless `manualSelector` is set.
  static func generate(_ job: inout Value.Object) {
    guard case .object(var spec)? = job["spec"], spec["manualSelector"] != .bool(true),
      let identity = job["metadata"]?["uid"], let name = job["metadata"]?["name"]
    else { return }
    var template = spec["template"]?.object ?? Value.Object()
    var metadata = template["metadata"]?.object ?? Value.Object()
    var labels = metadata["labels"]?.object ?? Value.Object()
    for label in nameLabels { labels[label] = name }
    // A label that the user set is kept, so that validation can reject it.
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

  /// Defaults a Job's labels to those of its pod template.
  static func shareLabels(_ job: inout Value.Object) {
    guard case .object(var metadata)? = job["metadata"], metadata["labels"] == nil else { return }
    metadata["labels"] = job["spec"]?[path: "template", "metadata", "labels"]
    job["metadata"] = .object(metadata)
  }
}
extension Cells {
  fileprivate static let jobCells: [String: Cell] = joined(
    [
      "Status": { object, _ in
        for condition in ["Complete", "Failed"] where isTrue(condition, in: object) {
          return condition
        }
        if isDeleted(object) { return "Terminating" }
        for (condition, status) in [
          ("Suspended", "Suspended"), ("FailureTarget", "FailureTarget"),
          ("SuccessCriteriaMet", "SuccessCriteriaMet"),
        ] where isTrue(condition, in: object) { return status }
        return "Running"
      },
      "Completions": { object, _ in
        let succeeded = object.number("status", "succeeded")
        if let wanted = object[path: "spec", "completions"]?.integerValue {
          return "\(succeeded)/\(wanted)"
        }
        let parallelism = object.number("spec", "parallelism")
        return parallelism > 1 ? "\(succeeded)/1 of \(parallelism)" : "\(succeeded)/1"
      },
      "Duration": { object, context in
        guard let start = Timestamp.seconds(object.string("status", "startTime")) else { return "" }
        let end = Timestamp.seconds(object.string("status", "completionTime")) ?? context.now
        return Age.text(end - start)
      },
    ], template)
}
