public import APIMachinery
public import Documents
internal import Primitives

/// Validates custom resources against their CRD's schema, with kube-apiserver's messages.
public struct CustomObjectRules {
  private var errors: [FieldError] = []

  /// The error reasons that prevent the evaluation of CEL validation rules.
  private static let blocking: Set<FieldError.Reason> = [
    .notSupported, .required, .tooLong, .tooMany, .typeInvalid,
  ]

  /// Validates a custom resource. `existing` is the stored object, or nil on create.
  public static func errors(
    in object: Value, replacing existing: Value?, _ type: ResourceType, _ schema: SchemaType
  ) -> [FieldError] {
    var rules = CustomObjectRules()
    rules.checkFields(of: object, schema)
    if let existing, rules.errors.contains(where: isAboutDate) {
      // Earlier releases accepted impossible dates. An object that was stored with one can still be updated.
      var earlier = CustomObjectRules()
      earlier.checkFields(of: existing, schema)
      let known = Set(earlier.errors)
      rules.errors.removeAll { isAboutDate($0) && known.contains($0) }
    }
    for field in schema.fields {
      guard let value = object[field.name], let openAPI = field.openAPI else { continue }
      rules.checkLists(value, openAPI, field.name)
    }
    let isBroken = rules.errors.contains { blocking.contains($0.reason) }
    let others = ObjectRules.errors(
      in: object, replacing: existing, type, schema, evaluatesRules: !isBroken)
    if isBroken, schema.hasRules {
      rules.errors.append(
        .invalid(
          "<nil>", nil,
          "some validation rules were not checked because the object was invalid; correct the "
            + "existing errors to complete validation"))
    }
    return rules.errors + others
  }

  private mutating func checkFields(of object: Value, _ schema: SchemaType) {
    for field in schema.fields {
      guard let value = object[field.name] else {
        if field.isRequired { errors.append(.required(field.name)) }
        continue
      }
      if let openAPI = field.openAPI { check(value, openAPI, field.name) }
    }
  }

  private static func isAboutDate(_ error: FieldError) -> Bool {
    error.reason == .typeInvalid && error.message.contains(" in body must be of type date")
  }

  private mutating func report(_ reason: FieldError.Reason, _ path: String, _ message: String) {
    if errors.count < FieldError.countMax { errors.append(FieldError(reason, path, message)) }
  }

  private mutating func invalid(_ path: String, _ value: Value, _ rule: String) {
    report(.invalid, path, "Invalid value: \(Self.text(value)): \(path) in body \(rule)")
  }

  private static func text(_ value: Value) -> String { value.jsonText }

  // MARK: Types

  private static func name(of value: Value) -> String {
    switch value {
    case .null: "null"
    case .bool: "boolean"
    case .integer: "integer"
    case .number: "number"
    case .string: "string"
    case .array: "array"
    case .object: "object"
    }
  }

  /// Validates a value recursively. The document's depth limit bounds the recursion.
  private mutating func check(_ value: Value, _ schema: Value, _ path: String) {
    if value == .null, schema["nullable"] == true { return }
    let type = schema["type"]?.text ?? ""
    let found = Self.name(of: value)
    let fits =
      type.isEmpty || found == type || found == "integer" && type == "number"
    if !fits {
      report(
        .typeInvalid, path,
        "Invalid value: \"\(found)\": \(path) in body must be of type \(type): \"\(found)\"")
      if type == "integer", found == "number" {
        report(
          .invalid, "<nil>",
          "Invalid value: \"\": Checked value must be of type integer (default format) in \(path)")
      }
      return
    }
    if let allowed = schema["enum"]?.elements, !allowed.contains(value) {
      let texts = allowed.map(Self.text).joined(separator: ", ")
      report(
        .notSupported, path, "Unsupported value: \(Self.text(value)): supported values: \(texts)")
    }
    switch value {
    case .string, .integer, .number: checkScalar(value, schema, path)
    case .array(let elements): checkElements(elements, value, schema, path)
    case .object(let object): checkMembers(object, value, schema, path)
    default: break
    }
  }

  // MARK: Scalars

  private mutating func checkScalar(_ value: Value, _ schema: Value, _ path: String) {
    for violation in OpenAPIViolation.all(inScalar: value, schema) {
      switch violation {
      case .multipleOf(let step): invalid(path, value, "should be a multiple of \(step)")
      case .maximum(let bound, let isExclusive):
        invalid(path, value, "should be less than \(isExclusive ? "" : "or equal to ")\(bound)")
      case .minimum(let bound, let isExclusive):
        invalid(path, value, "should be greater than \(isExclusive ? "" : "or equal to ")\(bound)")
      case .maxCount(let bound, _):
        report(.tooLong, path, "Too long: may not be more than \(bound) bytes")
      case .minCount(let bound, _): invalid(path, value, "should be at least \(bound) chars long")
      case .pattern(let pattern): invalid(path, value, "should match '\(pattern)'")
      }
    }
    if let text = value.text, let format = schema["format"]?.text, !Self.hasFormat(format, text) {
      report(
        .typeInvalid, path,
        "Invalid value: \(Self.text(.string(text))): \(path) in body must be of type \(format): "
          + Self.text(.string(text)))
    }
  }

  private static func hasFormat(_ format: String, _ text: String) -> Bool {
    switch format {
    case "date-time": Timestamp.seconds(text) != nil
    case "date": text.utf8.count == 10 && Timestamp.seconds(text + "T00:00:00Z") != nil
    case "byte": Base64.decoded(text) != nil
    case "uuid":
      PatternCache.matches(
        "(?i)^[0-9a-f]{8}-?[0-9a-f]{4}-?[0-9a-f]{4}-?[0-9a-f]{4}-?[0-9a-f]{12}$", text)
    default: true
    }
  }

  // MARK: Lists and maps

  private mutating func checkElements(
    _ elements: [Value], _ value: Value, _ schema: Value, _ path: String
  ) {
    if let items = schema["items"] {
      for (index, element) in elements.enumerated() { check(element, items, "\(path)[\(index)]") }
    }
    checkCount(elements.count, "items", schema, "minItems", "maxItems", path)
    if schema["uniqueItems"] == true, Set(elements).count < elements.count {
      report(.duplicate, path, "Duplicate value: \(path) in body shouldn't contain duplicates")
    }
  }

  private mutating func checkMembers(
    _ object: Value.Object, _ value: Value, _ schema: Value, _ path: String
  ) {
    let properties = schema["properties"]
    for name in (schema["required"]?.elements ?? []).compactMap(\.text) where object[name] == nil {
      report(.required, "\(path).\(name)", "Required value")
    }
    for member in object.members {
      if let property = properties?[member.name] {
        check(member.value, property, "\(path).\(member.name)")
      } else if let values = schema["additionalProperties"], values.object != nil {
        check(member.value, values, "\(path).\(member.name)")
      }
    }
    checkCount(object.count, "properties", schema, "minProperties", "maxProperties", path)
  }

  private mutating func checkCount(
    _ count: Int, _ unit: String, _ schema: Value, _ min: String, _ max: String, _ path: String
  ) {
    for violation in OpenAPIViolation.all(inCount: count, schema, min, max) {
      if case .minCount(let bound, _) = violation {
        invalid(path, .integer(Int64(count)), "should have at least \(bound) \(unit)")
      } else if case .maxCount(let bound, _) = violation {
        report(.tooMany, path, "Too many: \(count): must have at most \(bound) items")
      }
    }
  }

  /// Checks that the elements of `set` and `map` lists are unique.
  private mutating func checkLists(_ value: Value, _ schema: Value, _ path: String) {
    switch value {
    case .array(let elements):
      let keys = (schema["x-kubernetes-list-map-keys"]?.elements ?? []).compactMap(\.text)
      let kind = schema["x-kubernetes-list-type"]
      var seen: Set<Value> = []
      for (index, element) in elements.enumerated() {
        if kind == "set" || kind == "map" {
          var key = element
          if kind == "map" {
            var members = Value.Object()
            for name in keys {
              members[name] = element[name] ?? schema[path: "items", "properties", name, "default"]
            }
            key = .object(members)
          }
          if !seen.insert(key).inserted {
            report(.duplicate, "\(path)[\(index)]", "Duplicate value: \(Self.text(key))")
          }
        }
        if let items = schema["items"] { checkLists(element, items, "\(path)[\(index)]") }
      }
    case .object(let object):
      for member in object.members {
        let inner = schema[path: "properties", member.name] ?? schema["additionalProperties"]
        if let inner { checkLists(member.value, inner, "\(path).\(member.name)") }
      }
    default: break
    }
  }
}
