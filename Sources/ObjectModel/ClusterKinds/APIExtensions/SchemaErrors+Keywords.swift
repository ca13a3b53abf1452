internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The rules for the keywords of a single schema node.
extension SchemaErrors {
  private static let types = ["array", "boolean", "integer", "number", "object", "string"]
  private static let listType = "x-kubernetes-list-type"
  private static let mapType = "x-kubernetes-map-type"
  private static let mapKeys = "x-kubernetes-list-map-keys"

  mutating func checkKeywords(_ node: SchemaNode) {
    if !node.type.isEmpty { checkChoice(node, "type", Self.types) }
    for keyword in SchemaNode.unsupportedKeywords where node.has(keyword) {
      forbid(node, keyword, "\(keyword) is not supported")
    }
    if node.type == "null" {
      forbid(node, "type", "type cannot be set to null, use nullable as an alternative")
    }
    if !node.value.list("items").isEmpty {
      forbid(node, "items", "items must be a schema object and not an array")
    }
    forbid(
      node, "uniqueItems",
      "uniqueItems cannot be set to true since the runtime complexity becomes quadratic")
    if node.has("properties"), node.value["additionalProperties"] != true {
      forbid(
        node, "additionalProperties", "additionalProperties and properties are mutual exclusive")
    }
  }

  mutating func checkChoice(
    _ node: SchemaNode, _ keyword: ByteString, _ supported: [ByteString]
  ) {
    guard let text = node.value[keyword]?.string, !supported.contains(text) else { return }
    add(.unsupported(node.field(keyword), .string(text), supported))
  }

  /// Checks the `x-kubernetes-` keywords, except for the validation rules.
  mutating func checkExtensions(_ node: SchemaNode) {
    let preserve = "x-kubernetes-preserve-unknown-fields"
    if node.value[preserve] == false {
      invalid(node, preserve, "must be true or undefined")
    }
    for (keyword, type, choices) in [
      (Self.mapType, "object", ["atomic", "granular"]),
      (Self.listType, "array", ["atomic", "set", "map"]),
    ] where node.has(keyword) {
      require(node, toBe: type, "if \(keyword) is specified")
      checkChoice(node, keyword, choices)
    }
    let kind = node.value[Self.listType]
    if node.has(Self.mapKeys), kind != "map" {
      let (field, rule) = (node.field(Self.listType), "must be map if \(Self.mapKeys) is non-empty")
      add(node.has(Self.listType) ? .invalid(field, kind, rule) : .required(field, rule))
    }
    if kind == "set" { checkSet(node) }
    if kind == "map" { checkMapList(node) }
    guard kind == "set" || kind == "map", let items = node.child("items") else { return }
    forbid(items, "nullable", "cannot be nullable when \(Self.listType) is \(kind?.string ?? "")")
    if kind == "map" { checkKeysArePresent(node, items) }
  }

  private mutating func checkSet(_ node: SchemaNode) {
    guard node.type == "array", let items = node.child("items") else { return }
    let keyword: ByteString
    switch items.type {
    case "array" where items.has(Self.listType): keyword = Self.listType
    case "object": keyword = Self.mapType
    default: return
    }
    if items.value[keyword] == "atomic" { return }
    // kube-apiserver shows the list type for objects too.
    add(
      .invalid(
        items.field(keyword), items.value[Self.listType],
        "must be atomic as item of a list with \(Self.listType)=set"))
  }

  private mutating func checkMapList(_ node: SchemaNode) {
    let condition = "\(Self.listType) is map"
    if !node.has(Self.mapKeys) {
      required(node, Self.mapKeys, "must not be empty if \(condition)")
    }
    guard let items = node.child("items") else {
      let field = node.field("items")
      return add(
        node.has("items")
          ? .invalid(field, node.value["items"], "must only have a single schema if \(condition)")
          : .required(field, "must have a schema if \(condition)"))
    }
    guard items.type == "object" else {
      return invalid(items, "type", "must be object if parent array's \(condition)")
    }
    var seen: Set<ByteString> = []
    for key in node.value.list(Self.mapKeys).compactMap(\.string) {
      if let property = items.property(key) {
        if property.type == "array" || property.type == "object" {
          add(
            .invalid(
              property.field("type"), "object",
              "must be a scalar type if parent array's \(condition)"))
        }
      } else {
        invalid(node, Self.mapKeys, "entries must all be names of item properties")
      }
      if !seen.insert(key).inserted {
        invalid(node, Self.mapKeys, "must not contain duplicate entries")
      }
    }
  }

  /// Requires that every element of a list of type `map` has all keys.
  private mutating func checkKeysArePresent(_ node: SchemaNode, _ items: SchemaNode) {
    let required = Set(items.value.list("required"))
    let cause = "this property is in \(Self.mapKeys), so it"
    for key in node.value.list(Self.mapKeys) {
      guard let property = key.string.flatMap(items.property) else { continue }
      if !required.contains(key), !property.has("default") {
        self.required(property, "default", "\(cause) must have a default or be a required property")
      }
      forbid(property, "nullable", "\(cause) cannot be nullable")
    }
  }
}
