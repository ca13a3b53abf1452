// Written by scripts/generate/views: do not edit.
// swift-format-ignore-file

public import KeelsonDocuments
public import KeelsonPrimitives

/// The Kubernetes type `io.k8s.api.apps.v1.ControllerRevision`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct ControllerRevision: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.apps.v1.ControllerRevision" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var data: Value? {
    get { Value(ifPresent: raw.field(0x6461746100000000, 0x0000000000000004, "data")) }
    set { raw.setField("data", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var revision: Int64 {
    get { Int64(raw: raw.field(0x7265766973696f6e, 0x0000000000000008, "revision")) }
    set { raw.setField("revision", newValue.raw) }
  }
}

/// Runs one pod on each eligible node.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct DaemonSet: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.apps.v1.DaemonSet" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: DaemonSetSpec {
    get { DaemonSetSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  /// The current state of the object. Controllers write it.
  @_alwaysEmitIntoClient public var status: DaemonSetStatus {
    get { DaemonSetStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.apps.v1.DaemonSetCondition`.
///
/// It shares these fields with other types:
///
/// - `lastTransitionTime: ByteString?` — When the status last changed.
/// - `message: ByteString` — An explanation for people.
/// - `reason: ByteString` — The cause of the last transition, as one CamelCase word for programs.
/// - `status: ByteString` — Whether the condition holds: True, False or Unknown.
/// - `type: ByteString` — The name of the condition, which is unique in the list.
public struct DaemonSetCondition: BuiltInView, ConditionFields {
  public static var schemaName: StaticString { "io.k8s.api.apps.v1.DaemonSetCondition" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

/// The Kubernetes type `io.k8s.api.apps.v1.DaemonSetSpec`.
///
/// It shares these fields with other types:
///
/// - `selector: MetaV1LabelSelector?` — Selects the pods that belong to the workload. It must match the template's labels, and is immutable.
/// - `template: PodTemplateSpec` — The template from which pods are created. Its restartPolicy must be Always.
public struct DaemonSetSpec: BuiltInView, HasSelector, HasTemplate {
  public static var schemaName: StaticString { "io.k8s.api.apps.v1.DaemonSetSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// How long a pod must be ready before it counts as available. Default: 0.
  @_alwaysEmitIntoClient public var minReadySeconds: Int64 {
    get { Int64(raw: raw.field(0x6d696e5265616479, 0x5365636f6e64730f, "minReadySeconds")) }
    set { raw.setField("minReadySeconds", unlessEmpty: newValue.raw) }
  }
  /// How many old revisions are kept for rollbacks. Default: 10.
  @_alwaysEmitIntoClient public var revisionHistoryLimit: Int64? {
    get { Int64(ifPresent: raw.field(0x7265766973696f6e, 0x486973746f7279ff, "revisionHistoryLimit")) }
    set { raw.setField("revisionHistoryLimit", newValue?.raw) }
  }
  /// How pods are replaced when the template changes.
  @_alwaysEmitIntoClient public var updateStrategy: DaemonSetUpdateStrategy {
    get { DaemonSetUpdateStrategy(raw: raw.field(0x7570646174655374, 0x726174656779000e, "updateStrategy")) }
    set { raw.setField("updateStrategy", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.apps.v1.DaemonSetStatus`.
///
/// It shares these fields with other types:
///
/// - `observedGeneration: Int64` — The metadata.generation that this status reflects.
public struct DaemonSetStatus: BuiltInView, HasObservedGeneration {
  public static var schemaName: StaticString { "io.k8s.api.apps.v1.DaemonSetStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// A counter that the controller raises when the names of two revisions collide.
  @_alwaysEmitIntoClient public var collisionCount: Int64? {
    get { Int64(ifPresent: raw.field(0x636f6c6c6973696f, 0x6e436f756e74000e, "collisionCount")) }
    set { raw.setField("collisionCount", newValue?.raw) }
  }
  /// The controller's latest observations.
  @_alwaysEmitIntoClient public var conditions: ListView<DaemonSetCondition> {
    get { ListView<DaemonSetCondition>(raw: raw.field(0x636f6e646974696f, 0x6e7300000000000a, "conditions")) }
    set { raw.setField("conditions", unlessEmpty: newValue.raw) }
  }
  /// How many eligible nodes run the pod.
  @_alwaysEmitIntoClient public var currentNumberScheduled: Int64 {
    get { Int64(raw: raw.field(0x63757272656e744e, 0x756d6265725363ff, "currentNumberScheduled")) }
    set { raw.setField("currentNumberScheduled", newValue.raw) }
  }
  /// How many nodes are eligible to run the pod.
  @_alwaysEmitIntoClient public var desiredNumberScheduled: Int64 {
    get { Int64(raw: raw.field(0x646573697265644e, 0x756d6265725363ff, "desiredNumberScheduled")) }
    set { raw.setField("desiredNumberScheduled", newValue.raw) }
  }
  /// How many eligible nodes have a pod that has been ready for minReadySeconds.
  @_alwaysEmitIntoClient public var numberAvailable: Int64 {
    get { Int64(raw: raw.field(0x6e756d6265724176, 0x61696c61626c650f, "numberAvailable")) }
    set { raw.setField("numberAvailable", unlessEmpty: newValue.raw) }
  }
  /// How many nodes run the pod without being eligible.
  @_alwaysEmitIntoClient public var numberMisscheduled: Int64 {
    get { Int64(raw: raw.field(0x6e756d6265724d69, 0x73736368656475ff, "numberMisscheduled")) }
    set { raw.setField("numberMisscheduled", newValue.raw) }
  }
  /// How many eligible nodes have a ready pod.
  @_alwaysEmitIntoClient public var numberReady: Int64 {
    get { Int64(raw: raw.field(0x6e756d6265725265, 0x616479000000000b, "numberReady")) }
    set { raw.setField("numberReady", newValue.raw) }
  }
  /// How many eligible nodes have no available pod.
  @_alwaysEmitIntoClient public var numberUnavailable: Int64 {
    get { Int64(raw: raw.field(0x6e756d626572556e, 0x617661696c6162ff, "numberUnavailable")) }
    set { raw.setField("numberUnavailable", unlessEmpty: newValue.raw) }
  }
  /// How many nodes run a pod from the current template.
  @_alwaysEmitIntoClient public var updatedNumberScheduled: Int64 {
    get { Int64(raw: raw.field(0x757064617465644e, 0x756d6265725363ff, "updatedNumberScheduled")) }
    set { raw.setField("updatedNumberScheduled", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.apps.v1.DaemonSetUpdateStrategy`.
public struct DaemonSetUpdateStrategy: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.apps.v1.DaemonSetUpdateStrategy" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The settings of the type RollingUpdate.
  @_alwaysEmitIntoClient public var rollingUpdate: RollingUpdateDaemonSet? {
    get { RollingUpdateDaemonSet(ifPresent: raw.field(0x726f6c6c696e6755, 0x706461746500000d, "rollingUpdate")) }
    set { raw.setField("rollingUpdate", newValue?.raw) }
  }
  /// RollingUpdate (default), or OnDelete to replace a pod only when someone deletes it.
  @_alwaysEmitIntoClient public var type: UpdateStrategyType {
    get { UpdateStrategyType(raw: raw.field(0x7479706500000000, 0x0000000000000004, "type")) }
    set { raw.setField("type", unlessEmpty: newValue.raw) }
  }
}

/// Keeps a number of identical pods running, and replaces them step by step.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — The name, labels and annotations of the Deployment.
public struct Deployment: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.apps.v1.Deployment" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Which pods are to run, how many, and how they are replaced.
  @_alwaysEmitIntoClient public var spec: DeploymentSpec {
    get { DeploymentSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  /// How many pods there are, and how far a change is.
  @_alwaysEmitIntoClient public var status: DeploymentStatus {
    get { DeploymentStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.apps.v1.DeploymentCondition`.
///
/// It shares these fields with other types:
///
/// - `lastTransitionTime: ByteString?` — When the status last changed.
/// - `message: ByteString` — An explanation for people.
/// - `reason: ByteString` — The cause of the last transition, as one CamelCase word for programs.
/// - `status: ByteString` — Whether the condition holds: True, False or Unknown.
/// - `type: ByteString` — The name of the condition, which is unique in the list.
public struct DeploymentCondition: BuiltInView, ConditionFields {
  public static var schemaName: StaticString { "io.k8s.api.apps.v1.DeploymentCondition" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// When the condition was last written.
  @_alwaysEmitIntoClient public var lastUpdateTime: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6c61737455706461, 0x746554696d65000e, "lastUpdateTime")) }
    set { raw.setField("lastUpdateTime", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.apps.v1.DeploymentSpec`.
///
/// It shares these fields with other types:
///
/// - `selector: MetaV1LabelSelector?` — The labels by which the Deployment finds its pods. It cannot be changed.
/// - `template: PodTemplateSpec` — The pods. A change of it replaces them.
public struct DeploymentSpec: BuiltInView, HasSelector, HasTemplate {
  public static var schemaName: StaticString { "io.k8s.api.apps.v1.DeploymentSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Seconds for which a new pod must be ready before it counts as available.
  @_alwaysEmitIntoClient public var minReadySeconds: Int64 {
    get { Int64(raw: raw.field(0x6d696e5265616479, 0x5365636f6e64730f, "minReadySeconds")) }
    set { raw.setField("minReadySeconds", unlessEmpty: newValue.raw) }
  }
  /// Whether changes of the template wait.
  @_alwaysEmitIntoClient public var paused: Bool {
    get { Bool(raw: raw.field(0x7061757365640000, 0x0000000000000006, "paused")) }
    set { raw.setField("paused", unlessEmpty: newValue.raw) }
  }
  /// Seconds without progress after which a change counts as failed.
  @_alwaysEmitIntoClient public var progressDeadlineSeconds: Int64? {
    get { Int64(ifPresent: raw.field(0x70726f6772657373, 0x446561646c696eff, "progressDeadlineSeconds")) }
    set { raw.setField("progressDeadlineSeconds", newValue?.raw) }
  }
  /// How many pods are to run.
  @_alwaysEmitIntoClient public var replicas: Int64? {
    get { Int64(ifPresent: raw.field(0x7265706c69636173, 0x0000000000000008, "replicas")) }
    set { raw.setField("replicas", newValue?.raw) }
  }
  /// How many earlier versions are kept, to which you can go back.
  @_alwaysEmitIntoClient public var revisionHistoryLimit: Int64? {
    get { Int64(ifPresent: raw.field(0x7265766973696f6e, 0x486973746f7279ff, "revisionHistoryLimit")) }
    set { raw.setField("revisionHistoryLimit", newValue?.raw) }
  }
  /// How old pods are replaced by new ones.
  @_alwaysEmitIntoClient public var strategy: AppsV1DeploymentStrategy {
    get { AppsV1DeploymentStrategy(raw: raw.field(0x7374726174656779, 0x0000000000000008, "strategy")) }
    set { raw.setField("strategy", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.apps.v1.DeploymentStatus`.
///
/// It shares these fields with other types:
///
/// - `observedGeneration: Int64` — The generation of the object that the other numbers are about.
public struct DeploymentStatus: BuiltInView, HasObservedGeneration {
  public static var schemaName: StaticString { "io.k8s.api.apps.v1.DeploymentStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Pods that have been ready for long enough.
  @_alwaysEmitIntoClient public var availableReplicas: Int64 {
    get { Int64(raw: raw.field(0x617661696c61626c, 0x655265706c6963ff, "availableReplicas")) }
    set { raw.setField("availableReplicas", unlessEmpty: newValue.raw) }
  }
  /// Counts names of ReplicaSets that were taken.
  @_alwaysEmitIntoClient public var collisionCount: Int64? {
    get { Int64(ifPresent: raw.field(0x636f6c6c6973696f, 0x6e436f756e74000e, "collisionCount")) }
    set { raw.setField("collisionCount", newValue?.raw) }
  }
  /// What is true of the Deployment: whether it is available, and makes progress.
  @_alwaysEmitIntoClient public var conditions: ListView<DeploymentCondition> {
    get { ListView<DeploymentCondition>(raw: raw.field(0x636f6e646974696f, 0x6e7300000000000a, "conditions")) }
    set { raw.setField("conditions", unlessEmpty: newValue.raw) }
  }
  /// Pods that are ready.
  @_alwaysEmitIntoClient public var readyReplicas: Int64 {
    get { Int64(raw: raw.field(0x7265616479526570, 0x6c6963617300000d, "readyReplicas")) }
    set { raw.setField("readyReplicas", unlessEmpty: newValue.raw) }
  }
  /// All pods of the Deployment.
  @_alwaysEmitIntoClient public var replicas: Int64 {
    get { Int64(raw: raw.field(0x7265706c69636173, 0x0000000000000008, "replicas")) }
    set { raw.setField("replicas", unlessEmpty: newValue.raw) }
  }
  /// Pods that are about to end.
  @_alwaysEmitIntoClient public var terminatingReplicas: Int64? {
    get { Int64(ifPresent: raw.field(0x7465726d696e6174, 0x696e675265706cff, "terminatingReplicas")) }
    set { raw.setField("terminatingReplicas", newValue?.raw) }
  }
  /// Pods that are still missing.
  @_alwaysEmitIntoClient public var unavailableReplicas: Int64 {
    get { Int64(raw: raw.field(0x756e617661696c61, 0x626c655265706cff, "unavailableReplicas")) }
    set { raw.setField("unavailableReplicas", unlessEmpty: newValue.raw) }
  }
  /// Pods that were made from the present template.
  @_alwaysEmitIntoClient public var updatedReplicas: Int64 {
    get { Int64(raw: raw.field(0x7570646174656452, 0x65706c696361730f, "updatedReplicas")) }
    set { raw.setField("updatedReplicas", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.apps.v1.DeploymentStrategy`.
public struct AppsV1DeploymentStrategy: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.apps.v1.DeploymentStrategy" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// How many pods change at a time.
  @_alwaysEmitIntoClient public var rollingUpdate: RollingUpdateDeployment? {
    get { RollingUpdateDeployment(ifPresent: raw.field(0x726f6c6c696e6755, 0x706461746500000d, "rollingUpdate")) }
    set { raw.setField("rollingUpdate", newValue?.raw) }
  }
  /// RollingUpdate replaces them step by step. Recreate first ends all old ones.
  @_alwaysEmitIntoClient public var type: DeploymentStrategyType {
    get { DeploymentStrategyType(raw: raw.field(0x7479706500000000, 0x0000000000000004, "type")) }
    set { raw.setField("type", unlessEmpty: newValue.raw) }
  }
}

/// Keeps a number of identical pods running. Deployments create them.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct ReplicaSet: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.apps.v1.ReplicaSet" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: ReplicaSetSpec {
    get { ReplicaSetSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  /// The current state of the object. Controllers write it.
  @_alwaysEmitIntoClient public var status: ReplicaSetStatus {
    get { ReplicaSetStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.apps.v1.ReplicaSetCondition`.
///
/// It shares these fields with other types:
///
/// - `lastTransitionTime: ByteString?` — When the status last changed.
/// - `message: ByteString` — An explanation for people.
/// - `reason: ByteString` — The cause of the last transition, as one CamelCase word for programs.
/// - `status: ByteString` — Whether the condition holds: True, False or Unknown.
/// - `type: ByteString` — The name of the condition, which is unique in the list.
public struct ReplicaSetCondition: BuiltInView, ConditionFields {
  public static var schemaName: StaticString { "io.k8s.api.apps.v1.ReplicaSetCondition" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

/// The Kubernetes type `io.k8s.api.apps.v1.ReplicaSetSpec`.
///
/// It shares these fields with other types:
///
/// - `selector: MetaV1LabelSelector?` — Selects the pods that belong to the workload. It must match the template's labels, and is immutable.
/// - `template: PodTemplateSpec` — The template from which pods are created. Its restartPolicy must be Always.
public struct ReplicaSetSpec: BuiltInView, HasSelector, HasTemplate {
  public static var schemaName: StaticString { "io.k8s.api.apps.v1.ReplicaSetSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// How long a pod must be ready before it counts as available. Default: 0.
  @_alwaysEmitIntoClient public var minReadySeconds: Int64 {
    get { Int64(raw: raw.field(0x6d696e5265616479, 0x5365636f6e64730f, "minReadySeconds")) }
    set { raw.setField("minReadySeconds", unlessEmpty: newValue.raw) }
  }
  /// The desired number of pods. Default: 1.
  @_alwaysEmitIntoClient public var replicas: Int64? {
    get { Int64(ifPresent: raw.field(0x7265706c69636173, 0x0000000000000008, "replicas")) }
    set { raw.setField("replicas", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.apps.v1.ReplicaSetStatus`.
///
/// It shares these fields with other types:
///
/// - `availableReplicas: Int64` — How many pods have been ready for minReadySeconds.
/// - `fullyLabeledReplicas: Int64` — How many pods have all labels of the template.
/// - `observedGeneration: Int64` — The metadata.generation that this status reflects.
/// - `readyReplicas: Int64` — How many pods are ready.
/// - `replicas: Int64` — How many pods exist.
public struct ReplicaSetStatus: BuiltInView, ReplicaStatusFields {
  public static var schemaName: StaticString { "io.k8s.api.apps.v1.ReplicaSetStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The controller's latest observations.
  @_alwaysEmitIntoClient public var conditions: ListView<ReplicaSetCondition> {
    get { ListView<ReplicaSetCondition>(raw: raw.field(0x636f6e646974696f, 0x6e7300000000000a, "conditions")) }
    set { raw.setField("conditions", unlessEmpty: newValue.raw) }
  }
  /// How many pods are being deleted and have not finished.
  @_alwaysEmitIntoClient public var terminatingReplicas: Int64? {
    get { Int64(ifPresent: raw.field(0x7465726d696e6174, 0x696e675265706cff, "terminatingReplicas")) }
    set { raw.setField("terminatingReplicas", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.apps.v1.RollingUpdateDaemonSet`.
public struct RollingUpdateDaemonSet: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.apps.v1.RollingUpdateDaemonSet" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// How many nodes may run an old and a new pod at once, as a number or a percentage. Default: 0.
  @_alwaysEmitIntoClient public var maxSurge: Value? {
    get { Value(ifPresent: raw.field(0x6d61785375726765, 0x0000000000000008, "maxSurge")) }
    set { raw.setField("maxSurge", newValue?.raw) }
  }
  /// How many nodes may lack an available pod during an update, as a number or a percentage. Default: 1.
  @_alwaysEmitIntoClient public var maxUnavailable: Value? {
    get { Value(ifPresent: raw.field(0x6d6178556e617661, 0x696c61626c65000e, "maxUnavailable")) }
    set { raw.setField("maxUnavailable", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.apps.v1.RollingUpdateDeployment`.
public struct RollingUpdateDeployment: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.apps.v1.RollingUpdateDeployment" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// How many pods there may be beyond replicas.
  @_alwaysEmitIntoClient public var maxSurge: Value? {
    get { Value(ifPresent: raw.field(0x6d61785375726765, 0x0000000000000008, "maxSurge")) }
    set { raw.setField("maxSurge", newValue?.raw) }
  }
  /// How many pods may be missing.
  @_alwaysEmitIntoClient public var maxUnavailable: Value? {
    get { Value(ifPresent: raw.field(0x6d6178556e617661, 0x696c61626c65000e, "maxUnavailable")) }
    set { raw.setField("maxUnavailable", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.apps.v1.RollingUpdateStatefulSetStrategy`.
public struct RollingUpdateStatefulSetStrategy: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.apps.v1.RollingUpdateStatefulSetStrategy" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// How many pods may be unavailable during an update, as a number or a percentage. Default: 1.
  @_alwaysEmitIntoClient public var maxUnavailable: Value? {
    get { Value(ifPresent: raw.field(0x6d6178556e617661, 0x696c61626c65000e, "maxUnavailable")) }
    set { raw.setField("maxUnavailable", newValue?.raw) }
  }
  /// The lowest ordinal that is updated. Default: 0.
  @_alwaysEmitIntoClient public var partition: Int64? {
    get { Int64(ifPresent: raw.field(0x706172746974696f, 0x6e00000000000009, "partition")) }
    set { raw.setField("partition", newValue?.raw) }
  }
}

/// Runs pods that each have a stable name and their own storage.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct StatefulSet: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.apps.v1.StatefulSet" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: StatefulSetSpec {
    get { StatefulSetSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  /// The current state of the object. Controllers write it.
  @_alwaysEmitIntoClient public var status: StatefulSetStatus {
    get { StatefulSetStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.apps.v1.StatefulSetCondition`.
///
/// It shares these fields with other types:
///
/// - `lastTransitionTime: ByteString?` — When the status last changed.
/// - `message: ByteString` — An explanation for people.
/// - `reason: ByteString` — The cause of the last transition, as one CamelCase word for programs.
/// - `status: ByteString` — Whether the condition holds: True, False or Unknown.
/// - `type: ByteString` — The name of the condition, which is unique in the list.
public struct StatefulSetCondition: BuiltInView, ConditionFields {
  public static var schemaName: StaticString { "io.k8s.api.apps.v1.StatefulSetCondition" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

/// The Kubernetes type `io.k8s.api.apps.v1.StatefulSetOrdinals`.
public struct StatefulSetOrdinals: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.apps.v1.StatefulSetOrdinals" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The number of the first pod. Default: 0.
  @_alwaysEmitIntoClient public var start: Int64 {
    get { Int64(raw: raw.field(0x7374617274000000, 0x0000000000000005, "start")) }
    set { raw.setField("start", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.apps.v1.StatefulSetPersistentVolumeClaimRetentionPolicy`.
public struct StatefulSetPersistentVolumeClaimRetentionPolicy: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.apps.v1.StatefulSetPersistentVolumeClaimRetentionPolicy" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// What happens to the claims when the StatefulSet is deleted: Retain (default) or Delete.
  @_alwaysEmitIntoClient public var whenDeleted: ByteString {
    get { ByteString(raw: raw.field(0x7768656e44656c65, 0x746564000000000b, "whenDeleted")) }
    set { raw.setField("whenDeleted", unlessEmpty: newValue.raw) }
  }
  /// What happens to the claims of pods that scaling removes: Retain (default) or Delete.
  @_alwaysEmitIntoClient public var whenScaled: ByteString {
    get { ByteString(raw: raw.field(0x7768656e5363616c, 0x656400000000000a, "whenScaled")) }
    set { raw.setField("whenScaled", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.apps.v1.StatefulSetSpec`.
///
/// It shares these fields with other types:
///
/// - `selector: MetaV1LabelSelector?` — Selects the pods that belong to the workload. It must match the template's labels, and is immutable.
/// - `template: PodTemplateSpec` — The template from which pods are created. Its restartPolicy must be Always.
public struct StatefulSetSpec: BuiltInView, HasSelector, HasTemplate {
  public static var schemaName: StaticString { "io.k8s.api.apps.v1.StatefulSetSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// How long a pod must be ready before it counts as available. Default: 0.
  @_alwaysEmitIntoClient public var minReadySeconds: Int64 {
    get { Int64(raw: raw.field(0x6d696e5265616479, 0x5365636f6e64730f, "minReadySeconds")) }
    set { raw.setField("minReadySeconds", unlessEmpty: newValue.raw) }
  }
  /// How the pods are numbered.
  @_alwaysEmitIntoClient public var ordinals: StatefulSetOrdinals? {
    get { StatefulSetOrdinals(ifPresent: raw.field(0x6f7264696e616c73, 0x0000000000000008, "ordinals")) }
    set { raw.setField("ordinals", newValue?.raw) }
  }
  /// Whether the claims from volumeClaimTemplates outlive their pods.
  @_alwaysEmitIntoClient public var persistentVolumeClaimRetentionPolicy: StatefulSetPersistentVolumeClaimRetentionPolicy? {
    get { StatefulSetPersistentVolumeClaimRetentionPolicy(ifPresent: raw.field(0x7065727369737465, 0x6e74566f6c756dff, "persistentVolumeClaimRetentionPolicy")) }
    set { raw.setField("persistentVolumeClaimRetentionPolicy", newValue?.raw) }
  }
  /// Whether scaling handles one pod at a time: OrderedReady (default) or Parallel.
  @_alwaysEmitIntoClient public var podManagementPolicy: StatefulSetPodManagementPolicy {
    get { StatefulSetPodManagementPolicy(raw: raw.field(0x706f644d616e6167, 0x656d656e74506fff, "podManagementPolicy")) }
    set { raw.setField("podManagementPolicy", unlessEmpty: newValue.raw) }
  }
  /// The desired number of pods. Default: 1.
  @_alwaysEmitIntoClient public var replicas: Int64? {
    get { Int64(ifPresent: raw.field(0x7265706c69636173, 0x0000000000000008, "replicas")) }
    set { raw.setField("replicas", newValue?.raw) }
  }
  /// How many old revisions are kept for rollbacks. Default: 10.
  @_alwaysEmitIntoClient public var revisionHistoryLimit: Int64? {
    get { Int64(ifPresent: raw.field(0x7265766973696f6e, 0x486973746f7279ff, "revisionHistoryLimit")) }
    set { raw.setField("revisionHistoryLimit", newValue?.raw) }
  }
  /// The headless Service under which each pod gets a DNS name.
  @_alwaysEmitIntoClient public var serviceName: ByteString {
    get { ByteString(raw: raw.field(0x736572766963654e, 0x616d65000000000b, "serviceName")) }
    set { raw.setField("serviceName", newValue.raw) }
  }
  /// How pods are replaced when the template changes.
  @_alwaysEmitIntoClient public var updateStrategy: StatefulSetUpdateStrategy {
    get { StatefulSetUpdateStrategy(raw: raw.field(0x7570646174655374, 0x726174656779000e, "updateStrategy")) }
    set { raw.setField("updateStrategy", newValue.raw) }
  }
  /// Claims that are created for each pod, and mounted by their names.
  @_alwaysEmitIntoClient public var volumeClaimTemplates: ListView<PersistentVolumeClaim> {
    get { ListView<PersistentVolumeClaim>(raw: raw.field(0x766f6c756d65436c, 0x61696d54656d70ff, "volumeClaimTemplates")) }
    set { raw.setField("volumeClaimTemplates", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.apps.v1.StatefulSetStatus`.
///
/// It shares these fields with other types:
///
/// - `observedGeneration: Int64` — The metadata.generation that this status reflects.
public struct StatefulSetStatus: BuiltInView, HasObservedGeneration {
  public static var schemaName: StaticString { "io.k8s.api.apps.v1.StatefulSetStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// How many pods have been ready for minReadySeconds.
  @_alwaysEmitIntoClient public var availableReplicas: Int64 {
    get { Int64(raw: raw.field(0x617661696c61626c, 0x655265706c6963ff, "availableReplicas")) }
    set { raw.setField("availableReplicas", newValue.raw) }
  }
  /// A counter that the controller raises when the names of two revisions collide.
  @_alwaysEmitIntoClient public var collisionCount: Int64? {
    get { Int64(ifPresent: raw.field(0x636f6c6c6973696f, 0x6e436f756e74000e, "collisionCount")) }
    set { raw.setField("collisionCount", newValue?.raw) }
  }
  /// The controller's latest observations.
  @_alwaysEmitIntoClient public var conditions: ListView<StatefulSetCondition> {
    get { ListView<StatefulSetCondition>(raw: raw.field(0x636f6e646974696f, 0x6e7300000000000a, "conditions")) }
    set { raw.setField("conditions", unlessEmpty: newValue.raw) }
  }
  /// How many pods have currentRevision.
  @_alwaysEmitIntoClient public var currentReplicas: Int64 {
    get { Int64(raw: raw.field(0x63757272656e7452, 0x65706c696361730f, "currentReplicas")) }
    set { raw.setField("currentReplicas", unlessEmpty: newValue.raw) }
  }
  /// The revision of the pods that are not yet updated.
  @_alwaysEmitIntoClient public var currentRevision: ByteString {
    get { ByteString(raw: raw.field(0x63757272656e7452, 0x65766973696f6e0f, "currentRevision")) }
    set { raw.setField("currentRevision", unlessEmpty: newValue.raw) }
  }
  /// How many pods are ready.
  @_alwaysEmitIntoClient public var readyReplicas: Int64 {
    get { Int64(raw: raw.field(0x7265616479526570, 0x6c6963617300000d, "readyReplicas")) }
    set { raw.setField("readyReplicas", unlessEmpty: newValue.raw) }
  }
  /// How many pods exist.
  @_alwaysEmitIntoClient public var replicas: Int64 {
    get { Int64(raw: raw.field(0x7265706c69636173, 0x0000000000000008, "replicas")) }
    set { raw.setField("replicas", newValue.raw) }
  }
  /// The revision of the current template.
  @_alwaysEmitIntoClient public var updateRevision: ByteString {
    get { ByteString(raw: raw.field(0x7570646174655265, 0x766973696f6e000e, "updateRevision")) }
    set { raw.setField("updateRevision", unlessEmpty: newValue.raw) }
  }
  /// How many pods have updateRevision.
  @_alwaysEmitIntoClient public var updatedReplicas: Int64 {
    get { Int64(raw: raw.field(0x7570646174656452, 0x65706c696361730f, "updatedReplicas")) }
    set { raw.setField("updatedReplicas", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.apps.v1.StatefulSetUpdateStrategy`.
public struct StatefulSetUpdateStrategy: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.apps.v1.StatefulSetUpdateStrategy" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The settings of the type RollingUpdate.
  @_alwaysEmitIntoClient public var rollingUpdate: RollingUpdateStatefulSetStrategy? {
    get { RollingUpdateStatefulSetStrategy(ifPresent: raw.field(0x726f6c6c696e6755, 0x706461746500000d, "rollingUpdate")) }
    set { raw.setField("rollingUpdate", newValue?.raw) }
  }
  /// RollingUpdate (default), or OnDelete to replace a pod only when someone deletes it.
  @_alwaysEmitIntoClient public var type: UpdateStrategyType {
    get { UpdateStrategyType(raw: raw.field(0x7479706500000000, 0x0000000000000004, "type")) }
    set { raw.setField("type", unlessEmpty: newValue.raw) }
  }
}
