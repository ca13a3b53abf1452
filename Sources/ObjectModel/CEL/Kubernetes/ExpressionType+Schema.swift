internal import KeelsonDocuments
internal import KeelsonPrimitives

extension ExpressionType {
  /// Derives the CEL type of a CRD schema. Returns nil for data that rules cannot access, such as preserved unknown
  /// fields.
  ///
  /// Source: "Validation rules" in
  /// https://kubernetes.io/docs/tasks/extend-kubernetes/custom-resources/custom-resource-definitions.
  /// - Parameter isResource: whether to add `apiVersion`, `kind`, `metadata.name` and `metadata.generateName`.
  ///   An embedded resource always has them.
  public init?(schema: any DataNode, isResource: Bool = false) {
    guard WorkBudget.spend(steps: 50) else { return nil }
    if schema["x-kubernetes-int-or-string"]?.boolValue == true {
      self = .dyn
      return
    }
    switch schema["type"]?.string {
    case "string":
      self =
        switch schema["format"]?.string {
        case "byte": .bytes
        case "duration": .duration
        case "date", "date-time": .timestamp
        default: .string
        }
    case "boolean": self = .bool
    case "number": self = .double
    case "integer": self = .int
    case "array":
      guard let items = schema["items"], let element = ExpressionType(schema: items) else {
        return nil
      }
      switch schema["x-kubernetes-list-type"]?.string {
      case "set": self = .unordered(element, keys: [])
      case "map":
        self = .unordered(
          element, keys: schema["x-kubernetes-list-map-keys"]?.elements.compactMap(\.string) ?? [])
      default: self = .list(element)
      }
    case "object":
      if let values = schema["additionalProperties"], case .map = values.form {
        guard let value = ExpressionType(schema: values) else { return nil }
        self = .map(.string, value)
      } else {
        self = .object(Self.object(schema, isResource: isResource))
      }
    default: return nil
    }
  }

  private static func object(_ schema: any DataNode, isResource: Bool) -> ObjectType {
    let isResource = (isResource || schema.isEmbeddedResource) && !schema.declaresIdentity
    var fields: [ObjectType.Field] = []
    for (name, property) in schema["properties"]?.members ?? [] {
      if isResource, ["apiVersion", "kind", "metadata"].contains(name) { continue }
      if let type = ExpressionType(schema: property) {
        fields.append(ObjectType.Field(name: name, type: type))
      }
    }
    if isResource {
      let names = ["name", "generateName"].map { ObjectType.Field(name: $0, type: .string) }
      fields += [
        ObjectType.Field(name: "apiVersion", type: .string),
        ObjectType.Field(name: "kind", type: .string),
        ObjectType.Field(name: "metadata", type: .object(ObjectType(fields: names))),
      ]
    }
    return ObjectType(fields: fields)
  }
}

extension DataNode {
  var isEmbeddedResource: Bool { self["x-kubernetes-embedded-resource"]?.boolValue == true }

  /// Whether a resource's schema declares all the fields that rules can access anyway. Only then are its own
  /// declarations of them used.
  var declaresIdentity: Bool {
    let properties = self["properties"]
    let metadata = properties?["metadata"]?["properties"]
    return [
      properties?["apiVersion"], properties?["kind"], metadata?["name"], metadata?["generateName"],
    ].allSatisfy { $0?["type"]?.string == "string" }
  }
}
