internal import APIMachinery
internal import Documents
internal import Primitives

struct JobStrategy: ResourceStrategy {
  var kinds: [ByteString] { ["batch/Job"] }
  var generation: GenerationPolicy { .countsChanges }
  var useOfNameInDNS: ByteString? { "Pod names and hostnames" }
  var podTemplatePath: [ByteString]? { ["spec", "template"] }
  var orphansDependentsByDefault: Bool { true }
  var cells: [ByteString: Cell] { Cells.jobCells }
  var hasMutableTemplate: Bool { false }
  var immutableFields: [ImmutableField] {
    [
      .init("spec.selector"), .init("spec.completionMode"), .init("spec.podFailurePolicy"),
      .init("spec.backoffLimitPerIndex"), .init("spec.successPolicy"), .init("spec.managedBy"),
    ]
  }

  func defaultMetadata(of object: Value) -> Value {
    guard var job = object.object else { return object }
    JobSelector.shareLabels(&job)
    return .object(job)
  }

  func prepareForCreate(_ object: inout Value.Object, now: Value) {
    // Labels that were defaulted from the template also get the generated ones.
    if let labels = object["metadata"]?["labels"]?.object,
      object["spec"]?[path: "template", "metadata", "labels"]?.object?.isCopy(of: labels) == true
    {
      object["metadata"] = object["metadata"]?.with("labels", nil)
    }
    JobSelector.generate(&object)
    JobSelector.shareLabels(&object)
  }

  func prepareForUpdate(_ object: inout Value.Object, from old: Value, now: Value) {
    // Generate a selector for a Job that was stored without one, which would otherwise never find its pods.
    if old[path: "spec", "selector"] == nil { JobSelector.generate(&object) }
    JobSelector.shareLabels(&object)
  }

  func validateUpdate(from old: Value, to new: Value) -> [FieldError] {
    guard let before = old["spec"], let after = new["spec"] else { return [] }
    return RuleChecker.collect(new, replacing: old) { checker in
      let completions = after["completions"]
      if after["completionMode"] != "Indexed" {
        checker.immutable("spec.completions", from: before["completions"], to: completions)
      } else if completions != nil, completions != before["completions"], !Self.isElastic(after) {
        checker.invalid(
          "spec.completions", completions, "can only be modified in tandem with spec.parallelism")
      }
      let isIdle =
        before["suspend"] == true && old.number("status", "active") == 0
        && (old[path: "status", "startTime"] == nil || old.hasJobCondition("Suspended"))
      let pod = after[path: "template", "spec"]
      if !isIdle {
        checker.immutable("spec.template", from: before["template"], to: after["template"])
      } else if fixedPart(of: before[path: "template", "spec"]) != fixedPart(of: pod) {
        checker.invalid("spec.template.spec", pod, "field is immutable")
      }
    }
  }

  /// Whether a Job is Indexed and runs all its indexes at once, so that it can be scaled.
  static func isElastic(_ spec: Value) -> Bool {
    spec["completionMode"] == "Indexed" && spec["completions"] == spec["parallelism"]
  }

  /// Returns a pod spec without the scheduling constraints and resources, which a suspended Job may change.
  private func fixedPart(of pod: Value?) -> Value.Object {
    var pod = pod?.object ?? Value.Object()
    for field in ["nodeSelector", "tolerations", "schedulingGates"] { pod[field] = nil }
    pod["affinity"] = (pod["affinity"] ?? .emptyObject).with("nodeAffinity", nil)
    for list in ["containers", "initContainers"] {
      pod[list] = .array((pod[list]?.elements ?? []).map { $0.with("resources", nil) })
    }
    return pod
  }

  func validate(_ subresource: ByteString, from old: Value, to new: Value) -> [FieldError] {
    RuleChecker.collect(new, replacing: old) { checker in
      checker.inside(.field("status")) {
        $0.checkJobStatus(of: new)
        $0.checkJobProgress(from: old, to: new)
      }
    }
  }

  func warnings(for object: Value, isNew: Bool) -> [ByteString] {
    Self.warnings(forSpec: object["spec"], at: "spec")
  }

  static func warnings(forSpec spec: Value?, at path: ByteString) -> [ByteString] {
    guard let spec, spec["completionMode"] == "Indexed", spec.number("completions") > 100_000,
      spec.number("parallelism") > 10_000
    else { return [] }
    return [
      "\(path): In Indexed Jobs with a number of completions higher than 10^5 and a parallelism higher than "
        + "10^4, Kubernetes might not be able to track completedIndexes when a big number of indexes fail"
    ]
  }

  func selectableFields(in apiVersion: ByteString) -> [ByteString: SelectableField]? {
    ["status.successful": SelectableField(paths: [["status", "succeeded"]], missing: "0")]
  }

  func unsupportedSelectorMessage(_ name: ByteString) -> ByteString {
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
        "*": .custom,
      ],
      """
      batch.v1.PodFailurePolicyRule batch.v1.PodFailurePolicyOnExitCodesRequirement \
      batch.v1.PodFailurePolicyOnPodConditionsPattern
      """: ["*": .custom],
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

/// The labels by which a Job selects its pods. The unprefixed names are legacy labels.
enum JobSelector {
  private static let uidLabel = "batch.kubernetes.io/controller-uid"

  /// Returns the labels that identify the pods of a Job with this metadata.
  static func labels(of metadata: Value?) -> Value.Object? {
    guard let uid = metadata?["uid"], let name = metadata?["name"] else { return nil }
    return [
      uidLabel: uid, "batch.kubernetes.io/job-name": name, "controller-uid": uid, "job-name": name,
    ]
  }

  /// Generates the selector and the template's labels from the Job's UID, unless `manualSelector` is set.
  static func generate(_ job: inout Value.Object) {
    guard case .object(var spec)? = job["spec"], spec["manualSelector"] != .bool(true),
      let generated = labels(of: job["metadata"])
    else { return }
    var template = spec["template"]?.object ?? Value.Object()
    var metadata = template["metadata"]?.object ?? Value.Object()
    var labels = metadata["labels"]?.object ?? Value.Object()
    // A label that the user set is kept, so that validation can reject it.
    for label in generated.members where labels[label.name] == nil {
      labels[label.name] = label.value
    }
    metadata["labels"] = .object(labels)
    template["metadata"] = .object(metadata)
    spec["template"] = .object(template)
    var selector = spec["selector"]?.object ?? Value.Object()
    var wanted = selector["matchLabels"]?.object ?? Value.Object()
    if wanted[uidLabel] == nil { wanted[uidLabel] = generated[uidLabel] }
    selector["matchLabels"] = .object(wanted)
    spec["selector"] = .object(selector)
    job["spec"] = .object(spec)
  }

  /// Defaults a Job's labels to those of its pod template.
  static func shareLabels(_ job: inout Value.Object) {
    guard case .object(var metadata)? = job["metadata"],
      metadata["labels"]?.object?.isEmpty != false
    else { return }
    metadata["labels"] = job["spec"]?[path: "template", "metadata", "labels"]
    job["metadata"] = .object(metadata)
  }
}

extension Cells {
  fileprivate static let jobCells: [ByteString: Cell] = joined(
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
