internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// Converts the schema of a CRD to the form in which OpenAPI documents publish it.
///
/// kubectl validates against OpenAPI v2 more strictly than the server does, so v2 omits whatever would make it reject a valid
/// object.
///
/// Source: https://kubernetes.io/docs/tasks/extend-kubernetes/custom-resources/custom-resource-definitions.
struct PublishedSchema {
  let isV2: Bool
  /// A `$ref` to the schema of `metadata`.
  let metadata: Value

  private static let preserves = "x-kubernetes-preserve-unknown-fields"
  /// The keywords that are published if they are set. Others, such as `example`, are no part of a structural schema.
  private static let keywords: Set = [
    "additionalProperties", "allOf", "anyOf", "default", "description", "enum", "exclusiveMaximum",
    "exclusiveMinimum", "format", "items", "maxItems", "maxLength", "maxProperties", "maximum",
    "minItems", "minLength", "minProperties", "minimum", "multipleOf", "not", "nullable", "oneOf",
    "pattern", "properties", "required", "title", "type", "uniqueItems",
    "x-kubernetes-embedded-resource", "x-kubernetes-int-or-string", "x-kubernetes-list-map-keys",
    "x-kubernetes-list-type", "x-kubernetes-map-type", preserves, "x-kubernetes-validations",
  ]
  private static let unsetValues: [Value] = [false, "", .array([]), .emptyObject]
  private static let integerOrString = Value.array([
    .object(["type": "integer"]), .object(["type": "string"]),
  ])

  func resource(_ type: VersionSchema?) -> Value.Object {
    guard let type, let schema = type.openAPI, !(isV2 && type.keepsUnknownFields) else {
      return ["type": "object"]
    }
    return withTypeAndMetadata(node(schema).object ?? Value.Object())
  }

  /// Returns the schema of a list kind. `item` is a `$ref` to the kind.
  func list(of item: Value, _ type: ResourceType) -> Value.Object {
    let items: Value.Object = [
      "description": .string("The \(type.plural)."), "items": item, "type": "array",
    ]
    return withTypeAndMetadata([
      "description": .string("\(type.listKind) is a list of \(type.kind)"),
      "properties": .object(["items": .object(items)]), "required": .array(["items"]),
      "type": "object",
    ])
  }

  private func node(_ original: Value) -> Value {
    if original.object.map(Self.isPlainScalar) == true { return original }
    var schema = Value.Object()
    for member in original.object?.members ?? [] where Self.keywords.contains(member.name) {
      let isData = member.name == "default" || member.name == "additionalProperties"
      if isData || !Self.unsetValues.contains(member.value) {
        schema[member.name] = member.value
      }
    }
    if isV2 { Self.restrictToV2(&schema) } else { Self.unfoldIntOrString(&schema) }
    if let properties = schema["properties"]?.object {
      let members = properties.members.map { Value.Object.Member($0.name, node($0.value)) }
      schema["properties"] = Value.Object(unordered: members).map(Value.object)
    }
    schema["items"] = schema["items"].map(node)
    if let values = schema["additionalProperties"], values.object != nil {
      schema["additionalProperties"] = node(values)
    }
    if schema["x-kubernetes-embedded-resource"] == true, !isV2 || schema[Self.preserves] == nil {
      schema = withTypeAndMetadata(schema)
      let required = schema["required"]?.elements ?? []
      schema["required"] = .array(
        required + ["kind", "apiVersion"].filter { !required.contains($0) })
    }
    return .object(schema)
  }

  /// Whether a node is published as it is, as most are.
  private static func isPlainScalar(_ schema: Value.Object) -> Bool {
    !schema.isEmpty
      && schema.members.allSatisfy { member in
        guard let text = member.value.string, !text.isEmpty else { return false }
        return member.name == "description" || member.name == "format"
          || member.name == "type" && text != "array"
      }
  }

  private static func restrictToV2(_ schema: inout Value.Object) {
    let (isNullable, isOpen) = (schema["nullable"] == true, schema[preserves] == true)
    for name in ["allOf", "anyOf", "default", "not", "nullable", "oneOf"] { schema[name] = nil }
    if isNullable || isOpen {
      schema["items"] = nil
      schema["properties"] = nil
    }
    if isNullable || schema["type"] == "array" && schema["items"] == nil
      || isOpen && schema["type"] == "object"
    {
      schema["type"] = nil
    }
    // kubectl treats null as missing.
    let required = (schema["required"]?.elements ?? []).filter { name in
      let field = schema["properties"]?[name.string ?? ""] ?? schema["additionalProperties"]
      return field?["nullable"] != true
    }
    schema["required"] = required.isEmpty ? nil : .array(required)
  }

  /// Spells out `x-kubernetes-int-or-string` for clients that only know standard keywords.
  private static func unfoldIntOrString(_ schema: inout Value.Object) {
    let allOf = schema["allOf"]?.elements ?? []
    guard schema["x-kubernetes-int-or-string"] == true, schema["anyOf"] != integerOrString,
      allOf.first?["anyOf"] != integerOrString
    else { return }
    if schema["anyOf"] == nil {
      schema["anyOf"] = integerOrString
    } else {
      schema["allOf"] = .array([.object(["anyOf": integerOrString])] + allOf)
    }
  }

  private func withTypeAndMetadata(_ schema: Value.Object) -> Value.Object {
    var properties = schema["properties"]?.object ?? Value.Object()
    // OpenAPI v3 allows no siblings of `$ref`.
    let fields: [(ByteString, Value)] = [
      ("apiVersion", .object(["type": "string"])), ("kind", .object(["type": "string"])),
      ("metadata", isV2 ? metadata : .object(["allOf": .array([metadata])])),
    ]
    for (name, field) in fields {
      let description = FieldDescriptions.kubernetes.text(ofCommonField: name)
      properties[name] = field.with("description", description.map(Value.string))
    }
    var schema = schema
    schema["properties"] = .object(properties)
    return schema
  }
}
