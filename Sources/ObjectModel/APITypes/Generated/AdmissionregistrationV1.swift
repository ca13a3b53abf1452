// Written by scripts/generate/views: do not edit.
// swift-format-ignore-file

public import KeelsonDocuments
public import KeelsonPrimitives

/// The Kubernetes type `io.k8s.api.admissionregistration.v1.ApplyConfiguration`.
public struct ApplyConfiguration: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.admissionregistration.v1.ApplyConfiguration" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var expression: ByteString {
    get { ByteString(raw: raw.field(0x6578707265737369, 0x6f6e00000000000a, "expression")) }
    set { raw.setField("expression", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.admissionregistration.v1.AuditAnnotation`.
///
/// It shares these fields with other types:
///
/// - `key: ByteString`
public struct AuditAnnotation: BuiltInView, HasKey {
  public static var schemaName: StaticString { "io.k8s.api.admissionregistration.v1.AuditAnnotation" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var valueExpression: ByteString {
    get { ByteString(raw: raw.field(0x76616c7565457870, 0x72657373696f6e0f, "valueExpression")) }
    set { raw.setField("valueExpression", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.admissionregistration.v1.ExpressionWarning`.
public struct ExpressionWarning: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.admissionregistration.v1.ExpressionWarning" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var fieldRef: ByteString {
    get { ByteString(raw: raw.field(0x6669656c64526566, 0x0000000000000008, "fieldRef")) }
    set { raw.setField("fieldRef", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var warning: ByteString {
    get { ByteString(raw: raw.field(0x7761726e696e6700, 0x0000000000000007, "warning")) }
    set { raw.setField("warning", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.admissionregistration.v1.JSONPatch`.
public struct AdmissionregistrationV1JSONPatch: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.admissionregistration.v1.JSONPatch" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var expression: ByteString {
    get { ByteString(raw: raw.field(0x6578707265737369, 0x6f6e00000000000a, "expression")) }
    set { raw.setField("expression", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.admissionregistration.v1.MatchCondition`.
///
/// It shares these fields with other types:
///
/// - `expression: ByteString`
/// - `name: ByteString`
public struct MatchCondition: BuiltInView, HasName, HasExpression {
  public static var schemaName: StaticString { "io.k8s.api.admissionregistration.v1.MatchCondition" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

/// The Kubernetes type `io.k8s.api.admissionregistration.v1.MatchResources`.
public struct MatchResources: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.admissionregistration.v1.MatchResources" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var excludeResourceRules: ListView<NamedRuleWithOperations> {
    get { ListView<NamedRuleWithOperations>(raw: raw.field(0x6578636c75646552, 0x65736f75726365ff, "excludeResourceRules")) }
    set { raw.setField("excludeResourceRules", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var matchPolicy: MatchPolicy? {
    get { MatchPolicy(ifPresent: raw.field(0x6d61746368506f6c, 0x696379000000000b, "matchPolicy")) }
    set { raw.setField("matchPolicy", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var namespaceSelector: MetaV1LabelSelector? {
    get { MetaV1LabelSelector(ifPresent: raw.field(0x6e616d6573706163, 0x6553656c656374ff, "namespaceSelector")) }
    set { raw.setField("namespaceSelector", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var objectSelector: MetaV1LabelSelector? {
    get { MetaV1LabelSelector(ifPresent: raw.field(0x6f626a6563745365, 0x6c6563746f72000e, "objectSelector")) }
    set { raw.setField("objectSelector", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var resourceRules: ListView<NamedRuleWithOperations> {
    get { ListView<NamedRuleWithOperations>(raw: raw.field(0x7265736f75726365, 0x52756c657300000d, "resourceRules")) }
    set { raw.setField("resourceRules", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.admissionregistration.v1.MutatingAdmissionPolicy`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct MutatingAdmissionPolicy: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.admissionregistration.v1.MutatingAdmissionPolicy" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: MutatingAdmissionPolicySpec {
    get { MutatingAdmissionPolicySpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.admissionregistration.v1.MutatingAdmissionPolicyBinding`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct MutatingAdmissionPolicyBinding: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.admissionregistration.v1.MutatingAdmissionPolicyBinding" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: MutatingAdmissionPolicyBindingSpec {
    get { MutatingAdmissionPolicyBindingSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.admissionregistration.v1.MutatingAdmissionPolicyBindingSpec`.
public struct MutatingAdmissionPolicyBindingSpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.admissionregistration.v1.MutatingAdmissionPolicyBindingSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var matchResources: MatchResources? {
    get { MatchResources(ifPresent: raw.field(0x6d61746368526573, 0x6f7572636573000e, "matchResources")) }
    set { raw.setField("matchResources", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var paramRef: ParamRef? {
    get { ParamRef(ifPresent: raw.field(0x706172616d526566, 0x0000000000000008, "paramRef")) }
    set { raw.setField("paramRef", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var policyName: ByteString {
    get { ByteString(raw: raw.field(0x706f6c6963794e61, 0x6d6500000000000a, "policyName")) }
    set { raw.setField("policyName", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.admissionregistration.v1.MutatingAdmissionPolicySpec`.
public struct MutatingAdmissionPolicySpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.admissionregistration.v1.MutatingAdmissionPolicySpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var failurePolicy: FailurePolicy? {
    get { FailurePolicy(ifPresent: raw.field(0x6661696c75726550, 0x6f6c69637900000d, "failurePolicy")) }
    set { raw.setField("failurePolicy", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var matchConditions: ListView<MatchCondition> {
    get { ListView<MatchCondition>(raw: raw.field(0x6d61746368436f6e, 0x646974696f6e730f, "matchConditions")) }
    set { raw.setField("matchConditions", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var matchConstraints: MatchResources? {
    get { MatchResources(ifPresent: raw.field(0x6d61746368436f6e, 0x73747261696e74ff, "matchConstraints")) }
    set { raw.setField("matchConstraints", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var mutations: ListView<Mutation> {
    get { ListView<Mutation>(raw: raw.field(0x6d75746174696f6e, 0x7300000000000009, "mutations")) }
    set { raw.setField("mutations", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var paramKind: ParamKind? {
    get { ParamKind(ifPresent: raw.field(0x706172616d4b696e, 0x6400000000000009, "paramKind")) }
    set { raw.setField("paramKind", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var reinvocationPolicy: ReinvocationPolicy {
    get { ReinvocationPolicy(raw: raw.field(0x7265696e766f6361, 0x74696f6e506f6cff, "reinvocationPolicy")) }
    set { raw.setField("reinvocationPolicy", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var variables: ListView<Variable> {
    get { ListView<Variable>(raw: raw.field(0x7661726961626c65, 0x7300000000000009, "variables")) }
    set { raw.setField("variables", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.admissionregistration.v1.MutatingWebhook`.
///
/// It shares these fields with other types:
///
/// - `admissionReviewVersions: ListView<ByteString>`
/// - `clientConfig: WebhookClientConfig`
/// - `failurePolicy: FailurePolicy?`
/// - `matchConditions: ListView<MatchCondition>`
/// - `matchPolicy: MatchPolicy?`
/// - `name: ByteString`
/// - `namespaceSelector: MetaV1LabelSelector?`
/// - `objectSelector: MetaV1LabelSelector?`
/// - `rules: ListView<RuleWithOperations>`
/// - `sideEffects: SideEffectClass?`
/// - `timeoutSeconds: Int64?`
public struct MutatingWebhook: BuiltInView, WebhookFields {
  public static var schemaName: StaticString { "io.k8s.api.admissionregistration.v1.MutatingWebhook" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var reinvocationPolicy: ReinvocationPolicy? {
    get { ReinvocationPolicy(ifPresent: raw.field(0x7265696e766f6361, 0x74696f6e506f6cff, "reinvocationPolicy")) }
    set { raw.setField("reinvocationPolicy", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.admissionregistration.v1.MutatingWebhookConfiguration`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct MutatingWebhookConfiguration: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.admissionregistration.v1.MutatingWebhookConfiguration" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var webhooks: ListView<MutatingWebhook> {
    get { ListView<MutatingWebhook>(raw: raw.field(0x776562686f6f6b73, 0x0000000000000008, "webhooks")) }
    set { raw.setField("webhooks", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.admissionregistration.v1.Mutation`.
public struct Mutation: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.admissionregistration.v1.Mutation" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var applyConfiguration: ApplyConfiguration? {
    get { ApplyConfiguration(ifPresent: raw.field(0x6170706c79436f6e, 0x66696775726174ff, "applyConfiguration")) }
    set { raw.setField("applyConfiguration", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var jsonPatch: AdmissionregistrationV1JSONPatch? {
    get { AdmissionregistrationV1JSONPatch(ifPresent: raw.field(0x6a736f6e50617463, 0x6800000000000009, "jsonPatch")) }
    set { raw.setField("jsonPatch", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var patchType: MutationPatchType {
    get { MutationPatchType(raw: raw.field(0x7061746368547970, 0x6500000000000009, "patchType")) }
    set { raw.setField("patchType", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.admissionregistration.v1.NamedRuleWithOperations`.
///
/// It shares these fields with other types:
///
/// - `apiGroups: ListView<ByteString>`
/// - `resources: ListView<ByteString>`
public struct NamedRuleWithOperations: BuiltInView, HasApiGroups, HasResources {
  public static var schemaName: StaticString { "io.k8s.api.admissionregistration.v1.NamedRuleWithOperations" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var apiVersions: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6170695665727369, 0x6f6e73000000000b, "apiVersions")) }
    set { raw.setField("apiVersions", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var operations: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6f7065726174696f, 0x6e7300000000000a, "operations")) }
    set { raw.setField("operations", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var resourceNames: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x7265736f75726365, 0x4e616d657300000d, "resourceNames")) }
    set { raw.setField("resourceNames", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var scope: RuleScope? {
    get { RuleScope(ifPresent: raw.field(0x73636f7065000000, 0x0000000000000005, "scope")) }
    set { raw.setField("scope", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.admissionregistration.v1.ParamKind`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString`
/// - `kind: ByteString`
public struct ParamKind: BuiltInView, KindFields {
  public static var schemaName: StaticString { "io.k8s.api.admissionregistration.v1.ParamKind" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

/// The Kubernetes type `io.k8s.api.admissionregistration.v1.ParamRef`.
///
/// It shares these fields with other types:
///
/// - `namespace: ByteString`
/// - `selector: MetaV1LabelSelector?`
public struct ParamRef: BuiltInView, HasNamespace, HasSelector {
  public static var schemaName: StaticString { "io.k8s.api.admissionregistration.v1.ParamRef" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var name: ByteString {
    get { ByteString(raw: raw.field(0x6e616d6500000000, 0x0000000000000004, "name")) }
    set { raw.setField("name", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var parameterNotFoundAction: ByteString? {
    get { ByteString(ifPresent: raw.field(0x706172616d657465, 0x724e6f74466f75ff, "parameterNotFoundAction")) }
    set { raw.setField("parameterNotFoundAction", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.admissionregistration.v1.RuleWithOperations`.
///
/// It shares these fields with other types:
///
/// - `apiGroups: ListView<ByteString>`
/// - `resources: ListView<ByteString>`
public struct RuleWithOperations: BuiltInView, HasApiGroups, HasResources {
  public static var schemaName: StaticString { "io.k8s.api.admissionregistration.v1.RuleWithOperations" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var apiVersions: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6170695665727369, 0x6f6e73000000000b, "apiVersions")) }
    set { raw.setField("apiVersions", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var operations: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6f7065726174696f, 0x6e7300000000000a, "operations")) }
    set { raw.setField("operations", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var scope: RuleScope? {
    get { RuleScope(ifPresent: raw.field(0x73636f7065000000, 0x0000000000000005, "scope")) }
    set { raw.setField("scope", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.admissionregistration.v1.ServiceReference`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString`
public struct ServiceReference: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.admissionregistration.v1.ServiceReference" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var namespace: ByteString {
    get { ByteString(raw: raw.field(0x6e616d6573706163, 0x6500000000000009, "namespace")) }
    set { raw.setField("namespace", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var path: ByteString? {
    get { ByteString(ifPresent: raw.field(0x7061746800000000, 0x0000000000000004, "path")) }
    set { raw.setField("path", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var port: Int64? {
    get { Int64(ifPresent: raw.field(0x706f727400000000, 0x0000000000000004, "port")) }
    set { raw.setField("port", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.admissionregistration.v1.TypeChecking`.
public struct TypeChecking: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.admissionregistration.v1.TypeChecking" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var expressionWarnings: ListView<ExpressionWarning> {
    get { ListView<ExpressionWarning>(raw: raw.field(0x6578707265737369, 0x6f6e5761726e69ff, "expressionWarnings")) }
    set { raw.setField("expressionWarnings", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.admissionregistration.v1.ValidatingAdmissionPolicy`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct ValidatingAdmissionPolicy: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.admissionregistration.v1.ValidatingAdmissionPolicy" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: ValidatingAdmissionPolicySpec {
    get { ValidatingAdmissionPolicySpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  /// The current state of the object. Controllers write it.
  @_alwaysEmitIntoClient public var status: ValidatingAdmissionPolicyStatus {
    get { ValidatingAdmissionPolicyStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.admissionregistration.v1.ValidatingAdmissionPolicyBinding`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct ValidatingAdmissionPolicyBinding: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.admissionregistration.v1.ValidatingAdmissionPolicyBinding" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: ValidatingAdmissionPolicyBindingSpec {
    get { ValidatingAdmissionPolicyBindingSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.admissionregistration.v1.ValidatingAdmissionPolicyBindingSpec`.
public struct ValidatingAdmissionPolicyBindingSpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.admissionregistration.v1.ValidatingAdmissionPolicyBindingSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var matchResources: MatchResources? {
    get { MatchResources(ifPresent: raw.field(0x6d61746368526573, 0x6f7572636573000e, "matchResources")) }
    set { raw.setField("matchResources", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var paramRef: ParamRef? {
    get { ParamRef(ifPresent: raw.field(0x706172616d526566, 0x0000000000000008, "paramRef")) }
    set { raw.setField("paramRef", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var policyName: ByteString {
    get { ByteString(raw: raw.field(0x706f6c6963794e61, 0x6d6500000000000a, "policyName")) }
    set { raw.setField("policyName", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var validationActions: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x76616c6964617469, 0x6f6e416374696fff, "validationActions")) }
    set { raw.setField("validationActions", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.admissionregistration.v1.ValidatingAdmissionPolicySpec`.
public struct ValidatingAdmissionPolicySpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.admissionregistration.v1.ValidatingAdmissionPolicySpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var auditAnnotations: ListView<AuditAnnotation> {
    get { ListView<AuditAnnotation>(raw: raw.field(0x6175646974416e6e, 0x6f746174696f6eff, "auditAnnotations")) }
    set { raw.setField("auditAnnotations", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var failurePolicy: FailurePolicy? {
    get { FailurePolicy(ifPresent: raw.field(0x6661696c75726550, 0x6f6c69637900000d, "failurePolicy")) }
    set { raw.setField("failurePolicy", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var matchConditions: ListView<MatchCondition> {
    get { ListView<MatchCondition>(raw: raw.field(0x6d61746368436f6e, 0x646974696f6e730f, "matchConditions")) }
    set { raw.setField("matchConditions", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var matchConstraints: MatchResources? {
    get { MatchResources(ifPresent: raw.field(0x6d61746368436f6e, 0x73747261696e74ff, "matchConstraints")) }
    set { raw.setField("matchConstraints", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var paramKind: ParamKind? {
    get { ParamKind(ifPresent: raw.field(0x706172616d4b696e, 0x6400000000000009, "paramKind")) }
    set { raw.setField("paramKind", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var validations: ListView<Validation> {
    get { ListView<Validation>(raw: raw.field(0x76616c6964617469, 0x6f6e73000000000b, "validations")) }
    set { raw.setField("validations", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var variables: ListView<Variable> {
    get { ListView<Variable>(raw: raw.field(0x7661726961626c65, 0x7300000000000009, "variables")) }
    set { raw.setField("variables", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.admissionregistration.v1.ValidatingAdmissionPolicyStatus`.
///
/// It shares these fields with other types:
///
/// - `conditions: ListView<Condition>`
/// - `observedGeneration: Int64`
public struct ValidatingAdmissionPolicyStatus: BuiltInView, HasObservedGeneration, HasConditions {
  public static var schemaName: StaticString { "io.k8s.api.admissionregistration.v1.ValidatingAdmissionPolicyStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var typeChecking: TypeChecking? {
    get { TypeChecking(ifPresent: raw.field(0x7479706543686563, 0x6b696e670000000c, "typeChecking")) }
    set { raw.setField("typeChecking", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.admissionregistration.v1.ValidatingWebhook`.
///
/// It shares these fields with other types:
///
/// - `admissionReviewVersions: ListView<ByteString>`
/// - `clientConfig: WebhookClientConfig`
/// - `failurePolicy: FailurePolicy?`
/// - `matchConditions: ListView<MatchCondition>`
/// - `matchPolicy: MatchPolicy?`
/// - `name: ByteString`
/// - `namespaceSelector: MetaV1LabelSelector?`
/// - `objectSelector: MetaV1LabelSelector?`
/// - `rules: ListView<RuleWithOperations>`
/// - `sideEffects: SideEffectClass?`
/// - `timeoutSeconds: Int64?`
public struct ValidatingWebhook: BuiltInView, WebhookFields {
  public static var schemaName: StaticString { "io.k8s.api.admissionregistration.v1.ValidatingWebhook" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

/// The Kubernetes type `io.k8s.api.admissionregistration.v1.ValidatingWebhookConfiguration`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct ValidatingWebhookConfiguration: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.admissionregistration.v1.ValidatingWebhookConfiguration" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var webhooks: ListView<ValidatingWebhook> {
    get { ListView<ValidatingWebhook>(raw: raw.field(0x776562686f6f6b73, 0x0000000000000008, "webhooks")) }
    set { raw.setField("webhooks", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.admissionregistration.v1.Validation`.
///
/// It shares these fields with other types:
///
/// - `expression: ByteString`
/// - `message: ByteString`
public struct Validation: BuiltInView, HasMessage, HasExpression {
  public static var schemaName: StaticString { "io.k8s.api.admissionregistration.v1.Validation" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var messageExpression: ByteString {
    get { ByteString(raw: raw.field(0x6d65737361676545, 0x78707265737369ff, "messageExpression")) }
    set { raw.setField("messageExpression", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var reason: ByteString? {
    get { ByteString(ifPresent: raw.field(0x726561736f6e0000, 0x0000000000000006, "reason")) }
    set { raw.setField("reason", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.admissionregistration.v1.Variable`.
///
/// It shares these fields with other types:
///
/// - `expression: ByteString`
/// - `name: ByteString`
public struct Variable: BuiltInView, HasName, HasExpression {
  public static var schemaName: StaticString { "io.k8s.api.admissionregistration.v1.Variable" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

/// The Kubernetes type `io.k8s.api.admissionregistration.v1.WebhookClientConfig`.
public struct WebhookClientConfig: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.admissionregistration.v1.WebhookClientConfig" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var caBundle: ByteString {
    get { ByteString(raw: raw.field(0x636142756e646c65, 0x0000000000000008, "caBundle")) }
    set { raw.setField("caBundle", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var service: ServiceReference? {
    get { ServiceReference(ifPresent: raw.field(0x7365727669636500, 0x0000000000000007, "service")) }
    set { raw.setField("service", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var url: ByteString? {
    get { ByteString(ifPresent: raw.field(0x75726c0000000000, 0x0000000000000003, "url")) }
    set { raw.setField("url", newValue?.raw) }
  }
}
