// Written by scripts/generate/views: do not edit.
// swift-format-ignore-file

public import KeelsonDocuments
public import KeelsonPrimitives

/// The Kubernetes type `io.k8s.api.authentication.v1.BoundObjectReference`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString`
/// - `kind: ByteString`
/// - `uid: ByteString`
public struct BoundObjectReference: BuiltInView, KindFields, HasUid {
  public static var schemaName: StaticString { "io.k8s.api.authentication.v1.BoundObjectReference" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var name: ByteString {
    get { ByteString(raw: raw.field(0x6e616d6500000000, 0x0000000000000004, "name")) }
    set { raw.setField("name", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.authentication.v1.TokenRequest`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct AuthenticationV1TokenRequest: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.authentication.v1.TokenRequest" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: TokenRequestSpec {
    get { TokenRequestSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  /// The current state of the object. Controllers write it.
  @_alwaysEmitIntoClient public var status: TokenRequestStatus {
    get { TokenRequestStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.authentication.v1.TokenRequestSpec`.
public struct TokenRequestSpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.authentication.v1.TokenRequestSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var attestations: MapView<ListView<ByteString>> {
    get { MapView<ListView<ByteString>>(raw: raw.field(0x6174746573746174, 0x696f6e730000000c, "attestations")) }
    set { raw.setField("attestations", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var audiences: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x61756469656e6365, 0x7300000000000009, "audiences")) }
    set { raw.setField("audiences", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var boundObjectRef: BoundObjectReference? {
    get { BoundObjectReference(ifPresent: raw.field(0x626f756e644f626a, 0x656374526566000e, "boundObjectRef")) }
    set { raw.setField("boundObjectRef", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var expirationSeconds: Int64? {
    get { Int64(ifPresent: raw.field(0x6578706972617469, 0x6f6e5365636f6eff, "expirationSeconds")) }
    set { raw.setField("expirationSeconds", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.authentication.v1.TokenRequestStatus`.
public struct TokenRequestStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.authentication.v1.TokenRequestStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var expirationTimestamp: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6578706972617469, 0x6f6e54696d6573ff, "expirationTimestamp")) }
    set { raw.setField("expirationTimestamp", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var token: ByteString {
    get { ByteString(raw: raw.field(0x746f6b656e000000, 0x0000000000000005, "token")) }
    set { raw.setField("token", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.authentication.v1.SelfSubjectReview`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct SelfSubjectReview: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.authentication.v1.SelfSubjectReview" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The current state of the object. Controllers write it.
  @_alwaysEmitIntoClient public var status: SelfSubjectReviewStatus {
    get { SelfSubjectReviewStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.authentication.v1.SelfSubjectReviewStatus`.
public struct SelfSubjectReviewStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.authentication.v1.SelfSubjectReviewStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var userInfo: AuthenticationV1UserInfo {
    get { AuthenticationV1UserInfo(raw: raw.field(0x75736572496e666f, 0x0000000000000008, "userInfo")) }
    set { raw.setField("userInfo", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.authentication.v1.TokenReview`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct TokenReview: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.authentication.v1.TokenReview" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: TokenReviewSpec {
    get { TokenReviewSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  /// The current state of the object. Controllers write it.
  @_alwaysEmitIntoClient public var status: TokenReviewStatus {
    get { TokenReviewStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.authentication.v1.TokenReviewSpec`.
public struct TokenReviewSpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.authentication.v1.TokenReviewSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var audiences: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x61756469656e6365, 0x7300000000000009, "audiences")) }
    set { raw.setField("audiences", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var token: ByteString {
    get { ByteString(raw: raw.field(0x746f6b656e000000, 0x0000000000000005, "token")) }
    set { raw.setField("token", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.authentication.v1.TokenReviewStatus`.
public struct TokenReviewStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.authentication.v1.TokenReviewStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var audiences: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x61756469656e6365, 0x7300000000000009, "audiences")) }
    set { raw.setField("audiences", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var authenticated: Bool {
    get { Bool(raw: raw.field(0x61757468656e7469, 0x636174656400000d, "authenticated")) }
    set { raw.setField("authenticated", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var error: ByteString {
    get { ByteString(raw: raw.field(0x6572726f72000000, 0x0000000000000005, "error")) }
    set { raw.setField("error", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var user: AuthenticationV1UserInfo {
    get { AuthenticationV1UserInfo(raw: raw.field(0x7573657200000000, 0x0000000000000004, "user")) }
    set { raw.setField("user", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.authentication.v1.UserInfo`.
///
/// It shares these fields with other types:
///
/// - `uid: ByteString`
public struct AuthenticationV1UserInfo: BuiltInView, HasUid {
  public static var schemaName: StaticString { "io.k8s.api.authentication.v1.UserInfo" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var extra: MapView<ListView<ByteString>> {
    get { MapView<ListView<ByteString>>(raw: raw.field(0x6578747261000000, 0x0000000000000005, "extra")) }
    set { raw.setField("extra", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var groups: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x67726f7570730000, 0x0000000000000006, "groups")) }
    set { raw.setField("groups", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var username: ByteString {
    get { ByteString(raw: raw.field(0x757365726e616d65, 0x0000000000000008, "username")) }
    set { raw.setField("username", unlessEmpty: newValue.raw) }
  }
}
