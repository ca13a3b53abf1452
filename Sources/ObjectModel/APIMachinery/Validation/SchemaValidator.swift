public import KeelsonDocuments
public import KeelsonPrimitives

extension StructuralSchema {
  /// Validates a pruned and defaulted value against all keywords except list types and CEL rules.
  /// - Parameter old: the value that an update replaces. Errors in the parts that it leaves unchanged are ignored.
  /// - Parameter field: the value's own path, which prefixes the field of each error.
  public func errors(in value: Value, replacing old: Value? = nil, at field: ByteString = "")
    -> [FieldError]
  {
    var validator = SchemaValidator(base: field)
    var seen: Set<FieldError> = []
    return validator.check(value, self, replacing: old).errors.filter { seen.insert($0).inserted }
  }

  /// The work of checking a value against this node, without its children and its pattern.
  fileprivate func validationSteps(for value: Value) -> Int {
    switch value {
    case .string(let text): 40 + text.utf8.count
    case .object(let object): 40 + 5 * (object.count + source.list("required").count)
    default: 40
    }
  }
}

/// Checks values against OpenAPI schemas, with kube-apiserver's messages. The schema's depth bounds the recursion.
private struct SchemaValidator {
  struct Outcome {
    var errors: [FieldError] = []
    /// How many checks applied, weighted as in kube-apiserver, which reports the failed alternative with the most.
    var score = 0

    mutating func add(_ error: @autoclosure () -> FieldError) { errors.report(error()) }

    mutating func add(_ other: Outcome) {
      for error in other.errors { add(error) }
      score += other.score
    }
  }

  let base: ByteString
  private var path = FieldPath()

  init(base: ByteString) { self.base = base }

  mutating func check(_ value: Value, _ schema: StructuralSchema, replacing old: Value? = nil)
    -> Outcome
  {
    var outcome = Outcome()
    guard WorkBudget.spend(steps: schema.validationSteps(for: value)) else { return outcome }
    // All errors in an unchanged value would be dropped below.
    if let old, value == old, schema.isUnchanged(value, from: old) { return outcome }
    if value.isNull {
      if schema.types.isEmpty || schema.isNullable {
        outcome.score += 1
      } else {
        outcome.add(typeError(schema.types.joined(separator: ","), found: "null"))
      }
      checkEnumeration(value, schema, &outcome)
    } else {
      outcome.score += 4
      checkType(value, schema, &outcome)
      checkAlternatives(value, schema, &outcome)
      switch value {
      case .string(let text): checkString(text, schema, &outcome)
      case .integer, .number: checkNumber(value, schema, &outcome)
      case .array(let elements): checkElements(elements, schema, old, &outcome)
      default: break
      }
      checkEnumeration(value, schema, &outcome)
      if let object = value.object { checkMembers(object, schema, old, &outcome) }
    }
    if !outcome.errors.isEmpty, let old, schema.isUnchanged(value, from: old) {
      outcome.errors = []
    }
    return outcome
  }

  // MARK: Messages

  /// The current path as messages name it, without the base. A key of a top-level map starts with a dot.
  private var name: ByteString {
    path.steps.reduce(into: "") { name, step in
      switch step {
      case .field(let field): name += name.isEmpty ? field : ".\(field)"
      case .key(let key): name += ".\(key)"
      case .element(let index): name += "[\(index)]"
      }
    }
  }

  private var baseField: ByteString { base.isEmpty ? "<nil>" : base }

  private var field: ByteString {
    let own = ByteString(name.trimmingPrefix("."))
    return own.isEmpty ? baseField : base.isEmpty ? own : "\(base).\(own)"
  }

  private func invalid(_ value: Value, _ rule: ByteString) -> FieldError {
    FieldError(.invalid, field, "Invalid value: \(value.causeText): \(name) in body \(rule)")
  }

  /// Returns an error that kube-apiserver attributes to no particular field.
  private func invalidWhole(_ message: ByteString) -> FieldError {
    .invalid(baseField, "", message)
  }

  private func typeError(_ wanted: ByteString, found: ByteString) -> FieldError {
    let text = FieldError.text(.string(found))
    return FieldError(
      .typeInvalid, field,
      "Invalid value: \(text): \(name) in body must be of type \(wanted): \(text)")
  }

  // MARK: Any value

  private func checkType(_ value: Value, _ schema: StructuralSchema, _ outcome: inout Outcome) {
    let types = schema.types
    if types.isEmpty, schema.format == nil { return }
    let found =
      switch value {
      case .bool: "boolean"
      case .integer: "integer"
      default: GoText.jsonKind(of: value)
      }
    var fits = types.contains(found) || found == "integer" && types.contains("number")
    let mayHaveFormat = found == "string" || found == "array"
    // kube-apiserver lets a format stand in for the type of strings and lists.
    if schema.format != nil, mayHaveFormat, !types.contains("integer"), !types.contains("number") {
      fits = true
    }
    outcome.score += fits ? 2 : 1
    if fits { return }
    if schema.format != nil, !mayHaveFormat {
      let width = found == "integer" ? "int64" : found == "number" ? "float64" : ""
      outcome.add(typeError(schema.source.string("format"), found: width))
    } else {
      outcome.add(typeError(types.joined(separator: ","), found: found))
    }
  }

  private func checkEnumeration(
    _ value: Value, _ schema: StructuralSchema, _ outcome: inout Outcome
  ) {
    guard let allowed = schema.source["enum"]?.elements, !allowed.isEmpty else { return }
    // kube-apiserver truncates a number before comparing it with an integer, and never finds null.
    let whole: Value? =
      if case .number(let number) = value { Value.canonical(number.rounded(.towardZero)) } else {
        nil
      }
    if !value.isNull, let index = allowed.firstIndex(where: { $0 == value || $0 == whole }) {
      return WorkBudget.charge(steps: 2 * index)
    }
    let texts = allowed.map { GoText.quoted($0.string ?? $0.causeJSON) }.joined(separator: ", ")
    outcome.add(
      FieldError(
        .notSupported, field, "Unsupported value: \(value.causeText): supported values: \(texts)"))
  }

  /// Checks `anyOf`, `oneOf`, `allOf` and `not`. Nothing inside them is ratcheted on its own.
  private mutating func checkAlternatives(
    _ value: Value, _ schema: StructuralSchema, _ outcome: inout Outcome
  ) {
    for (keyword, alternatives) in [("anyOf", schema.anyOf), ("oneOf", schema.oneOf)]
    where !alternatives.isEmpty {
      let outcomes = alternatives.map { check(value, $0) }
      let valid = outcomes.filter(\.errors.isEmpty)
      if let first = valid.first, keyword == "anyOf" || valid.count == 1 {
        outcome.add(first)
        continue
      }
      let found = valid.isEmpty ? "none valid" : "\(valid.count) valid alternatives"
      let rule =
        keyword == "anyOf"
        ? "at least one schema (anyOf)" : "one and only one schema (oneOf). Found \(found)"
      outcome.add(invalidWhole("\(GoText.quoted(name)) must validate \(rule)"))
      if valid.isEmpty, let closest = outcomes.max(by: { $0.score < $1.score }) {
        outcome.add(closest)
      }
    }
    var failures = 0
    for part in schema.allOf {
      let own = check(value, part)
      if !own.errors.isEmpty { failures += 1 }
      outcome.add(own)
    }
    if failures > 0 {
      let none = failures == schema.allOf.count ? ". None validated" : ""
      outcome.add(
        invalidWhole("\(GoText.quoted(name)) must validate all the schemas (allOf)\(none)"))
    }
    if let not = schema.not, check(value, not).errors.isEmpty {
      outcome.add(invalidWhole("\(GoText.quoted(name)) must not validate the schema (not)"))
    }
  }

  // MARK: Scalars

  private func checkString(_ text: ByteString, _ schema: StructuralSchema, _ outcome: inout Outcome)
  {
    outcome.score += schema.format == nil ? 1 : 2
    if let first = OpenAPIViolation.all(inScalar: .string(text), schema.source).first {
      outcome.add(error(first, .string(text), unit: "chars"))
    }
    if schema.format?.matches(text) == false {
      outcome.add(typeError(schema.source.string("format"), found: text))
    }
  }

  private func checkNumber(_ value: Value, _ schema: StructuralSchema, _ outcome: inout Outcome) {
    outcome.score += 2
    if schema.types.count == 1 {
      let (type, format) = (schema.types[0], schema.source.string("format"))
      let fits =
        switch (type, format, value) {
        case ("integer", "int32", .integer(let number)): Int32(exactly: number) != nil
        case ("number", "float", .number(let number)): Float(number).isFinite
        case ("integer", _, .number): false
        default: true
        }
      if !fits {
        let isSized = type == "number" || format == "int32" || format == "int64"
        let size = isSized ? "with format \(format)" : "(default format)"
        outcome.add(invalidWhole("Checked value must be of type \(type) \(size) in \(name)"))
      }
    }
    for violation in OpenAPIViolation.all(inScalar: value, schema.source) {
      outcome.add(error(violation, value))
    }
  }

  /// Returns the error for a violation. `unit` is what a size constraint counts.
  private func error(_ violation: OpenAPIViolation, _ value: Value, unit: ByteString = "")
    -> FieldError
  {
    switch violation {
    case .multipleOf(let step): return invalid(value, "should be a multiple of \(step)")
    case .unusableFactor(let step):
      return FieldError(
        .invalid, field,
        "Invalid value: \(step): factor MultipleOf declared for \(name) must be positive: \(step)")
    case .maximum(let bound, let isExclusive):
      return invalid(value, "should be less than \(isExclusive ? "" : "or equal to ")\(bound)")
    case .minimum(let bound, let isExclusive):
      return invalid(value, "should be greater than \(isExclusive ? "" : "or equal to ")\(bound)")
    case .pattern(let pattern): return invalid(value, "should match '\(pattern)'")
    case .minCount(let bound, _) where unit == "chars":
      return invalid(value, "should be at least \(bound) chars long")
    case .maxCount(let bound, _) where unit == "chars":
      return FieldError(
        .tooLong, field, "Too long: may not be more than \(bound) byte\(bound == 1 ? "" : "s")")
    case .minCount(let bound, let count):
      return invalid(.integer(Int64(count)), "should have at least \(bound) \(unit)")
    case .maxCount(let bound, let count):
      return FieldError(
        .tooMany, field,
        "Too many: \(count): must have at most \(bound) item\(bound == 1 ? "" : "s")")
    }
  }

  // MARK: Lists and objects

  private mutating func checkElements(
    _ elements: [Value], _ schema: StructuralSchema, _ old: Value?, _ outcome: inout Outcome
  ) {
    outcome.score += 2
    if let items = schema.items {
      let counterparts = schema.counterparts(of: elements, in: old)
      for (index, element) in elements.enumerated() where outcome.errors.count < FieldError.countMax
      {
        path.push(.element(index))
        outcome.add(check(element, items, replacing: counterparts?[index]))
        path.pop()
      }
    }
    let source = schema.source
    for violation in OpenAPIViolation.all(inCount: elements.count, source, "minItems", "maxItems") {
      outcome.add(error(violation, .null, unit: "items"))
    }
    if source["uniqueItems"] == true, Set(elements.map(\.json)).count < elements.count {
      outcome.add(invalid("", "shouldn't contain duplicates"))
    }
  }

  private mutating func checkMembers(
    _ object: Value.Object, _ schema: StructuralSchema, _ old: Value?, _ outcome: inout Outcome
  ) {
    outcome.score += 1
    let source = schema.source
    for violation in OpenAPIViolation.all(
      inCount: object.count, source, "minProperties", "maxProperties")
    {
      outcome.add(error(violation, .null, unit: "properties"))
    }
    for member in object.members {
      guard let (inner, step) = schema.child(member) else { continue }
      if inner === StructuralSchema.unspecified {
        if source["additionalProperties"] == false {
          var rule: ByteString { "\(name).\(member.name) in body is a forbidden property" }
          outcome.add(.invalid(field, .string(member.name), rule))
        }
        continue
      }
      // A conversion sets these two fields in the old object, so they never count as unchanged.
      let isConverted = path.isRoot && (member.name == "apiVersion" || member.name == "kind")
      path.push(step)
      outcome.add(check(member.value, inner, replacing: isConverted ? nil : old?[member.name]))
      path.pop()
    }
    for case .string(let name) in source.list("required") where object[name] == nil {
      path.push(.field(name))
      outcome.add(.required(field))
      path.pop()
    }
  }
}

extension Value {
  /// The value as the causes of custom resources show it.
  public var causeText: ByteString {
    switch self {
    case .number: GoText.text(self)
    case .array, .object: causeJSON
    default: FieldError.text(self)
    }
  }

  fileprivate var causeJSON: ByteString { FieldError.shortened(goJSON) }
}
