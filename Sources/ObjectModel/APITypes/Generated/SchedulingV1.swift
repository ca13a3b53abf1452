// Written by scripts/generate/views: do not edit.
// swift-format-ignore-file

public import KeelsonDocuments
public import KeelsonPrimitives

/// The Kubernetes type `io.k8s.api.scheduling.v1.PriorityClass`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct PriorityClass: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.scheduling.v1.PriorityClass" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var description: ByteString {
    get { ByteString(raw: raw.field(0x6465736372697074, 0x696f6e000000000b, "description")) }
    set { raw.setField("description", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var globalDefault: Bool {
    get { Bool(raw: raw.field(0x676c6f62616c4465, 0x6661756c7400000d, "globalDefault")) }
    set { raw.setField("globalDefault", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var preemptionPolicy: PodPreemptionPolicy? {
    get { PodPreemptionPolicy(ifPresent: raw.field(0x707265656d707469, 0x6f6e506f6c6963ff, "preemptionPolicy")) }
    set { raw.setField("preemptionPolicy", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var value: Int64 {
    get { Int64(raw: raw.field(0x76616c7565000000, 0x0000000000000005, "value")) }
    set { raw.setField("value", newValue.raw) }
  }
}
