internal import KeelsonDocuments
internal import KeelsonPrimitives

/// Builds schema types from the OpenAPI schemas of a CRD.
///
/// It reads v1 CRDs, which have a schema for each version, and v1beta1 CRDs, which kube-apiserver stores and which may
/// have one schema for all versions.
struct CustomSchema {
  /// The full name of the type that is being built.
  private let name: ByteString

  /// Returns the schema of each version of a CRD, served or not; empty if the CRD lacks a group or kind.
  static func types(of crd: Value) -> [(GroupVersionKind, VersionSchema)] {
    guard let spec = crd["spec"], let group = spec["group"]?.string,
      let kind = spec[path: "names", "kind"]?.string
    else { return [] }
    let shared = spec[path: "validation", "openAPIV3Schema"]
    var versions = (spec["versions"]?.elements ?? []).compactMap { version in
      version["name"]?.string.map {
        (name: $0, schema: version[path: "schema", "openAPIV3Schema"] ?? shared)
      }
    }
    if versions.isEmpty, let version = spec["version"]?.string { versions = [(version, shared)] }
    // A stored CRD is read in its own version, and v1beta1 has the other default.
    let isBeta = crd["apiVersion"] == "apiextensions.k8s.io/v1beta1"
    let keepsAll = spec["preserveUnknownFields"]?.boolValue ?? isBeta
    return versions.map { version in
      let identity = GroupVersionKind(apiVersion: "\(group)/\(version.name)", kind: kind)
      let own = spec["versions"]?.elements?.first { $0["name"]?.string == version.name }
      let definition = VersionSchema.Definition(
        name: "\(group).\(version.name).\(kind)", kind: identity, json: version.schema?.json,
        keepsUnknownFields: keepsAll || version.schema.map(keepsUnknownFields) ?? true,
        prunesNothing: keepsAll,
        hasStatusSubresource: (own?["subresources"] ?? spec["subresources"])?["status"] != nil)
      return (identity, VersionSchema(definition))
    }
  }

  /// Builds the type of whole custom resources. `openAPI` is the definition's parsed schema.
  static func compile(_ definition: VersionSchema.Definition, _ openAPI: Value?) -> SchemaFields {
    let schema = openAPI ?? .emptyObject
    return SchemaFields(
      name: definition.name,
      fields: CustomSchema(name: definition.name).fields(of: schema, isResource: true),
      keepsUnknownFields: definition.keepsUnknownFields, kind: definition.kind,
      hasStatusSubresource: definition.hasStatusSubresource,
      rules: openAPI.flatMap(CELValidator.init), openAPI: openAPI,
      structural: definition.prunesNothing
        ? StructuralSchema(schema, isResource: true, unknownFields: .preservedBelow)
        : StructuralSchema(schema, isRoot: true))
  }

  /// Returns the `additionalPrinterColumns` of a version; nil if it has none.
  static func columns(of crd: Value, version: ByteString) -> [ResourceColumn]? {
    let spec = crd["spec"]
    let own = spec?["versions"]?.elements?.first { $0["name"]?.string == version }
    let listed =
      own?["additionalPrinterColumns"]?.elements ?? spec?["additionalPrinterColumns"]?.elements
    guard let listed, !listed.isEmpty else { return nil }
    return listed.compactMap { column in
      guard let name = column["name"]?.string,
        let path = column["jsonPath"]?.string ?? column["JSONPath"]?.string
      else { return nil }
      return ResourceColumn(
        name: name, kind: column["type"]?.string.flatMap(ResourceColumn.Kind.init) ?? .string,
        format: column["format"]?.string ?? "", description: column["description"]?.string ?? "",
        priority: column["priority"]?.integerValue.map(Int.init(clamping:)) ?? 0, jsonPath: path)
    }
  }

  private func object(_ schema: Value, isResource: Bool) -> SchemaFields {
    SchemaFields(
      name: name, fields: fields(of: schema, isResource: isResource),
      keepsUnknownFields: Self.keepsUnknownFields(schema))
  }

  private static func keepsUnknownFields(_ schema: Value) -> Bool {
    schema["x-kubernetes-preserve-unknown-fields"]?.boolValue == true
      || schema["additionalProperties"]?.boolValue == true
  }

  private func fields(of schema: Value, isResource: Bool) -> [SchemaField] {
    let required = Set(schema.list("required"))
    var fields: [SchemaField] = []
    for member in schema["properties"]?.object?.members ?? [] {
      // Each nested type repeats the names above it.
      let inner = FieldError.shortened("\(name).\(member.name)".utf8)
      var field = CustomSchema(name: inner).field(member.name, member.value)
      field.isRequired = required.contains(.string(member.name))
      fields.append(field)
    }
    if isResource {
      let names = ["apiVersion", "kind", "metadata"]
      fields.removeAll { field in names.contains { $0 == field.name } }
      fields += [SchemaField("apiVersion", .string), SchemaField("kind", .string)]
      if let metadata = Schema.type(named: "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta") {
        fields.append(SchemaField("metadata", .structure(metadata)))
      }
      fields.sort { $0.name < $1.name }
    }
    return fields
  }

  private func field(_ name: ByteString, _ schema: Value) -> SchemaField {
    var field = SchemaField(name, type(of: schema))
    field.listType =
      switch schema["x-kubernetes-list-type"]?.string {
      case "set": .set
      case "map":
        .map(keys: (schema["x-kubernetes-list-map-keys"]?.elements ?? []).compactMap(\.string))
      case "atomic": .atomic
      default: nil
      }
    field.isAtomicMap = schema["x-kubernetes-map-type"]?.string == "atomic"
    field.defaultValue = schema["default"]
    let allowed = schema["enum"]?.elements ?? []
    let texts = allowed.compactMap(\.string)
    if texts.count == allowed.count { field.enumeration = texts }
    field.isNullable = schema["nullable"]?.boolValue == true
    field.keepsZero = true
    field.openAPI = schema
    return field
  }

  private func type(of schema: Value) -> FieldType {
    if schema["x-kubernetes-int-or-string"]?.boolValue == true { return .intOrString }
    let isResource = schema["x-kubernetes-embedded-resource"]?.boolValue == true
    switch schema["type"]?.string {
    case "string":
      return switch schema["format"]?.string {
      case "byte": .bytes
      case "date-time": .time
      default: .string
      }
    case "integer": return schema["format"]?.string == "int32" ? .int32 : .int64
    case "number": return .double
    case "boolean": return .boolean
    case "array": return .list(schema["items"].map(type) ?? .any)
    case "object" where isResource || schema["properties"] != nil:
      return .structure(SchemaType(custom: object(schema, isResource: isResource)))
    case "object":
      switch schema["additionalProperties"] {
      case .bool(true)?: return .map(.any)
      case .object(let values)?: return .map(type(of: .object(values)))
      default: return .structure(SchemaType(custom: object(schema, isResource: false)))
      }
    default:
      if schema["properties"] == nil { return .any }
      return .structure(SchemaType(custom: object(schema, isResource: isResource)))
    }
  }
}
