package import KeelsonAPIMachinery
internal import KeelsonAPITypes
public import KeelsonDocuments
public import KeelsonPrimitives

// Rules for a field of `owner`. Errors name it by its key path, relative to the current field path.
// Those that frequent writes run are thin `@inlinable` wrappers, so that they are specialised.
extension RuleChecker {
  /// Runs `body` with the field as the current field path.
  @usableFromInline
  package mutating func inside(_ field: AnyKeyPath, body: (inout RuleChecker) -> Void) {
    path.push(.field(field))
    body(&self)
    path.pop()
  }

  /// Runs `body` for a field that is set, with the field as the current field path.
  @inlinable package mutating func ifSet<View: ObjectView, Content: FieldContent>(
    _ field: KeyPath<View, Content?>, of owner: View, _ body: (inout RuleChecker, Content) -> Void
  ) {
    if let member = owner[field] { inside(field) { body(&$0, Content(raw: member)) } }
  }

  @inlinable package mutating func ifSet<View: ObjectView, Content: FieldContent>(
    _ field: KeyPath<View, Content>, of owner: View, _ body: (inout RuleChecker, Content) -> Void
  ) {
    if let member = owner[field] { inside(field) { body(&$0, Content(raw: member)) } }
  }

  /// Runs `body` for each element of a list, with the element as the current field path.
  @inlinable package mutating func each<View: ObjectView, Element>(
    _ field: KeyPath<View, ListView<Element>>, of owner: View,
    _ body: (inout RuleChecker, Int, Element) -> Void
  ) {
    guard let elements = owner[field]?.elements else { return }
    inside(field) { $0.each(elements) { body(&$0, $1, Element(raw: $2)) } }
  }

  /// Like `each`, unless there are too many elements. `key` returns what must be unique among them.
  package mutating func eachLimited<View: ObjectView, Element>(
    _ field: KeyPath<View, ListView<Element>>, of owner: View, max: Int,
    key: (Element) -> Value? = { _ in nil }, _ body: (inout RuleChecker, Element) -> Void
  ) {
    let elements = owner[field]?.elements ?? []
    if elements.count > max { return tooMany(field, elements.count, max: max) }
    each(elements, at: field) { body(&$0, Element(raw: $2)) }
    rejectRepeats(elements.map { key(Element(raw: $0)) }, in: field)
  }

  package mutating func each(
    _ elements: [Value], at field: any FieldName, _ body: (inout RuleChecker, Int, Value) -> Void
  ) {
    path.push(.field(field.fieldPath))
    each(elements, body)
    path.pop()
  }

  @usableFromInline
  mutating func each(_ elements: [Value], _ body: (inout RuleChecker, Int, Value) -> Void) {
    for (index, element) in elements.enumerated() {
      guard WorkBudget.spend(steps: 20) else { break }
      path.push(.element(index))
      body(&self, index, element)
      path.pop()
    }
  }

  /// Keeps the traversal from validating the contents of a field of the current type.
  package mutating func skip(_ field: AnyKeyPath) { skippedFields.append(field.fieldPath) }

  /// Reports the field's value as invalid.
  package mutating func invalid<View: ObjectView>(
    _ field: PartialKeyPath<View>, of owner: View, _ detail: ByteString
  ) {
    invalid(field, owner[field], detail)
  }

  package mutating func immutable<View: ObjectView>(
    _ field: PartialKeyPath<View>, of old: View, and new: View
  ) {
    immutable(field, from: old[field], to: new[field])
  }

  @usableFromInline
  package mutating func check(_ value: Value?, _ rule: FieldRule, at field: AnyKeyPath) {
    check(value, rule, at: field.fieldPath)
  }

  @inlinable package mutating func check<View: ObjectView>(
    _ field: PartialKeyPath<View>, of owner: View, _ rule: FieldRule
  ) {
    check(owner[field], rule, at: field)
  }

  /// Applies a rule to a field that may be absent, but for which an empty string is a value like any other.
  @inlinable package mutating func check<View: ObjectView>(
    ifSet field: PartialKeyPath<View>, of owner: View, _ rule: @autoclosure () -> FieldRule
  ) {
    if let value = owner[field] { check(value, rule(), at: field) }
  }

  /// Rejects an integer outside the bounds. An absent one is valid.
  package mutating func check<View: ObjectView>(
    _ field: PartialKeyPath<View>, of owner: View, min: Int64 = .min, max: Int64 = .max,
    _ detail: ByteString
  ) {
    guard let number = owner[field]?.integerValue, number < min || number > max else { return }
    invalid(field, of: owner, detail)
  }

  package mutating func limit<View: ObjectView>(
    _ field: PartialKeyPath<View>, of owner: View, bytes: Int
  ) {
    if owner.string(field).utf8.count > bytes { tooLong(field, bytesMax: bytes) }
  }

  package mutating func limit<View: ObjectView>(
    _ field: PartialKeyPath<View>, of owner: View, items: Int
  ) {
    if let count = owner[field]?.elements?.count, count > items {
      tooMany(field, count, max: items)
    }
  }

  package mutating func checkMembers<View: ObjectView>(
    of owner: View, _ rules: KeyValuePairs<PartialKeyPath<View>, FieldRule>
  ) {
    for (field, rule) in rules { check(field, of: owner, rule) }
  }

  /// Validates an optional enumeration, for which an empty string is not the same as no value.
  @inlinable package mutating func allowChoice<View: ObjectView>(
    _ field: PartialKeyPath<View>, of owner: View, _ supported: @autoclosure () -> [ByteString]
  ) {
    check(ifSet: field, of: owner, .alwaysOneOf(supported()))
  }

  package mutating func requireChoice<View: ObjectView>(
    _ field: PartialKeyPath<View>, of owner: View, _ supported: [ByteString],
    _ detail: ByteString = ""
  ) {
    if Value.isMissing(owner[field]) { return required(field, detail) }
    allowChoice(field, of: owner, supported)
  }

  /// Validates a required name. `detail` explains the error for a missing one.
  package mutating func requireName<View: ObjectView>(
    _ field: PartialKeyPath<View>, of owner: View, _ rule: NameRules.Rule, _ detail: ByteString = ""
  ) {
    guard let name = owner[field]?.string, !name.isEmpty else { return required(field, detail) }
    invalid(field, name, NameRules.errorMessages(name: name, rule: rule))
  }

  /// Reports each of the fields that is absent, an empty string or an empty list.
  package mutating func require<View: ObjectView>(
    _ fields: PartialKeyPath<View>..., of owner: View, _ detail: ByteString = ""
  ) {
    for field in fields where owner[field]?.elements?.isEmpty ?? Value.isMissing(owner[field]) {
      required(field, detail)
    }
  }

  /// Reports each of the fields that is set.
  package mutating func forbid<View: ObjectView>(
    _ fields: PartialKeyPath<View>..., of owner: View, _ detail: ByteString
  ) {
    for field in fields where owner[field]?.isNull == false { forbidden(field, detail) }
  }

  /// Validates fields that become segments of a URL path.
  package mutating func check<View: ObjectView>(
    pathSegments fields: PartialKeyPath<View>..., of owner: View
  ) {
    for field in fields {
      let text = owner[field]?.string ?? ""
      invalid(field, text, NameRules.errorMessages(name: text, rule: .pathSegment))
    }
  }

  /// Reports each element of a list whose key an earlier one has. A nil key is ignored.
  /// - Parameter member: the field of the element that errors name.
  package mutating func rejectRepeats(
    _ keys: [Value?], in list: AnyKeyPath, member: AnyKeyPath? = nil
  ) {
    var seen: Set<Value> = []
    for case (let index, let key?) in keys.enumerated() where !seen.insert(key).inserted {
      duplicate("\(list)[\(index)]" + (member.map { ".\($0)" } ?? ""), key)
    }
  }

  /// Validates a required list in which `*` must be the only element. `title` names the elements.
  package mutating func requireWildcardList<View: ObjectView>(
    _ field: KeyPath<View, ListView<ByteString>>, of owner: View, _ title: ByteString,
    _ detail: ByteString = ""
  ) {
    let elements = owner[field]?.elements ?? []
    if elements.isEmpty { required(field, detail) }
    if elements.count > 1, elements.contains("*") {
      invalid(field, of: owner, "if '*' is present, must not specify other \(title)")
    }
  }
}

extension ResourceStrategy {

  /// Increments `metadata.generation` for a change that the kind's `GenerationPolicy` does not count.
  package func incrementGeneration(of object: inout Object, from old: Object) {
    object.raw.metadata.generation = old.raw.metadata.generation &+ 1
  }

  /// Returns selectable fields whose selector names are also their paths.
  package func selectable(_ fields: PartialKeyPath<Object>...) -> [ByteString: SelectableField] {
    Dictionary(
      uniqueKeysWithValues: fields.map { ($0.fieldPath, SelectableField(paths: [$0.fieldNames])) })
  }
}
