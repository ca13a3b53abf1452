internal import KeelsonAPIMachinery
internal import KeelsonCEL
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// Validates the `default` values of a structural schema as if a client had written them.
struct DefaultValidator {
  /// Builds the resource that has a value at the current node.
  private typealias Enclosure = (Value) -> Value

  private var errors = SchemaErrors()
  /// The CEL budget, which all defaults share.
  private var budget = CostBudget()

  private static let embedded = "x-kubernetes-embedded-resource"
  private static let anyResource = StructuralSchema(.object(["type": "object", embedded: true]))

  static func errors(in root: SchemaNode) -> [FieldError] {
    var validator = DefaultValidator()
    validator.check(root, in: nil)
    return validator.errors.all
  }

  /// - Parameter resource: nil unless the node is in the `apiVersion`, `kind` or `metadata` of a resource.
  private mutating func check(_ node: SchemaNode, in resource: Enclosure?) {
    guard budget.units > 0, !WorkBudget.isExceeded else { return }
    let resource = node.isEmbeddedResource ? nil : resource
    if node.has("default"), let value = node.value["default"] {
      check(value, of: node, in: resource)
    }
    // Like kube-apiserver, this skips the defaults below `additionalProperties`.
    if let items = node.child("items") {
      check(items, in: resource.map { outer in { outer(.array([$0])) } })
    }
    for (name, property) in node.properties {
      let outer: Enclosure? = node.isResourceField(name) ? Self.withTypeFields : resource
      check(property, in: outer.map { outer in { outer(.object([name: $0])) } })
    }
  }

  private static func withTypeFields(_ resource: Value) -> Value {
    resource.with("apiVersion", resource["apiVersion"] ?? "v1").with(
      "kind", resource["kind"] ?? "A")
  }

  private mutating func check(_ value: Value, of node: SchemaNode, in resource: Enclosure?) {
    let schema = StructuralSchema(node.isRoot ? node.value.with(Self.embedded, true) : node.value)
    var field: ByteString { node.field("default") }
    var found: [FieldError]
    if let resource {
      let causes = Self.resourceErrors(in: resource(value), Self.anyResource).map(\.description)
      let rule = "must result in valid metadata: \(causes.aggregated)"
      found = causes.isEmpty ? [] : [.invalid(field, value, rule)]
    } else {
      var hasUnknownFields = false
      _ = schema.pruned(value) { _ in hasUnknownFields = true }
      if hasUnknownFields { errors.add(.invalid(field, value, "must not have unknown fields")) }
      found = Self.resourceErrors(in: value, schema).map { error in
        let separator = error.field.hasPrefix("[") ? "" : "."
        return FieldError(error.reason, field + separator + error.field, error.message)
      }
    }
    if found.isEmpty {
      found = StructuralSchema(Self.withoutIntOrString(node.value)).errors(in: value, at: field)
    }
    if found.isEmpty {
      found = SchemaRules(schema: ExpressionNode(node.value), isRoot: node.isRoot)
        .errors(inDefault: value, at: field, budget: &budget)
    }
    errors.add(all: found)
  }

  /// kube-apiserver ignores `x-kubernetes-int-or-string` when it validates a default.
  private static func withoutIntOrString(_ schema: Value) -> Value {
    var schema = schema.with("x-kubernetes-int-or-string", nil)
    for keyword in ["items", "additionalProperties"] {
      schema = schema.with(keyword, schema[keyword].map(withoutIntOrString))
    }
    guard var properties = schema["properties"]?.object else { return schema }
    for (index, member) in properties.members.enumerated() {
      properties.setValue(withoutIntOrString(member.value), at: index)
    }
    return schema.with("properties", .object(properties))
  }

  private static func resourceErrors(in value: Value, _ schema: StructuralSchema) -> [FieldError] {
    var malformed: [FieldError] = []
    _ = schema.mapEmbeddedResources(in: value) { resource, path in
      if malformed.isEmpty, let metadata = resource["metadata"],
        !EmbeddedResources.isWellFormed(metadata, .structure(EmbeddedResources.metadataType))
      {
        let field = path.text.isEmpty ? "metadata" : "\(path.text).metadata"
        malformed = [.invalid(field, metadata, "must have the field types of ObjectMeta")]
      }
      return resource
    }
    return malformed.isEmpty ? EmbeddedResources.errors(in: value, schema) : malformed
  }
}
