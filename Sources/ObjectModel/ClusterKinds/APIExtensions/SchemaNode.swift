internal import KeelsonDocuments
internal import KeelsonPrimitives

/// A node of an OpenAPI schema in a CRD, with its field path. The path is built only for an error.
final class SchemaNode {
  let value: Value
  private let parent: SchemaNode?
  private let keyword: ByteString
  private let key: ByteString?

  /// The keywords of JSON Schema that CRDs cannot use. `$schema` is one too, but has another message.
  static let unsupportedKeywords = [
    "id", "additionalItems", "patternProperties", "definitions", "dependencies", "$ref",
  ]
  /// The keywords for which an empty, zero or false value differs from an absent one.
  private static let optionalKeywords: Set<ByteString> = [
    "$ref", "additionalItems", "additionalProperties", "default", "dependencies", "example",
    "externalDocs", "items", "not", "x-kubernetes-list-type", "x-kubernetes-map-type",
    "x-kubernetes-preserve-unknown-fields",
  ]

  /// - Parameter keyword: the field of `parent` that holds the node, or the whole path of a root.
  init(_ value: Value, at keyword: ByteString, key: ByteString? = nil, in parent: SchemaNode? = nil)
  {
    self.value = value
    self.parent = parent
    self.keyword = keyword
    self.key = key
  }

  var path: ByteString {
    if WorkBudget.isExceeded { return "" }
    let path = (parent?.field(keyword) ?? keyword) + (key.map { "[\($0)]" } ?? "")
    WorkBudget.charge(steps: path.utf8.count / 8)
    return path
  }
  func field(_ keyword: ByteString) -> ByteString { "\(path).\(keyword)" }

  var isRoot: Bool { parent == nil }
  var type: ByteString { value.string("type") }
  var isEmbeddedResource: Bool { value["x-kubernetes-embedded-resource"] == true }
  var isIntOrString: Bool { value["x-kubernetes-int-or-string"] == true }
  var preservesUnknownFields: Bool { value["x-kubernetes-preserve-unknown-fields"] == true }

  /// Whether a property of this node is one that every resource has.
  func isResourceField(_ name: ByteString) -> Bool {
    (isRoot || isEmbeddedResource) && ["apiVersion", "kind", "metadata"].contains(name)
  }

  /// Whether a keyword has an effect. `nullable: false` and `required: []` have none.
  func has(_ keyword: ByteString) -> Bool {
    switch value[keyword] {
    case nil, .null?: false
    case false?, ""?, .array([])?, Value.emptyObject?: Self.optionalKeywords.contains(keyword)
    default: true
    }
  }

  /// The keywords that have an effect.
  var keywords: [ByteString] { (value.object?.members ?? []).map(\.name).filter(has) }

  /// Describes what this node has that a structural schema cannot represent.
  var unsupportedFeatures: [ByteString] {
    var details = (Self.unsupportedKeywords + ["$schema"]).filter(has).map {
      "OpenAPIV3Schema '\($0 == "$schema" ? "schema" : $0)' is not supported"
    }
    if !value.list("items").isEmpty {
      details.append("OpenAPIV3Schema 'items' must be a schema, but is an array")
    }
    if value["x-kubernetes-preserve-unknown-fields"] == false {
      details.append("'x-kubernetes-preserve-unknown-fields' must be true or undefined")
    }
    return details
  }

  // MARK: Children

  /// Returns the schema of a keyword such as `items`; nil if the keyword is absent, a boolean or a list.
  func child(_ keyword: ByteString) -> SchemaNode? {
    value[keyword]?.object.map { SchemaNode(.object($0), at: keyword, in: self) }
  }

  /// Returns the schemas in the list of a keyword such as `allOf`.
  func list(_ keyword: ByteString) -> [SchemaNode] {
    value.list(keyword).enumerated().map { SchemaNode($1, at: keyword, key: "\($0)", in: self) }
  }

  /// Returns the schemas in the map of a keyword such as `properties`.
  func members(_ keyword: ByteString) -> [(name: ByteString, node: SchemaNode)] {
    (value[keyword]?.object?.members ?? []).map {
      ($0.name, SchemaNode($0.value, at: keyword, key: $0.name, in: self))
    }
  }

  var properties: [(name: ByteString, node: SchemaNode)] { members("properties") }

  func property(_ name: ByteString) -> SchemaNode? {
    value[path: "properties", name].map { SchemaNode($0, at: "properties", key: name, in: self) }
  }

  /// The schemas that `not`, `allOf`, `oneOf` and `anyOf` apply to the same value.
  var junctors: [SchemaNode] {
    (child("not").map { [$0] } ?? []) + list("allOf") + list("oneOf") + list("anyOf")
  }

  /// The nodes of the subtree and their keywords that have an effect, by path.
  var effect: [ByteString: Value] {
    var values: [ByteString: Value] = [:]
    for node in subtree {
      // For `items`, `not` and `additionalProperties`, this replaces the entry of the parent's keyword.
      values[node.path] = .emptyObject
      for keyword in node.keywords
      where !["properties", "allOf", "oneOf", "anyOf"].contains(keyword) {
        values[node.field(keyword)] = node.value[keyword]
      }
    }
    return values
  }

  /// This node and those below it, parents first.
  var subtree: [SchemaNode] {
    guard WorkBudget.spend(steps: 100) else { return [] }
    let single = [child("additionalProperties")].compactMap(\.self)
    let children = (child("items").map { [$0] } ?? []) + junctors + properties.map(\.node) + single
    return [self] + children.flatMap(\.subtree)
  }
}
