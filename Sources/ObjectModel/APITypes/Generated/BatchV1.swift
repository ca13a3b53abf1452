// Written by scripts/generate/views: do not edit.
// swift-format-ignore-file

public import KeelsonDocuments
public import KeelsonPrimitives

/// Creates Jobs on a schedule.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct CronJob: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.batch.v1.CronJob" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: CronJobSpec {
    get { CronJobSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  /// The current state of the object. Controllers write it.
  @_alwaysEmitIntoClient public var status: CronJobStatus {
    get { CronJobStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.batch.v1.CronJobSpec`.
public struct CronJobSpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.batch.v1.CronJobSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// What happens if the previous Job still runs: Allow (default), Forbid or Replace.
  @_alwaysEmitIntoClient public var concurrencyPolicy: CronJobConcurrencyPolicy {
    get { CronJobConcurrencyPolicy(raw: raw.field(0x636f6e6375727265, 0x6e6379506f6c69ff, "concurrencyPolicy")) }
    set { raw.setField("concurrencyPolicy", unlessEmpty: newValue.raw) }
  }
  /// How many failed Jobs are kept. Default: 1.
  @_alwaysEmitIntoClient public var failedJobsHistoryLimit: Int64? {
    get { Int64(ifPresent: raw.field(0x6661696c65644a6f, 0x6273486973746fff, "failedJobsHistoryLimit")) }
    set { raw.setField("failedJobsHistoryLimit", newValue?.raw) }
  }
  /// The template from which Jobs are created.
  @_alwaysEmitIntoClient public var jobTemplate: JobTemplateSpec {
    get { JobTemplateSpec(raw: raw.field(0x6a6f6254656d706c, 0x617465000000000b, "jobTemplate")) }
    set { raw.setField("jobTemplate", newValue.raw) }
  }
  /// When Jobs are created, in cron syntax, such as 0 3 * * *.
  @_alwaysEmitIntoClient public var schedule: ByteString {
    get { ByteString(raw: raw.field(0x7363686564756c65, 0x0000000000000008, "schedule")) }
    set { raw.setField("schedule", newValue.raw) }
  }
  /// How late a Job may start. A run that misses the deadline is skipped.
  @_alwaysEmitIntoClient public var startingDeadlineSeconds: Int64? {
    get { Int64(ifPresent: raw.field(0x7374617274696e67, 0x446561646c696eff, "startingDeadlineSeconds")) }
    set { raw.setField("startingDeadlineSeconds", newValue?.raw) }
  }
  /// How many successful Jobs are kept. Default: 3.
  @_alwaysEmitIntoClient public var successfulJobsHistoryLimit: Int64? {
    get { Int64(ifPresent: raw.field(0x7375636365737366, 0x756c4a6f627348ff, "successfulJobsHistoryLimit")) }
    set { raw.setField("successfulJobsHistoryLimit", newValue?.raw) }
  }
  /// Whether no new Jobs are created. Running ones continue.
  @_alwaysEmitIntoClient public var suspend: Bool? {
    get { Bool(ifPresent: raw.field(0x73757370656e6400, 0x0000000000000007, "suspend")) }
    set { raw.setField("suspend", newValue?.raw) }
  }
  /// The IANA time zone of the schedule, such as Europe/Berlin. Default: the controller's.
  @_alwaysEmitIntoClient public var timeZone: ByteString? {
    get { ByteString(ifPresent: raw.field(0x74696d655a6f6e65, 0x0000000000000008, "timeZone")) }
    set { raw.setField("timeZone", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.batch.v1.CronJobStatus`.
public struct CronJobStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.batch.v1.CronJobStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The Jobs that are running.
  @_alwaysEmitIntoClient public var active: ListView<ObjectReference> {
    get { ListView<ObjectReference>(raw: raw.field(0x6163746976650000, 0x0000000000000006, "active")) }
    set { raw.setField("active", unlessEmpty: newValue.raw) }
  }
  /// When a Job was last due and created.
  @_alwaysEmitIntoClient public var lastScheduleTime: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6c61737453636865, 0x64756c6554696dff, "lastScheduleTime")) }
    set { raw.setField("lastScheduleTime", newValue?.raw) }
  }
  /// When a Job last succeeded.
  @_alwaysEmitIntoClient public var lastSuccessfulTime: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6c61737453756363, 0x65737366756c54ff, "lastSuccessfulTime")) }
    set { raw.setField("lastSuccessfulTime", newValue?.raw) }
  }
}

/// Runs pods until a number of them have succeeded.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct Job: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.batch.v1.Job" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: JobSpec {
    get { JobSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  /// The current state of the object. Controllers write it.
  @_alwaysEmitIntoClient public var status: JobStatus {
    get { JobStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.batch.v1.JobCondition`.
///
/// It shares these fields with other types:
///
/// - `lastTransitionTime: ByteString?` — When the status last changed.
/// - `message: ByteString` — An explanation for people.
/// - `reason: ByteString` — The cause of the last transition, as one CamelCase word for programs.
/// - `status: ByteString` — Whether the condition holds: True, False or Unknown.
/// - `type: ByteString` — The name of the condition, which is unique in the list.
public struct JobCondition: BuiltInView, ConditionFields {
  public static var schemaName: StaticString { "io.k8s.api.batch.v1.JobCondition" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// When the condition was last checked.
  @_alwaysEmitIntoClient public var lastProbeTime: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6c61737450726f62, 0x6554696d6500000d, "lastProbeTime")) }
    set { raw.setField("lastProbeTime", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.batch.v1.JobSpec`.
///
/// It shares these fields with other types:
///
/// - `selector: MetaV1LabelSelector?` — Selects the Job's pods. The server generates it, unless manualSelector is set.
/// - `template: PodTemplateSpec` — The template from which pods are created. Its restartPolicy must be Never or OnFailure.
public struct JobSpec: BuiltInView, HasSelector, HasTemplate {
  public static var schemaName: StaticString { "io.k8s.api.batch.v1.JobSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// How long the Job may run before it fails. Resuming a suspended Job restarts the time.
  @_alwaysEmitIntoClient public var activeDeadlineSeconds: Int64? {
    get { Int64(ifPresent: raw.field(0x6163746976654465, 0x61646c696e6553ff, "activeDeadlineSeconds")) }
    set { raw.setField("activeDeadlineSeconds", newValue?.raw) }
  }
  /// How many retries are allowed before the Job fails. Default: 6, or unlimited with backoffLimitPerIndex.
  @_alwaysEmitIntoClient public var backoffLimit: Int64? {
    get { Int64(ifPresent: raw.field(0x6261636b6f66664c, 0x696d69740000000c, "backoffLimit")) }
    set { raw.setField("backoffLimit", newValue?.raw) }
  }
  /// How many retries are allowed before an index of an Indexed Job fails.
  @_alwaysEmitIntoClient public var backoffLimitPerIndex: Int64? {
    get { Int64(ifPresent: raw.field(0x6261636b6f66664c, 0x696d6974506572ff, "backoffLimitPerIndex")) }
    set { raw.setField("backoffLimitPerIndex", newValue?.raw) }
  }
  /// NonIndexed (default), or Indexed to require one successful pod for each index below completions.
  @_alwaysEmitIntoClient public var completionMode: JobCompletionMode? {
    get { JobCompletionMode(ifPresent: raw.field(0x636f6d706c657469, 0x6f6e4d6f6465000e, "completionMode")) }
    set { raw.setField("completionMode", newValue?.raw) }
  }
  /// How many pods must succeed. If unset, the Job succeeds once a pod has succeeded and all have ended.
  @_alwaysEmitIntoClient public var completions: Int64? {
    get { Int64(ifPresent: raw.field(0x636f6d706c657469, 0x6f6e73000000000b, "completions")) }
    set { raw.setField("completions", newValue?.raw) }
  }
  /// The controller that runs the Job in place of the built-in one. Immutable.
  @_alwaysEmitIntoClient public var managedBy: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6d616e6167656442, 0x7900000000000009, "managedBy")) }
    set { raw.setField("managedBy", newValue?.raw) }
  }
  /// Whether the author sets the selector. Normally the server generates it.
  @_alwaysEmitIntoClient public var manualSelector: Bool? {
    get { Bool(ifPresent: raw.field(0x6d616e75616c5365, 0x6c6563746f72000e, "manualSelector")) }
    set { raw.setField("manualSelector", newValue?.raw) }
  }
  /// How many indexes may fail before the whole Job fails. It needs backoffLimitPerIndex.
  @_alwaysEmitIntoClient public var maxFailedIndexes: Int64? {
    get { Int64(ifPresent: raw.field(0x6d61784661696c65, 0x64496e64657865ff, "maxFailedIndexes")) }
    set { raw.setField("maxFailedIndexes", newValue?.raw) }
  }
  /// How many pods may run at once. Default: 1.
  @_alwaysEmitIntoClient public var parallelism: Int64? {
    get { Int64(ifPresent: raw.field(0x706172616c6c656c, 0x69736d000000000b, "parallelism")) }
    set { raw.setField("parallelism", newValue?.raw) }
  }
  /// Rules that decide from exit codes and conditions how a failed pod counts.
  @_alwaysEmitIntoClient public var podFailurePolicy: PodFailurePolicy? {
    get { PodFailurePolicy(ifPresent: raw.field(0x706f644661696c75, 0x7265506f6c6963ff, "podFailurePolicy")) }
    set { raw.setField("podFailurePolicy", newValue?.raw) }
  }
  /// When a pod is replaced: TerminatingOrFailed, or Failed to wait until it has ended.
  @_alwaysEmitIntoClient public var podReplacementPolicy: JobPodReplacementPolicy? {
    get { JobPodReplacementPolicy(ifPresent: raw.field(0x706f645265706c61, 0x63656d656e7450ff, "podReplacementPolicy")) }
    set { raw.setField("podReplacementPolicy", newValue?.raw) }
  }
  /// How the Job's pods are scheduled as a group.
  @_alwaysEmitIntoClient public var scheduling: JobSchedulingConfiguration? {
    get { JobSchedulingConfiguration(ifPresent: raw.field(0x7363686564756c69, 0x6e6700000000000a, "scheduling")) }
    set { raw.setField("scheduling", newValue?.raw) }
  }
  /// Lets an Indexed Job succeed before all its indexes have.
  @_alwaysEmitIntoClient public var successPolicy: SuccessPolicy? {
    get { SuccessPolicy(ifPresent: raw.field(0x7375636365737350, 0x6f6c69637900000d, "successPolicy")) }
    set { raw.setField("successPolicy", newValue?.raw) }
  }
  /// Whether the Job is paused. Suspending it deletes its running pods.
  @_alwaysEmitIntoClient public var suspend: Bool? {
    get { Bool(ifPresent: raw.field(0x73757370656e6400, 0x0000000000000007, "suspend")) }
    set { raw.setField("suspend", newValue?.raw) }
  }
  /// How long after it has finished the Job is deleted. If unset, it stays.
  @_alwaysEmitIntoClient public var ttlSecondsAfterFinished: Int64? {
    get { Int64(ifPresent: raw.field(0x74746c5365636f6e, 0x64734166746572ff, "ttlSecondsAfterFinished")) }
    set { raw.setField("ttlSecondsAfterFinished", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.batch.v1.JobStatus`.
public struct JobStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.batch.v1.JobStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// How many pods are pending or running, and not being deleted.
  @_alwaysEmitIntoClient public var active: Int64 {
    get { Int64(raw: raw.field(0x6163746976650000, 0x0000000000000006, "active")) }
    set { raw.setField("active", unlessEmpty: newValue.raw) }
  }
  /// The indexes that have succeeded, such as 0,2-4.
  @_alwaysEmitIntoClient public var completedIndexes: ByteString {
    get { ByteString(raw: raw.field(0x636f6d706c657465, 0x64496e64657865ff, "completedIndexes")) }
    set { raw.setField("completedIndexes", unlessEmpty: newValue.raw) }
  }
  /// When the Job succeeded.
  @_alwaysEmitIntoClient public var completionTime: ByteString? {
    get { ByteString(ifPresent: raw.field(0x636f6d706c657469, 0x6f6e54696d65000e, "completionTime")) }
    set { raw.setField("completionTime", newValue?.raw) }
  }
  /// The Job's state, such as Complete, Failed or Suspended.
  @_alwaysEmitIntoClient public var conditions: ListView<JobCondition> {
    get { ListView<JobCondition>(raw: raw.field(0x636f6e646974696f, 0x6e7300000000000a, "conditions")) }
    set { raw.setField("conditions", unlessEmpty: newValue.raw) }
  }
  /// How many pods have failed.
  @_alwaysEmitIntoClient public var failed: Int64 {
    get { Int64(raw: raw.field(0x6661696c65640000, 0x0000000000000006, "failed")) }
    set { raw.setField("failed", unlessEmpty: newValue.raw) }
  }
  /// The indexes that have used up backoffLimitPerIndex, such as 1,5-7.
  @_alwaysEmitIntoClient public var failedIndexes: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6661696c6564496e, 0x646578657300000d, "failedIndexes")) }
    set { raw.setField("failedIndexes", newValue?.raw) }
  }
  /// How many active pods are ready.
  @_alwaysEmitIntoClient public var ready: Int64? {
    get { Int64(ifPresent: raw.field(0x7265616479000000, 0x0000000000000005, "ready")) }
    set { raw.setField("ready", newValue?.raw) }
  }
  /// When the Job was started or last resumed.
  @_alwaysEmitIntoClient public var startTime: ByteString? {
    get { ByteString(ifPresent: raw.field(0x737461727454696d, 0x6500000000000009, "startTime")) }
    set { raw.setField("startTime", newValue?.raw) }
  }
  /// How many pods have succeeded.
  @_alwaysEmitIntoClient public var succeeded: Int64 {
    get { Int64(raw: raw.field(0x7375636365656465, 0x6400000000000009, "succeeded")) }
    set { raw.setField("succeeded", unlessEmpty: newValue.raw) }
  }
  /// How many pods are being deleted and have not finished.
  @_alwaysEmitIntoClient public var terminating: Int64? {
    get { Int64(ifPresent: raw.field(0x7465726d696e6174, 0x696e67000000000b, "terminating")) }
    set { raw.setField("terminating", newValue?.raw) }
  }
  /// Finished pods that the controller has yet to add to the counters.
  @_alwaysEmitIntoClient public var uncountedTerminatedPods: UncountedTerminatedPods? {
    get { UncountedTerminatedPods(ifPresent: raw.field(0x756e636f756e7465, 0x645465726d696eff, "uncountedTerminatedPods")) }
    set { raw.setField("uncountedTerminatedPods", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.batch.v1.JobTemplateSpec`.
///
/// It shares these fields with other types:
///
/// - `metadata: ObjectMeta` — The labels and annotations of the Jobs.
public struct JobTemplateSpec: BuiltInView, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.batch.v1.JobTemplateSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The spec of the Jobs.
  @_alwaysEmitIntoClient public var spec: JobSpec {
    get { JobSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.batch.v1.PodFailurePolicy`.
public struct PodFailurePolicy: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.batch.v1.PodFailurePolicy" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Up to 20 rules. The first match wins.
  @_alwaysEmitIntoClient public var rules: ListView<PodFailurePolicyRule> {
    get { ListView<PodFailurePolicyRule>(raw: raw.field(0x72756c6573000000, 0x0000000000000005, "rules")) }
    set { raw.setField("rules", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.batch.v1.PodFailurePolicyOnExitCodesRequirement`.
public struct PodFailurePolicyOnExitCodesRequirement: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.batch.v1.PodFailurePolicyOnExitCodesRequirement" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The container to check. Default: all.
  @_alwaysEmitIntoClient public var containerName: ByteString? {
    get { ByteString(ifPresent: raw.field(0x636f6e7461696e65, 0x724e616d6500000d, "containerName")) }
    set { raw.setField("containerName", newValue?.raw) }
  }
  /// Whether a nonzero exit code must be among the values: In or NotIn.
  @_alwaysEmitIntoClient public var `operator`: PodFailurePolicyOnExitCodesRequirementOperator {
    get { PodFailurePolicyOnExitCodesRequirementOperator(raw: raw.field(0x6f70657261746f72, 0x0000000000000008, "operator")) }
    set { raw.setField("operator", newValue.raw) }
  }
  /// Up to 255 exit codes in ascending order.
  @_alwaysEmitIntoClient public var values: ListView<Int64> {
    get { ListView<Int64>(raw: raw.field(0x76616c7565730000, 0x0000000000000006, "values")) }
    set { raw.setField("values", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.batch.v1.PodFailurePolicyOnPodConditionsPattern`.
///
/// It shares these fields with other types:
///
/// - `type: ByteString` — The type of the condition, such as DisruptionTarget.
public struct PodFailurePolicyOnPodConditionsPattern: BuiltInView, HasType {
  public static var schemaName: StaticString { "io.k8s.api.batch.v1.PodFailurePolicyOnPodConditionsPattern" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The status that the condition must have. Default: True.
  @_alwaysEmitIntoClient public var status: ByteString {
    get { ByteString(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.batch.v1.PodFailurePolicyRule`.
public struct PodFailurePolicyRule: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.batch.v1.PodFailurePolicyRule" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// What happens on a match: FailJob, FailIndex, Ignore or Count.
  @_alwaysEmitIntoClient public var action: PodFailurePolicyRuleAction {
    get { PodFailurePolicyRuleAction(raw: raw.field(0x616374696f6e0000, 0x0000000000000006, "action")) }
    set { raw.setField("action", newValue.raw) }
  }
  /// Matches the exit codes of containers. Excludes onPodConditions.
  @_alwaysEmitIntoClient public var onExitCodes: PodFailurePolicyOnExitCodesRequirement? {
    get { PodFailurePolicyOnExitCodesRequirement(ifPresent: raw.field(0x6f6e45786974436f, 0x646573000000000b, "onExitCodes")) }
    set { raw.setField("onExitCodes", newValue?.raw) }
  }
  /// Matches if the pod has any of these conditions.
  @_alwaysEmitIntoClient public var onPodConditions: ListView<PodFailurePolicyOnPodConditionsPattern> {
    get { ListView<PodFailurePolicyOnPodConditionsPattern>(raw: raw.field(0x6f6e506f64436f6e, 0x646974696f6e730f, "onPodConditions")) }
    set { raw.setField("onPodConditions", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.batch.v1.SuccessPolicy`.
public struct SuccessPolicy: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.batch.v1.SuccessPolicy" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Up to 20 rules. The first match wins.
  @_alwaysEmitIntoClient public var rules: ListView<SuccessPolicyRule> {
    get { ListView<SuccessPolicyRule>(raw: raw.field(0x72756c6573000000, 0x0000000000000005, "rules")) }
    set { raw.setField("rules", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.batch.v1.SuccessPolicyRule`.
public struct SuccessPolicyRule: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.batch.v1.SuccessPolicyRule" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// How many indexes must succeed, counted among succeededIndexes if that is set.
  @_alwaysEmitIntoClient public var succeededCount: Int64? {
    get { Int64(ifPresent: raw.field(0x7375636365656465, 0x64436f756e74000e, "succeededCount")) }
    set { raw.setField("succeededCount", newValue?.raw) }
  }
  /// The indexes that must succeed, such as 0,2-4.
  @_alwaysEmitIntoClient public var succeededIndexes: ByteString? {
    get { ByteString(ifPresent: raw.field(0x7375636365656465, 0x64496e64657865ff, "succeededIndexes")) }
    set { raw.setField("succeededIndexes", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.batch.v1.UncountedTerminatedPods`.
public struct UncountedTerminatedPods: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.batch.v1.UncountedTerminatedPods" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The UIDs of the failed pods.
  @_alwaysEmitIntoClient public var failed: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6661696c65640000, 0x0000000000000006, "failed")) }
    set { raw.setField("failed", unlessEmpty: newValue.raw) }
  }
  /// The UIDs of the successful pods.
  @_alwaysEmitIntoClient public var succeeded: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x7375636365656465, 0x6400000000000009, "succeeded")) }
    set { raw.setField("succeeded", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.batch.v1.JobSchedulingConfiguration`.
public struct JobSchedulingConfiguration: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.batch.v1.JobSchedulingConfiguration" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Whether the pods can be disrupted singly or only together.
  @_alwaysEmitIntoClient public var disruptionMode: WorkloadPodGroupDisruptionMode? {
    get { WorkloadPodGroupDisruptionMode(ifPresent: raw.field(0x6469737275707469, 0x6f6e4d6f6465000e, "disruptionMode")) }
    set { raw.setField("disruptionMode", newValue?.raw) }
  }
  /// The claims that the pods share.
  @_alwaysEmitIntoClient public var resourceClaims: ListView<WorkloadPodGroupResourceClaim> {
    get { ListView<WorkloadPodGroupResourceClaim>(raw: raw.field(0x7265736f75726365, 0x436c61696d73000e, "resourceClaims")) }
    set { raw.setField("resourceClaims", unlessEmpty: newValue.raw) }
  }
  /// Where the group may run.
  @_alwaysEmitIntoClient public var schedulingConstraints: WorkloadPodGroupSchedulingConstraints? {
    get { WorkloadPodGroupSchedulingConstraints(ifPresent: raw.field(0x7363686564756c69, 0x6e67436f6e7374ff, "schedulingConstraints")) }
    set { raw.setField("schedulingConstraints", newValue?.raw) }
  }
  /// Whether the pods are scheduled singly or as a gang.
  @_alwaysEmitIntoClient public var schedulingPolicy: WorkloadPodGroupSchedulingPolicy? {
    get { WorkloadPodGroupSchedulingPolicy(ifPresent: raw.field(0x7363686564756c69, 0x6e67506f6c6963ff, "schedulingPolicy")) }
    set { raw.setField("schedulingPolicy", newValue?.raw) }
  }
}
