// Written by scripts/generate/views: do not edit.
// swift-format-ignore-file

public import KeelsonDocuments
public import KeelsonPrimitives

/// The Kubernetes type `io.k8s.api.authorization.v1.FieldSelectorAttributes`.
public struct FieldSelectorAttributes: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.authorization.v1.FieldSelectorAttributes" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var rawSelector: ByteString {
    get { ByteString(raw: raw.field(0x72617753656c6563, 0x746f72000000000b, "rawSelector")) }
    set { raw.setField("rawSelector", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var requirements: ListView<FieldSelectorRequirement> {
    get { ListView<FieldSelectorRequirement>(raw: raw.field(0x726571756972656d, 0x656e74730000000c, "requirements")) }
    set { raw.setField("requirements", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.authorization.v1.LabelSelectorAttributes`.
public struct LabelSelectorAttributes: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.authorization.v1.LabelSelectorAttributes" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var rawSelector: ByteString {
    get { ByteString(raw: raw.field(0x72617753656c6563, 0x746f72000000000b, "rawSelector")) }
    set { raw.setField("rawSelector", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var requirements: ListView<LabelSelectorRequirement> {
    get { ListView<LabelSelectorRequirement>(raw: raw.field(0x726571756972656d, 0x656e74730000000c, "requirements")) }
    set { raw.setField("requirements", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.authorization.v1.LocalSubjectAccessReview`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct LocalSubjectAccessReview: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.authorization.v1.LocalSubjectAccessReview" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: SubjectAccessReviewSpec {
    get { SubjectAccessReviewSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  /// The current state of the object. Controllers write it.
  @_alwaysEmitIntoClient public var status: SubjectAccessReviewStatus {
    get { SubjectAccessReviewStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.authorization.v1.NonResourceAttributes`.
public struct NonResourceAttributes: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.authorization.v1.NonResourceAttributes" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var path: ByteString {
    get { ByteString(raw: raw.field(0x7061746800000000, 0x0000000000000004, "path")) }
    set { raw.setField("path", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var verb: ByteString {
    get { ByteString(raw: raw.field(0x7665726200000000, 0x0000000000000004, "verb")) }
    set { raw.setField("verb", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.authorization.v1.NonResourceRule`.
///
/// It shares these fields with other types:
///
/// - `verbs: ListView<ByteString>`
public struct NonResourceRule: BuiltInView, HasVerbs {
  public static var schemaName: StaticString { "io.k8s.api.authorization.v1.NonResourceRule" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var nonResourceURLs: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6e6f6e5265736f75, 0x72636555524c730f, "nonResourceURLs")) }
    set { raw.setField("nonResourceURLs", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.authorization.v1.ResourceAttributes`.
///
/// It shares these fields with other types:
///
/// - `group: ByteString`
/// - `namespace: ByteString`
public struct ResourceAttributes: BuiltInView, HasNamespace, HasGroup {
  public static var schemaName: StaticString { "io.k8s.api.authorization.v1.ResourceAttributes" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var fieldSelector: FieldSelectorAttributes? {
    get { FieldSelectorAttributes(ifPresent: raw.field(0x6669656c6453656c, 0x6563746f7200000d, "fieldSelector")) }
    set { raw.setField("fieldSelector", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var labelSelector: LabelSelectorAttributes? {
    get { LabelSelectorAttributes(ifPresent: raw.field(0x6c6162656c53656c, 0x6563746f7200000d, "labelSelector")) }
    set { raw.setField("labelSelector", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var name: ByteString {
    get { ByteString(raw: raw.field(0x6e616d6500000000, 0x0000000000000004, "name")) }
    set { raw.setField("name", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var resource: ByteString {
    get { ByteString(raw: raw.field(0x7265736f75726365, 0x0000000000000008, "resource")) }
    set { raw.setField("resource", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var subresource: ByteString {
    get { ByteString(raw: raw.field(0x7375627265736f75, 0x726365000000000b, "subresource")) }
    set { raw.setField("subresource", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var verb: ByteString {
    get { ByteString(raw: raw.field(0x7665726200000000, 0x0000000000000004, "verb")) }
    set { raw.setField("verb", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var version: ByteString {
    get { ByteString(raw: raw.field(0x76657273696f6e00, 0x0000000000000007, "version")) }
    set { raw.setField("version", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.authorization.v1.ResourceRule`.
///
/// It shares these fields with other types:
///
/// - `apiGroups: ListView<ByteString>`
/// - `resources: ListView<ByteString>`
/// - `verbs: ListView<ByteString>`
public struct ResourceRule: BuiltInView, HasVerbs, HasApiGroups, HasResources {
  public static var schemaName: StaticString { "io.k8s.api.authorization.v1.ResourceRule" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var resourceNames: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x7265736f75726365, 0x4e616d657300000d, "resourceNames")) }
    set { raw.setField("resourceNames", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.authorization.v1.SelfSubjectAccessReview`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct SelfSubjectAccessReview: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.authorization.v1.SelfSubjectAccessReview" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: SelfSubjectAccessReviewSpec {
    get { SelfSubjectAccessReviewSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  /// The current state of the object. Controllers write it.
  @_alwaysEmitIntoClient public var status: SubjectAccessReviewStatus {
    get { SubjectAccessReviewStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.authorization.v1.SelfSubjectAccessReviewSpec`.
public struct SelfSubjectAccessReviewSpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.authorization.v1.SelfSubjectAccessReviewSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var nonResourceAttributes: NonResourceAttributes? {
    get { NonResourceAttributes(ifPresent: raw.field(0x6e6f6e5265736f75, 0x72636541747472ff, "nonResourceAttributes")) }
    set { raw.setField("nonResourceAttributes", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var resourceAttributes: ResourceAttributes? {
    get { ResourceAttributes(ifPresent: raw.field(0x7265736f75726365, 0x41747472696275ff, "resourceAttributes")) }
    set { raw.setField("resourceAttributes", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.authorization.v1.SelfSubjectRulesReview`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct SelfSubjectRulesReview: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.authorization.v1.SelfSubjectRulesReview" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: SelfSubjectRulesReviewSpec {
    get { SelfSubjectRulesReviewSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  /// The current state of the object. Controllers write it.
  @_alwaysEmitIntoClient public var status: SubjectRulesReviewStatus {
    get { SubjectRulesReviewStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.authorization.v1.SelfSubjectRulesReviewSpec`.
///
/// It shares these fields with other types:
///
/// - `namespace: ByteString`
public struct SelfSubjectRulesReviewSpec: BuiltInView, HasNamespace {
  public static var schemaName: StaticString { "io.k8s.api.authorization.v1.SelfSubjectRulesReviewSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

/// The Kubernetes type `io.k8s.api.authorization.v1.SubjectAccessReview`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct SubjectAccessReview: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.authorization.v1.SubjectAccessReview" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: SubjectAccessReviewSpec {
    get { SubjectAccessReviewSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  /// The current state of the object. Controllers write it.
  @_alwaysEmitIntoClient public var status: SubjectAccessReviewStatus {
    get { SubjectAccessReviewStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.authorization.v1.SubjectAccessReviewSpec`.
///
/// It shares these fields with other types:
///
/// - `uid: ByteString`
/// - `user: ByteString`
public struct SubjectAccessReviewSpec: BuiltInView, HasUid, HasUser {
  public static var schemaName: StaticString { "io.k8s.api.authorization.v1.SubjectAccessReviewSpec" }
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
  @_alwaysEmitIntoClient public var nonResourceAttributes: NonResourceAttributes? {
    get { NonResourceAttributes(ifPresent: raw.field(0x6e6f6e5265736f75, 0x72636541747472ff, "nonResourceAttributes")) }
    set { raw.setField("nonResourceAttributes", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var resourceAttributes: ResourceAttributes? {
    get { ResourceAttributes(ifPresent: raw.field(0x7265736f75726365, 0x41747472696275ff, "resourceAttributes")) }
    set { raw.setField("resourceAttributes", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.authorization.v1.SubjectAccessReviewStatus`.
///
/// It shares these fields with other types:
///
/// - `reason: ByteString`
public struct SubjectAccessReviewStatus: BuiltInView, HasReason {
  public static var schemaName: StaticString { "io.k8s.api.authorization.v1.SubjectAccessReviewStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var allowed: Bool {
    get { Bool(raw: raw.field(0x616c6c6f77656400, 0x0000000000000007, "allowed")) }
    set { raw.setField("allowed", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var denied: Bool {
    get { Bool(raw: raw.field(0x64656e6965640000, 0x0000000000000006, "denied")) }
    set { raw.setField("denied", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var evaluationError: ByteString {
    get { ByteString(raw: raw.field(0x6576616c75617469, 0x6f6e4572726f720f, "evaluationError")) }
    set { raw.setField("evaluationError", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.authorization.v1.SubjectRulesReviewStatus`.
public struct SubjectRulesReviewStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.authorization.v1.SubjectRulesReviewStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var evaluationError: ByteString {
    get { ByteString(raw: raw.field(0x6576616c75617469, 0x6f6e4572726f720f, "evaluationError")) }
    set { raw.setField("evaluationError", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var incomplete: Bool {
    get { Bool(raw: raw.field(0x696e636f6d706c65, 0x746500000000000a, "incomplete")) }
    set { raw.setField("incomplete", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var nonResourceRules: ListView<NonResourceRule> {
    get { ListView<NonResourceRule>(raw: raw.field(0x6e6f6e5265736f75, 0x72636552756c65ff, "nonResourceRules")) }
    set { raw.setField("nonResourceRules", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var resourceRules: ListView<ResourceRule> {
    get { ListView<ResourceRule>(raw: raw.field(0x7265736f75726365, 0x52756c657300000d, "resourceRules")) }
    set { raw.setField("resourceRules", unlessEmpty: newValue.raw) }
  }
}
