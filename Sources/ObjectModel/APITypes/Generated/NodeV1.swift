// Written by scripts/generate/views: do not edit.
// swift-format-ignore-file

public import KeelsonDocuments
public import KeelsonPrimitives

/// The Kubernetes type `io.k8s.api.node.v1.Overhead`.
public struct Overhead: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.node.v1.Overhead" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var podFixed: MapView<Value> {
    get { MapView<Value>(raw: raw.field(0x706f644669786564, 0x0000000000000008, "podFixed")) }
    set { raw.setField("podFixed", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.node.v1.RuntimeClass`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct RuntimeClass: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.node.v1.RuntimeClass" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var handler: ByteString {
    get { ByteString(raw: raw.field(0x68616e646c657200, 0x0000000000000007, "handler")) }
    set { raw.setField("handler", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var overhead: Overhead? {
    get { Overhead(ifPresent: raw.field(0x6f76657268656164, 0x0000000000000008, "overhead")) }
    set { raw.setField("overhead", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var scheduling: Scheduling? {
    get { Scheduling(ifPresent: raw.field(0x7363686564756c69, 0x6e6700000000000a, "scheduling")) }
    set { raw.setField("scheduling", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.node.v1.Scheduling`.
public struct Scheduling: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.node.v1.Scheduling" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var nodeSelector: MapView<ByteString> {
    get { MapView<ByteString>(raw: raw.field(0x6e6f646553656c65, 0x63746f720000000c, "nodeSelector")) }
    set { raw.setField("nodeSelector", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var tolerations: ListView<Toleration> {
    get { ListView<Toleration>(raw: raw.field(0x746f6c6572617469, 0x6f6e73000000000b, "tolerations")) }
    set { raw.setField("tolerations", unlessEmpty: newValue.raw) }
  }
}
