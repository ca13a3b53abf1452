// Written by scripts/generate-views: do not edit.
// swift-format-ignore-file

public import KeelsonDocuments
public import KeelsonPrimitives

public struct CronJob: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.batch.v1.CronJob" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var spec: CronJobSpec {
    get { CronJobSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var status: CronJobStatus {
    get { CronJobStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

public struct CronJobSpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.batch.v1.CronJobSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var concurrencyPolicy: CronJobConcurrencyPolicy {
    get { CronJobConcurrencyPolicy(raw: raw.field(0x636f6e6375727265, 0x6e6379506f6c69ff, "concurrencyPolicy")) }
    set { raw.setField("concurrencyPolicy", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var failedJobsHistoryLimit: Int64? {
    get { Int64(ifPresent: raw.field(0x6661696c65644a6f, 0x6273486973746fff, "failedJobsHistoryLimit")) }
    set { raw.setField("failedJobsHistoryLimit", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var jobTemplate: JobTemplateSpec {
    get { JobTemplateSpec(raw: raw.field(0x6a6f6254656d706c, 0x617465000000000b, "jobTemplate")) }
    set { raw.setField("jobTemplate", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var schedule: ByteString {
    get { ByteString(raw: raw.field(0x7363686564756c65, 0x0000000000000008, "schedule")) }
    set { raw.setField("schedule", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var startingDeadlineSeconds: Int64? {
    get { Int64(ifPresent: raw.field(0x7374617274696e67, 0x446561646c696eff, "startingDeadlineSeconds")) }
    set { raw.setField("startingDeadlineSeconds", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var successfulJobsHistoryLimit: Int64? {
    get { Int64(ifPresent: raw.field(0x7375636365737366, 0x756c4a6f627348ff, "successfulJobsHistoryLimit")) }
    set { raw.setField("successfulJobsHistoryLimit", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var suspend: Bool? {
    get { Bool(ifPresent: raw.field(0x73757370656e6400, 0x0000000000000007, "suspend")) }
    set { raw.setField("suspend", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var timeZone: ByteString? {
    get { ByteString(ifPresent: raw.field(0x74696d655a6f6e65, 0x0000000000000008, "timeZone")) }
    set { raw.setField("timeZone", newValue?.raw) }
  }
}

public struct CronJobStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.batch.v1.CronJobStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var active: ListView<ObjectReference> {
    get { ListView<ObjectReference>(raw: raw.field(0x6163746976650000, 0x0000000000000006, "active")) }
    set { raw.setField("active", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var lastScheduleTime: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6c61737453636865, 0x64756c6554696dff, "lastScheduleTime")) }
    set { raw.setField("lastScheduleTime", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var lastSuccessfulTime: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6c61737453756363, 0x65737366756c54ff, "lastSuccessfulTime")) }
    set { raw.setField("lastSuccessfulTime", newValue?.raw) }
  }
}

public struct Job: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.batch.v1.Job" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var spec: JobSpec {
    get { JobSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var status: JobStatus {
    get { JobStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

public struct JobCondition: BuiltInView, ConditionFields {
  public static var schemaName: StaticString { "io.k8s.api.batch.v1.JobCondition" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var lastProbeTime: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6c61737450726f62, 0x6554696d6500000d, "lastProbeTime")) }
    set { raw.setField("lastProbeTime", newValue?.raw) }
  }
}

public struct JobSpec: BuiltInView, HasSelector, HasTemplate {
  public static var schemaName: StaticString { "io.k8s.api.batch.v1.JobSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var activeDeadlineSeconds: Int64? {
    get { Int64(ifPresent: raw.field(0x6163746976654465, 0x61646c696e6553ff, "activeDeadlineSeconds")) }
    set { raw.setField("activeDeadlineSeconds", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var backoffLimit: Int64? {
    get { Int64(ifPresent: raw.field(0x6261636b6f66664c, 0x696d69740000000c, "backoffLimit")) }
    set { raw.setField("backoffLimit", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var backoffLimitPerIndex: Int64? {
    get { Int64(ifPresent: raw.field(0x6261636b6f66664c, 0x696d6974506572ff, "backoffLimitPerIndex")) }
    set { raw.setField("backoffLimitPerIndex", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var completionMode: JobCompletionMode? {
    get { JobCompletionMode(ifPresent: raw.field(0x636f6d706c657469, 0x6f6e4d6f6465000e, "completionMode")) }
    set { raw.setField("completionMode", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var completions: Int64? {
    get { Int64(ifPresent: raw.field(0x636f6d706c657469, 0x6f6e73000000000b, "completions")) }
    set { raw.setField("completions", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var managedBy: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6d616e6167656442, 0x7900000000000009, "managedBy")) }
    set { raw.setField("managedBy", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var manualSelector: Bool? {
    get { Bool(ifPresent: raw.field(0x6d616e75616c5365, 0x6c6563746f72000e, "manualSelector")) }
    set { raw.setField("manualSelector", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var maxFailedIndexes: Int64? {
    get { Int64(ifPresent: raw.field(0x6d61784661696c65, 0x64496e64657865ff, "maxFailedIndexes")) }
    set { raw.setField("maxFailedIndexes", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var parallelism: Int64? {
    get { Int64(ifPresent: raw.field(0x706172616c6c656c, 0x69736d000000000b, "parallelism")) }
    set { raw.setField("parallelism", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var podFailurePolicy: PodFailurePolicy? {
    get { PodFailurePolicy(ifPresent: raw.field(0x706f644661696c75, 0x7265506f6c6963ff, "podFailurePolicy")) }
    set { raw.setField("podFailurePolicy", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var podReplacementPolicy: JobPodReplacementPolicy? {
    get { JobPodReplacementPolicy(ifPresent: raw.field(0x706f645265706c61, 0x63656d656e7450ff, "podReplacementPolicy")) }
    set { raw.setField("podReplacementPolicy", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var scheduling: JobSchedulingConfiguration? {
    get { JobSchedulingConfiguration(ifPresent: raw.field(0x7363686564756c69, 0x6e6700000000000a, "scheduling")) }
    set { raw.setField("scheduling", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var successPolicy: SuccessPolicy? {
    get { SuccessPolicy(ifPresent: raw.field(0x7375636365737350, 0x6f6c69637900000d, "successPolicy")) }
    set { raw.setField("successPolicy", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var suspend: Bool? {
    get { Bool(ifPresent: raw.field(0x73757370656e6400, 0x0000000000000007, "suspend")) }
    set { raw.setField("suspend", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var ttlSecondsAfterFinished: Int64? {
    get { Int64(ifPresent: raw.field(0x74746c5365636f6e, 0x64734166746572ff, "ttlSecondsAfterFinished")) }
    set { raw.setField("ttlSecondsAfterFinished", newValue?.raw) }
  }
}

public struct JobStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.batch.v1.JobStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var active: Int64 {
    get { Int64(raw: raw.field(0x6163746976650000, 0x0000000000000006, "active")) }
    set { raw.setField("active", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var completedIndexes: ByteString {
    get { ByteString(raw: raw.field(0x636f6d706c657465, 0x64496e64657865ff, "completedIndexes")) }
    set { raw.setField("completedIndexes", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var completionTime: ByteString? {
    get { ByteString(ifPresent: raw.field(0x636f6d706c657469, 0x6f6e54696d65000e, "completionTime")) }
    set { raw.setField("completionTime", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var conditions: ListView<JobCondition> {
    get { ListView<JobCondition>(raw: raw.field(0x636f6e646974696f, 0x6e7300000000000a, "conditions")) }
    set { raw.setField("conditions", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var failed: Int64 {
    get { Int64(raw: raw.field(0x6661696c65640000, 0x0000000000000006, "failed")) }
    set { raw.setField("failed", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var failedIndexes: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6661696c6564496e, 0x646578657300000d, "failedIndexes")) }
    set { raw.setField("failedIndexes", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var ready: Int64? {
    get { Int64(ifPresent: raw.field(0x7265616479000000, 0x0000000000000005, "ready")) }
    set { raw.setField("ready", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var startTime: ByteString? {
    get { ByteString(ifPresent: raw.field(0x737461727454696d, 0x6500000000000009, "startTime")) }
    set { raw.setField("startTime", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var succeeded: Int64 {
    get { Int64(raw: raw.field(0x7375636365656465, 0x6400000000000009, "succeeded")) }
    set { raw.setField("succeeded", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var terminating: Int64? {
    get { Int64(ifPresent: raw.field(0x7465726d696e6174, 0x696e67000000000b, "terminating")) }
    set { raw.setField("terminating", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var uncountedTerminatedPods: UncountedTerminatedPods? {
    get { UncountedTerminatedPods(ifPresent: raw.field(0x756e636f756e7465, 0x645465726d696eff, "uncountedTerminatedPods")) }
    set { raw.setField("uncountedTerminatedPods", newValue?.raw) }
  }
}

public struct JobTemplateSpec: BuiltInView, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.batch.v1.JobTemplateSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var spec: JobSpec {
    get { JobSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
}

public struct PodFailurePolicy: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.batch.v1.PodFailurePolicy" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var rules: ListView<PodFailurePolicyRule> {
    get { ListView<PodFailurePolicyRule>(raw: raw.field(0x72756c6573000000, 0x0000000000000005, "rules")) }
    set { raw.setField("rules", unlessEmpty: newValue.raw) }
  }
}

public struct PodFailurePolicyOnExitCodesRequirement: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.batch.v1.PodFailurePolicyOnExitCodesRequirement" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var containerName: ByteString? {
    get { ByteString(ifPresent: raw.field(0x636f6e7461696e65, 0x724e616d6500000d, "containerName")) }
    set { raw.setField("containerName", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var `operator`: PodFailurePolicyOnExitCodesRequirementOperator {
    get { PodFailurePolicyOnExitCodesRequirementOperator(raw: raw.field(0x6f70657261746f72, 0x0000000000000008, "operator")) }
    set { raw.setField("operator", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var values: ListView<Int64> {
    get { ListView<Int64>(raw: raw.field(0x76616c7565730000, 0x0000000000000006, "values")) }
    set { raw.setField("values", unlessEmpty: newValue.raw) }
  }
}

public struct PodFailurePolicyOnPodConditionsPattern: BuiltInView, HasType {
  public static var schemaName: StaticString { "io.k8s.api.batch.v1.PodFailurePolicyOnPodConditionsPattern" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var status: ByteString {
    get { ByteString(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

public struct PodFailurePolicyRule: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.batch.v1.PodFailurePolicyRule" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var action: PodFailurePolicyRuleAction {
    get { PodFailurePolicyRuleAction(raw: raw.field(0x616374696f6e0000, 0x0000000000000006, "action")) }
    set { raw.setField("action", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var onExitCodes: PodFailurePolicyOnExitCodesRequirement? {
    get { PodFailurePolicyOnExitCodesRequirement(ifPresent: raw.field(0x6f6e45786974436f, 0x646573000000000b, "onExitCodes")) }
    set { raw.setField("onExitCodes", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var onPodConditions: ListView<PodFailurePolicyOnPodConditionsPattern> {
    get { ListView<PodFailurePolicyOnPodConditionsPattern>(raw: raw.field(0x6f6e506f64436f6e, 0x646974696f6e730f, "onPodConditions")) }
    set { raw.setField("onPodConditions", unlessEmpty: newValue.raw) }
  }
}

public struct SuccessPolicy: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.batch.v1.SuccessPolicy" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var rules: ListView<SuccessPolicyRule> {
    get { ListView<SuccessPolicyRule>(raw: raw.field(0x72756c6573000000, 0x0000000000000005, "rules")) }
    set { raw.setField("rules", unlessEmpty: newValue.raw) }
  }
}

public struct SuccessPolicyRule: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.batch.v1.SuccessPolicyRule" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var succeededCount: Int64? {
    get { Int64(ifPresent: raw.field(0x7375636365656465, 0x64436f756e74000e, "succeededCount")) }
    set { raw.setField("succeededCount", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var succeededIndexes: ByteString? {
    get { ByteString(ifPresent: raw.field(0x7375636365656465, 0x64496e64657865ff, "succeededIndexes")) }
    set { raw.setField("succeededIndexes", newValue?.raw) }
  }
}

public struct UncountedTerminatedPods: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.batch.v1.UncountedTerminatedPods" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var failed: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6661696c65640000, 0x0000000000000006, "failed")) }
    set { raw.setField("failed", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var succeeded: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x7375636365656465, 0x6400000000000009, "succeeded")) }
    set { raw.setField("succeeded", unlessEmpty: newValue.raw) }
  }
}

public struct JobSchedulingConfiguration: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.batch.v1.JobSchedulingConfiguration" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var disruptionMode: WorkloadPodGroupDisruptionMode? {
    get { WorkloadPodGroupDisruptionMode(ifPresent: raw.field(0x6469737275707469, 0x6f6e4d6f6465000e, "disruptionMode")) }
    set { raw.setField("disruptionMode", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var resourceClaims: ListView<WorkloadPodGroupResourceClaim> {
    get { ListView<WorkloadPodGroupResourceClaim>(raw: raw.field(0x7265736f75726365, 0x436c61696d73000e, "resourceClaims")) }
    set { raw.setField("resourceClaims", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var schedulingConstraints: WorkloadPodGroupSchedulingConstraints? {
    get { WorkloadPodGroupSchedulingConstraints(ifPresent: raw.field(0x7363686564756c69, 0x6e67436f6e7374ff, "schedulingConstraints")) }
    set { raw.setField("schedulingConstraints", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var schedulingPolicy: WorkloadPodGroupSchedulingPolicy? {
    get { WorkloadPodGroupSchedulingPolicy(ifPresent: raw.field(0x7363686564756c69, 0x6e67506f6c6963ff, "schedulingPolicy")) }
    set { raw.setField("schedulingPolicy", newValue?.raw) }
  }
}
