package import KeelsonAPIMachinery
package import KeelsonDocuments
internal import KeelsonPrimitives

/// The OpenAPI schema of a custom kind, recovered from the JSON Schema that a catalog made of it.
package struct CatalogSchema: Sendable {
  private var openAPI = Value.emptyObject
  private var unusable: UnusableConstraints?
  /// Whether the catalog marks the maps that allow no further fields. The others then allow them.
  private let marksClosedMaps: Bool

  private static let keepsUnknownFields = "x-kubernetes-preserve-unknown-fields"

  package init(_ document: Value) throws(SourceError) {
    guard document["properties"]?.object != nil || document["type"] == "object" else {
      throw SourceError("it is not the JSON Schema of an object")
    }
    marksClosedMaps = Self.hasClosedMap(document)
    // Catalogs leave the top level open, where a server rejects unknown fields too.
    let isClosed = document["properties"] != nil && document["additionalProperties"] == nil
    openAPI = try converted(isClosed ? document.with("additionalProperties", false) : document)
    unusable = UnusableConstraints(in: openAPI, isRoot: true)
  }

  /// Whether the schema is for a kind, in any case; nil if it does not tell.
  package func describes(_ kind: GroupVersionKind) -> Bool? {
    let (group, version) = ResourceTable.groupAndVersion(kind.apiVersion)
    let name = kind.kind.lowercased()
    let declared = openAPI.list("x-kubernetes-group-version-kind").filter { $0["group"] != nil }
    if !declared.isEmpty {
      return declared.contains {
        $0.string("group") == group && $0.string("version") == version
          && $0.string("kind").lowercased() == name
      }
    }

    let versions = openAPI.list("properties", "apiVersion", "enum")
    let kinds = openAPI.list("properties", "kind", "enum")
    if versions.isEmpty || kinds.isEmpty { return nil }
    return versions.contains(.string(kind.apiVersion))
      && kinds.contains { $0.string?.lowercased() == name }
  }

  /// Returns a kind in the schema's case, if it tells that. The names of its files are in lowercase.
  func spelling(of kind: ByteString) -> ByteString {
    let listed = openAPI[path: "properties", "kind", "enum"]?.elements ?? []
    let names =
      openAPI.list("x-kubernetes-group-version-kind").map { $0.string("kind") }
      + listed.compactMap(\.string)
    return names.contains(kind)
      ? kind : names.first { $0.lowercased() == kind.lowercased() } ?? kind
  }

  /// Returns a warning for each constraint on the manifest's fields that was not evaluated.
  func gaps(in manifest: Manifest) -> [ManifestError] {
    let kind: ByteString = "\(manifest.object.string("apiVersion"))/\(manifest.type.kind)"
    return Set(unusable?.descriptions(for: manifest.object) ?? []).sorted().map { constraint in
      var warning = manifest.errorMessage("the schema's \(constraint) cannot be evaluated")
      warning.omission = Omission(.unusableConstraint, "\(constraint) in \(kind)")
      return warning
    }
  }

  /// Returns the type that has these schemas. A schema tells neither the plural nor the scope.
  static func type(group: ByteString, kind: ByteString, versions: [ByteString: CatalogSchema])
    -> ResourceType?
  {
    let entries = versions.sorted { $0.key < $1.key }.map { name, schema in
      let hasStatus = schema.openAPI[path: "properties", "status"] != nil
      return Value.object(["name": .string(name)])
        .with(path: ["schema", "openAPIV3Schema"], schema.openAPI)
        .with(path: ["subresources", "status"], hasStatus ? .emptyObject : nil)
    }
    let spec: Value.Object = [
      "group": .string(group),
      "names": .object(["kind": .string(kind), "plural": .string(plural(of: kind.lowercased()))]),
      "scope": "Namespaced", "versions": .array(entries),
    ]
    return ResourceType(crd: .object(["spec": .object(spec)]))
  }

  private static func plural(of name: ByteString) -> ByteString {
    if ["s", "x", "ch", "sh"].contains(where: name.hasSuffix) { return name + "es" }
    let changesEnding = name.hasSuffix("y") && !["ay", "ey", "oy"].contains(where: name.hasSuffix)
    return changesEnding ? ByteString(name.dropLast()) + "ies" : name + "s"
  }

  private static func hasClosedMap(_ schema: Value) -> Bool {
    schema["additionalProperties"] == false
      || schema.object?.members.contains { hasClosedMap($0.value) } == true
  }

  /// - Parameter isConstraint: whether it is within `oneOf` or the like, and so declares no field.
  private func converted(_ schema: Value, isConstraint: Bool = false) throws(SourceError) -> Value {
    guard var result = schema.object else { return .object([Self.keepsUnknownFields: true]) }
    if result["$ref"] != nil { throw SourceError("it has a $ref; use a standalone schema") }
    result["description"] = nil
    Self.restoreType(of: &result)
    Self.translateKeywords(of: &result)

    if var properties = result["properties"]?.object {
      for member in properties.members {
        // Converters take a map with a field named `properties` for a schema, and close it.
        properties[member.name] =
          member.value == false ? nil : try converted(member.value, isConstraint: isConstraint)
        // Catalogs allow null for every optional field, so it tells something only for the others.
        if member.value.list("type").contains("null"), member.value["default"] == nil,
          schema.list("required").contains(.string(member.name))
        {
          properties[member.name] = properties[member.name]?.with("nullable", true)
        }
      }
      result["properties"] = .object(properties)
    }
    for name in ["items", "additionalProperties", "not"] {
      guard let inner = result[name], inner.object != nil else { continue }
      result[name] = try converted(inner, isConstraint: isConstraint || name == "not")
    }
    for name in ["allOf", "anyOf", "oneOf"] {
      guard let parts = result[name]?.elements else { continue }
      result[name] = .array(
        try parts.map { part throws(SourceError) in try converted(part, isConstraint: true) })
    }

    let further = result["additionalProperties"]
    let mayBeMap = result["type"] ?? "object" == "object"
    let isOpen = further == nil && (marksClosedMaps || result["properties"] == nil)
    if further?.boolValue != nil { result["additionalProperties"] = nil }
    if mayBeMap, isOpen || further == true, !isConstraint,
      result["x-kubernetes-int-or-string"] == nil
    {
      result[Self.keepsUnknownFields] = true
    }
    return .object(result)
  }

  /// Adds keywords, and keeps those of the same names in force.
  private static func constrain(_ schema: inout Value.Object, by keywords: Value.Object) {
    if keywords.members.contains(where: { schema[$0.name] != nil }) {
      schema["allOf"] = .array((schema["allOf"]?.elements ?? []) + [.object(keywords)])
    } else {
      for member in keywords.members { schema[member.name] = member.value }
    }
  }

  /// Replaces the keywords that OpenAPI spells differently.
  private static func translateKeywords(of schema: inout Value.Object) {
    if let only = schema["const"], !only.isNull {
      schema["const"] = nil
      constrain(&schema, by: ["enum": .array([only])])
    }
    for (flag, name) in [("exclusiveMinimum", "minimum"), ("exclusiveMaximum", "maximum")] {
      guard let bound = schema[flag], bound.boolValue == nil else { continue }
      schema[flag] = nil
      constrain(&schema, by: [flag: true, name: bound])
    }
    // The patterns are not evaluated, so any further field may match one.
    if schema["patternProperties"] != nil { schema["additionalProperties"] = true }
  }

  /// Replaces the lists of types that JSON Schema has in place of Kubernetes' extensions.
  private static func restoreType(of schema: inout Value.Object) {
    if let types = schema["type"]?.elements {
      // Catalogs allow null for every optional field, because a server drops it.
      let others = types.filter { $0 != "null" }
      schema["type"] = others.count == 1 ? others[0] : nil
      if others.count > 1, schema["x-kubernetes-int-or-string"] == nil {
        let choice = Value.array(others.map { .object(["type": $0]) })
        constrain(&schema, by: ["anyOf": choice])
      }
    }
    for name in ["oneOf", "anyOf"] {
      guard let parts = schema[name]?.elements, parts.allSatisfy({ $0.object?.count == 1 }),
        Set(parts.map { $0.string("type") }).subtracting(["null"]) == ["integer", "string"]
      else { continue }
      schema[name] = nil
      schema["x-kubernetes-int-or-string"] = true
    }
  }
}
