internal import KeelsonAPIMachinery
internal import KeelsonCEL
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The constraints in a catalog's schema that no CRD could have, and that validation passes over.
struct UnusableConstraints: Sendable {
  private enum Place {
    case same, elements
    case field(ByteString)
    case fields(except: Set<ByteString>)
  }

  private var keywords: [ByteString]
  private var parts: [(place: Place, constraints: UnusableConstraints)] = []

  private static let rules = "x-kubernetes-validations"
  private static let foreignKeywords: [ByteString] = [
    "$dynamicRef", "$recursiveRef", "const", "contains", "dependencies", "dependentRequired",
    "dependentSchemas", "if", "patternProperties", "prefixItems", "propertyNames",
    "unevaluatedItems", "unevaluatedProperties",
  ]

  /// Returns nil if there are none.
  init?(in schema: Value, isRoot: Bool = false) {
    keywords = Self.foreignKeywords.filter { schema[$0] != nil }
    if schema["items"]?.elements != nil { keywords.append("items") }
    if let pattern = schema["pattern"]?.string, (try? RegularExpression(pattern)) == nil {
      keywords.append("pattern")
    }
    if Self.hasInvalidRule(schema, isRoot: isRoot) { keywords.append("CEL rule") }

    let fields = schema["properties"]?.object?.members ?? []
    for field in fields { add(field.value, at: .field(field.name)) }
    add(schema["additionalProperties"], at: .fields(except: Set(fields.map(\.name))))
    add(schema["items"], at: .elements)
    add(schema["not"], at: .same)
    for name in ["allOf", "anyOf", "oneOf"] {
      for part in schema.list(name) { add(part, at: .same) }
    }
    if keywords.isEmpty, parts.isEmpty { return nil }
  }

  private mutating func add(_ schema: Value?, at place: Place) {
    if let schema, let constraints = Self(in: schema) { parts.append((place, constraints)) }
  }

  /// Compiles each rule alone, because `SchemaRules` tells only whether any is left.
  private static func hasInvalidRule(_ schema: Value, isRoot: Bool) -> Bool {
    guard let own = schema[rules]?.elements else { return false }
    let bare = withoutRules(schema)
    return own.contains { rule in
      SchemaRules(schema: ExpressionNode(bare.with(rules, .array([rule]))), isRoot: isRoot).isEmpty
    }
  }

  private static func withoutRules(_ schema: Value) -> Value {
    guard var result = schema.object else { return schema }
    result[rules] = nil
    for member in result.members { result[member.name] = withoutRules(member.value) }
    return .object(result)
  }

  /// Names the constraints on the fields that a value has, such as `pattern at .spec.host`.
  func descriptions(for value: Value, at path: ByteString = "") -> [ByteString] {
    if value.isNull { return [] }
    var found: [ByteString] = keywords.map { path.isEmpty ? $0 : "\($0) at \(path)" }
    for (place, inner) in parts {
      switch place {
      case .same: found += inner.descriptions(for: value, at: path)
      case .elements:
        found += (value.elements ?? []).flatMap { inner.descriptions(for: $0, at: path + "[]") }
      case .field(let name):
        found += inner.descriptions(for: value[name] ?? .null, at: "\(path).\(name)")
      case .fields(let declared):
        for member in value.object?.members ?? [] where !declared.contains(member.name) {
          found += inner.descriptions(for: member.value, at: path + ".*")
        }
      }
    }
    return found
  }
}
