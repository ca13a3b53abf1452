// Written by scripts/generate/views: do not edit.
// swift-format-ignore-file

public import KeelsonDocuments
public import KeelsonPrimitives

/// The Kubernetes type `io.k8s.api.policy.v1.Eviction`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct Eviction: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.policy.v1.Eviction" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var deleteOptions: DeleteOptions? {
    get { DeleteOptions(ifPresent: raw.field(0x64656c6574654f70, 0x74696f6e7300000d, "deleteOptions")) }
    set { raw.setField("deleteOptions", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.policy.v1.PodDisruptionBudget`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct PodDisruptionBudget: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.policy.v1.PodDisruptionBudget" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: PodDisruptionBudgetSpec {
    get { PodDisruptionBudgetSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  /// The current state of the object. Controllers write it.
  @_alwaysEmitIntoClient public var status: PodDisruptionBudgetStatus {
    get { PodDisruptionBudgetStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.policy.v1.PodDisruptionBudgetSpec`.
///
/// It shares these fields with other types:
///
/// - `selector: MetaV1LabelSelector?`
public struct PodDisruptionBudgetSpec: BuiltInView, HasSelector {
  public static var schemaName: StaticString { "io.k8s.api.policy.v1.PodDisruptionBudgetSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var maxUnavailable: Value? {
    get { Value(ifPresent: raw.field(0x6d6178556e617661, 0x696c61626c65000e, "maxUnavailable")) }
    set { raw.setField("maxUnavailable", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var minAvailable: Value? {
    get { Value(ifPresent: raw.field(0x6d696e417661696c, 0x61626c650000000c, "minAvailable")) }
    set { raw.setField("minAvailable", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var unhealthyPodEvictionPolicy: PodDisruptionBudgetUnhealthyPodEvictionPolicy? {
    get { PodDisruptionBudgetUnhealthyPodEvictionPolicy(ifPresent: raw.field(0x756e6865616c7468, 0x79506f64457669ff, "unhealthyPodEvictionPolicy")) }
    set { raw.setField("unhealthyPodEvictionPolicy", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.policy.v1.PodDisruptionBudgetStatus`.
///
/// It shares these fields with other types:
///
/// - `conditions: ListView<Condition>`
/// - `observedGeneration: Int64`
public struct PodDisruptionBudgetStatus: BuiltInView, HasObservedGeneration, HasConditions {
  public static var schemaName: StaticString { "io.k8s.api.policy.v1.PodDisruptionBudgetStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var currentHealthy: Int64 {
    get { Int64(raw: raw.field(0x63757272656e7448, 0x65616c746879000e, "currentHealthy")) }
    set { raw.setField("currentHealthy", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var desiredHealthy: Int64 {
    get { Int64(raw: raw.field(0x6465736972656448, 0x65616c746879000e, "desiredHealthy")) }
    set { raw.setField("desiredHealthy", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var disruptedPods: MapView<ByteString> {
    get { MapView<ByteString>(raw: raw.field(0x6469737275707465, 0x64506f647300000d, "disruptedPods")) }
    set { raw.setField("disruptedPods", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var disruptionsAllowed: Int64 {
    get { Int64(raw: raw.field(0x6469737275707469, 0x6f6e73416c6c6fff, "disruptionsAllowed")) }
    set { raw.setField("disruptionsAllowed", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var expectedPods: Int64 {
    get { Int64(raw: raw.field(0x6578706563746564, 0x506f64730000000c, "expectedPods")) }
    set { raw.setField("expectedPods", newValue.raw) }
  }
}
