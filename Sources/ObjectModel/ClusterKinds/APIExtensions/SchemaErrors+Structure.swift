internal import KeelsonAPIMachinery
internal import KeelsonCEL
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The rules for structural schemas, on which pruning, defaulting and CEL types rely.
///
/// Source: "Specifying a structural schema" in
/// https://kubernetes.io/docs/tasks/extend-kubernetes/custom-resources/custom-resource-definitions.
extension SchemaErrors {
  /// Returns why a schema is not structural, sorted as by kube-apiserver.
  static func structure(of root: SchemaNode) -> [FieldError] {
    var errors = SchemaErrors()
    errors.checkStructure(root, place: "at the root")
    // kube-apiserver requires this only of the junctors at the root.
    for junctor in root.junctors { errors.checkFieldsAreDeclared(junctor, in: root) }
    return errors.all.sorted { $0.description.utf8.lexicographicallyPrecedes($1.description.utf8) }
  }

  private mutating func checkStructure(_ node: SchemaNode, place: ByteString) {
    checkType(node, place: place)
    checkResource(node)
    checkPattern(node)
    checkJunctors(node, allowsTypes: true)
    if let items = node.child("items") {
      checkStructure(items, place: "for specified array items")
    } else if node.type == "array" {
      required(node, "items", "must be specified")
    }
    for field in node.properties.map(\.node) + [node.child("additionalProperties")] {
      if let field { checkStructure(field, place: "for specified object fields") }
    }
  }

  private mutating func checkType(_ node: SchemaNode, place: ByteString) {
    if node.isEmbeddedResource {
      require(node, toBe: "object", "if x-kubernetes-embedded-resource is true")
    } else if node.type.isEmpty, !node.isIntOrString, !node.preservesUnknownFields {
      required(node, "type", "must not be empty \(place)")
    }
    if node.isRoot, !node.type.isEmpty { require(node, toBe: "object", "at the root") }
    for keyword in ["x-kubernetes-preserve-unknown-fields", "x-kubernetes-embedded-resource"]
    where node.isIntOrString && node.value[keyword] == true {
      invalid(node, keyword, "must be false if x-kubernetes-int-or-string is true")
    }
  }

  mutating func require(_ node: SchemaNode, toBe type: ByteString, _ condition: ByteString) {
    guard node.type != type else { return }
    let rule = "must be \(type) \(condition)"
    if node.type.isEmpty { required(node, "type", rule) } else { invalid(node, "type", rule) }
  }

  private mutating func checkResource(_ node: SchemaNode) {
    guard node.isRoot || node.isEmbeddedResource else { return }
    if node.isRoot { forbid(node, "additionalProperties", "must not be used at the root") }
    if node.isEmbeddedResource {
      forbid(
        node, "additionalProperties", "must not be used if x-kubernetes-embedded-resource is set")
    }
    for (name, type) in [("apiVersion", "string"), ("kind", "string"), ("metadata", "object")] {
      guard let property = node.property(name), property.type != type else { continue }
      invalid(property, "type", "must be \(type)")
    }
    if node.isEmbeddedResource, !node.preservesUnknownFields, !node.has("properties") {
      required(
        node, "properties",
        "must not be empty if x-kubernetes-embedded-resource is true without "
          + "x-kubernetes-preserve-unknown-fields")
    }
    if node.isRoot, let metadata = node.property("metadata"), !Self.specifiesOnlyNames(metadata) {
      add(Self.overspecified(metadata))
    }
  }

  private mutating func checkPattern(_ node: SchemaNode) {
    guard let pattern = node.value["pattern"]?.string,
      let error = RegularExpression.error(in: pattern), !error.isUnsupported
    else { return }
    invalid(
      node, "pattern",
      "must be a valid regular expression, but isn't: error parsing regexp: \(error.message)")
  }

  // MARK: The root's metadata

  /// Returns the errors for a CRD's schemas, as they were sent, whose `metadata` is valid except for an empty
  /// list. kube-apiserver takes these lists for constraints, although it never stores them.
  static func emptyListsInMetadata(of roots: [SchemaNode]) -> [FieldError] {
    let errors = roots.compactMap(emptyListInMetadata)
    if errors.isEmpty { return [] }

    // kube-apiserver takes schemas with the same effect for one, and checks only the first version's.
    let shared = roots.map { SchemaNode($0.value, at: "spec.validation.openAPIV3Schema") }
    guard Set(shared.map(\.effect)).count == 1 else { return errors }
    return shared.prefix(1).compactMap(emptyListInMetadata)
  }

  private static func emptyListInMetadata(of root: SchemaNode) -> FieldError? {
    guard let metadata = root.property("metadata"), specifiesOnlyNames(metadata) else { return nil }
    let lists = ["required", "x-kubernetes-list-map-keys", "x-kubernetes-validations"]
    return lists.contains { metadata.value[$0] == .array([]) } ? overspecified(metadata) : nil
  }

  private static func specifiesOnlyNames(_ metadata: SchemaNode) -> Bool {
    let allowed = ["type", "default", "properties", "example", "externalDocs"]
    return metadata.keywords.allSatisfy(allowed.contains)
      && metadata.properties.allSatisfy { ["name", "generateName"].contains($0.name) }
  }

  private static func overspecified(_ metadata: SchemaNode) -> FieldError {
    .forbidden(
      metadata.path,
      "must not specify anything other than name and generateName, but metadata is implicitly "
        + "specified")
  }

  // MARK: Junctors

  /// The keywords that junctors must not use, each with the value that it must have there.
  private static let structuralKeywords = [
    ("type", "empty"), ("title", "empty"), ("description", "empty"), ("default", "undefined"),
    ("nullable", "false"), ("x-kubernetes-preserve-unknown-fields", "false"),
    ("x-kubernetes-embedded-resource", "false"), ("x-kubernetes-int-or-string", "false"),
    ("x-kubernetes-list-map-keys", "empty"), ("x-kubernetes-list-type", "undefined"),
    ("x-kubernetes-map-type", "undefined"), ("x-kubernetes-validations", "empty"),
  ]

  /// - Parameter allowsTypes: whether `anyOf` may spell out int-or-string, here or in the first element of `allOf`.
  private mutating func checkJunctors(
    _ node: SchemaNode, allowsTypes: Bool = false, isFirstOfAll: Bool = false
  ) {
    let alternatives = node.list("anyOf")
    let isIntOrString =
      alternatives.map(\.type) == ["integer", "string"]
      && alternatives.allSatisfy {
        Set($0.keywords).isSubset(of: ["type", "example", "externalDocs"])
      }
    if !isIntOrString || !allowsTypes && !isFirstOfAll {
      for alternative in alternatives { checkInsideJunctor(alternative) }
    }
    for (index, part) in node.list("allOf").enumerated() {
      checkInsideJunctor(part, isFirstOfAll: allowsTypes && index == 0)
    }
    for other in node.list("oneOf") + [node.child("not")] {
      if let other { checkInsideJunctor(other) }
    }
  }

  private mutating func checkInsideJunctor(_ node: SchemaNode, isFirstOfAll: Bool = false) {
    checkPattern(node)
    checkJunctors(node, isFirstOfAll: isFirstOfAll)
    for (keyword, wanted) in Self.structuralKeywords where node.has(keyword) {
      forbid(node, keyword, "must be \(wanted) to be structural")
    }
    if node.value["additionalProperties"] != false {
      forbid(node, "additionalProperties", "must be undefined to be structural")
    }
    if let metadata = node.property("metadata") {
      add(.forbidden(metadata.path, "must not be specified in a nested context"))
    }
    for child in node.properties.map(\.node) + [node.child("items")] {
      if let child { checkInsideJunctor(child) }
    }
  }

  /// Requires that the fields and items which a junctor mentions are also declared outside it.
  private mutating func checkFieldsAreDeclared(_ junctor: SchemaNode, in node: SchemaNode) {
    func check(_ inner: SchemaNode, _ declared: SchemaNode?, _ step: ByteString) {
      if let declared { return checkFieldsAreDeclared(inner, in: declared) }
      required(node, step, "because it is defined in \(inner.path)")
    }
    if let items = junctor.child("items") { check(items, node.child("items"), "items") }
    for (name, inner) in junctor.properties {
      check(inner, node.property(name), "properties[\(name)]")
    }
    for inner in junctor.junctors { checkFieldsAreDeclared(inner, in: node) }
  }
}
