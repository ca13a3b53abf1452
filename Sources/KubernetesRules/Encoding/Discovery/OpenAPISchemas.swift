internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// Generates the OpenAPI schemas of the referenced types. Only commonly used fields have descriptions.
struct OpenAPISchemas {
  enum SpecVersion {
    case v2, v3

    var prefix: ByteString { self == .v2 ? "#/definitions/" : "#/components/schemas/" }
  }

  let specVersion: SpecVersion
  /// The schemas by name. A null value is a placeholder for a schema that is not generated yet.
  private var members: [ByteString: Value] = [:]
  /// The referenced types whose schemas are not generated yet.
  private var pending: [SchemaType] = []

  private static let meta = "io.k8s.apimachinery.pkg.apis.meta.v1."
  private static let definitions =
    "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1."

  init(_ specVersion: SpecVersion) { self.specVersion = specVersion }

  /// Returns a `$ref` to a type, and adds the type's schema to the document.
  mutating func reference(_ type: SchemaType) -> Value {
    let name = type.name
    if members[name] == nil {
      members[name] = .null
      pending.append(type)
    }
    return .object(["$ref": .string(specVersion.prefix + name)])
  }

  /// Returns a `$ref` to a built-in type by its fully qualified name.
  mutating func reference(named name: ByteString) -> Value {
    if let type = Schema.type(named: name) { return reference(type) }
    if members[name] == nil { members[name] = special(name) }
    return .object(["$ref": .string(specVersion.prefix + name)])
  }

  /// Returns all directly and indirectly referenced schemas.
  mutating func finish() -> [Value.Object.Member] {
    while let type = pending.popLast() { members[type.name] = schema(type) }
    return members.sorted { $0.key < $1.key }.map { .init($0.key, $0.value) }
  }

  /// Returns the schema of a type with custom JSON marshaling, such as `Quantity`.
  private func special(_ name: ByteString) -> Value {
    switch name.split(separator: ".").last {
    case "IntOrString":
      return specVersion == .v2
        ? .object(["format": "int-or-string", "type": "string"])
        : .object(["format": "int-or-string", "oneOf": Self.oneOf("integer", "string")])
    case "Quantity":
      return .object(
        specVersion == .v2 ? ["type": "string"] : ["oneOf": Self.oneOf("string", "number")])
    case "Time", "MicroTime": return .object(["format": "date-time", "type": "string"])
    case "FieldsV1", "RawExtension", "Patch": return .object(["type": "object"])
    default: return .emptyObject
    }
  }

  private static func oneOf(_ types: ByteString...) -> Value {
    .array(types.map { .object(["type": .string($0)]) })
  }

  private mutating func schema(_ type: SchemaType) -> Value {
    var schema: Value.Object = ["type": "object"]
    let required = type.fields.filter(\.isRequired).map { Value.string($0.name) }
    if !required.isEmpty { schema["required"] = .array(required) }
    var properties = Value.Object()
    // The built-in schema records that a type is atomic by marking all of its fields.
    let isAtomic = !type.fields.isEmpty && type.fields.allSatisfy(\.isAtomicMap)
    for field in type.fields {
      var field = field
      if isAtomic { field.isAtomicMap = false }
      properties[field.name] = property(field, of: type)
    }
    if type.shortName == "WatchEvent" {
      // `WatchEvent` has a group, version and kind, but no fields for them.
      properties["apiVersion"] = nil
      properties["kind"] = nil
    }
    if !properties.isEmpty { schema["properties"] = .object(properties) }
    if isAtomic { schema["x-kubernetes-map-type"] = "atomic" }
    schema["description"] = FieldDescriptions.kubernetes.text(of: type).map(Value.string)
    if let kind = type.kind {
      schema["x-kubernetes-group-version-kind"] = .array([Self.identity(kind)])
    }
    return .object(schema)
  }

  /// Returns an `x-kubernetes-group-version-kind` entry.
  static func identity(_ kind: GroupVersionKind) -> Value {
    let (group, version) = ResourceTable.groupAndVersion(kind.apiVersion)
    return .object([
      "group": .string(group), "kind": .string(kind.kind), "version": .string(version),
    ])
  }

  private mutating func property(_ field: SchemaField, of type: SchemaType) -> Value {
    var schema = value(field.type, field, of: type).object ?? Value.Object()
    // OpenAPI v3 allows no siblings of `$ref`.
    if specVersion == .v3, schema["$ref"] != nil { schema = ["allOf": .array([.object(schema)])] }
    if specVersion == .v3, let value = field.defaultValue { schema["default"] = value }
    if !field.enumeration.isEmpty { schema["enum"] = .array(field.enumeration.map(Value.string)) }
    switch field.listType {
    case .atomic?: schema["x-kubernetes-list-type"] = "atomic"
    case .set?: schema["x-kubernetes-list-type"] = "set"
    case .map(let keys)?:
      schema["x-kubernetes-list-type"] = "map"
      schema["x-kubernetes-list-map-keys"] = .array(keys.map(Value.string))
    case nil: break
    }
    if case .map = field.type, field.isAtomicMap { schema["x-kubernetes-map-type"] = "atomic" }
    if field.isGranularMap { schema["x-kubernetes-map-type"] = "granular" }
    if let strategy = field.patchStrategy {
      let words = [strategy.merges ? "merge" : nil, strategy.retainsKeys ? "retainKeys" : nil]
        .compactMap(\.self)
      schema["x-kubernetes-patch-strategy"] = .string(
        words.isEmpty ? "replace" : words.joined(separator: ","))
      schema["x-kubernetes-patch-merge-key"] = strategy.mergeKey.map(Value.string)
    }
    schema["description"] = FieldDescriptions.kubernetes.text(of: field.name, in: type)
      .map(Value.string)
    return .object(schema)
  }

  private mutating func value(
    _ type: FieldType, _ field: SchemaField, of owner: SchemaType
  ) -> Value {
    switch type {
    case .string: return .object(["type": "string"])
    case .bytes: return .object(["format": "byte", "type": "string"])
    case .boolean: return .object(["type": "boolean"])
    case .int32: return .object(["format": "int32", "type": "integer"])
    case .int64: return .object(["format": "int64", "type": "integer"])
    case .double: return .object(["format": "double", "type": "number"])
    case .intOrString: return reference(named: "io.k8s.apimachinery.pkg.util.intstr.IntOrString")
    case .quantity: return reference(named: "io.k8s.apimachinery.pkg.api.resource.Quantity")
    case .time: return reference(named: Self.meta + "Time")
    case .microTime: return reference(named: Self.meta + "MicroTime")
    case .structure(let structure): return reference(structure)
    case .list(let element):
      return .object(["items": value(element, field, of: owner), "type": "array"])
    case .map(let element):
      return .object([
        "additionalProperties": value(element, field, of: owner), "type": "object",
      ])
    case .any:
      if owner.name.hasPrefix(Self.definitions) {
        return reference(named: Self.definitions + "JSON")
      }
      return reference(
        named: field.name == "fieldsV1"
          ? Self.meta + "FieldsV1" : "io.k8s.apimachinery.pkg.runtime.RawExtension")
    case .either(_, let second):
      let suffix =
        switch second {
        case .boolean: "Bool"
        case .list(.string): "StringArray"
        default: "Array"
        }
      return reference(named: Self.definitions + "JSONSchemaPropsOr" + suffix)
    }
  }
}

extension OpenAPISchemas {
  /// Returns a `$ref` to the kind of a CRD, or to its list kind.
  mutating func reference(_ type: ResourceType, _ version: ByteString, isList: Bool) -> Value {
    let kind = GroupVersionKind(
      apiVersion: type.apiVersion(version), kind: isList ? type.listKind : type.kind)
    let name =
      (type.group.split(separator: ".").reversed().map(ByteString.init) + [version, kind.kind])
      .joined(separator: ".")
    let reference = Value.object(["$ref": .string(specVersion.prefix + name)])
    if members[name] != nil { return reference }
    members[name] = .null
    let publisher = PublishedSchema(
      isV2: specVersion == .v2,
      metadata: self.reference(named: Self.meta + (isList ? "ListMeta" : "ObjectMeta")))
    var schema =
      isList
      ? publisher.list(of: self.reference(type, version, isList: false), type)
      : publisher.resource(type.schemas[kind.apiVersion])
    schema["x-kubernetes-group-version-kind"] = .array([Self.identity(kind)])
    let selectable = type.selectableFields(in: version).map {
      Value.object(["fieldPath": .string($0)])
    }
    if !selectable.isEmpty { schema["x-kubernetes-selectable-fields"] = .array(selectable) }
    members[name] = .object(schema)
    return reference
  }
}
