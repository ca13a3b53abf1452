// Written by scripts/generate/views: do not edit.
// swift-format-ignore-file

public import KeelsonDocuments
public import KeelsonPrimitives

/// The Kubernetes type `io.k8s.api.rbac.v1.AggregationRule`.
public struct AggregationRule: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.rbac.v1.AggregationRule" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Labels of the other ClusterRoles.
  @_alwaysEmitIntoClient public var clusterRoleSelectors: ListView<MetaV1LabelSelector> {
    get { ListView<MetaV1LabelSelector>(raw: raw.field(0x636c757374657252, 0x6f6c6553656c65ff, "clusterRoleSelectors")) }
    set { raw.setField("clusterRoleSelectors", unlessEmpty: newValue.raw) }
  }
}

/// What may be done in all namespaces, and with cluster-scoped objects.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — The name, labels and annotations of the role.
public struct ClusterRole: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.rbac.v1.ClusterRole" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Takes the rules from other ClusterRoles.
  @_alwaysEmitIntoClient public var aggregationRule: AggregationRule? {
    get { AggregationRule(ifPresent: raw.field(0x6167677265676174, 0x696f6e52756c650f, "aggregationRule")) }
    set { raw.setField("aggregationRule", newValue?.raw) }
  }
  /// What may be done.
  @_alwaysEmitIntoClient public var rules: ListView<RbacV1PolicyRule> {
    get { ListView<RbacV1PolicyRule>(raw: raw.field(0x72756c6573000000, 0x0000000000000005, "rules")) }
    set { raw.setField("rules", unlessEmpty: newValue.raw) }
  }
}

/// Gives users what a ClusterRole allows, in the whole cluster.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — The name, labels and annotations of the binding.
public struct ClusterRoleBinding: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.rbac.v1.ClusterRoleBinding" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The ClusterRole. It cannot be changed.
  @_alwaysEmitIntoClient public var roleRef: RoleRef {
    get { RoleRef(raw: raw.field(0x726f6c6552656600, 0x0000000000000007, "roleRef")) }
    set { raw.setField("roleRef", newValue.raw) }
  }
  /// Who gets it.
  @_alwaysEmitIntoClient public var subjects: ListView<Subject> {
    get { ListView<Subject>(raw: raw.field(0x7375626a65637473, 0x0000000000000008, "subjects")) }
    set { raw.setField("subjects", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.rbac.v1.PolicyRule`.
///
/// It shares these fields with other types:
///
/// - `apiGroups: ListView<ByteString>` — The API groups of the resources. "" is the core group, and * is every group.
/// - `resources: ListView<ByteString>` — The resources, such as pods or deployments/scale. * is every resource.
/// - `verbs: ListView<ByteString>` — What may be done: get, list, watch, create, update, patch, delete. * is everything.
public struct RbacV1PolicyRule: BuiltInView, HasVerbs, HasApiGroups, HasResources {
  public static var schemaName: StaticString { "io.k8s.api.rbac.v1.PolicyRule" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Non-resource paths, such as /metrics. Only ClusterRoles can allow them.
  @_alwaysEmitIntoClient public var nonResourceURLs: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6e6f6e5265736f75, 0x72636555524c730f, "nonResourceURLs")) }
    set { raw.setField("nonResourceURLs", unlessEmpty: newValue.raw) }
  }
  /// The objects that are meant. If there are none, all are.
  @_alwaysEmitIntoClient public var resourceNames: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x7265736f75726365, 0x4e616d657300000d, "resourceNames")) }
    set { raw.setField("resourceNames", unlessEmpty: newValue.raw) }
  }
}

/// What may be done in a namespace. A RoleBinding says by whom.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — The name, labels and annotations of the role.
public struct Role: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.rbac.v1.Role" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// What may be done.
  @_alwaysEmitIntoClient public var rules: ListView<RbacV1PolicyRule> {
    get { ListView<RbacV1PolicyRule>(raw: raw.field(0x72756c6573000000, 0x0000000000000005, "rules")) }
    set { raw.setField("rules", unlessEmpty: newValue.raw) }
  }
}

/// Gives users what a role allows, in one namespace.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — The name, labels and annotations of the binding.
public struct RoleBinding: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.rbac.v1.RoleBinding" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The role. It cannot be changed.
  @_alwaysEmitIntoClient public var roleRef: RoleRef {
    get { RoleRef(raw: raw.field(0x726f6c6552656600, 0x0000000000000007, "roleRef")) }
    set { raw.setField("roleRef", newValue.raw) }
  }
  /// Who gets it.
  @_alwaysEmitIntoClient public var subjects: ListView<Subject> {
    get { ListView<Subject>(raw: raw.field(0x7375626a65637473, 0x0000000000000008, "subjects")) }
    set { raw.setField("subjects", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.rbac.v1.RoleRef`.
///
/// It shares these fields with other types:
///
/// - `kind: ByteString` — Role or ClusterRole.
/// - `name: ByteString` — The name of the role.
public struct RoleRef: BuiltInView, HasName, HasKind {
  public static var schemaName: StaticString { "io.k8s.api.rbac.v1.RoleRef" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// rbac.authorization.k8s.io.
  @_alwaysEmitIntoClient public var apiGroup: ByteString {
    get { ByteString(raw: raw.field(0x61706947726f7570, 0x0000000000000008, "apiGroup")) }
    set { raw.setField("apiGroup", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.rbac.v1.Subject`.
///
/// It shares these fields with other types:
///
/// - `kind: ByteString` — User, Group or ServiceAccount.
/// - `name: ByteString` — The name.
/// - `namespace: ByteString` — The namespace of a ServiceAccount.
public struct Subject: BuiltInView, HasName, HasKind, HasNamespace {
  public static var schemaName: StaticString { "io.k8s.api.rbac.v1.Subject" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// rbac.authorization.k8s.io for users and groups. ServiceAccounts have none.
  @_alwaysEmitIntoClient public var apiGroup: ByteString {
    get { ByteString(raw: raw.field(0x61706947726f7570, 0x0000000000000008, "apiGroup")) }
    set { raw.setField("apiGroup", unlessEmpty: newValue.raw) }
  }
}
