internal import APIMachinery
internal import Documents
internal import Primitives

extension FieldRule {
  static let portProtocol = alwaysOneOf(["SCTP", "TCP", "UDP"])
}

extension RuleChecker {
  /// Applies a rule to a field that may be absent, but for which an empty string is a value like any other.
  mutating func check(ifSet field: ByteString, of owner: Value, _ rule: FieldRule) {
    guard let value = owner[field] else { return }
    guard case .label = rule else { return check(value, rule, at: field) }
    invalid(field, value.string ?? "", NameRules.errorMessages(label: value.string ?? ""))
  }

  /// Runs `body` for each element of a list that errors name by `field`.
  mutating func each(
    _ field: ByteString, in elements: [Value], _ body: (inout RuleChecker, Value) -> Void
  ) {
    for (index, element) in elements.enumerated() {
      inside(.field(field), .element(index)) { body(&$0, element) }
    }
  }

  /// Reports each of the string fields that is absent or empty.
  mutating func require(strings fields: ByteString..., of owner: Value) {
    for field in fields where Value.isMissing(owner[field]) { required(field) }
  }

  /// Validates fields that become segments of a URL path.
  mutating func check(pathSegments fields: ByteString..., of owner: Value) {
    for field in fields {
      let text = owner.string(field)
      invalid(field, text, NameRules.errorMessages(name: text, rule: .pathSegment))
    }
  }
}

extension Value {
  /// The value of a Quantity in billionths, capped at the largest one. Anything else counts as zero.
  var quantityValue: Int128 { Quantity(saturating: string ?? "")?.billionths ?? 0 }

  func annotation(named name: ByteString) -> Value? { self[path: "metadata", "annotations", name] }
}

extension ResourceStrategy {
  /// Drops a field of `spec` or `status` whose feature is disabled, unless the stored object uses it.
  func drop(
    disabled field: ByteString, in part: ByteString, of object: inout Value.Object, _ old: Value?
  ) {
    if object[part]?[field] == nil || old?[part]?[field] != nil { return }
    object[part] = object[part]?.with(field, nil)
  }

  /// Increments `metadata.generation` for a change that the kind's `GenerationPolicy` does not count.
  func incrementGeneration(of object: inout Value.Object, from old: Value) {
    object["metadata"] = object["metadata"]?.with(
      "generation", .integer(old.number("metadata", "generation") &+ 1))
  }
}
