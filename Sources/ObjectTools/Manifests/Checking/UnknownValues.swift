internal import KeelsonAPIMachinery
internal import KeelsonDocuments
package import KeelsonPrimitives

/// The fields of an object that hold a variable whose value is unknown.
///
/// Each gets a stand-in of its type, so that the rest of the object is checked as usual. The errors
/// that a stand-in may have caused are then dropped.
package struct UnknownValues: Hashable, Sendable {
  /// Matches the errors of a rule that reads an unknown field.
  private struct DependentRule: Hashable, Sendable {
    /// The errors are at or below this path.
    var path: [ByteString]
    /// A part of the errors' message.
    var text: ByteString
  }

  /// The start of the text that takes the place of a variable. It is valid in most kinds of names.
  package static let marker = "unkn0wn"

  private var positions: Set<Position> = []
  private var names: Set<ByteString> = []
  /// The names of the fields that have got a number, a boolean or the like in place of the marker.
  private var replacedNames: Set<ByteString> = []
  private var rules: [DependentRule] = []

  /// Puts stand-ins into a document. Returns nil if it has no unknown value.
  init?(replacingIn root: inout SourceNode, _ schema: SchemaType?) {
    names = replace(in: &root, schema.map(FieldType.structure) ?? .any, schema?.openAPI, at: [])
    if positions.isEmpty { return nil }
  }

  func isUnknown(at position: Position?) -> Bool { position.map(positions.contains) ?? false }

  func mayCause(_ error: FieldError, in root: SourceNode) -> Bool {
    if isUnknown(at: error.position(in: root)) { return true }
    let path = FieldError.steps(of: error.field)
    let message = error.description + error.hint
    return rules.contains { rule in
      path.starts(with: rule.path) && (rule.text.isEmpty || message.contains(rule.text))
    }
  }

  /// Whether CEL source text names one of the fields.
  func areRead(by expression: ByteString) -> Bool { Self.mentions(expression, anyOf: names) }

  /// Whether the message of an admission plugin names a field with a stand-in.
  func mayCause(denial: ByteString) -> Bool {
    Self.mentions(denial, anyOf: replacedNames)
  }

  private static func mentions(_ expression: ByteString, anyOf names: Set<ByteString>) -> Bool {
    let words = expression.utf8.split { !isLetterOrDigit($0) && $0 != UInt8(ascii: "_") }
    return words.contains { names.contains(ByteString(decoding: $0)) }
      || names.contains { expression.contains("'\($0)'") || expression.contains("\"\($0)\"") }
  }

  /// Returns the names of the unknown fields at and below the node.
  private mutating func replace(
    in node: inout SourceNode, _ type: FieldType, _ schema: Value?, at path: [ByteString]
  ) -> Set<ByteString> {
    var found: Set<ByteString> = []
    switch node.content {
    case .scalar(let value):
      guard value.string?.contains(Self.marker) == true else { return [] }
      let name = path.last { Int($0) == nil } ?? ""
      positions.insert(node.position)
      node.content = standIn(type, schema, at: path) ?? node.content
      if node.string != value.string { replacedNames.insert(name) }
      // The rules of built-in kinds name the neighbouring field that they compare with.
      rules.append(DependentRule(path: path.dropLast(), text: "`\(name)`"))
      if node.string == nil {
        rules.append(DependentRule(path: path.dropLast(), text: " \(name)"))
      }
      if ["labels", "matchLabels"].contains(path.dropLast().last) {
        rules.append(DependentRule(path: [], text: "they lack \(name)="))
      }
      return [name]

    case .array(var elements):
      let inner: FieldType = if case .list(let element) = type { element } else { .any }
      for index in elements.indices {
        found.formUnion(
          replace(in: &elements[index], inner, schema?["items"], at: path + [ByteString(index)]))
      }
      node.content = .array(elements)

    case .object(var members):
      for index in members.indices {
        let name = members[index].name
        let inner: FieldType =
          switch type {
          case .structure(let structure): structure.field(named: name)?.type ?? .any
          case .map(let element): element
          default: .any
          }
        let own = schema.flatMap { Self.schema(of: name, in: $0) }
        found.formUnion(replace(in: &members[index].node, inner, own, at: path + [name]))
      }
      node.content = .object(members)
      // A volume with an error counts as missing for its mounts.
      if !found.isEmpty, path.dropLast().last == "volumes", let name = node["name"]?.string {
        let quoted = name.contains(Self.marker) ? "" : "\"\(name)\""
        rules.append(DependentRule(path: path.dropLast(2), text: "Not found: \(quoted)"))
      }
    }

    for rule in found.isEmpty ? [] : schema?.list("x-kubernetes-validations") ?? []
    where Self.mentions(rule.string("rule"), anyOf: found) || node.elements?.first?.string != nil {
      let text = rule.string("message", or: "failed rule").trimmed
      rules.append(DependentRule(path: path, text: rule["messageExpression"] == nil ? text : ""))
      // A rule that cannot parse the stand-in fails with its own source.
      rules.append(DependentRule(path: path, text: rule.string("rule").trimmed))
    }
    return found
  }

  // MARK: Stand-ins

  /// Returns the schema of a member, with a format that one of its alternatives requires.
  private static func schema(of name: ByteString, in parent: Value) -> Value? {
    guard let own = parent[path: "properties", name] else { return parent["additionalProperties"] }
    let variants = alternatives(of: parent).compactMap { $0[path: "properties", name] }
    return own.with("format", variants.flatMap(alternatives).compactMap { $0["format"] }.first)
  }

  private static func alternatives(of schema: Value) -> [Value] {
    [schema] + schema.list("oneOf") + schema.list("anyOf")
  }

  /// Returns nil where the marker itself will do. Stand-ins differ, because many lists are sets.
  private func standIn(_ type: FieldType, _ schema: Value?, at path: [ByteString])
    -> SourceNode.Content?
  {
    if let allowed = schema?.list("enum").first { return .scalar(schema?["default"] ?? allowed) }
    let number = Int64(positions.count)
    switch type {
    case .structure, .map: return .object([])
    case .list: return .array([])
    case .boolean: return .scalar(false)
    case .int32, .int64, .double, .intOrString: return .scalar(.integer(number))
    // A request must not exceed its limit.
    case .quantity: return .scalar(path.contains("limits") || path.contains("max") ? "1P" : "1m")
    case .bytes: return .scalar("e30=")
    case .time, .microTime: return .scalar("2000-01-01T00:00:00.000000Z")
    case .any, .either: return nil
    // An empty JSON object is valid in every type of Secret.
    case .string where path.first == "stringData": return .scalar("{}")
    // An invalid level would enforce `restricted`, and an invalid version rejects the Namespace.
    case .string where path.last?.hasPrefix("pod-security.kubernetes.io/") == true:
      return .scalar(path.last?.hasSuffix("-version") == true ? "latest" : "privileged")
    case .string:
      let samples = [
        "cidr": "192.0.2.\(number % 256)/32", "ipv4": "192.0.2.\(number % 256)",
        "ipv6": "2001:db8::\(number % 256)", "duration": "1h", "date": "2000-01-01",
        "email": "user@example.com", "uri": "https://example.com/\(number)",
        "uuid": "00000000-0000-4000-8000-000000000000", "mac": "02:00:00:00:00:01",
      ]
      let variants = schema.map(Self.alternatives) ?? []
      return variants.compactMap { samples[$0.string("format")] }.first.map { .scalar(.string($0)) }
    }
  }
}
