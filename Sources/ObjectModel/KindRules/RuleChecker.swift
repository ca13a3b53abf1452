package import KeelsonAPIMachinery
package import KeelsonDocuments
package import KeelsonPrimitives

/// Validates defaulted objects of built-in kinds against the rules that kube-apiserver implements in code.
///
/// Strategies declare the rules by schema type: see `TypeRule`.
public struct RuleChecker {
  package private(set) var errors: [FieldError] = []
  package var path = FieldPath()
  package let root: Value
  /// The object's kind with its group: `apps/Deployment`, `/Pod`.
  package let kind: ByteString
  /// The stored object, with its defaults; nil on create.
  package let old: Value?
  /// The rules of all schema types, from `TypeRules.table`. Only a checker that traverses needs them.
  package let rules: [TypeRules?]
  package var pod = PodScope()
  /// A pod spec that the traversal skips, which it recognizes by its storage.
  package var unchangedPodSpec: Value.Object?
  /// The fields whose contents the traversal does not validate. A type rule may add fields of its own type.
  var skippedFields: [ByteString] = []

  package init(
    root: Value, kind: ByteString = "", replacing old: Value? = nil, rules: [TypeRules?] = []
  ) {
    (self.root, self.kind, self.old, self.rules) = (root, kind, old, rules)
  }

  /// Whether the object is being created. Some rules apply only then.
  package var isNew: Bool { old == nil }

  /// Returns the errors that `body` reports, for rules that run outside the traversal of an object.
  package static func collect(
    _ root: Value, replacing old: Value? = nil, kind: ByteString = "", rules: [TypeRules?] = [],
    _ body: (inout RuleChecker) -> Void
  ) -> [FieldError] {
    var checker = RuleChecker(root: root, kind: kind, replacing: old, rules: rules)
    body(&checker)
    return checker.errors
  }

  /// Runs `body` with the steps appended to the current field path.
  package mutating func inside(_ steps: FieldPath.Step..., body: (inout RuleChecker) -> Void) {
    for step in steps { path.push(step) }
    body(&self)
    for _ in steps { path.pop() }
  }

  /// Runs `body` with an empty field path, so that errors name fields from the top-level object.
  package mutating func outside(_ body: (inout RuleChecker) -> Void) {
    let base = path
    path = FieldPath()
    body(&self)
    path = base
  }

  // MARK: Reporting errors

  /// Records an error. `field` is relative to the current field path, and empty for the current field itself.
  package mutating func report(
    _ reason: FieldError.Reason, _ field: any FieldName, _ message: ByteString,
    hint: ByteString = "",
    badValue: Value? = nil
  ) {
    if errors.count >= FieldError.countMax || WorkBudget.isExceeded { return }
    let (base, field) = (path.text, field.fieldPath)
    let isJoined = base.isEmpty || field.isEmpty || field.hasPrefix("[")
    errors.append(
      FieldError(
        reason: reason, field: isJoined ? base + field : "\(base).\(field)", message: message,
        hint: hint, badValue: badValue?.string))
  }

  /// Records errors whose fields are complete.
  package mutating func report(_ found: [FieldError]) { errors += found }

  package mutating func discardErrors(first count: Int) { errors.removeFirst(count) }

  package mutating func required(_ field: any FieldName, _ detail: ByteString = "") {
    report(.required, field, detail.isEmpty ? "Required value" : "Required value: \(detail)")
  }

  package mutating func invalid(
    _ field: any FieldName, _ value: Value?, _ detail: ByteString, hint: ByteString = ""
  ) {
    report(
      .invalid, field, "Invalid value: \(FieldError.text(value)): \(detail)", hint: hint,
      badValue: value)
  }

  /// Reports an invalid value. `text` is the value, already formatted for the message.
  package mutating func invalid(
    _ field: any FieldName, shown text: ByteString, _ detail: ByteString
  ) {
    report(.invalid, field, "Invalid value: \(text): \(detail)")
  }

  package mutating func invalid(
    _ field: any FieldName, _ value: ByteString, _ details: [ByteString]
  ) {
    for detail in details { invalid(field, .string(value), detail) }
  }

  /// Reports one error that lists all of `details`, unless there are none.
  package mutating func invalid(
    _ field: any FieldName, _ value: ByteString, joining details: [ByteString],
    with separator: ByteString = ","
  ) {
    if !details.isEmpty { invalid(field, .string(value), details.joined(separator: separator)) }
  }

  /// - Parameter changed: the members that make an update forbidden, for a hint.
  package mutating func forbidden(
    _ field: any FieldName, _ detail: ByteString, changed: [ByteString] = []
  ) {
    let hint = changed.isEmpty ? "" : "; changed: \(changed.joined(separator: ", "))"
    report(.forbidden, field, "Forbidden: \(detail)", hint: hint)
  }

  package mutating func duplicate(_ field: any FieldName, _ value: Value?) {
    report(.duplicate, field, "Duplicate value: \(FieldError.text(value))")
  }

  package mutating func tooLong(_ field: any FieldName, bytesMax: Int) {
    report(.tooLong, field, "Too long: may not be more than \(bytesMax) bytes")
  }

  package mutating func tooMany(_ field: any FieldName, _ count: Int, max: Int) {
    report(
      .tooMany, field, "Too many: \(count): must have at most \(max) \(max == 1 ? "item" : "items")"
    )
  }

  package mutating func notFound(_ field: any FieldName, _ value: Value?) {
    report(.notFound, field, "Not found: \(FieldError.text(value))")
  }

  /// Reports a change of a value that must not change.
  package mutating func immutable(_ field: any FieldName, from old: Value?, to new: Value?) {
    if old != new { invalid(field, new, "field is immutable") }
  }

  package mutating func unsupported(
    _ field: any FieldName, _ value: Value?, _ supported: [ByteString]
  ) {
    unsupported(field, shown: FieldError.text(value), supported, badValue: value)
  }

  /// Reports an unsupported value. `text` is the value, already formatted for the message.
  package mutating func unsupported(
    _ field: any FieldName, shown text: ByteString, _ supported: [ByteString],
    badValue: Value? = nil
  ) {
    let texts = supported.map { FieldError.text(.string($0)) }.joined(separator: ", ")
    report(
      .notSupported, field, "Unsupported value: \(text): supported values: \(texts)",
      badValue: badValue)
  }
}
