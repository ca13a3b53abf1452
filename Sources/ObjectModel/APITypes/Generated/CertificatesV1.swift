// Written by scripts/generate/views: do not edit.
// swift-format-ignore-file

public import KeelsonDocuments
public import KeelsonPrimitives

/// The Kubernetes type `io.k8s.api.certificates.v1.CertificateSigningRequest`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct CertificateSigningRequest: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.certificates.v1.CertificateSigningRequest" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: CertificateSigningRequestSpec {
    get { CertificateSigningRequestSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  /// The current state of the object. Controllers write it.
  @_alwaysEmitIntoClient public var status: CertificateSigningRequestStatus {
    get { CertificateSigningRequestStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.certificates.v1.CertificateSigningRequestCondition`.
///
/// It shares these fields with other types:
///
/// - `lastTransitionTime: ByteString?` — When the status last changed.
/// - `message: ByteString` — An explanation for people.
/// - `reason: ByteString` — The cause of the last transition, as one CamelCase word for programs.
/// - `status: ByteString` — Whether the condition holds: True, False or Unknown.
/// - `type: ByteString` — The name of the condition, which is unique in the list.
public struct CertificateSigningRequestCondition: BuiltInView, ConditionFields {
  public static var schemaName: StaticString { "io.k8s.api.certificates.v1.CertificateSigningRequestCondition" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var lastUpdateTime: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6c61737455706461, 0x746554696d65000e, "lastUpdateTime")) }
    set { raw.setField("lastUpdateTime", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.certificates.v1.CertificateSigningRequestSpec`.
///
/// It shares these fields with other types:
///
/// - `uid: ByteString`
public struct CertificateSigningRequestSpec: BuiltInView, HasUid {
  public static var schemaName: StaticString { "io.k8s.api.certificates.v1.CertificateSigningRequestSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var expirationSeconds: Int64? {
    get { Int64(ifPresent: raw.field(0x6578706972617469, 0x6f6e5365636f6eff, "expirationSeconds")) }
    set { raw.setField("expirationSeconds", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var extra: MapView<ListView<ByteString>> {
    get { MapView<ListView<ByteString>>(raw: raw.field(0x6578747261000000, 0x0000000000000005, "extra")) }
    set { raw.setField("extra", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var groups: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x67726f7570730000, 0x0000000000000006, "groups")) }
    set { raw.setField("groups", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var request: ByteString {
    get { ByteString(raw: raw.field(0x7265717565737400, 0x0000000000000007, "request")) }
    set { raw.setField("request", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var signerName: ByteString {
    get { ByteString(raw: raw.field(0x7369676e65724e61, 0x6d6500000000000a, "signerName")) }
    set { raw.setField("signerName", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var usages: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x7573616765730000, 0x0000000000000006, "usages")) }
    set { raw.setField("usages", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var username: ByteString {
    get { ByteString(raw: raw.field(0x757365726e616d65, 0x0000000000000008, "username")) }
    set { raw.setField("username", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.certificates.v1.CertificateSigningRequestStatus`.
public struct CertificateSigningRequestStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.certificates.v1.CertificateSigningRequestStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var certificate: ByteString {
    get { ByteString(raw: raw.field(0x6365727469666963, 0x617465000000000b, "certificate")) }
    set { raw.setField("certificate", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var conditions: ListView<CertificateSigningRequestCondition> {
    get { ListView<CertificateSigningRequestCondition>(raw: raw.field(0x636f6e646974696f, 0x6e7300000000000a, "conditions")) }
    set { raw.setField("conditions", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.certificates.v1.ClusterTrustBundle`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct ClusterTrustBundle: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.certificates.v1.ClusterTrustBundle" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: ClusterTrustBundleSpec {
    get { ClusterTrustBundleSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.certificates.v1.ClusterTrustBundleSpec`.
public struct ClusterTrustBundleSpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.certificates.v1.ClusterTrustBundleSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var signerName: ByteString {
    get { ByteString(raw: raw.field(0x7369676e65724e61, 0x6d6500000000000a, "signerName")) }
    set { raw.setField("signerName", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var trustBundle: ByteString {
    get { ByteString(raw: raw.field(0x747275737442756e, 0x646c65000000000b, "trustBundle")) }
    set { raw.setField("trustBundle", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.certificates.v1.PodCertificateRequest`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct PodCertificateRequest: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.certificates.v1.PodCertificateRequest" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: PodCertificateRequestSpec {
    get { PodCertificateRequestSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  /// The current state of the object. Controllers write it.
  @_alwaysEmitIntoClient public var status: PodCertificateRequestStatus {
    get { PodCertificateRequestStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.certificates.v1.PodCertificateRequestSpec`.
public struct PodCertificateRequestSpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.certificates.v1.PodCertificateRequestSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var maxExpirationSeconds: Int64? {
    get { Int64(ifPresent: raw.field(0x6d61784578706972, 0x6174696f6e5365ff, "maxExpirationSeconds")) }
    set { raw.setField("maxExpirationSeconds", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var nodeName: ByteString {
    get { ByteString(raw: raw.field(0x6e6f64654e616d65, 0x0000000000000008, "nodeName")) }
    set { raw.setField("nodeName", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var nodeUID: ByteString {
    get { ByteString(raw: raw.field(0x6e6f646555494400, 0x0000000000000007, "nodeUID")) }
    set { raw.setField("nodeUID", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var podName: ByteString {
    get { ByteString(raw: raw.field(0x706f644e616d6500, 0x0000000000000007, "podName")) }
    set { raw.setField("podName", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var podUID: ByteString {
    get { ByteString(raw: raw.field(0x706f645549440000, 0x0000000000000006, "podUID")) }
    set { raw.setField("podUID", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var serviceAccountName: ByteString {
    get { ByteString(raw: raw.field(0x7365727669636541, 0x63636f756e744eff, "serviceAccountName")) }
    set { raw.setField("serviceAccountName", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var serviceAccountUID: ByteString {
    get { ByteString(raw: raw.field(0x7365727669636541, 0x63636f756e7455ff, "serviceAccountUID")) }
    set { raw.setField("serviceAccountUID", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var signerName: ByteString {
    get { ByteString(raw: raw.field(0x7369676e65724e61, 0x6d6500000000000a, "signerName")) }
    set { raw.setField("signerName", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var stubPKCS10Request: ByteString {
    get { ByteString(raw: raw.field(0x73747562504b4353, 0x31305265717565ff, "stubPKCS10Request")) }
    set { raw.setField("stubPKCS10Request", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var unverifiedUserAnnotations: MapView<ByteString> {
    get { MapView<ByteString>(raw: raw.field(0x756e766572696669, 0x65645573657241ff, "unverifiedUserAnnotations")) }
    set { raw.setField("unverifiedUserAnnotations", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.certificates.v1.PodCertificateRequestStatus`.
///
/// It shares these fields with other types:
///
/// - `conditions: ListView<Condition>`
public struct PodCertificateRequestStatus: BuiltInView, HasConditions {
  public static var schemaName: StaticString { "io.k8s.api.certificates.v1.PodCertificateRequestStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var beginRefreshAt: ByteString? {
    get { ByteString(ifPresent: raw.field(0x626567696e526566, 0x726573684174000e, "beginRefreshAt")) }
    set { raw.setField("beginRefreshAt", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var certificateChain: ByteString {
    get { ByteString(raw: raw.field(0x6365727469666963, 0x61746543686169ff, "certificateChain")) }
    set { raw.setField("certificateChain", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var notAfter: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6e6f744166746572, 0x0000000000000008, "notAfter")) }
    set { raw.setField("notAfter", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var notBefore: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6e6f744265666f72, 0x6500000000000009, "notBefore")) }
    set { raw.setField("notBefore", newValue?.raw) }
  }
}
