internal import APIMachinery
internal import Documents

/// What the API server asks of amounts: what containers need, what a namespace may use.
extension RuleChecker {
  /// Resources that have a meaning of their own, and no domain in their name.
  private static let containerResources: Set<String> = ["cpu", "ephemeral-storage", "memory"]
  private static let standardResources: Set<String> = containerResources.union([
    "storage", "pods", "services", "replicationcontrollers", "resourcequotas", "secrets",
    "configmaps", "persistentvolumeclaims", "services.nodeports", "services.loadbalancers",
    "requests.cpu", "requests.memory", "requests.storage", "requests.ephemeral-storage",
    "limits.cpu", "limits.memory", "limits.ephemeral-storage",
  ])
  /// Those that are counted.
  private static let counted: Set<String> = [
    "pods", "services", "replicationcontrollers", "resourcequotas", "secrets", "configmaps",
    "persistentvolumeclaims", "services.nodeports", "services.loadbalancers",
  ]

  /// Where a resource is named.
  enum ResourceUse: String {
    case container, quota
  }

  /// Whether a resource is one that others add, such as `example.com/gpu`.
  private static func isExtended(_ name: String) -> Bool {
    name.utf8.contains(UInt8(ascii: "/")) && !name.contains("kubernetes.io/")
      && !name.hasPrefix("requests.")
  }

  private static func isLargePages(_ name: String) -> Bool { name.hasPrefix("hugepages-") }

  /// Whether quotas know a resource by a name of its own, and not as one that others add or as the number of a kind's objects.
  static func isOfQuotas(_ name: String) -> Bool {
    standardResources.contains(name) && name != "storage" || isLargePages(name)
      || name.hasPrefix("requests.hugepages-")
  }

  mutating func checkResourceName(
    _ name: String, _ use: ResourceUse, at field: @autoclosure () -> String
  ) {
    if use == .container, Self.containerResources.contains(name) { return }
    let field = field()
    invalid(field, name, NameRules.errorMessages(qualifiedName: name))
    if name.contains("/") { return }
    let isStandard = Self.standardResources.contains(name) || Self.isLargePages(name)
    let isUsable =
      switch use {
      case .container: Self.containerResources.contains(name) || Self.isLargePages(name)
      case .quota: isStandard || name.hasPrefix("requests.hugepages-") || name.hasPrefix("count/")
      }
    if !isStandard, !isUsable {
      invalid(field, .string(name), "must be a standard resource type or fully qualified")
    }
    if !isUsable {
      let place = use == .container ? "containers" : "quota"
      invalid(field, .string(name), "must be a standard resource for \(place)")
    }
  }

  mutating func checkAmount(
    _ value: Value, of name: String, at field: @autoclosure () -> String
  ) {
    guard let amount = Quantity(value.text ?? "") else { return }
    if amount.billionths < 0 {
      invalid(field(), value, "must be greater than or equal to 0")
    }
    if amount.billionths % 1_000_000_000 != 0, Self.isExtended(name) || Self.counted.contains(name)
    {
      invalid(field(), value, "must be an integer")
    }
  }

  mutating func checkResources(_ resources: Value) {
    let limits = resources["limits"]?.object ?? Value.Object()
    let requests = resources["requests"]?.object ?? Value.Object()
    for (list, amounts) in [("limits", limits), ("requests", requests)] {
      for member in amounts.members {
        checkResourceName(member.name, .container, at: "\(list)[\(member.name)]")
        checkAmount(member.value, of: member.name, at: "\(list)[\(member.name)]")
      }
    }
    for request in requests.members {
      var cannotExceed: Bool { Self.isExtended(request.name) || Self.isLargePages(request.name) }
      guard let limit = limits[request.name] else {
        if cannotExceed {
          required("limits", "Limit must be set for non overcommitable resources")
        }
        continue
      }
      guard let most = Quantity(limit.text ?? ""), let amount = Quantity(request.value.text ?? "")
      else { continue }
      if amount.billionths != most.billionths, cannotExceed {
        invalid(
          "requests", request.value, "must be equal to \(request.name) limit of \(most.canonical)")
      } else if amount.billionths > most.billionths {
        invalid(
          "requests", request.value,
          "must be less than or equal to \(request.name) limit of \(most.canonical)")
      }
    }
    func isNamed(_ name: String) -> Bool { limits[name] != nil || requests[name] != nil }
    let hasLargePages =
      limits.members.contains { Self.isLargePages($0.name) }
      || requests.members.contains { Self.isLargePages($0.name) }
    if hasLargePages, !isNamed("cpu"), !isNamed("memory") {
      forbidden("", "HugePages require cpu or memory")
    }
  }

  // MARK: Limits and quotas of namespaces

  mutating func checkLimitRange(_ spec: Value) {
    var seen: Set<String> = []
    each("limits", of: spec) { checker, _, item in
      let type = item["type"]?.text ?? ""
      if !["Pod", "Container", "PersistentVolumeClaim"].contains(type), !type.contains("/") {
        checker.invalid("type", .string(type), "must be a standard limit type or fully qualified")
      }
      if !seen.insert(type).inserted { checker.duplicate("type", .string(type)) }
      checker.checkLimits(item, type)
    }
  }

  private mutating func checkLimits(_ item: Value, _ type: String) {
    let lists = ["max", "min", "default", "defaultRequest", "maxLimitRequestRatio"]
    var amounts: [String: [String: Quantity]] = [:]
    var names: Set<String> = []
    for list in lists {
      for member in item[list]?.object?.members ?? [] {
        if type == "Pod", list.hasPrefix("default") {
          forbidden(list, "may not be specified when `type` is 'Pod'")
          break
        }
        names.insert(member.name)
        amounts[list, default: [:]][member.name] = Quantity(member.value.text ?? "")
        if type != "PersistentVolumeClaim" {
          // Types that others add, such as `openshift.io/Image`, limit more than containers use.
          let use: ResourceUse = type == "Pod" || type == "Container" ? .container : .quota
          checkResourceName(member.name, use, at: "\(list)[\(member.name)]")
        }
      }
    }
    if type == "PersistentVolumeClaim", amounts["min"]?["storage"] == nil,
      amounts["max"]?["storage"] == nil
    {
      required(
        "limits",
        "either minimum or maximum storage value is required, but neither was provided")
    }
    let titles = [
      "min": "min", "max": "max", "defaultRequest": "default request", "default": "default",
    ]
    // What is named first must not be more than the second. The API blames the third for it, and shows the fourth.
    let order = [
      ("min", "max", "min", "min"),
      ("min", "defaultRequest", "defaultRequest", "defaultRequest"),
      ("defaultRequest", "max", "defaultRequest", "defaultRequest"),
      ("defaultRequest", "default", "defaultRequest", "defaultRequest"),
      ("min", "default", "default", "min"), ("default", "max", "default", "max"),
    ]
    for name in names.sorted() {
      for (low, high, blamed, shown) in order {
        guard let less = amounts[low]?[name], let more = amounts[high]?[name],
          less.billionths > more.billionths
        else { continue }
        invalid(
          "\(blamed)[\(name)]", .string((shown == low ? less : more).canonical),
          "\(titles[low] ?? low) value \(less.canonical) is greater than \(titles[high] ?? high) "
            + "value \(more.canonical)")
      }
    }
  }

  mutating func checkQuota(_ spec: Value) {
    let hard = spec["hard"]?.object?.members ?? []
    for member in hard {
      let field = "hard[\(member.name)]"
      checkResourceName(member.name, .quota, at: field)
      checkAmount(member.value, of: member.name, at: field)
    }
    checkScopes(ofQuota: spec)
  }
}
