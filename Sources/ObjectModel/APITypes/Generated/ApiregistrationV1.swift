// Written by scripts/generate/views: do not edit.
// swift-format-ignore-file

public import KeelsonDocuments
public import KeelsonPrimitives

/// The Kubernetes type `io.k8s.kube-aggregator.pkg.apis.apiregistration.v1.APIService`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct APIService: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.kube-aggregator.pkg.apis.apiregistration.v1.APIService" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: APIServiceSpec {
    get { APIServiceSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  /// The current state of the object. Controllers write it.
  @_alwaysEmitIntoClient public var status: APIServiceStatus {
    get { APIServiceStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.kube-aggregator.pkg.apis.apiregistration.v1.APIServiceCondition`.
///
/// It shares these fields with other types:
///
/// - `lastTransitionTime: ByteString?` — When the status last changed.
/// - `message: ByteString` — An explanation for people.
/// - `reason: ByteString` — The cause of the last transition, as one CamelCase word for programs.
/// - `status: ByteString` — Whether the condition holds: True, False or Unknown.
/// - `type: ByteString` — The name of the condition, which is unique in the list.
public struct APIServiceCondition: BuiltInView, ConditionFields {
  public static var schemaName: StaticString { "io.k8s.kube-aggregator.pkg.apis.apiregistration.v1.APIServiceCondition" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

/// The Kubernetes type `io.k8s.kube-aggregator.pkg.apis.apiregistration.v1.APIServiceSpec`.
///
/// It shares these fields with other types:
///
/// - `group: ByteString`
public struct APIServiceSpec: BuiltInView, HasGroup {
  public static var schemaName: StaticString { "io.k8s.kube-aggregator.pkg.apis.apiregistration.v1.APIServiceSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var caBundle: ByteString {
    get { ByteString(raw: raw.field(0x636142756e646c65, 0x0000000000000008, "caBundle")) }
    set { raw.setField("caBundle", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var groupPriorityMinimum: Int64 {
    get { Int64(raw: raw.field(0x67726f7570507269, 0x6f726974794d69ff, "groupPriorityMinimum")) }
    set { raw.setField("groupPriorityMinimum", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var insecureSkipTLSVerify: Bool {
    get { Bool(raw: raw.field(0x696e736563757265, 0x536b6970544c53ff, "insecureSkipTLSVerify")) }
    set { raw.setField("insecureSkipTLSVerify", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var service: ApiregistrationV1ServiceReference? {
    get { ApiregistrationV1ServiceReference(ifPresent: raw.field(0x7365727669636500, 0x0000000000000007, "service")) }
    set { raw.setField("service", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var version: ByteString {
    get { ByteString(raw: raw.field(0x76657273696f6e00, 0x0000000000000007, "version")) }
    set { raw.setField("version", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var versionPriority: Int64 {
    get { Int64(raw: raw.field(0x76657273696f6e50, 0x72696f726974790f, "versionPriority")) }
    set { raw.setField("versionPriority", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.kube-aggregator.pkg.apis.apiregistration.v1.APIServiceStatus`.
public struct APIServiceStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.kube-aggregator.pkg.apis.apiregistration.v1.APIServiceStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var conditions: ListView<APIServiceCondition> {
    get { ListView<APIServiceCondition>(raw: raw.field(0x636f6e646974696f, 0x6e7300000000000a, "conditions")) }
    set { raw.setField("conditions", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.kube-aggregator.pkg.apis.apiregistration.v1.ServiceReference`.
///
/// It shares these fields with other types:
///
/// - `namespace: ByteString`
public struct ApiregistrationV1ServiceReference: BuiltInView, HasNamespace {
  public static var schemaName: StaticString { "io.k8s.kube-aggregator.pkg.apis.apiregistration.v1.ServiceReference" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var name: ByteString {
    get { ByteString(raw: raw.field(0x6e616d6500000000, 0x0000000000000004, "name")) }
    set { raw.setField("name", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var port: Int64? {
    get { Int64(ifPresent: raw.field(0x706f727400000000, 0x0000000000000004, "port")) }
    set { raw.setField("port", newValue?.raw) }
  }
}
