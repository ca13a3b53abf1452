internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct JobStrategy: SubresourceStrategy, SelectorStrategy {
  typealias Object = Job

  static let traits = KindTraits {
    $0.defaultsWholeObjects = true
    $0.generation = .countsChanges
    $0.useOfNameInDNS = "Pod names and hostnames"
    $0.podTemplatePath = (\Job.spec.template).fieldNames
    $0.orphansDependentsByDefault = true
    $0.hasMutableTemplate = false
  }

  static let immutableFields: [Object.Field] = [
    \.spec.selector, \.spec.completionMode, \.spec.podFailurePolicy,
    \.spec.backoffLimitPerIndex, \.spec.successPolicy, \.spec.managedBy,
  ]

  func withOwnedDefaults(_ job: Job, now: ByteString) -> Job {
    job.changed { $0.shareLabels() }
  }

  func prepareForCreate(_ job: inout Job, now: ByteString) {
    // Labels that were defaulted from the template also get the generated ones.
    if job.spec.template.metadata.labels.object.isCopy(of: job.metadata.labels.object) {
      job.metadata.labels = [:]
    }
    job.generateSelector()
    job.shareLabels()
  }

  func prepareForUpdate(_ job: inout Job, from old: Job, now: ByteString) {
    // Generate a selector for a Job that was stored without one, which would otherwise never find its pods.
    if old.spec.selector == nil { job.generateSelector() }
    job.shareLabels()
  }

  func validateUpdate(from old: Job, to new: Job, _ checker: inout RuleChecker) {
    let (before, after) = (old.spec, new.spec)
    guard before.isPresent, after.isPresent else { return }
    if after.completionMode != .indexed {
      checker.immutable(\.spec.completions, of: old, and: new)
    } else if after.completions != nil, after.completions != before.completions, !after.isElastic {
      checker.invalid(
        \.spec.completions, of: new, "can only be modified in tandem with spec.parallelism")
    }
    let isIdle =
      before.suspend == true && old.status.active == 0
      && (old.status.startTime == nil || old.hasCondition("Suspended"))
    if !isIdle {
      checker.immutable(\.spec.template, of: old, and: new)
    } else if fixedPart(of: before.template.spec) != fixedPart(of: after.template.spec) {
      checker.invalid(\.spec.template.spec, of: new, "field is immutable")
    }
  }

  /// Returns a pod spec without the scheduling constraints and resources, which a suspended Job may change.
  private func fixedPart(of pod: PodSpec) -> PodSpec {
    var pod = pod
    (pod.nodeSelector, pod.tolerations, pod.schedulingGates) = ([:], [], [])
    pod.affinity = pod.affinity ?? Affinity()
    pod.affinity?.nodeAffinity = nil
    pod.containers.updateEach { $0.resources = ResourceRequirements() }
    pod.initContainers.updateEach { $0.resources = ResourceRequirements() }
    return pod
  }

  func validate(_ subresource: ByteString, from old: Job, to new: Job, _ checker: inout RuleChecker)
  {
    checker.inside(\Job.status) {
      $0.checkJobStatus(of: new)
      $0.checkJobProgress(from: old, to: new)
    }
  }

  func warnings(for job: Job, replacing old: Job?) -> [ByteString] {
    Self.warnings(forSpec: job.spec, at: \Job.spec)
  }

  static func warnings(forSpec spec: JobSpec, at path: AnyKeyPath) -> [ByteString] {
    guard spec.completionMode == .indexed, spec.completions ?? 0 > 100_000,
      spec.parallelism ?? 0 > 10_000
    else { return [] }
    return [
      "\(path): In Indexed Jobs with a number of completions higher than 10^5 and a parallelism higher than "
        + "10^4, Kubernetes might not be able to track completedIndexes when a big number of indexes fail"
    ]
  }

  func selectableFields(in apiVersion: ByteString) -> [ByteString: SelectableField]? {
    ["status.successful": SelectableField(\Job.status.succeeded, missing: "0")]
  }

  func unsupportedSelectorMessage(_ name: ByteString) -> ByteString {
    "field label \(GoText.quoted(name)) not supported for batchv1.Job"
  }

  static let typeRules: [TypeRule] = [
    .defaults(PodFailurePolicyOnPodConditionsPattern.self, values: [\.status: "True"]),
    .computedDefaults(JobSpec.self) { spec, root in if root == .job { setDefaults(&spec) } },
    .fields(
      JobSpec.self, replacesSchema: true,
      rules: [
        \.parallelism: .nonNegative, \.completions: .nonNegative, \.backoffLimit: .nonNegative,
        \.activeDeadlineSeconds: .nonNegative, \.ttlSecondsAfterFinished: .nonNegative,
        \.backoffLimitPerIndex: .nonNegative, \.maxFailedIndexes: .nonNegative,
      ]),
    .fields(
      PodFailurePolicyRule.self, also: PodFailurePolicyOnExitCodesRequirement.self,
      PodFailurePolicyOnPodConditionsPattern.self, replacesSchema: true),
    .check(JobSpec.self) { $0.checkJob($1) },
  ]

  private static func setDefaults(_ spec: inout JobSpec) {
    if spec.completions == nil, spec.parallelism == nil { spec.completions = 1 }
    spec.setDefaults([
      \.parallelism: 1, \.backoffLimit: spec.backoffLimitPerIndex == nil ? 6 : 2_147_483_647,
      \.completionMode: "NonIndexed", \.suspend: false, \.manualSelector: false,
      \.podReplacementPolicy: spec.podFailurePolicy == nil ? "TerminatingOrFailed" : "Failed",
    ])
  }
}

extension JobSpec {
  /// Whether the Job is Indexed and runs all its indexes at once, so that it can be scaled.
  var isElastic: Bool { completionMode == .indexed && completions == parallelism }
}

extension Job {
  private static let uidLabel = "batch.kubernetes.io/controller-uid"

  /// The labels that identify the Job's pods. The unprefixed names are legacy labels.
  var podLabels: MapView<ByteString>? {
    let (uid, name) = (metadata.uid, metadata.name)
    if uid.isEmpty || name.isEmpty { return nil }
    return [
      Self.uidLabel: uid, "batch.kubernetes.io/job-name": name, "controller-uid": uid,
      "job-name": name,
    ]
  }

  /// Generates the selector and the template's labels from the UID, unless `manualSelector` is set.
  fileprivate mutating func generateSelector() {
    guard spec.isPresent, spec.manualSelector != true, let podLabels else { return }
    // A label that the user set is kept, so that validation can reject it.
    for (key, value) in podLabels where spec.template.metadata.labels[key] == nil {
      spec.template.metadata.labels[key] = value
    }
    var selector = spec.selector ?? .init()
    selector.matchLabels[Self.uidLabel] = selector.matchLabels[Self.uidLabel] ?? metadata.uid
    spec.selector = selector
  }

  /// Defaults the labels to those of the pod template.
  fileprivate mutating func shareLabels() {
    if metadata.isPresent, metadata.labels.isEmpty {
      metadata.labels = spec.template.metadata.labels
    }
  }
}

extension JobStrategy: TableStrategy {
  static var cells: [ByteString: CellOf<Job>] {
    let own: [ByteString: CellOf<Job>] = [
      "Status": { job, _ in
        if let end = ["Complete", "Failed"].first(where: { job.hasCondition($0) }) { return end }
        if job.metadata.deletionTimestamp != nil { return "Terminating" }
        return ["Suspended", "FailureTarget", "SuccessCriteriaMet"].first { job.hasCondition($0) }
          ?? "Running"
      },
      "Completions": { job, _ in
        let succeeded = job.status.succeeded
        if let wanted = job.spec.completions { return "\(succeeded)/\(wanted)" }
        let parallelism = job.spec.parallelism ?? 0
        return parallelism > 1 ? "\(succeeded)/1 of \(parallelism)" : "\(succeeded)/1"
      },
      "Duration": { job, context in
        guard let start = Timestamp.seconds(job.status.startTime ?? "") else { return "" }
        let end = Timestamp.seconds(job.status.completionTime ?? "")
        return end.map { Age.text($0 - start) } ?? context.age(since: start)
      },
    ]
    return Cells.joined(own) { ($0.spec.template, $0.spec.selector) }
  }
}
