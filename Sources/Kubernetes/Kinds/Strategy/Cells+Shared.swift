internal import APIMachinery
internal import Documents

extension Cells {
  /// The columns about the pods that a kind makes.
  static let template: [String: Cell] = [
    "Containers": { object, _ in names(object.list("spec", "template", "spec", "containers")) },
    "Images": { object, _ in images(object.list("spec", "template", "spec", "containers")) },
    "Selector": { object, _ in selector(object[path: "spec", "selector"]) },
  ]

  static let replicas: [String: Cell] = [
    // One is wanted where nothing is said.
    "Desired": { object, _ in String(object.number("spec", "replicas", or: 1)) },
    "Current": { object, _ in String(object.number("status", "replicas")) },
    "Ready": { object, _ in String(object.number("status", "readyReplicas")) },
  ]

  static func target(_ metric: Value, _ status: Value?) -> String {
    let type = metric.text("type")
    guard ["External", "Pods", "Object", "Resource", "ContainerResource"].contains(type) else {
      return "<unknown type>"
    }
    // The member is called as the type, with a small letter in front.
    let member = (type.first.map { String($0).lowercased() } ?? "") + type.dropFirst()
    let wanted = metric[path: member, "target"]
    let current = status?[path: member, "current"]
    let prefix = type.hasSuffix("Resource") ? metric.text(member, "name") + ": " : ""
    if type.hasSuffix("Resource"), wanted?["averageValue"] == nil {
      func percent(_ value: Value?, _ missing: String) -> String {
        value?["averageUtilization"]?.integerValue.map { "\($0)%" } ?? missing
      }
      return "\(prefix)\(percent(current, unknown))/\(percent(wanted, "<auto>"))"
    }
    let isAverage = wanted?["averageValue"] != nil || type == "Pods"
    let field = isAverage ? "averageValue" : "value"
    let suffix = isAverage && (type == "External" || type == "Object") ? " (avg)" : ""
    return
      "\(prefix)\(current?.text(field, or: unknown) ?? unknown)/\(wanted?.text(field) ?? "")\(suffix)"
  }

  /// The addresses of load balancers, cut off where there is no room.
  static func balancers(_ object: Value, _ context: CellContext) -> String {
    let addresses = Set(
      object.list("status", "loadBalancer", "ingress").map {
        $0.text("ip", or: $0.text("hostname"))
      }
      .filter { !$0.isEmpty })
    let text = addresses.sorted().joined(separator: ",")
    return !context.isWide && text.count > 16 ? text.prefix(13) + "..." : text
  }
}
