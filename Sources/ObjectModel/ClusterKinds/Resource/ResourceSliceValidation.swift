internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

extension RuleChecker {
  mutating func checkResourceSlice(_ spec: ResourceSliceSpec) {
    checkDriverName(spec.driver, at: \ResourceSliceSpec.driver)
    ifSet(\.pool, of: spec) { checker, pool in
      checker.checkPoolName(\.name, of: pool)
      checker.check(\.resourceSliceCount, of: pool, .positive)
      checker.check(\.generation, of: pool, min: 0, "must be greater than or equal to zero")
    }
    checkNodeAccess(
      of: spec,
      "exactly one of `nodeName`, `nodeSelector`, `allNodes`, `perDeviceNodeSelection` is required",
      ifSeveral: ", but multiple fields are set")
    if let selector = spec.nodeSelector, selector.nodeSelectorTerms.count != 1 {
      invalid(
        \.nodeSelector?.nodeSelectorTerms, of: spec, "must have exactly one node selector term")
    }
    if !spec.sharedCounters.isEmpty, !spec.devices.isEmpty {
      invalid("", "", ["only one of `sharedCounters` or `devices` is allowed"])
    }
    let hasLargeDevices = spec.devices.contains {
      !$0.taints.isEmpty || !$0.consumesCounters.isEmpty
    }
    eachLimited(\.devices, of: spec, max: hasLargeDevices ? 64 : 128, key: { $0[\.name] }) {
      $0.checkDevice($1, selectsNodes: spec.perDeviceNodeSelection == true)
    }
    checkCounterSets(\.sharedCounters, of: spec, max: 8, key: \.name)
  }

  private static let nodeAccessFields: [ResourceSliceSpec.Field] = [
    \.nodeName, \.nodeSelector, \.allNodes, \.perDeviceNodeSelection,
  ]

  /// Requires exactly one of the fields that say which nodes can use a slice or a device.
  private mutating func checkNodeAccess(
    of owner: ResourceSliceSpec, _ rule: ByteString, ifSeveral suffix: ByteString = ""
  ) {
    var found: [ByteString] = []
    for field in Self.nodeAccessFields {
      switch owner[field] {
      case nil: break
      case false: invalid(field, false, "must be either unset or set to true")
      case "": invalid(field, "", ["must be either unset or set to a non-empty string"])
      default: found.append("`\(field)`")
      }
    }
    check(\.nodeName, of: owner, .subdomain)
    if found.isEmpty { required("", rule) }
    if found.count > 1 { invalid("", "{\(found.joined(separator: ", "))}", [rule + suffix]) }
  }

  private mutating func checkCounterSets<View: ObjectView, Element: ObjectView>(
    _ field: KeyPath<View, ListView<Element>>, of owner: View, max: Int,
    key: PartialKeyPath<Element>
  ) {
    eachLimited(field, of: owner, max: max, key: { $0[key] }) { checker, set in
      checker.requireName(key, of: set, .label)
      let (map, counters) = (\CounterSet.counters, set.as(CounterSet.self).counters)
      if counters.isEmpty { checker.required(map) }
      if counters.count > 32 { return checker.tooMany(map, counters.count, max: 32) }
      for counter in counters { checker.check(counter.key.raw, .alwaysLabel, at: map) }
    }
  }

  private mutating func checkDevice(_ device: Device, selectsNodes: Bool) {
    check(\.name, of: device, .alwaysLabel)
    let count = device.attributes.count + device.capacity.count
    if count > 32 {
      invalid(
        "", .integer(Int64(count)),
        "the total number of attributes and capacities must not exceed 32")
    }
    eachNamed(\.attributes, of: device) { $0.checkDeviceAttribute($1) }
    eachNamed(\.capacity, of: device) { checker, capacity in
      checker.ifSet(\.requestPolicy, of: capacity) { checker, policy in
        guard device.allowMultipleAllocations == true else {
          return checker.forbidden("", "allowMultipleAllocations must be true")
        }
        checker.checkRequestPolicy(policy, capacity: Amount(capacity.value))
      }
    }
    eachLimited(\.taints, of: device, max: 16) { $0.checkDeviceTaint($1) }
    checkCounterSets(\.consumesCounters, of: device, max: 2, key: \.counterSet)
    let condition = "`perDeviceNodeSelection` is set to true in the ResourceSlice spec"
    let access = device.as(ResourceSliceSpec.self)
    if selectsNodes {
      checkNodeAccess(
        of: access,
        "exactly one of `nodeName`, `nodeSelector`, or `allNodes` is required when \(condition)")
    } else if Self.nodeAccessFields.contains(where: { access[$0] != nil }) {
      invalid("", nil, "`nodeName`, `nodeSelector` and `allNodes` can only be set if \(condition)")
    }
    checkBindingConditions(of: device)
  }

  /// Validates the keys of a map of attributes or capacities, and runs `body` for each value.
  private mutating func eachNamed<Content>(
    _ field: KeyPath<Device, MapView<Content>>, of device: Device,
    _ body: (inout RuleChecker, Content) -> Void
  ) {
    for (name, content) in device[keyPath: field] {
      checkAttributeName(name, at: field)
      inside(.field(field), .key(name)) { body(&$0, content) }
    }
  }

  private mutating func checkDeviceAttribute(_ attribute: DeviceAttribute) {
    if attribute.raw.object?.count != 1 {
      invalid("", attribute.isEmpty ? "" : attribute.raw, "exactly one value must be specified")
    }
    if let version = attribute.version, !Self.isSemanticVersion(version) {
      invalid(\.version, of: attribute, "must be a string compatible with semver.org spec 2.0.0")
    }
    limit(\.string, of: attribute, bytes: 64)
    limit(\.version, of: attribute, bytes: 64)
  }

  /// Source: https://semver.org/spec/v2.0.0.html.
  private static func isSemanticVersion(_ text: ByteString) -> Bool {
    func isNumber(_ part: ByteString) -> Bool {
      part.utf8.allSatisfy { (0x30...0x39).contains($0) }
    }
    let build = text.parts(separatedBy: "+", maxSplits: 1)
    let release = build[0].parts(separatedBy: "-", maxSplits: 1).map { $0.parts(separatedBy: ".") }
    let all = release.joined() + build.dropFirst().flatMap { $0.parts(separatedBy: ".") }
    return release[0].count == 3 && release[0].allSatisfy(isNumber)
      && all.allSatisfy { part in
        !part.isEmpty && part.allSatisfy { $0.isASCIIAlphanumeric || $0 == "-" }
      }
      && !release.joined().contains { isNumber($0) && $0.count > 1 && $0.first == "0" }
  }

  // MARK: Request policies

  /// A Quantity with its text, for comparisons and messages.
  private struct Amount {
    let text: ByteString
    let billionths: Int128

    init(_ value: Value?) {
      text = value?.string ?? "0"
      // The bounds keep sums and differences from overflowing.
      let exact = Quantity(saturating: text)?.billionths ?? 0
      billionths = max(-Quantity.billionthsMax, min(exact, Quantity.billionthsMax))
    }

    /// The value, rounded away from zero.
    var units: Int128 { (billionths + billionths.signum() * 999_999_999) / 1_000_000_000 }
  }

  private mutating func checkRequestPolicy(_ policy: CapacityRequestPolicy, capacity: Amount) {
    let fields = CapacityRequestPolicy.paths(\.validValues, \.validRange).filter {
      policy.raw[$0] != nil
    }
    guard let field = fields.first else { return }
    if fields.count > 1 {
      return forbidden(
        "",
        #"exactly one policy can be specified, cannot specify "validValues" and "validRange" at the same time"#
      )
    }
    if policy.default == nil {
      return required(\CapacityRequestPolicy.default, "required when \(field) is defined")
    }
    let standard = Amount(policy.default)
    guard policy.validRange == nil else {
      return ifSet(\.validRange, of: policy) {
        $0.checkRequestRange($1, default: standard, capacity: capacity)
      }
    }
    let values = policy.validValues.map(Amount.init)
    for index in values.indices.dropFirst()
    where values[index - 1].billionths > values[index].billionths {
      invalid(
        "\(field)[\(index)]", values[index].text, ["values must be sorted in ascending order"])
    }
    eachLimited(\.validValues, of: policy, max: 10, key: { .string("\(Amount($0).units)") }) {
      checker, value in
      if Amount(value).billionths > capacity.billionths {
        checker.invalid("", value, "option is larger than capacity value: \(capacity.text)")
      }
    }
    if !values.contains(where: { $0.billionths == standard.billionths }) {
      invalid(field, standard.text, ["default value is not valid according to the requestPolicy"])
    }
  }

  private mutating func checkRequestRange(
    _ range: CapacityRequestPolicyRange, default standard: Amount, capacity: Amount
  ) {
    typealias Bounds = CapacityRequestPolicyRange
    func limit(_ field: Bounds.Field, _ value: Amount, to bound: Amount, _ rule: ByteString) {
      if value.billionths > bound.billionths {
        invalid(field, value.text, ["\(rule): \(bound.text)"])
      }
    }
    if range.min == nil { return required(\Bounds.min, "required when validRange is defined") }
    let (low, high) = (Amount(range.min), range.max.map(Amount.init))
    limit(\.min, low, to: capacity, "min is larger than capacity value")
    if standard.billionths < low.billionths {
      invalid(\Bounds.min, standard.text, ["default is less than min: \(low.text)"])
    }
    if let high {
      limit(\.max, low, to: high, "min is larger than max")
      limit(\.max, high, to: capacity, "max is larger than capacity value")
      limit(\.max, standard, to: high, "default is more than max")
    }
    guard let step = range.step.map(Amount.init) else { return }
    if step.units == 0 { return invalid(\Bounds.step, step.text, ["must be greater than zero"]) }
    let second = low.billionths + step.billionths
    if second > capacity.billionths {
      let text = Quantity(billionths: second).canonical
      invalid(
        \Bounds.step, step.text,
        ["one step \(text) is larger than capacity value: \(capacity.text)"])
    }
    for case let value? in [standard, high] where (value.units - low.units) % step.units != 0 {
      invalid(
        \Bounds.step, value.text,
        ["value is not a multiple of a given step (\(step.text)) from (\(low.text))"])
    }
  }
}
