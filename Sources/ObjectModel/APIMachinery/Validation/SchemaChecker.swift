public import KeelsonDocuments
public import KeelsonPrimitives

/// Checks a manifest against its kind's schema: value types, unknown fields and, for custom resources, the OpenAPI
/// constraints. `RuleChecker` has the further validation of built-in kinds.
public struct SchemaChecker {
  public private(set) var diagnostics: [Diagnostic] = []
  private(set) var path = FieldPath()
  /// Whether the manifest is a custom resource. Its nulls are left to defaulting and to validation by the CRD.
  private var isCustomResource = false
  /// The advice that is appended to an error about invalid Base64.
  public let bytesHint: ByteString

  public init(bytesHint: ByteString = "") { self.bytesHint = bytesHint }

  /// Checks a whole object. Required fields of `status` may be absent, because controllers write them.
  public mutating func check(_ root: SourceNode, as type: SchemaType) {
    isCustomResource = type.isCustom
    checkStructure(root, type)
  }

  /// Checks a single top-level field of an object.
  public mutating func check(_ part: SourceNode, as type: SchemaType, at field: ByteString) {
    path.push(.field(field))
    checkStructure(part, type)
    path.pop()
  }

  mutating func report(_ position: Position, _ message: ByteString, isStrictOnly: Bool = false) {
    WorkBudget.charge(bytes: 100 + message.utf8.count)
    diagnostics.append(Diagnostic(position: position, message: message, isStrictOnly: isStrictOnly))
  }

  /// Reports a problem that kube-apiserver would return as a field error.
  mutating func report(
    _ reason: FieldError.Reason, _ position: Position, _ message: ByteString,
    field: ByteString? = nil
  ) {
    let cause = FieldError(reason: reason, field: field ?? path.text, message: message)
    diagnostics.append(Diagnostic(position: position, message: message, cause: cause))
  }

  /// Names the current location in messages: the field path, or the kind at the root.
  private func title(_ type: SchemaType) -> ByteString {
    path.isRoot ? "a \(type.kind?.kind ?? type.shortName)" : path.text
  }

  private mutating func checkStructure(_ node: SourceNode, _ type: SchemaType) {
    guard let members = node.members else {
      return report(node.position, "\(path.text) must be a map, not \(node.kindName)")
    }
    let contents = type.contents
    let isCustom = type.builtInIndex == nil
    for member in members where WorkBudget.spend(steps: 20) {
      guard let fieldIndex = contents.fieldIndex(of: member.name) else {
        if !contents.keepsUnknownFields { reportUnknown(member, type) }
        continue
      }
      if member.node.isNull { continue }
      path.push(.field(member.name))
      let before = diagnostics.count
      check(member.node, contents.fields[fieldIndex].type)
      if isCustom, diagnostics.count == before {
        checkFurther(member.node, contents.fields[fieldIndex])
      }
      path.pop()
    }
    guard isCustom, !path.isInStatus, WorkBudget.spend(steps: contents.fields.count) else { return }
    for field in contents.fields where field.isRequired && WorkBudget.spend(steps: members.count) {
      if let node = node[field.name], !node.isNull || field.isNullable { continue }
      // A server fills in defaults before it validates.
      if field.defaultValue != nil { continue }
      report(
        .required, node.position, "\(title(type)) has no \(field.name), which is required",
        field: path.isRoot ? field.name : "\(path.text).\(field.name)")
    }
  }

  private mutating func reportUnknown(_ member: SourceNode.Member, _ type: SchemaType) {
    let names = type.fields.map(\.name)
    let near = EditDistance.nearest(member.name, among: names)
    let hint = UnusualWhitespace.hint(member.name)
    report(
      member.position,
      "\(title(type)) has no field \"\(member.name)\""
        + (near.isEmpty || !hint.isEmpty
          ? hint : "; did you mean \(near.joined(separator: ", "))?"),
      isStrictOnly: true)
  }

  private mutating func check(_ node: SourceNode, _ type: FieldType) {
    guard WorkBudget.spend(steps: 20) else { return }
    if isCustomResource, node.isNull { return }
    switch type {
    case .any: break
    case .structure(let type): checkStructure(node, type)
    case .list(let element):
      guard let elements = node.elements else {
        return report(node.position, "\(path.text) must be a list, not \(node.kindName)")
      }
      // kube-apiserver decodes null as the zero value, which the kind's rules then judge.
      for (index, node) in elements.enumerated() where !node.isNull {
        path.push(.element(index))
        check(node, element)
        path.pop()
      }
    case .map(let value):
      guard let members = node.members else {
        return report(node.position, "\(path.text) must be a map, not \(node.kindName)")
      }
      for member in members where !WorkBudget.isExceeded { checkEntry(member, value) }
    case .either(let first, let second):
      check(node, node.members == nil ? second : first)
    default: checkScalar(node, type)
    }
  }

  private mutating func checkEntry(_ member: SourceNode.Member, _ type: FieldType) {
    // kube-apiserver decodes null in a map as the zero value, and prints an unset time as null.
    if member.node.isNull, type.zero != nil { return }
    if type == .string, member.node.string == nil {
      report(
        member.node.position,
        "\(path.text) must hold strings, not \(member.node.kindName): put the value of "
          + "\"\(member.name)\" in quotes")
      return
    }
    path.push(.key(member.name))
    check(member.node, type)
    path.pop()
  }

  private mutating func checkScalar(_ node: SourceNode, _ type: FieldType) {
    let value: Value
    if case .scalar(let scalar) = node.content { value = scalar } else { value = .emptyObject }
    switch (type, value) {
    case (.string, .string), (.boolean, .bool), (.int64, .integer), (.double, .integer),
      (.double, .number), (.intOrString, .string), (.any, _):
      break
    case (.int32, .integer(let number)), (.intOrString, .integer(let number)):
      if Int32(exactly: number) == nil {
        report(node.position, "\(path.text) is \(number), more than 32 bits can hold")
      }
    case (.string, .bool), (.string, .integer), (.string, .number):
      report(node.position, "\(path.text) must be a string, not \(node.kindName): put it in quotes")
    case (.bytes, .string(let text)):
      if Base64.decoded(text) == nil {
        report(node.position, "\(path.text) is not base64\(bytesHint)")
      }
    case (.time, .string(let text)):
      if Timestamp.seconds(text) == nil {
        report(
          .typeInvalid, node.position,
          "\(path.text) \"\(text)\" is not a time such as 2006-01-02T15:04:05Z")
      }
    case (.microTime, .string(let text)):
      if !Timestamp.isMicroseconds(text) {
        report(
          node.position,
          "\(path.text) \"\(text)\" is not a time with six digits of a second, such as "
            + "2006-01-02T15:04:05.000000Z")
      }
    case (.quantity, .string(let text)):
      if Quantity(text) == nil {
        report(
          node.position,
          "\(path.text) \"\(text)\" is not a quantity such as 500m, 2Gi or 1.5")
      }
    case (.quantity, .integer), (.quantity, .number): break
    default:
      report(
        .typeInvalid, node.position,
        "\(path.text) must be \(Self.name(of: type)), not \(node.kindName)")
    }
  }

  private static func name(of type: FieldType) -> ByteString {
    switch type {
    case .string: "a string"
    case .bytes: "a base64 string"
    case .boolean: "true or false"
    case .int32, .int64: "an integer"
    case .double: "a number"
    case .intOrString: "an integer or a string"
    case .quantity: "a quantity"
    case .time, .microTime: "a time"
    default: "something else"
    }
  }

  /// Checks a field's constraints besides its type: enumerations, list keys and OpenAPI validations.
  private mutating func checkFurther(_ node: SourceNode, _ field: SchemaField) {
    if !field.enumeration.isEmpty {
      for node in node.elements ?? [node] {
        if let text = node.string { checkAllowed(text, at: node.position, field.enumeration) }
      }
    }
    switch field.listType {
    case .map(let keys): checkKeys(node.elements ?? [], keys, field.type)
    case .set: checkSet(node.elements ?? [])
    default: break
    }
    if let rules = field.openAPI { check(node, openAPI: rules) }
  }

  private mutating func checkAllowed(
    _ text: ByteString, at position: Position, _ allowed: [ByteString]
  ) {
    guard WorkBudget.spend(steps: allowed.count) else { return }
    // The API treats an empty string as an absent field.
    if text.isEmpty || allowed.contains(where: { $0 == text }) { return }
    let near = EditDistance.nearest(text, among: allowed)
    let hint = near.isEmpty || allowed.count <= 4 ? "" : "; did you mean \(near[0])?"
    report(
      .notSupported, position,
      "\(path.text) \"\(text)\" must be one of \(allowed.joined(separator: ", "))\(hint)")
  }

  private mutating func checkKeys(_ elements: [SourceNode], _ keys: [ByteString], _ type: FieldType)
  {
    guard elements.count > 1 else { return }
    var seen: Set<[Value?]> = []
    for (index, element) in elements.enumerated() where WorkBudget.spend(steps: 20 * keys.count) {
      let key = ListKeys.key(of: keys, type) { name in
        guard case .scalar(let value)? = element[name]?.content else { return nil }
        return value
      }
      guard key.contains(where: { $0 != nil }), !seen.insert(key).inserted else { continue }
      let text = zip(keys, key).compactMap { name, value in
        value.map { "\(name) \($0.string ?? $0.jsonText)" }
      }
      let position = keys.lazy.compactMap { element[$0]?.position }.first ?? element.position
      report(
        .duplicate, position,
        "\(path.text)[\(index)]: \(text.joined(separator: ", ")) occurs twice in the list",
        field: "\(path.text)[\(index)]")
    }
  }

  private mutating func checkSet(_ elements: [SourceNode]) {
    var seen: Set<Value> = []
    for (index, element) in elements.enumerated() where !WorkBudget.isExceeded {
      guard case .scalar(let value) = element.content, !seen.insert(value).inserted else {
        continue
      }
      let text = value.string ?? value.jsonText
      report(
        .duplicate, element.position, "\(path.text): \"\(text)\" occurs twice in the list",
        field: "\(path.text)[\(index)]")
    }
  }
}
