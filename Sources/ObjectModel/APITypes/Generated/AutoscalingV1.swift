// Written by scripts/generate/views: do not edit.
// swift-format-ignore-file

public import KeelsonDocuments
public import KeelsonPrimitives

/// The Kubernetes type `io.k8s.api.autoscaling.v1.Scale`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct AutoscalingV1Scale: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.autoscaling.v1.Scale" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: ScaleSpec {
    get { ScaleSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  /// The current state of the object. Controllers write it.
  @_alwaysEmitIntoClient public var status: ScaleStatus {
    get { ScaleStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.autoscaling.v1.ScaleSpec`.
public struct ScaleSpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.autoscaling.v1.ScaleSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var replicas: Int64 {
    get { Int64(raw: raw.field(0x7265706c69636173, 0x0000000000000008, "replicas")) }
    set { raw.setField("replicas", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.autoscaling.v1.ScaleStatus`.
public struct ScaleStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.autoscaling.v1.ScaleStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var replicas: Int64 {
    get { Int64(raw: raw.field(0x7265706c69636173, 0x0000000000000008, "replicas")) }
    set { raw.setField("replicas", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var selector: ByteString {
    get { ByteString(raw: raw.field(0x73656c6563746f72, 0x0000000000000008, "selector")) }
    set { raw.setField("selector", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.autoscaling.v1.CrossVersionObjectReference`.
///
/// It shares these fields with other types:
///
/// - `kind: ByteString`
/// - `name: ByteString`
public struct AutoscalingV1CrossVersionObjectReference: BuiltInView, HasName, HasKind {
  public static var schemaName: StaticString { "io.k8s.api.autoscaling.v1.CrossVersionObjectReference" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var apiVersion: ByteString {
    get { ByteString(raw: raw.field(0x6170695665727369, 0x6f6e00000000000a, "apiVersion")) }
    set { raw.setField("apiVersion", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.autoscaling.v1.HorizontalPodAutoscaler`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct AutoscalingV1HorizontalPodAutoscaler: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.autoscaling.v1.HorizontalPodAutoscaler" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: AutoscalingV1HorizontalPodAutoscalerSpec {
    get { AutoscalingV1HorizontalPodAutoscalerSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  /// The current state of the object. Controllers write it.
  @_alwaysEmitIntoClient public var status: AutoscalingV1HorizontalPodAutoscalerStatus {
    get { AutoscalingV1HorizontalPodAutoscalerStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.autoscaling.v1.HorizontalPodAutoscalerSpec`.
public struct AutoscalingV1HorizontalPodAutoscalerSpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.autoscaling.v1.HorizontalPodAutoscalerSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var maxReplicas: Int64 {
    get { Int64(raw: raw.field(0x6d61785265706c69, 0x636173000000000b, "maxReplicas")) }
    set { raw.setField("maxReplicas", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var minReplicas: Int64? {
    get { Int64(ifPresent: raw.field(0x6d696e5265706c69, 0x636173000000000b, "minReplicas")) }
    set { raw.setField("minReplicas", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var scaleTargetRef: AutoscalingV1CrossVersionObjectReference {
    get { AutoscalingV1CrossVersionObjectReference(raw: raw.field(0x7363616c65546172, 0x676574526566000e, "scaleTargetRef")) }
    set { raw.setField("scaleTargetRef", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var targetCPUUtilizationPercentage: Int64? {
    get { Int64(ifPresent: raw.field(0x7461726765744350, 0x555574696c697aff, "targetCPUUtilizationPercentage")) }
    set { raw.setField("targetCPUUtilizationPercentage", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.autoscaling.v1.HorizontalPodAutoscalerStatus`.
public struct AutoscalingV1HorizontalPodAutoscalerStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.autoscaling.v1.HorizontalPodAutoscalerStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var currentCPUUtilizationPercentage: Int64? {
    get { Int64(ifPresent: raw.field(0x63757272656e7443, 0x50555574696c69ff, "currentCPUUtilizationPercentage")) }
    set { raw.setField("currentCPUUtilizationPercentage", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var currentReplicas: Int64 {
    get { Int64(raw: raw.field(0x63757272656e7452, 0x65706c696361730f, "currentReplicas")) }
    set { raw.setField("currentReplicas", newValue.raw) }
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
