internal import KeelsonDocuments
internal import KeelsonPrimitives

extension SchemaChecker {
  /// Checks a value against the OpenAPI constraints of its CRD.
  mutating func check(_ node: SourceNode, openAPI rules: Value) {
    if case .scalar(let value) = node.content {
      let violations = OpenAPIViolation.all(inScalar: value, rules)
      report(value.string == nil ? violations.reversed() : violations, node, unit: "characters")
      if value.string == nil, let allowed = rules["enum"]?.elements,
        WorkBudget.spend(steps: allowed.count), !allowed.contains(value)
      {
        let texts = allowed.map(\.jsonText)
        report(
          .notSupported, node.position,
          "\(path.text) must be one of \(texts.joined(separator: ", "))")
      }
    }
    if let elements = node.elements {
      let violations = OpenAPIViolation.all(inCount: elements.count, rules, "minItems", "maxItems")
      report(violations, node, unit: "elements")
      if rules["uniqueItems"]?.boolValue == true,
        Set(elements.map(\.value.json)).count != elements.count
      {
        report(.duplicate, node.position, "\(path.text) must not hold an element twice")
      }
    }
    if let members = node.members {
      report(
        OpenAPIViolation.all(inCount: members.count, rules, "minProperties", "maxProperties"), node,
        unit: "members")
    }
  }

  /// Reports violated constraints. `unit` is the noun for a size constraint's message.
  private mutating func report(
    _ violations: [OpenAPIViolation], _ node: SourceNode, unit: ByteString
  ) {
    for violation in violations {
      let message =
        switch violation {
        case .multipleOf(let step): "must be a multiple of \(step)"
        case .unusableFactor: "cannot be an integer, because its multipleOf is less than 1"
        case .maximum(let bound, let isExclusive):
          "must be \(isExclusive ? "less than" : "at most") \(bound)"
        case .minimum(let bound, let isExclusive):
          "must be \(isExclusive ? "more than" : "at least") \(bound)"
        case .maxCount(let bound, let count): "has \(count) \(unit), but must have at most \(bound)"
        case .minCount(let low, let count): "has \(count) \(unit), but must have at least \(low)"
        case .pattern(let pattern): "\"\(node.value.string ?? "")\" must match \(pattern)"
        }
      let isTooLong = if case .maxCount = violation { unit == "characters" } else { false }
      report(isTooLong ? .tooLong : .invalid, node.position, "\(path.text) \(message)")
    }
  }
}
