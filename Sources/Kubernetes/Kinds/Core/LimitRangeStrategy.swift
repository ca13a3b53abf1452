internal import APIMachinery
internal import Documents

struct LimitRangeStrategy: ResourceStrategy {
  var kinds: [String] { ["/LimitRange"] }
  var allowsCreateOnUpdate: Bool { true }

  var computedDefaults: DefaultFunctions {
    ["core.v1.LimitRangeItem": { item, _ in defaultLimits(&item) }]
  }

  var fieldRules: FieldRules { ["core.v1.LimitRangeItem": ["type": .custom]] }
  var typeRules: TypeChecks { ["core.v1.LimitRangeSpec": { $0.checkLimitRange($1) }] }

  /// Derives a container's missing default limits and requests from the other bounds.
  private func defaultLimits(_ item: inout Value.Object) {
    guard item["type"] == "Container" else { return }
    func fill(_ field: String, from other: String) {
      guard let source = item[other]?.object else { return }
      var quantities = item[field]?.object ?? Value.Object()
      for member in source.members where quantities[member.name] == nil {
        quantities[member.name] = member.value
      }
      if !quantities.isEmpty { item[field] = .object(quantities) }
    }
    fill("default", from: "max")
    fill("defaultRequest", from: "default")
    fill("defaultRequest", from: "min")
  }
}

extension RuleChecker {
  mutating func checkLimitRange(_ spec: Value) {
    var seen: Set<String> = []
    each("limits", of: spec) { checker, _, item in
      let type = item["type"]?.string ?? ""
      if !["Pod", "Container", "PersistentVolumeClaim"].contains(type), !type.contains("/") {
        checker.invalid("type", .string(type), "must be a standard limit type or fully qualified")
      }
      if !seen.insert(type).inserted { checker.duplicate("type", .string(type)) }
      checker.checkLimits(item, type)
    }
  }

  private mutating func checkLimits(_ item: Value, _ type: String) {
    let lists = ["max", "min", "default", "defaultRequest", "maxLimitRequestRatio"]
    var quantities: [String: [String: Quantity]] = [:]
    var names: Set<String> = []
    for list in lists {
      for member in item[list]?.object?.members ?? [] {
        if type == "Pod", list.hasPrefix("default") {
          forbidden(list, "may not be specified when `type` is 'Pod'")
          break
        }
        names.insert(member.name)
        quantities[list, default: [:]][member.name] = Quantity(member.value.string ?? "")
        if type != "PersistentVolumeClaim" {
          // Third-party limit types, such as `openshift.io/Image`, limit more than container resources.
          let use: ResourceUse = type == "Pod" || type == "Container" ? .container : .quota
          checkResourceName(member.name, use, at: "\(list)[\(member.name)]")
        }
      }
    }
    if type == "PersistentVolumeClaim", quantities["min"]?["storage"] == nil,
      quantities["max"]?["storage"] == nil
    {
      required(
        "limits",
        "either minimum or maximum storage value is required, but neither was provided")
    }
    let titles = [
      "min": "min", "max": "max", "defaultRequest": "default request", "default": "default",
    ]
    // Each tuple has the lower bound, the upper bound, the field that an error names, and the value that it shows.
    let order = [
      ("min", "max", "min", "min"),
      ("min", "defaultRequest", "defaultRequest", "defaultRequest"),
      ("defaultRequest", "max", "defaultRequest", "defaultRequest"),
      ("defaultRequest", "default", "defaultRequest", "defaultRequest"),
      ("min", "default", "default", "min"), ("default", "max", "default", "max"),
    ]
    for name in names.sorted() {
      for (low, high, blamed, shown) in order {
        guard let less = quantities[low]?[name], let more = quantities[high]?[name],
          less.billionths > more.billionths
        else { continue }
        invalid(
          "\(blamed)[\(name)]", .string((shown == low ? less : more).canonical),
          "\(titles[low] ?? low) value \(less.canonical) is greater than \(titles[high] ?? high) "
            + "value \(more.canonical)")
      }
    }
  }
}
