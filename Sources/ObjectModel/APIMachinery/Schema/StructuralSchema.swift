public import KeelsonDocuments
public import KeelsonPrimitives

/// One node of a CRD's OpenAPI schema, prepared for pruning, defaulting and validation.
///
/// Source: "Specifying a structural schema" in
/// https://kubernetes.io/docs/tasks/extend-kubernetes/custom-resources/custom-resource-definitions.
public final class StructuralSchema: Sendable {
  /// What happens to the members of an object that the schema does not declare.
  enum UnknownFields {
    case pruned
    /// They are preserved here and in the elements of a list. Declared members are pruned by their own schemas.
    case preserved
    /// They are preserved at any depth.
    case preservedBelow
  }

  struct Property: Sendable {
    let name: ByteString
    let key: StringKey
    let schema: StructuralSchema
  }

  /// The schema as the CRD has it.
  let source: Value
  /// The allowed JSON types; empty if any is allowed.
  let types: [ByteString]
  let format: StringFormat?
  let isNullable: Bool
  public let isEmbeddedResource: Bool
  /// Whether values have `apiVersion`, `kind` and `metadata` without declaring them.
  let isResource: Bool
  let unknownFields: UnknownFields
  /// The declared members, sorted bytewise by name.
  let properties: [Property]
  /// The schema of all other members.
  let additionalProperties: StructuralSchema?
  let items: StructuralSchema?
  let listType: ListType
  let allOf: [StructuralSchema]
  let anyOf: [StructuralSchema]
  let oneOf: [StructuralSchema]
  let not: StructuralSchema?
  /// The number of properties that have a default.
  let defaultCount: Int
  /// Whether a node below this one has a default.
  let hasDefaults: Bool
  /// Whether this node or one below it is an embedded resource.
  public let hasEmbeddedResources: Bool
  /// Whether this node or one below it is a list of type `set` or `map`.
  let hasUniqueLists: Bool
  /// The `default` as the CRD has it.
  let defaultValue: Value?
  /// The size of the default in JSON.
  let defaultBytes: Int

  /// Stands for `additionalProperties: true` or `false`. It accepts any value, and declares no members.
  static let unspecified = StructuralSchema(
    .object(["nullable": true]), isResource: false, unknownFields: .pruned)

  /// Prepares a schema. Cost: O(size of the schema), whose depth the document limits bound.
  /// - Parameter isRoot: whether it is the schema of whole custom resources.
  public convenience init(_ schema: Value, isRoot: Bool = false) {
    // Earlier releases accepted schemas that say nothing about a value or a list's elements, and stored all of it.
    let isUntyped =
      schema["type"] == nil && schema["properties"] == nil
      && schema["x-kubernetes-int-or-string"] != true
      || schema["type"] == "array" && schema["items"]?.object == nil
    let preserves = isUntyped || schema["x-kubernetes-preserve-unknown-fields"] == true
    self.init(schema, isResource: isRoot, unknownFields: preserves ? .preserved : .pruned)
  }

  init(_ schema: Value, isResource: Bool, unknownFields: UnknownFields) {
    func node(_ value: Value?) -> StructuralSchema? {
      value?.object.map { StructuralSchema(.object($0)) }
    }
    WorkBudget.charge(steps: 200)
    source = schema
    let type = schema["type"]?.string ?? ""
    types =
      schema["x-kubernetes-int-or-string"] == true
      ? ["integer", "string"] : type.isEmpty ? [] : [type]
    format = schema["format"]?.string.flatMap(StringFormat.init(name:))
    isNullable = schema["nullable"] == true
    let isEmbedded = !isResource && schema["x-kubernetes-embedded-resource"] == true
    isEmbeddedResource = isEmbedded
    self.isResource = isResource || isEmbedded
    self.unknownFields = unknownFields
    let properties = (schema["properties"]?.object?.members ?? []).map {
      // The fields of metadata need no declaration, also in its default.
      let schema =
        isEmbedded && $0.name == "metadata"
        ? StructuralSchema($0.value, isResource: false, unknownFields: .preservedBelow)
        : StructuralSchema($0.value)
      return Property(name: $0.name, key: $0.key, schema: schema)
    }
    self.properties = properties
    let additional =
      switch schema["additionalProperties"] {
      case .bool(let isAllowed)?: isAllowed || properties.isEmpty ? Self.unspecified : nil
      case let other: node(other)
      }
    additionalProperties = additional
    let items = node(schema["items"])
    self.items = items
    let listType: ListType =
      switch schema["x-kubernetes-list-type"]?.string {
      case "set": .set
      case "map": .map(keys: schema.list("x-kubernetes-list-map-keys").compactMap(\.string))
      default: .atomic
      }
    self.listType = listType
    allOf = schema.list("allOf").compactMap(node)
    anyOf = schema.list("anyOf").compactMap(node)
    oneOf = schema.list("oneOf").compactMap(node)
    not = node(schema["not"])
    defaultValue = schema["default"] == .null ? nil : schema["default"]
    defaultBytes = schema["default"]?.json.count ?? 0
    defaultCount = properties.count { $0.schema.defaultValue != nil }
    let children = properties.map(\.schema) + [additional, items].compactMap(\.self)
    hasDefaults = children.contains { $0.defaultValue != nil || $0.hasDefaults }
    hasEmbeddedResources = isEmbedded || children.contains(where: \.hasEmbeddedResources)
    hasUniqueLists = listType != .atomic || children.contains(where: \.hasUniqueLists)
  }

  /// Returns the schema of a declared member. Cost: O(log properties).
  public func property(_ name: ByteString) -> StructuralSchema? {
    property(StringKey(name), named: name)
  }

  func property(_ key: StringKey, named name: ByteString) -> StructuralSchema? {
    property(key, hasName: { $0 == name }, precedes: { $0 < name })
  }

  /// Looks up a property by its key. Long names can share a key, so `hasName` and `precedes`
  /// compare a property's name with the wanted one.
  func property(_ key: StringKey, hasName: (ByteString) -> Bool, precedes: (ByteString) -> Bool)
    -> StructuralSchema?
  {
    let (index, exists) = properties.indices.binarySearch { index in
      if properties[index].key != key { return properties[index].key < key ? -1 : 1 }
      if key.isComplete || hasName(properties[index].name) { return 0 }
      return precedes(properties[index].name) ? -1 : 1
    }
    return exists ? properties[index].schema : nil
  }

  /// Returns the schema of a member, and the step to it; nil if the member is unknown.
  func child(_ member: Value.Object.Member) -> (schema: StructuralSchema, step: FieldPath.Step)? {
    if let schema = property(member.key, named: member.name) {
      return (schema, .field(member.name))
    }
    return additionalProperties.map { ($0, .key(member.name)) }
  }

  /// Calls `body` for a value and each part of it that has a schema, parents first.
  /// - Parameter isWanted: whether a node, or any node below it, is of interest.
  func visit(
    _ value: Value, at path: inout FieldPath, where isWanted: (StructuralSchema) -> Bool,
    _ body: (StructuralSchema, Value, FieldPath) -> Void
  ) {
    guard isWanted(self) else { return }
    body(self, value, path)
    for member in value.object?.members ?? [] {
      guard let (schema, step) = child(member) else { continue }
      path.push(step)
      schema.visit(member.value, at: &path, where: isWanted, body)
      path.pop()
    }
    guard let items else { return }
    for (index, element) in (value.elements ?? []).enumerated() {
      path.push(.element(index))
      items.visit(element, at: &path, where: isWanted, body)
      path.pop()
    }
  }
}
