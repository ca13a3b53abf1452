internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonCEL
internal import KeelsonDocuments
internal import KeelsonPrimitives

// The rules that claims, device classes and slices share.
extension RuleChecker {
  static let deviceTaintEffects = ["NoExecute", "NoSchedule", "None"]

  mutating func checkDeviceTaint(_ taint: DeviceTaint) {
    checkMembers(of: taint, [\.key: .qualifiedName, \.value: .labelValue])
    requireChoice(\.effect, of: taint, Self.deviceTaintEffects)
  }

  mutating func checkPoolName<View: ObjectView>(_ field: PartialKeyPath<View>, of owner: View) {
    let name = owner.string(field)
    if name.isEmpty { return required(field) }
    limit(field, of: owner, bytes: 253)
    for part in name.parts(separatedBy: "/") { check(part.raw, .alwaysSubdomain, at: field) }
  }

  /// Validates the name of an attribute or a capacity: a C identifier with an optional domain.
  mutating func checkAttributeName(_ name: ByteString, at field: any FieldName) {
    let parts = name.parts(separatedBy: "/")
    guard parts.count <= 2, let identifier = parts.last else { return }
    if parts.count == 2 {
      if parts[0].isEmpty {
        required(field, "the domain must not be empty")
      } else {
        checkDriverName(parts[0], at: field)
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
      field, identifier.raw,
      "a valid C identifier must start with alphabetic character or '_', followed by a string of alphanumeric "
        + "characters or '_' (e.g. 'my_name',  or 'MY_NAME',  or 'MyName', regex used for validation is "
        + "'[A-Za-z_][A-Za-z0-9_]*')")
  }

  mutating func checkDeviceSelectors(of owner: DeviceClassSpec) {
    eachLimited(\.selectors, of: owner, max: 32) { checker, selector in
      if selector.cel == nil { checker.required(\DeviceSelector.cel) }
      checker.ifSet(\.cel, of: selector) { $0.checkDeviceExpression($1.expression) }
    }
  }

  /// Compiles a selector. The scheduler evaluates it, and finds errors in the use of the fields of `device`.
  private mutating func checkDeviceExpression(_ source: ByteString) {
    let field = \CELDeviceSelector.expression
    if source.utf8.count > 10_240 { return tooLong(field, bytesMax: 10_240) }
    do throws(ExpressionIssues) {
      let type = try Expression(source, variables: [ExpressionVariable("device")]).type
      if type == .bool || type == .dyn { return }
      invalid(field, source, ["must evaluate to bool or the unknown type, not \(type.description)"])
    } catch {
      invalid(field, source, ["compilation failed: \(error.text)"])
    }
  }

  mutating func checkDeviceConfiguration(_ configuration: DeviceClassConfiguration) {
    if configuration.opaque == nil { required(\DeviceClassConfiguration.opaque) }
    ifSet(\.opaque, of: configuration) { checker, opaque in
      checker.checkDriverName(opaque.driver, at: \OpaqueDeviceConfiguration.driver)
      checker.checkDriverData(opaque.parameters, at: \OpaqueDeviceConfiguration.parameters)
    }
  }

  /// Validates JSON that only a driver understands.
  mutating func checkDriverData(_ data: Value?, at field: any FieldName) {
    guard let data, !data.isNull else { return required(field) }
    if data.jsonText.utf8.count > 10_240 {
      tooLong(field, bytesMax: 10_240)
    } else if data.object == nil {
      invalid(field, "<value omitted>", ["must be a valid JSON object"])
    }
  }

  mutating func checkBindingConditions(of owner: Device) {
    let (success, failure) = (\Device.bindingConditions, \Device.bindingFailureConditions)
    for (field, other) in [(success, failure), (failure, success)] {
      eachLimited(field, of: owner, max: 4, key: \.raw) { $0.check($1.raw, .qualifiedName, at: "") }
      if owner[field] == nil, owner[other] != nil {
        invalid(field, nil, "\(field) are required to use \(other)")
      }
    }
    let successes = Set(owner.bindingConditions)
    each(failure, of: owner) { checker, _, condition in
      if successes.contains(condition) {
        checker.invalid("", condition.raw, "\(failure) must not overlap with \(success)")
      }
    }
  }
}
