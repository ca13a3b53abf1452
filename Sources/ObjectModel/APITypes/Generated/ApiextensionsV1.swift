// Written by scripts/generate/views: do not edit.
// swift-format-ignore-file

public import KeelsonDocuments
public import KeelsonPrimitives

/// The Kubernetes type `io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceColumnDefinition`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString`
/// - `type: ByteString`
public struct CustomResourceColumnDefinition: BuiltInView, HasName, HasType {
  public static var schemaName: StaticString { "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceColumnDefinition" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var description: ByteString {
    get { ByteString(raw: raw.field(0x6465736372697074, 0x696f6e000000000b, "description")) }
    set { raw.setField("description", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var format: ByteString {
    get { ByteString(raw: raw.field(0x666f726d61740000, 0x0000000000000006, "format")) }
    set { raw.setField("format", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var jsonPath: ByteString {
    get { ByteString(raw: raw.field(0x6a736f6e50617468, 0x0000000000000008, "jsonPath")) }
    set { raw.setField("jsonPath", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var priority: Int64? {
    get { Int64(ifPresent: raw.field(0x7072696f72697479, 0x0000000000000008, "priority")) }
    set { raw.setField("priority", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceConversion`.
public struct CustomResourceConversion: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceConversion" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var strategy: ByteString {
    get { ByteString(raw: raw.field(0x7374726174656779, 0x0000000000000008, "strategy")) }
    set { raw.setField("strategy", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var webhook: WebhookConversion? {
    get { WebhookConversion(ifPresent: raw.field(0x776562686f6f6b00, 0x0000000000000007, "webhook")) }
    set { raw.setField("webhook", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinition`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct CustomResourceDefinition: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinition" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: CustomResourceDefinitionSpec {
    get { CustomResourceDefinitionSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  /// The current state of the object. Controllers write it.
  @_alwaysEmitIntoClient public var status: CustomResourceDefinitionStatus {
    get { CustomResourceDefinitionStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionCondition`.
///
/// It shares these fields with other types:
///
/// - `lastTransitionTime: ByteString?` — When the status last changed.
/// - `message: ByteString` — An explanation for people.
/// - `reason: ByteString` — The cause of the last transition, as one CamelCase word for programs.
/// - `status: ByteString` — Whether the condition holds: True, False or Unknown.
/// - `type: ByteString` — The name of the condition, which is unique in the list.
public struct CustomResourceDefinitionCondition: BuiltInView, ConditionFields {
  public static var schemaName: StaticString { "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionCondition" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var observedGeneration: Int64? {
    get { Int64(ifPresent: raw.field(0x6f62736572766564, 0x47656e65726174ff, "observedGeneration")) }
    set { raw.setField("observedGeneration", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionNames`.
///
/// It shares these fields with other types:
///
/// - `kind: ByteString`
public struct CustomResourceDefinitionNames: BuiltInView, HasKind {
  public static var schemaName: StaticString { "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionNames" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var categories: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x63617465676f7269, 0x657300000000000a, "categories")) }
    set { raw.setField("categories", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var listKind: ByteString {
    get { ByteString(raw: raw.field(0x6c6973744b696e64, 0x0000000000000008, "listKind")) }
    set { raw.setField("listKind", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var plural: ByteString {
    get { ByteString(raw: raw.field(0x706c7572616c0000, 0x0000000000000006, "plural")) }
    set { raw.setField("plural", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var shortNames: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x73686f72744e616d, 0x657300000000000a, "shortNames")) }
    set { raw.setField("shortNames", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var singular: ByteString {
    get { ByteString(raw: raw.field(0x73696e67756c6172, 0x0000000000000008, "singular")) }
    set { raw.setField("singular", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionSpec`.
public struct CustomResourceDefinitionSpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var conversion: CustomResourceConversion? {
    get { CustomResourceConversion(ifPresent: raw.field(0x636f6e7665727369, 0x6f6e00000000000a, "conversion")) }
    set { raw.setField("conversion", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var group: ByteString {
    get { ByteString(raw: raw.field(0x67726f7570000000, 0x0000000000000005, "group")) }
    set { raw.setField("group", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var names: CustomResourceDefinitionNames {
    get { CustomResourceDefinitionNames(raw: raw.field(0x6e616d6573000000, 0x0000000000000005, "names")) }
    set { raw.setField("names", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var preserveUnknownFields: Bool {
    get { Bool(raw: raw.field(0x7072657365727665, 0x556e6b6e6f776eff, "preserveUnknownFields")) }
    set { raw.setField("preserveUnknownFields", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var scope: ByteString {
    get { ByteString(raw: raw.field(0x73636f7065000000, 0x0000000000000005, "scope")) }
    set { raw.setField("scope", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var versions: ListView<CustomResourceDefinitionVersion> {
    get { ListView<CustomResourceDefinitionVersion>(raw: raw.field(0x76657273696f6e73, 0x0000000000000008, "versions")) }
    set { raw.setField("versions", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionStatus`.
public struct CustomResourceDefinitionStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var acceptedNames: CustomResourceDefinitionNames {
    get { CustomResourceDefinitionNames(raw: raw.field(0x6163636570746564, 0x4e616d657300000d, "acceptedNames")) }
    set { raw.setField("acceptedNames", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var conditions: ListView<CustomResourceDefinitionCondition> {
    get { ListView<CustomResourceDefinitionCondition>(raw: raw.field(0x636f6e646974696f, 0x6e7300000000000a, "conditions")) }
    set { raw.setField("conditions", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var observedGeneration: Int64? {
    get { Int64(ifPresent: raw.field(0x6f62736572766564, 0x47656e65726174ff, "observedGeneration")) }
    set { raw.setField("observedGeneration", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var storedVersions: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x73746f7265645665, 0x7273696f6e73000e, "storedVersions")) }
    set { raw.setField("storedVersions", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionVersion`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString`
public struct CustomResourceDefinitionVersion: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionVersion" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var additionalPrinterColumns: ListView<CustomResourceColumnDefinition> {
    get { ListView<CustomResourceColumnDefinition>(raw: raw.field(0x6164646974696f6e, 0x616c5072696e74ff, "additionalPrinterColumns")) }
    set { raw.setField("additionalPrinterColumns", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var deprecated: Bool {
    get { Bool(raw: raw.field(0x6465707265636174, 0x656400000000000a, "deprecated")) }
    set { raw.setField("deprecated", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var deprecationWarning: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6465707265636174, 0x696f6e5761726eff, "deprecationWarning")) }
    set { raw.setField("deprecationWarning", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var schema: CustomResourceValidation? {
    get { CustomResourceValidation(ifPresent: raw.field(0x736368656d610000, 0x0000000000000006, "schema")) }
    set { raw.setField("schema", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var selectableFields: ListView<ApiextensionsV1SelectableField> {
    get { ListView<ApiextensionsV1SelectableField>(raw: raw.field(0x73656c6563746162, 0x6c654669656c64ff, "selectableFields")) }
    set { raw.setField("selectableFields", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var served: Bool {
    get { Bool(raw: raw.field(0x7365727665640000, 0x0000000000000006, "served")) }
    set { raw.setField("served", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var storage: Bool {
    get { Bool(raw: raw.field(0x73746f7261676500, 0x0000000000000007, "storage")) }
    set { raw.setField("storage", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var subresources: CustomResourceSubresources? {
    get { CustomResourceSubresources(ifPresent: raw.field(0x7375627265736f75, 0x726365730000000c, "subresources")) }
    set { raw.setField("subresources", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceSubresourceScale`.
public struct CustomResourceSubresourceScale: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceSubresourceScale" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var labelSelectorPath: ByteString {
    get { ByteString(raw: raw.field(0x6c6162656c53656c, 0x6563746f725061ff, "labelSelectorPath")) }
    set { raw.setField("labelSelectorPath", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var specReplicasPath: ByteString {
    get { ByteString(raw: raw.field(0x737065635265706c, 0x69636173506174ff, "specReplicasPath")) }
    set { raw.setField("specReplicasPath", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var statusReplicasPath: ByteString {
    get { ByteString(raw: raw.field(0x7374617475735265, 0x706c6963617350ff, "statusReplicasPath")) }
    set { raw.setField("statusReplicasPath", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceSubresourceStatus`.
public struct CustomResourceSubresourceStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceSubresourceStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

/// The Kubernetes type `io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceSubresources`.
public struct CustomResourceSubresources: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceSubresources" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var scale: CustomResourceSubresourceScale? {
    get { CustomResourceSubresourceScale(ifPresent: raw.field(0x7363616c65000000, 0x0000000000000005, "scale")) }
    set { raw.setField("scale", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var status: CustomResourceSubresourceStatus? {
    get { CustomResourceSubresourceStatus(ifPresent: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceValidation`.
public struct CustomResourceValidation: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceValidation" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var openAPIV3Schema: JSONSchemaProps? {
    get { JSONSchemaProps(ifPresent: raw.field(0x6f70656e41504956, 0x33536368656d610f, "openAPIV3Schema")) }
    set { raw.setField("openAPIV3Schema", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.ExternalDocumentation`.
public struct ExternalDocumentation: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.ExternalDocumentation" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var description: ByteString {
    get { ByteString(raw: raw.field(0x6465736372697074, 0x696f6e000000000b, "description")) }
    set { raw.setField("description", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var url: ByteString {
    get { ByteString(raw: raw.field(0x75726c0000000000, 0x0000000000000003, "url")) }
    set { raw.setField("url", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaProps`.
public struct JSONSchemaProps: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaProps" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var ref: ByteString {
    get { ByteString(raw: raw.field(0x2472656600000000, 0x0000000000000004, "$ref")) }
    set { raw.setField("$ref", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var schema: ByteString {
    get { ByteString(raw: raw.field(0x24736368656d6100, 0x0000000000000007, "$schema")) }
    set { raw.setField("$schema", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var additionalItems: Value? {
    get { Value(ifPresent: raw.field(0x6164646974696f6e, 0x616c4974656d730f, "additionalItems")) }
    set { raw.setField("additionalItems", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var additionalProperties: Value? {
    get { Value(ifPresent: raw.field(0x6164646974696f6e, 0x616c50726f7065ff, "additionalProperties")) }
    set { raw.setField("additionalProperties", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var allOf: ListView<JSONSchemaProps> {
    get { ListView<JSONSchemaProps>(raw: raw.field(0x616c6c4f66000000, 0x0000000000000005, "allOf")) }
    set { raw.setField("allOf", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var anyOf: ListView<JSONSchemaProps> {
    get { ListView<JSONSchemaProps>(raw: raw.field(0x616e794f66000000, 0x0000000000000005, "anyOf")) }
    set { raw.setField("anyOf", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var `default`: Value? {
    get { Value(ifPresent: raw.field(0x64656661756c7400, 0x0000000000000007, "default")) }
    set { raw.setField("default", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var definitions: MapView<JSONSchemaProps> {
    get { MapView<JSONSchemaProps>(raw: raw.field(0x646566696e697469, 0x6f6e73000000000b, "definitions")) }
    set { raw.setField("definitions", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var dependencies: MapView<Value> {
    get { MapView<Value>(raw: raw.field(0x646570656e64656e, 0x636965730000000c, "dependencies")) }
    set { raw.setField("dependencies", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var description: ByteString {
    get { ByteString(raw: raw.field(0x6465736372697074, 0x696f6e000000000b, "description")) }
    set { raw.setField("description", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var `enum`: ListView<Value> {
    get { ListView<Value>(raw: raw.field(0x656e756d00000000, 0x0000000000000004, "enum")) }
    set { raw.setField("enum", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var example: Value? {
    get { Value(ifPresent: raw.field(0x6578616d706c6500, 0x0000000000000007, "example")) }
    set { raw.setField("example", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var exclusiveMaximum: Bool {
    get { Bool(raw: raw.field(0x6578636c75736976, 0x654d6178696d75ff, "exclusiveMaximum")) }
    set { raw.setField("exclusiveMaximum", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var exclusiveMinimum: Bool {
    get { Bool(raw: raw.field(0x6578636c75736976, 0x654d696e696d75ff, "exclusiveMinimum")) }
    set { raw.setField("exclusiveMinimum", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var externalDocs: ExternalDocumentation? {
    get { ExternalDocumentation(ifPresent: raw.field(0x65787465726e616c, 0x446f63730000000c, "externalDocs")) }
    set { raw.setField("externalDocs", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var format: ByteString {
    get { ByteString(raw: raw.field(0x666f726d61740000, 0x0000000000000006, "format")) }
    set { raw.setField("format", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var id: ByteString {
    get { ByteString(raw: raw.field(0x6964000000000000, 0x0000000000000002, "id")) }
    set { raw.setField("id", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var items: Value? {
    get { Value(ifPresent: raw.field(0x6974656d73000000, 0x0000000000000005, "items")) }
    set { raw.setField("items", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var maxItems: Int64? {
    get { Int64(ifPresent: raw.field(0x6d61784974656d73, 0x0000000000000008, "maxItems")) }
    set { raw.setField("maxItems", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var maxLength: Int64? {
    get { Int64(ifPresent: raw.field(0x6d61784c656e6774, 0x6800000000000009, "maxLength")) }
    set { raw.setField("maxLength", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var maxProperties: Int64? {
    get { Int64(ifPresent: raw.field(0x6d617850726f7065, 0x727469657300000d, "maxProperties")) }
    set { raw.setField("maxProperties", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var maximum: Value? {
    get { Value(ifPresent: raw.field(0x6d6178696d756d00, 0x0000000000000007, "maximum")) }
    set { raw.setField("maximum", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var minItems: Int64? {
    get { Int64(ifPresent: raw.field(0x6d696e4974656d73, 0x0000000000000008, "minItems")) }
    set { raw.setField("minItems", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var minLength: Int64? {
    get { Int64(ifPresent: raw.field(0x6d696e4c656e6774, 0x6800000000000009, "minLength")) }
    set { raw.setField("minLength", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var minProperties: Int64? {
    get { Int64(ifPresent: raw.field(0x6d696e50726f7065, 0x727469657300000d, "minProperties")) }
    set { raw.setField("minProperties", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var minimum: Value? {
    get { Value(ifPresent: raw.field(0x6d696e696d756d00, 0x0000000000000007, "minimum")) }
    set { raw.setField("minimum", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var multipleOf: Value? {
    get { Value(ifPresent: raw.field(0x6d756c7469706c65, 0x4f6600000000000a, "multipleOf")) }
    set { raw.setField("multipleOf", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var not: JSONSchemaProps? {
    get { JSONSchemaProps(ifPresent: raw.field(0x6e6f740000000000, 0x0000000000000003, "not")) }
    set { raw.setField("not", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var nullable: Bool {
    get { Bool(raw: raw.field(0x6e756c6c61626c65, 0x0000000000000008, "nullable")) }
    set { raw.setField("nullable", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var oneOf: ListView<JSONSchemaProps> {
    get { ListView<JSONSchemaProps>(raw: raw.field(0x6f6e654f66000000, 0x0000000000000005, "oneOf")) }
    set { raw.setField("oneOf", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var pattern: ByteString {
    get { ByteString(raw: raw.field(0x7061747465726e00, 0x0000000000000007, "pattern")) }
    set { raw.setField("pattern", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var patternProperties: MapView<JSONSchemaProps> {
    get { MapView<JSONSchemaProps>(raw: raw.field(0x7061747465726e50, 0x726f7065727469ff, "patternProperties")) }
    set { raw.setField("patternProperties", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var properties: MapView<JSONSchemaProps> {
    get { MapView<JSONSchemaProps>(raw: raw.field(0x70726f7065727469, 0x657300000000000a, "properties")) }
    set { raw.setField("properties", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var required: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x7265717569726564, 0x0000000000000008, "required")) }
    set { raw.setField("required", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var title: ByteString {
    get { ByteString(raw: raw.field(0x7469746c65000000, 0x0000000000000005, "title")) }
    set { raw.setField("title", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var type: ByteString {
    get { ByteString(raw: raw.field(0x7479706500000000, 0x0000000000000004, "type")) }
    set { raw.setField("type", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var uniqueItems: Bool {
    get { Bool(raw: raw.field(0x756e697175654974, 0x656d73000000000b, "uniqueItems")) }
    set { raw.setField("uniqueItems", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var xKubernetesEmbeddedResource: Bool {
    get { Bool(raw: raw.field(0x782d6b756265726e, 0x657465732d656dff, "x-kubernetes-embedded-resource")) }
    set { raw.setField("x-kubernetes-embedded-resource", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var xKubernetesIntOrString: Bool {
    get { Bool(raw: raw.field(0x782d6b756265726e, 0x657465732d696eff, "x-kubernetes-int-or-string")) }
    set { raw.setField("x-kubernetes-int-or-string", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var xKubernetesListMapKeys: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x782d6b756265726e, 0x657465732d6c69ff, "x-kubernetes-list-map-keys")) }
    set { raw.setField("x-kubernetes-list-map-keys", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var xKubernetesListType: ByteString {
    get { ByteString(raw: raw.field(0x782d6b756265726e, 0x657465732d6c69ff, "x-kubernetes-list-type")) }
    set { raw.setField("x-kubernetes-list-type", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var xKubernetesMapType: ByteString {
    get { ByteString(raw: raw.field(0x782d6b756265726e, 0x657465732d6d61ff, "x-kubernetes-map-type")) }
    set { raw.setField("x-kubernetes-map-type", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var xKubernetesPreserveUnknownFields: Bool? {
    get { Bool(ifPresent: raw.field(0x782d6b756265726e, 0x657465732d7072ff, "x-kubernetes-preserve-unknown-fields")) }
    set { raw.setField("x-kubernetes-preserve-unknown-fields", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var xKubernetesValidations: ListView<ApiextensionsV1ValidationRule> {
    get { ListView<ApiextensionsV1ValidationRule>(raw: raw.field(0x782d6b756265726e, 0x657465732d7661ff, "x-kubernetes-validations")) }
    set { raw.setField("x-kubernetes-validations", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.SelectableField`.
public struct ApiextensionsV1SelectableField: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.SelectableField" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var jsonPath: ByteString {
    get { ByteString(raw: raw.field(0x6a736f6e50617468, 0x0000000000000008, "jsonPath")) }
    set { raw.setField("jsonPath", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.ServiceReference`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString`
public struct ApiextensionsV1ServiceReference: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.ServiceReference" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var namespace: ByteString {
    get { ByteString(raw: raw.field(0x6e616d6573706163, 0x6500000000000009, "namespace")) }
    set { raw.setField("namespace", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var path: ByteString {
    get { ByteString(raw: raw.field(0x7061746800000000, 0x0000000000000004, "path")) }
    set { raw.setField("path", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var port: Int64? {
    get { Int64(ifPresent: raw.field(0x706f727400000000, 0x0000000000000004, "port")) }
    set { raw.setField("port", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.ValidationRule`.
///
/// It shares these fields with other types:
///
/// - `message: ByteString`
public struct ApiextensionsV1ValidationRule: BuiltInView, HasMessage {
  public static var schemaName: StaticString { "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.ValidationRule" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var fieldPath: ByteString {
    get { ByteString(raw: raw.field(0x6669656c64506174, 0x6800000000000009, "fieldPath")) }
    set { raw.setField("fieldPath", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var messageExpression: ByteString {
    get { ByteString(raw: raw.field(0x6d65737361676545, 0x78707265737369ff, "messageExpression")) }
    set { raw.setField("messageExpression", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var optionalOldSelf: Bool? {
    get { Bool(ifPresent: raw.field(0x6f7074696f6e616c, 0x4f6c6453656c660f, "optionalOldSelf")) }
    set { raw.setField("optionalOldSelf", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var reason: ValidationRuleReason? {
    get { ValidationRuleReason(ifPresent: raw.field(0x726561736f6e0000, 0x0000000000000006, "reason")) }
    set { raw.setField("reason", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var rule: ByteString {
    get { ByteString(raw: raw.field(0x72756c6500000000, 0x0000000000000004, "rule")) }
    set { raw.setField("rule", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.WebhookClientConfig`.
public struct ApiextensionsV1WebhookClientConfig: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.WebhookClientConfig" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var caBundle: ByteString {
    get { ByteString(raw: raw.field(0x636142756e646c65, 0x0000000000000008, "caBundle")) }
    set { raw.setField("caBundle", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var service: ApiextensionsV1ServiceReference? {
    get { ApiextensionsV1ServiceReference(ifPresent: raw.field(0x7365727669636500, 0x0000000000000007, "service")) }
    set { raw.setField("service", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var url: ByteString? {
    get { ByteString(ifPresent: raw.field(0x75726c0000000000, 0x0000000000000003, "url")) }
    set { raw.setField("url", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.WebhookConversion`.
public struct WebhookConversion: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.WebhookConversion" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var clientConfig: ApiextensionsV1WebhookClientConfig? {
    get { ApiextensionsV1WebhookClientConfig(ifPresent: raw.field(0x636c69656e74436f, 0x6e6669670000000c, "clientConfig")) }
    set { raw.setField("clientConfig", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var conversionReviewVersions: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x636f6e7665727369, 0x6f6e5265766965ff, "conversionReviewVersions")) }
    set { raw.setField("conversionReviewVersions", unlessEmpty: newValue.raw) }
  }
}
