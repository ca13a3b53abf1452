internal import APIMachinery
internal import CEL
internal import Documents
internal import Primitives

// The rules that claims, device classes and slices share.
extension RuleChecker {
  static let deviceTaintEffects = ["NoExecute", "NoSchedule", "None"]

  /// Validates the elements of a list, unless there are too many. `key` returns what must be unique among them.
  mutating func eachLimited(
    _ field: ByteString, of owner: Value, max: Int, key: (Value) -> Value? = { _ in nil },
    _ body: (inout RuleChecker, Value) -> Void
  ) {
    let elements = owner.list(field)
    if elements.count > max { return tooMany(field, elements.count, max: max) }
    each(field, of: owner) { body(&$0, $2) }
    rejectRepeats(elements.map(key), in: field)
  }

  mutating func limitLength(_ field: ByteString, of owner: Value, bytesMax: Int) {
    if owner.string(field).utf8.count > bytesMax { tooLong(field, bytesMax: bytesMax) }
  }

  /// Validates the name of a driver, which may have upper-case letters.
  mutating func checkDeviceDriver(_ name: ByteString, at field: ByteString = "driver") {
    if name.isEmpty { return required(field) }
    if name.utf8.count > 63 { tooLong(field, bytesMax: 63) }
    invalid(field, name, NameRules.errorMessages(subdomain: name.lowercased()))
  }

  mutating func checkPoolName(_ field: ByteString, of owner: Value) {
    let name = owner.string(field)
    if name.isEmpty { return required(field) }
    limitLength(field, of: owner, bytesMax: 253)
    for part in name.parts(separatedBy: "/") { check(.string(part), .alwaysSubdomain, at: field) }
  }

  /// Validates a name that must be a DNS label. An empty one is invalid, rather than missing.
  mutating func checkDeviceLabel(_ name: ByteString, at field: ByteString) {
    invalid(field, name, NameRules.errorMessages(label: name))
  }

  /// Validates the name of an attribute or a capacity: a C identifier with an optional domain.
  mutating func checkAttributeName(_ name: ByteString, at field: ByteString) {
    let parts = name.parts(separatedBy: "/")
    guard parts.count <= 2, let identifier = parts.last else { return }
    if parts.count == 2 {
      if parts[0].isEmpty {
        required(field, "the domain must not be empty")
      } else {
        checkDeviceDriver(parts[0], at: field)
      }
      if identifier.isEmpty { return invalid(field, "", ["the name must not be empty"]) }
    }
    if identifier.utf8.count > 32 { tooLong(field, bytesMax: 32) }
    if identifier.first?.isASCIIDigit == false,
      identifier.allSatisfy({ $0.isASCIIAlphanumeric || $0 == "_" })
    {
      return
    }
    invalid(
      field, .string(identifier),
      "a valid C identifier must start with alphabetic character or '_', followed by a string of alphanumeric "
        + "characters or '_' (e.g. 'my_name',  or 'MY_NAME',  or 'MyName', regex used for validation is "
        + "'[A-Za-z_][A-Za-z0-9_]*')")
  }

  mutating func checkDeviceSelectors(of owner: Value) {
    eachLimited("selectors", of: owner, max: 32) { checker, selector in
      if selector["cel"] == nil { checker.required("cel") }
      checker.ifSet("cel", of: selector) { $0.checkDeviceExpression($1.string("expression")) }
    }
  }

  /// Compiles a selector. The scheduler evaluates it, and finds errors in the use of the fields of `device`.
  private mutating func checkDeviceExpression(_ source: ByteString) {
    if source.utf8.count > 10_240 { return tooLong("expression", bytesMax: 10_240) }
    do throws(ExpressionIssues) {
      let type = try Expression(source, variables: [ExpressionVariable("device")]).type
      if type == .bool || type == .dyn { return }
      invalid(
        "expression", source, ["must evaluate to bool or the unknown type, not \(type.description)"]
      )
    } catch {
      invalid("expression", source, ["compilation failed: \(error.text)"])
    }
  }

  mutating func checkDeviceConfiguration(_ configuration: Value) {
    if configuration["opaque"] == nil { required("opaque") }
    ifSet("opaque", of: configuration) { checker, opaque in
      checker.checkDeviceDriver(opaque.string("driver"))
      checker.checkDriverData(opaque["parameters"], at: "parameters")
    }
  }

  /// Validates JSON that only a driver understands.
  mutating func checkDriverData(_ data: Value?, at field: ByteString) {
    guard let data, !data.isNull else { return required(field) }
    if data.jsonText.utf8.count > 10_240 {
      tooLong(field, bytesMax: 10_240)
    } else if data.object == nil {
      invalid(field, "<value omitted>", ["must be a valid JSON object"])
    }
  }

  mutating func checkBindingConditions(of owner: Value) {
    let (success, failure) = ("bindingConditions", "bindingFailureConditions")
    for (field, other) in [(success, failure), (failure, success)] {
      eachLimited(field, of: owner, max: 4, key: { $0 }) { $0.check($1, .qualifiedName, at: "") }
      if owner[field] == nil, owner[other] != nil {
        invalid(field, nil, "\(field) are required to use \(other)")
      }
    }
    let successes = Set(owner.list(success))
    each(failure, of: owner) { checker, _, condition in
      if successes.contains(condition) {
        checker.invalid("", condition, "\(failure) must not overlap with \(success)")
      }
    }
  }
}
