extension ExpressionType {
  /// Derives the CEL type of a CRD schema. Returns nil for data that rules cannot access, such as preserved unknown
  /// fields.
  ///
  /// Source: "Validation rules" in
  /// https://kubernetes.io/docs/tasks/extend-kubernetes/custom-resources/custom-resource-definitions.
  /// - Parameter isResource: whether to add `apiVersion`, `kind`, `metadata.name` and `metadata.generateName`.
  public init?(schema: any DataNode, isResource: Bool = false) {
    if schema["x-kubernetes-int-or-string"]?.boolValue == true {
      self = .dyn
      return
    }
    switch schema["type"]?.text {
    case "string":
      self =
        switch schema["format"]?.text {
        case "byte": .bytes
        case "duration": .duration
        case "date", "date-time": .timestamp
        default: .string
        }
    case "boolean": self = .bool
    case "number": self = .double
    case "integer": self = .int
    case "array":
      guard let items = schema["items"], let element = ExpressionType(schemaOf: items) else {
        return nil
      }
      switch schema["x-kubernetes-list-type"]?.text {
      case "set": self = .unordered(element, keys: [])
      case "map":
        self = .unordered(
          element, keys: schema["x-kubernetes-list-map-keys"]?.elements.compactMap(\.text) ?? [])
      default: self = .list(element)
      }
    case "object":
      if let values = schema["additionalProperties"], case .map = values.form {
        guard let value = ExpressionType(schemaOf: values) else { return nil }
        self = .map(.string, value)
      } else {
        self = .object(Self.object(schema, isResource: isResource))
      }
    default: return nil
    }
  }

  private init?(schemaOf schema: any DataNode) {
    self.init(
      schema: schema, isResource: schema["x-kubernetes-embedded-resource"]?.boolValue == true)
  }

  private static func object(_ schema: any DataNode, isResource: Bool) -> ObjectType {
    var fields: [ObjectType.Field] = []
    for (name, property) in schema["properties"]?.members ?? [] {
      if isResource, ["apiVersion", "kind", "metadata"].contains(name) { continue }
      if let type = ExpressionType(schemaOf: property) {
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
