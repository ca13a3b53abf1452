// Written by scripts/generate/views: do not edit.
// swift-format-ignore-file

public import KeelsonDocuments
public import KeelsonPrimitives

/// The Kubernetes type `io.k8s.api.autoscaling.v2.ContainerResourceMetricSource`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString`
/// - `target: MetricTarget`
public struct ContainerResourceMetricSource: BuiltInView, HasName, HasTarget {
  public static var schemaName: StaticString { "io.k8s.api.autoscaling.v2.ContainerResourceMetricSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var container: ByteString {
    get { ByteString(raw: raw.field(0x636f6e7461696e65, 0x7200000000000009, "container")) }
    set { raw.setField("container", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.autoscaling.v2.ContainerResourceMetricStatus`.
///
/// It shares these fields with other types:
///
/// - `current: MetricValueStatus`
/// - `name: ByteString`
public struct ContainerResourceMetricStatus: BuiltInView, HasName, HasCurrent {
  public static var schemaName: StaticString { "io.k8s.api.autoscaling.v2.ContainerResourceMetricStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var container: ByteString {
    get { ByteString(raw: raw.field(0x636f6e7461696e65, 0x7200000000000009, "container")) }
    set { raw.setField("container", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.autoscaling.v2.CrossVersionObjectReference`.
///
/// It shares these fields with other types:
///
/// - `kind: ByteString`
/// - `name: ByteString`
public struct CrossVersionObjectReference: BuiltInView, HasName, HasKind {
  public static var schemaName: StaticString { "io.k8s.api.autoscaling.v2.CrossVersionObjectReference" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var apiVersion: ByteString {
    get { ByteString(raw: raw.field(0x6170695665727369, 0x6f6e00000000000a, "apiVersion")) }
    set { raw.setField("apiVersion", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.autoscaling.v2.ExternalMetricSource`.
///
/// It shares these fields with other types:
///
/// - `metric: MetricIdentifier`
/// - `target: MetricTarget`
public struct ExternalMetricSource: BuiltInView, HasMetric, HasTarget {
  public static var schemaName: StaticString { "io.k8s.api.autoscaling.v2.ExternalMetricSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

/// The Kubernetes type `io.k8s.api.autoscaling.v2.ExternalMetricStatus`.
///
/// It shares these fields with other types:
///
/// - `current: MetricValueStatus`
/// - `metric: MetricIdentifier`
public struct ExternalMetricStatus: BuiltInView, HasMetric, HasCurrent {
  public static var schemaName: StaticString { "io.k8s.api.autoscaling.v2.ExternalMetricStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

/// The Kubernetes type `io.k8s.api.autoscaling.v2.HPAScalingPolicy`.
///
/// It shares these fields with other types:
///
/// - `type: ByteString`
public struct HPAScalingPolicy: BuiltInView, HasType {
  public static var schemaName: StaticString { "io.k8s.api.autoscaling.v2.HPAScalingPolicy" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var periodSeconds: Int64 {
    get { Int64(raw: raw.field(0x706572696f645365, 0x636f6e647300000d, "periodSeconds")) }
    set { raw.setField("periodSeconds", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var value: Int64 {
    get { Int64(raw: raw.field(0x76616c7565000000, 0x0000000000000005, "value")) }
    set { raw.setField("value", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.autoscaling.v2.HPAScalingRules`.
public struct HPAScalingRules: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.autoscaling.v2.HPAScalingRules" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var policies: ListView<HPAScalingPolicy> {
    get { ListView<HPAScalingPolicy>(raw: raw.field(0x706f6c6963696573, 0x0000000000000008, "policies")) }
    set { raw.setField("policies", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var selectPolicy: ByteString? {
    get { ByteString(ifPresent: raw.field(0x73656c656374506f, 0x6c6963790000000c, "selectPolicy")) }
    set { raw.setField("selectPolicy", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var stabilizationWindowSeconds: Int64? {
    get { Int64(ifPresent: raw.field(0x73746162696c697a, 0x6174696f6e5769ff, "stabilizationWindowSeconds")) }
    set { raw.setField("stabilizationWindowSeconds", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var tolerance: Value? {
    get { Value(ifPresent: raw.field(0x746f6c6572616e63, 0x6500000000000009, "tolerance")) }
    set { raw.setField("tolerance", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.autoscaling.v2.HorizontalPodAutoscaler`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct HorizontalPodAutoscaler: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.autoscaling.v2.HorizontalPodAutoscaler" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: HorizontalPodAutoscalerSpec {
    get { HorizontalPodAutoscalerSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  /// The current state of the object. Controllers write it.
  @_alwaysEmitIntoClient public var status: HorizontalPodAutoscalerStatus {
    get { HorizontalPodAutoscalerStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.autoscaling.v2.HorizontalPodAutoscalerBehavior`.
public struct HorizontalPodAutoscalerBehavior: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.autoscaling.v2.HorizontalPodAutoscalerBehavior" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var scaleDown: HPAScalingRules? {
    get { HPAScalingRules(ifPresent: raw.field(0x7363616c65446f77, 0x6e00000000000009, "scaleDown")) }
    set { raw.setField("scaleDown", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var scaleUp: HPAScalingRules? {
    get { HPAScalingRules(ifPresent: raw.field(0x7363616c65557000, 0x0000000000000007, "scaleUp")) }
    set { raw.setField("scaleUp", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.autoscaling.v2.HorizontalPodAutoscalerCondition`.
///
/// It shares these fields with other types:
///
/// - `lastTransitionTime: ByteString?` — When the status last changed.
/// - `message: ByteString` — An explanation for people.
/// - `reason: ByteString` — The cause of the last transition, as one CamelCase word for programs.
/// - `status: ByteString` — Whether the condition holds: True, False or Unknown.
/// - `type: ByteString` — The name of the condition, which is unique in the list.
public struct HorizontalPodAutoscalerCondition: BuiltInView, ConditionFields {
  public static var schemaName: StaticString { "io.k8s.api.autoscaling.v2.HorizontalPodAutoscalerCondition" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var observedGeneration: Int64? {
    get { Int64(ifPresent: raw.field(0x6f62736572766564, 0x47656e65726174ff, "observedGeneration")) }
    set { raw.setField("observedGeneration", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.autoscaling.v2.HorizontalPodAutoscalerSpec`.
public struct HorizontalPodAutoscalerSpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.autoscaling.v2.HorizontalPodAutoscalerSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var behavior: HorizontalPodAutoscalerBehavior? {
    get { HorizontalPodAutoscalerBehavior(ifPresent: raw.field(0x6265686176696f72, 0x0000000000000008, "behavior")) }
    set { raw.setField("behavior", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var maxReplicas: Int64 {
    get { Int64(raw: raw.field(0x6d61785265706c69, 0x636173000000000b, "maxReplicas")) }
    set { raw.setField("maxReplicas", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var metrics: ListView<MetricSpec> {
    get { ListView<MetricSpec>(raw: raw.field(0x6d65747269637300, 0x0000000000000007, "metrics")) }
    set { raw.setField("metrics", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var minReplicas: Int64? {
    get { Int64(ifPresent: raw.field(0x6d696e5265706c69, 0x636173000000000b, "minReplicas")) }
    set { raw.setField("minReplicas", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var scaleTargetRef: CrossVersionObjectReference {
    get { CrossVersionObjectReference(raw: raw.field(0x7363616c65546172, 0x676574526566000e, "scaleTargetRef")) }
    set { raw.setField("scaleTargetRef", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.autoscaling.v2.HorizontalPodAutoscalerStatus`.
public struct HorizontalPodAutoscalerStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.autoscaling.v2.HorizontalPodAutoscalerStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var conditions: ListView<HorizontalPodAutoscalerCondition> {
    get { ListView<HorizontalPodAutoscalerCondition>(raw: raw.field(0x636f6e646974696f, 0x6e7300000000000a, "conditions")) }
    set { raw.setField("conditions", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var currentMetrics: ListView<MetricStatus> {
    get { ListView<MetricStatus>(raw: raw.field(0x63757272656e744d, 0x657472696373000e, "currentMetrics")) }
    set { raw.setField("currentMetrics", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var currentReplicas: Int64 {
    get { Int64(raw: raw.field(0x63757272656e7452, 0x65706c696361730f, "currentReplicas")) }
    set { raw.setField("currentReplicas", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var desiredReplicas: Int64 {
    get { Int64(raw: raw.field(0x6465736972656452, 0x65706c696361730f, "desiredReplicas")) }
    set { raw.setField("desiredReplicas", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var lastScaleTime: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6c6173745363616c, 0x6554696d6500000d, "lastScaleTime")) }
    set { raw.setField("lastScaleTime", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var observedGeneration: Int64? {
    get { Int64(ifPresent: raw.field(0x6f62736572766564, 0x47656e65726174ff, "observedGeneration")) }
    set { raw.setField("observedGeneration", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.autoscaling.v2.MetricIdentifier`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString`
/// - `selector: MetaV1LabelSelector?`
public struct MetricIdentifier: BuiltInView, HasName, HasSelector {
  public static var schemaName: StaticString { "io.k8s.api.autoscaling.v2.MetricIdentifier" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

/// The Kubernetes type `io.k8s.api.autoscaling.v2.MetricSpec`.
///
/// It shares these fields with other types:
///
/// - `type: ByteString`
public struct MetricSpec: BuiltInView, HasType {
  public static var schemaName: StaticString { "io.k8s.api.autoscaling.v2.MetricSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var containerResource: ContainerResourceMetricSource? {
    get { ContainerResourceMetricSource(ifPresent: raw.field(0x636f6e7461696e65, 0x725265736f7572ff, "containerResource")) }
    set { raw.setField("containerResource", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var external: ExternalMetricSource? {
    get { ExternalMetricSource(ifPresent: raw.field(0x65787465726e616c, 0x0000000000000008, "external")) }
    set { raw.setField("external", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var object: ObjectMetricSource? {
    get { ObjectMetricSource(ifPresent: raw.field(0x6f626a6563740000, 0x0000000000000006, "object")) }
    set { raw.setField("object", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var pods: PodsMetricSource? {
    get { PodsMetricSource(ifPresent: raw.field(0x706f647300000000, 0x0000000000000004, "pods")) }
    set { raw.setField("pods", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var resource: ResourceMetricSource? {
    get { ResourceMetricSource(ifPresent: raw.field(0x7265736f75726365, 0x0000000000000008, "resource")) }
    set { raw.setField("resource", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.autoscaling.v2.MetricStatus`.
///
/// It shares these fields with other types:
///
/// - `type: ByteString`
public struct MetricStatus: BuiltInView, HasType {
  public static var schemaName: StaticString { "io.k8s.api.autoscaling.v2.MetricStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var containerResource: ContainerResourceMetricStatus? {
    get { ContainerResourceMetricStatus(ifPresent: raw.field(0x636f6e7461696e65, 0x725265736f7572ff, "containerResource")) }
    set { raw.setField("containerResource", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var external: ExternalMetricStatus? {
    get { ExternalMetricStatus(ifPresent: raw.field(0x65787465726e616c, 0x0000000000000008, "external")) }
    set { raw.setField("external", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var object: ObjectMetricStatus? {
    get { ObjectMetricStatus(ifPresent: raw.field(0x6f626a6563740000, 0x0000000000000006, "object")) }
    set { raw.setField("object", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var pods: PodsMetricStatus? {
    get { PodsMetricStatus(ifPresent: raw.field(0x706f647300000000, 0x0000000000000004, "pods")) }
    set { raw.setField("pods", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var resource: ResourceMetricStatus? {
    get { ResourceMetricStatus(ifPresent: raw.field(0x7265736f75726365, 0x0000000000000008, "resource")) }
    set { raw.setField("resource", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.autoscaling.v2.MetricTarget`.
///
/// It shares these fields with other types:
///
/// - `type: ByteString`
public struct MetricTarget: BuiltInView, HasType {
  public static var schemaName: StaticString { "io.k8s.api.autoscaling.v2.MetricTarget" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var averageUtilization: Int64? {
    get { Int64(ifPresent: raw.field(0x6176657261676555, 0x74696c697a6174ff, "averageUtilization")) }
    set { raw.setField("averageUtilization", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var averageValue: Value? {
    get { Value(ifPresent: raw.field(0x6176657261676556, 0x616c75650000000c, "averageValue")) }
    set { raw.setField("averageValue", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var value: Value? {
    get { Value(ifPresent: raw.field(0x76616c7565000000, 0x0000000000000005, "value")) }
    set { raw.setField("value", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.autoscaling.v2.MetricValueStatus`.
public struct MetricValueStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.autoscaling.v2.MetricValueStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var averageUtilization: Int64? {
    get { Int64(ifPresent: raw.field(0x6176657261676555, 0x74696c697a6174ff, "averageUtilization")) }
    set { raw.setField("averageUtilization", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var averageValue: Value? {
    get { Value(ifPresent: raw.field(0x6176657261676556, 0x616c75650000000c, "averageValue")) }
    set { raw.setField("averageValue", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var value: Value? {
    get { Value(ifPresent: raw.field(0x76616c7565000000, 0x0000000000000005, "value")) }
    set { raw.setField("value", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.autoscaling.v2.ObjectMetricSource`.
///
/// It shares these fields with other types:
///
/// - `metric: MetricIdentifier`
/// - `target: MetricTarget`
public struct ObjectMetricSource: BuiltInView, HasMetric, HasTarget {
  public static var schemaName: StaticString { "io.k8s.api.autoscaling.v2.ObjectMetricSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var describedObject: CrossVersionObjectReference {
    get { CrossVersionObjectReference(raw: raw.field(0x6465736372696265, 0x644f626a6563740f, "describedObject")) }
    set { raw.setField("describedObject", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.autoscaling.v2.ObjectMetricStatus`.
///
/// It shares these fields with other types:
///
/// - `current: MetricValueStatus`
/// - `metric: MetricIdentifier`
public struct ObjectMetricStatus: BuiltInView, HasMetric, HasCurrent {
  public static var schemaName: StaticString { "io.k8s.api.autoscaling.v2.ObjectMetricStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var describedObject: CrossVersionObjectReference {
    get { CrossVersionObjectReference(raw: raw.field(0x6465736372696265, 0x644f626a6563740f, "describedObject")) }
    set { raw.setField("describedObject", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.autoscaling.v2.PodsMetricSource`.
///
/// It shares these fields with other types:
///
/// - `metric: MetricIdentifier`
/// - `target: MetricTarget`
public struct PodsMetricSource: BuiltInView, HasMetric, HasTarget {
  public static var schemaName: StaticString { "io.k8s.api.autoscaling.v2.PodsMetricSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

/// The Kubernetes type `io.k8s.api.autoscaling.v2.PodsMetricStatus`.
///
/// It shares these fields with other types:
///
/// - `current: MetricValueStatus`
/// - `metric: MetricIdentifier`
public struct PodsMetricStatus: BuiltInView, HasMetric, HasCurrent {
  public static var schemaName: StaticString { "io.k8s.api.autoscaling.v2.PodsMetricStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

/// The Kubernetes type `io.k8s.api.autoscaling.v2.ResourceMetricSource`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString`
/// - `target: MetricTarget`
public struct ResourceMetricSource: BuiltInView, HasName, HasTarget {
  public static var schemaName: StaticString { "io.k8s.api.autoscaling.v2.ResourceMetricSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

/// The Kubernetes type `io.k8s.api.autoscaling.v2.ResourceMetricStatus`.
///
/// It shares these fields with other types:
///
/// - `current: MetricValueStatus`
/// - `name: ByteString`
public struct ResourceMetricStatus: BuiltInView, HasName, HasCurrent {
  public static var schemaName: StaticString { "io.k8s.api.autoscaling.v2.ResourceMetricStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}
