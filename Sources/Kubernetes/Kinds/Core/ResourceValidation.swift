internal import APIMachinery
internal import Documents

extension RuleChecker {
  /// The standard container resources, whose names have no domain prefix.
  static let containerResources: Set<String> = ["cpu", "ephemeral-storage", "memory"]

  static let standardResources: Set<String> = containerResources.union([
    "storage", "pods", "services", "replicationcontrollers", "resourcequotas", "secrets",
    "configmaps", "persistentvolumeclaims", "services.nodeports", "services.loadbalancers",
    "requests.cpu", "requests.memory", "requests.storage", "requests.ephemeral-storage",
    "limits.cpu", "limits.memory", "limits.ephemeral-storage",
  ])

  /// The object-count resources, whose quantities must be integers.
  static let counted: Set<String> = [
    "pods", "services", "replicationcontrollers", "resourcequotas", "secrets", "configmaps",
    "persistentvolumeclaims", "services.nodeports", "services.loadbalancers",
  ]

  enum ResourceUse: String {
    case container, quota
  }

  /// Returns whether a name is that of an extended resource, such as `example.com/gpu`.
  static func isExtended(_ name: String) -> Bool {
    name.utf8.contains(UInt8(ascii: "/")) && !name.contains("kubernetes.io/")
      && !name.hasPrefix("requests.")
  }

  static func isHugePages(_ name: String) -> Bool { name.hasPrefix("hugepages-") }

  mutating func checkResourceName(
    _ name: String, _ use: ResourceUse, at field: @autoclosure () -> String
  ) {
    if use == .container, Self.containerResources.contains(name) { return }
    let field = field()
    invalid(field, name, NameRules.errorMessages(qualifiedName: name))
    if name.contains("/") { return }
    let isStandard = Self.standardResources.contains(name) || Self.isHugePages(name)
    let isUsable =
      switch use {
      case .container: Self.containerResources.contains(name) || Self.isHugePages(name)
      case .quota: isStandard || name.hasPrefix("requests.hugepages-") || name.hasPrefix("count/")
      }
    if !isStandard, !isUsable {
      invalid(field, .string(name), "must be a standard resource type or fully qualified")
    }
    if !isUsable {
      let usage = use == .container ? "containers" : "quota"
      invalid(field, .string(name), "must be a standard resource for \(usage)")
    }
  }

  mutating func checkQuantity(
    _ value: Value, of name: String, at field: @autoclosure () -> String
  ) {
    guard let quantity = Quantity(value.string ?? "") else { return }
    if quantity.billionths < 0 {
      invalid(field(), value, "must be greater than or equal to 0")
    }
    if quantity.billionths % 1_000_000_000 != 0,
      Self.isExtended(name) || Self.counted.contains(name)
    {
      invalid(field(), value, "must be an integer")
    }
  }

  mutating func checkResources(_ resources: Value) {
    let limits = resources["limits"]?.object ?? Value.Object()
    let requests = resources["requests"]?.object ?? Value.Object()
    for (list, quantities) in [("limits", limits), ("requests", requests)] {
      for member in quantities.members {
        checkResourceName(member.name, .container, at: "\(list)[\(member.name)]")
        checkQuantity(member.value, of: member.name, at: "\(list)[\(member.name)]")
      }
    }
    for request in requests.members {
      var cannotExceed: Bool { Self.isExtended(request.name) || Self.isHugePages(request.name) }
      guard let limit = limits[request.name] else {
        if cannotExceed {
          required("limits", "Limit must be set for non overcommitable resources")
        }
        continue
      }
      guard let most = Quantity(limit.string ?? ""),
        let quantity = Quantity(request.value.string ?? "")
      else { continue }
      if quantity.billionths != most.billionths, cannotExceed {
        invalid(
          "requests", request.value, "must be equal to \(request.name) limit of \(most.canonical)")
      } else if quantity.billionths > most.billionths {
        invalid(
          "requests", request.value,
          "must be less than or equal to \(request.name) limit of \(most.canonical)")
      }
    }
    func isNamed(_ name: String) -> Bool { limits[name] != nil || requests[name] != nil }
    let hasHugePages =
      limits.members.contains { Self.isHugePages($0.name) }
      || requests.members.contains { Self.isHugePages($0.name) }
    if hasHugePages, !isNamed("cpu"), !isNamed("memory") {
      forbidden("", "HugePages require cpu or memory")
    }
  }
}
