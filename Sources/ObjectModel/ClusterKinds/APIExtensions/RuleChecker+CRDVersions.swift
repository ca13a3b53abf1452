internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonCEL
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The rules for the versions of a CRD.
///
/// kube-apiserver moves a field that is equal in all versions to the top level of `spec`, and reports its errors there.
extension RuleChecker {
  private static let legacyVersionField = "spec.version"

  /// The value of a field in one version, or in all of them.
  private struct VersionField {
    let value: Value
    let field: ByteString
    /// The versions that have this value.
    let versions: ListView<CRDVersion>
    let isShared: Bool
  }

  private static func isShared(_ name: CRDVersion.Field, by versions: ListView<CRDVersion>) -> Bool
  {
    versions.allSatisfy { $0[name] == versions[0][name] }
  }

  private static func values(of name: CRDVersion.Field, in versions: ListView<CRDVersion>)
    -> [VersionField]
  {
    if isShared(name, by: versions) {
      guard let value = versions.first?[name] else { return [] }
      let field = name == \CRDVersion.schema ? "spec.validation" : "spec.\(name)"
      return [VersionField(value: value, field: field, versions: versions, isShared: true)]
    }
    return versions.enumerated().compactMap { index, version in
      version[name].map {
        VersionField(
          value: $0, field: "spec.versions[\(index)].\(name)", versions: [version], isShared: false)
      }
    }
  }

  /// Returns a CRD's schemas. A schema that all versions share counts once.
  static func schemaRoots(in spec: CustomResourceDefinitionSpec) -> [SchemaNode] {
    values(of: \.schema, in: spec.versions).compactMap { schema in
      CustomResourceValidation(schema.value)[\.openAPIV3Schema]
        .map { SchemaNode($0, at: "\(schema.field).openAPIV3Schema") }
    }
  }

  /// Returns all nodes of a CRD's schemas.
  static func schemaNodes(in spec: CustomResourceDefinitionSpec) -> [SchemaNode] {
    schemaRoots(in: spec).flatMap(\.subtree)
  }

  mutating func checkSchemas(_ crd: CRD, replacing old: CRD?) {
    let stored = old?.spec.versions ?? []
    let storedByName = Dictionary(grouping: stored) { $0.name }
    for schema in Self.values(of: \.schema, in: crd.spec.versions) {
      guard let root = CustomResourceValidation(schema.value)[\.openAPIV3Schema] else { continue }
      let replaced = schema.versions.compactMap {
        storedByName[$0.name]?.first?.schema?.openAPIV3Schema?.raw
      }
      let field = "\(schema.field).openAPIV3Schema"
      for error in CRDSchemaValidator.errors(in: root, at: field, replacing: replaced) {
        report(error.reason, error.field, error.message)
      }
    }
  }

  /// Validates everything but the content of the schemas.
  mutating func checkVersions(_ versions: ListView<CRDVersion>) {
    for (index, version) in versions.enumerated() {
      let base = "spec.versions[\(index)]"
      if version.schema?.openAPIV3Schema == nil {
        required("\(base).schema.openAPIV3Schema")
      }
      checkIdentifier(version.name, at: "\(base).name")
      checkDeprecationWarning(version, at: "\(base).deprecationWarning")
    }
    if Set(versions.map { $0.name }).count < versions.count {
      invalid(\CRD.spec.versions, shown: Self.text(versions), "must contain unique version names")
    }
    if versions.count(where: \.storage) != 1 {
      invalid(
        \CRD.spec.versions, shown: Self.text(versions),
        "must have exactly one version marked as storage version")
    }
    if let first = versions.first?.name, !first.isEmpty {
      checkIdentifier(first, at: Self.legacyVersionField)
    }
    for schema in Self.values(of: \.schema, in: versions)
    where schema.versions.contains(where: { $0.subresources?.status != nil }) {
      checkRootBesideStatus(schema)
    }
    for subresources in Self.values(of: \.subresources, in: versions) {
      if let scale = CustomResourceSubresources(subresources.value).scale {
        checkScale(scale, at: subresources.field)
      }
    }
    for columns in Self.values(of: \.additionalPrinterColumns, in: versions) {
      for (index, column) in (columns.value.elements ?? []).enumerated() {
        checkColumn(Column(column), at: "\(columns.field)[\(index)]")
      }
    }
    let sharesSchema = Self.isShared(\.schema, by: versions)
    for fields in Self.values(of: \.selectableFields, in: versions) {
      checkSelectableFields(fields, sharesSchema: sharesSchema)
    }
  }

  private static func text(_ versions: ListView<CRDVersion>) -> ByteString {
    let fields: [CRDVersion.Field] = [
      \.schema, \.subresources, \.additionalPrinterColumns, \.selectableFields,
    ]
    let shared = fields.filter { isShared($0, by: versions) }
    let texts = versions.map { version in
      GoStruct.text(shared.reduce(into: version) { $0[$1] = nil }.raw, as: .crdVersion)
    }
    return "[\(texts.joined(separator: ","))]"
  }

  private mutating func checkDeprecationWarning(_ version: CRDVersion, at field: ByteString) {
    guard let text = version.deprecationWarning else { return }
    guard version.deprecated else {
      return invalid(field, text, ["can only be set for deprecated versions"])
    }
    if text.utf8.count > CRDLimits.deprecationWarningBytes {
      invalid(field, text, ["must be <= \(CRDLimits.deprecationWarningBytes) characters long"])
    }
    if text.isEmpty { invalid(field, text, ["must not be an empty string"]) }
    let unprintable = text.firstIndex { scalar in
      switch scalar.properties.generalCategory {
      case .control, .format, .surrogate, .privateUse, .unassigned, .lineSeparator,
        .paragraphSeparator, .spaceSeparator:
        scalar != " "
      default: false
      }
    }
    guard let unprintable else { return }
    invalid(
      field, .string(text),
      "must only contain printable UTF-8 characters; non-printable character found at index "
        + "\(text.utf8.distance(from: text.startIndex, to: unprintable))")
  }

  // MARK: Subresources

  /// The keywords that the root may have. Others could constrain `status`, but writes to that subresource skip the root.
  private static let rootKeywords = [
    "description", "type", "format", "title", "maximum", "exclusiveMaximum", "minimum",
    "exclusiveMinimum", "maxLength", "minLength", "pattern", "maxItems", "minItems", "uniqueItems",
    "multipleOf", "required", "items", "properties", "externalDocs", "example",
  ]

  private mutating func checkRootBesideStatus(_ schema: VersionField) {
    guard let value = CustomResourceValidation(schema.value)[\.openAPIV3Schema] else { return }
    let root = SchemaNode(value, at: "\(schema.field).openAPIV3Schema")
    let place = "at the root of the schema if the status subresource is enabled"
    let allowed =
      Self.rootKeywords + ["x-kubernetes-preserve-unknown-fields", "x-kubernetes-validations"]
    if !["", "object"].contains(root.type), !["id", "$schema", "$ref"].contains(where: root.has) {
      invalid(
        "\(root.path).\(\JSONSchemaProps.type)", root.type.raw,
        "only \"object\" is allowed as the type \(place)")
    } else if !root.keywords.allSatisfy(allowed.contains) {
      let names =
        Self.rootKeywords.map { $0.prefix(1).uppercased() + $0.dropFirst() }
        + ["XPreserveUnknownFields", "XValidations"]
      invalid(
        root.path, value, "only [\(names.joined(separator: " "))] fields are allowed \(place)")
    }
  }

  private typealias Paths = CustomResourceSubresourceScale

  private mutating func checkScale(_ scale: Paths, at base: ByteString) {
    for (name, roots, place) in [
      (\Paths.specReplicasPath, [".spec."], ".spec"),
      (\Paths.statusReplicasPath, [".status."], ".status"),
      (\Paths.labelSelectorPath, [".spec.", ".status."], "either .spec or .status"),
    ] {
      let (path, field) = (scale.string(name), "\(base).scale.\(name)")
      if path.isEmpty, name == \Paths.labelSelectorPath { continue }
      if checkSimplePath(path, at: field), !roots.contains(where: path.hasPrefix) {
        invalid(field, .string(path), "should be a json path under \(place)")
      }
    }
  }

  /// Returns whether the path is valid.
  private mutating func checkSimplePath(_ path: ByteString, at field: ByteString) -> Bool {
    if path.utf8.first == UInt8(ascii: ".") { return true }
    if path.isEmpty {
      required(field)
    } else {
      invalid(field, .string(path), "must be a simple json path starting with .")
    }
    return false
  }

  // MARK: Columns and selectable fields

  private typealias Column = CustomResourceColumnDefinition

  private mutating func checkColumn(_ column: Column, at base: ByteString) {
    check(column.name.raw, .present, at: "\(base).name")
    for (name, supported) in [
      (\Column.type, ["boolean", "date", "integer", "number", "string"]),
      (
        \Column.format,
        ["byte", "date", "date-time", "double", "float", "int32", "int64", "password"]
      ),
    ] where !supported.contains(column.string(name)) {
      let rule = "must be one of \(supported.joined(separator: ","))"
      if !column.string(name).isEmpty {
        invalid("\(base).\(name)", column[name], rule)
      } else if name == \Column.type {
        required("\(base).type", rule)
      }
    }
    _ = checkSimplePath(column.jsonPath, at: "\(base).JSONPath")
  }

  private mutating func checkSelectableFields(_ fields: VersionField, sharesSchema: Bool) {
    let paths = (fields.value.elements ?? []).map { ApiextensionsV1SelectableField($0).jsonPath }
    if paths.isEmpty { return }
    // kube-apiserver finds the schema only if both fields are shared by all versions, or neither is.
    guard fields.isShared == sharesSchema,
      let schema = fields.versions[0].schema?.openAPIV3Schema?.raw
    else {
      return invalid(
        fields.field, "",
        fields.isShared
          ? "may only be set when validations.schema is included"
          : "may only be set when `version.schema.openAPIV3Schema` is not included")
    }
    var seen: Set<ByteString> = []
    for (index, path) in paths.enumerated() {
      let field = "\(fields.field)[\(index)].jsonPath"
      if path.isEmpty {
        required(field)
      } else if checkSelectablePath(path, in: schema, at: field), !seen.insert(path).inserted {
        duplicate(field, .string(path))
      }
    }
    if seen.count > CRDLimits.selectableFields {
      tooMany(fields.field, seen.count, max: CRDLimits.selectableFields)
    }
  }

  /// Returns whether the schema has a field at the path.
  private mutating func checkSelectablePath(
    _ path: ByteString, in schema: Value, at field: ByteString
  )
    -> Bool
  {
    do throws(RulePathError) {
      let found = try RulePath.resolve(path, in: ExpressionNode(schema), allowsBrackets: false)
      if found.path.parts.first == .field((\GenericObject.metadata).fieldPath) {
        invalid(field, .string(path), "must not point to fields in metadata")
      }
      if !["string", "boolean", "integer"].contains(found.type) {
        invalid(
          field, .string(path),
          "must point to a field of type string, boolean or integer. Enum string fields and strings "
            + "with formats are allowed.")
      }
      return true
    } catch {
      invalid(field, .string(path), "is an invalid path: \(error.message)")
      return false
    }
  }
}
