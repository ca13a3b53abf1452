internal import APIMachinery
internal import Documents
internal import Primitives

// Building blocks for rules that depend on other fields, and therefore cannot be in `fieldRules`.
extension RuleChecker {
  /// Runs `body` for a member of `owner` that is set, with the member as the current field path.
  mutating func ifSet(
    _ field: ByteString, of owner: Value, _ body: (inout RuleChecker, Value) -> Void
  ) {
    if let member = owner[field] { inside(.field(field)) { body(&$0, member) } }
  }

  /// Applies single-field rules to the members of `owner`.
  mutating func checkMembers(of owner: Value, _ rules: KeyValuePairs<ByteString, FieldRule>) {
    for (field, rule) in rules { check(owner[field], rule, at: field) }
  }

  /// Validates an optional enumeration, for which an empty string is not the same as no value.
  mutating func allowChoice(_ field: ByteString, of owner: Value, _ supported: [ByteString]) {
    if let value = owner[field] { check(value, .alwaysOneOf(supported), at: field) }
  }

  mutating func requireChoice(
    _ field: ByteString, of owner: Value, _ supported: [ByteString], _ detail: ByteString = ""
  ) {
    if Value.isMissing(owner[field]) { return required(field, detail) }
    allowChoice(field, of: owner, supported)
  }

  /// Validates a required name. `detail` explains the error for a missing one.
  mutating func requireName(
    _ field: ByteString, of owner: Value, _ rule: NameRules.Rule, _ detail: ByteString = ""
  ) {
    let name = owner.string(field)
    if name.isEmpty { return required(field, detail) }
    invalid(field, name, NameRules.errorMessages(name: name, rule: rule))
  }

  /// Reports each element of a list whose key an earlier one has. A nil key is ignored.
  /// - Parameter member: the path below the element that errors name, with its leading dot.
  mutating func rejectRepeats(_ keys: [Value?], in list: ByteString, member: ByteString = "") {
    var seen: Set<Value> = []
    for case (let index, let key?) in keys.enumerated() where !seen.insert(key).inserted {
      duplicate("\(list)[\(index)]\(member)", key)
    }
  }

  /// Validates a required list in which `*` must be the only element. `title` names the elements.
  mutating func requireWildcardList(
    _ field: ByteString, of owner: Value, _ title: ByteString, _ detail: ByteString = ""
  ) {
    let elements = owner.list(field)
    if elements.isEmpty { required(field, detail) }
    if elements.count > 1, elements.contains("*") {
      invalid(field, owner[field], "if '*' is present, must not specify other \(title)")
    }
  }

  /// Validates the `port` of a reference to the Service of a webhook or an aggregated API server.
  mutating func checkBackendPort(of service: Value) {
    if (1...65_535).contains(service.number("port")) { return }
    invalid("port", service["port"], "port is not valid: must be between 1 and 65535, inclusive")
  }
}

extension ByteString {
  /// Splits at an ASCII separator, comparing bytes, and keeps empty parts. The result is never empty.
  func parts(separatedBy separator: Unicode.Scalar, maxSplits: Int = .max) -> [ByteString] {
    utf8.split(
      separator: UInt8(ascii: separator), maxSplits: maxSplits, omittingEmptySubsequences: false
    ).map { ByteString(decoding: $0) }
  }
}
