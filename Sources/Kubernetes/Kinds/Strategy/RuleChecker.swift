internal import APIMachinery
internal import Documents

/// Checks objects of Kubernetes' own kinds against the rules that an API server has in code.
///
/// The rules stand beside the schema, type by type: single fields in `FieldRuleTable`, what fields have to do with one
/// another in the functions that `TypeRules` names. Objects are checked with their defaults filled in.
public struct RuleChecker {
  private(set) var errors: [FieldError] = []
  var path = FieldPath()
  /// The object itself.
  let root: Value
  /// Its kind, with the group in front: `apps/Deployment`, `/Pod`.
  let kind: String
  /// Whether it replaces no other: some rules are for new objects alone.
  let isNew: Bool
  /// What rules of a pod's parts need to know of the pod.
  var pod = PodScope()

  init(root: Value, kind: String, isNew: Bool) {
    self.root = root
    self.kind = kind
    self.isNew = isNew
  }

  /// Looks at parts of a value, whose fields are then named from there.
  mutating func inside(_ steps: FieldPath.Step..., body: (inout RuleChecker) -> Void) {
    for step in steps { path.push(step) }
    body(&self)
    for _ in steps { path.pop() }
  }

  /// Names fields from the object itself, wherever the checker stands.
  mutating func outside(_ body: (inout RuleChecker) -> Void) {
    let base = path
    path = FieldPath()
    body(&self)
    path = base
  }

  /// Looks at each element of a list.
  mutating func each(
    _ field: String, of value: Value, _ body: (inout RuleChecker, Int, Value) -> Void
  ) {
    for (index, element) in (value[field]?.elements ?? []).enumerated() {
      inside(.field(field), .element(index)) { body(&$0, index, element) }
    }
  }

  // MARK: What is wrong

  /// - Parameter field: from where the checker stands; empty for that itself.
  mutating func report(
    _ reason: FieldError.Reason, _ field: String, _ message: String, hint: String = "",
    badValue: Value? = nil
  ) {
    if errors.count == FieldError.countMax { return }
    let base = path.text
    let isJoined = base.isEmpty || field.isEmpty || field.hasPrefix("[")
    errors.append(
      FieldError(
        reason: reason, field: isJoined ? base + field : "\(base).\(field)", message: message,
        hint: hint, badValue: badValue?.text))
  }

  mutating func required(_ field: String, _ detail: String = "") {
    report(.required, field, detail.isEmpty ? "Required value" : "Required value: \(detail)")
  }

  mutating func invalid(_ field: String, _ value: Value?, _ detail: String, hint: String = "") {
    report(
      .invalid, field, "Invalid value: \(FieldError.text(value)): \(detail)", hint: hint,
      badValue: value)
  }

  /// - Parameter text: the value as the API shows it.
  mutating func invalid(_ field: String, shown text: String, _ detail: String) {
    report(.invalid, field, "Invalid value: \(text): \(detail)")
  }

  mutating func invalid(_ field: String, _ value: String, _ details: [String]) {
    for detail in details { invalid(field, .string(value), detail) }
  }

  mutating func forbidden(_ field: String, _ detail: String) {
    report(.forbidden, field, "Forbidden: \(detail)")
  }

  mutating func duplicate(_ field: String, _ value: Value?) {
    report(.duplicate, field, "Duplicate value: \(FieldError.text(value))")
  }

  mutating func tooLong(_ field: String, bytesMax: Int) {
    report(.tooLong, field, "Too long: may not be more than \(bytesMax) bytes")
  }

  mutating func unsupported(_ field: String, _ value: Value?, _ supported: [String]) {
    unsupported(field, shown: FieldError.text(value), supported, badValue: value)
  }

  /// - Parameter text: the value as the API shows it.
  mutating func unsupported(
    _ field: String, shown text: String, _ supported: [String], badValue: Value? = nil
  ) {
    let texts = supported.map { FieldError.text(.string($0)) }.joined(separator: ", ")
    report(
      .notSupported, field, "Unsupported value: \(text): supported values: \(texts)",
      badValue: badValue)
  }
}

/// What rules of a pod's parts need to know of the pod.
struct PodScope {
  /// The names of its volumes.
  var volumes: Set<String> = []
  var graceSeconds: Int64 = 30
}
