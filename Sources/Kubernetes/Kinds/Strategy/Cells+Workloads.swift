internal import Documents

extension Cells {
  /// The columns that describe a workload's pod template.
  static let template: [String: Cell] = [
    "Containers": { object, _ in names(object.list("spec", "template", "spec", "containers")) },
    "Images": { object, _ in images(object.list("spec", "template", "spec", "containers")) },
    "Selector": { object, _ in selector(object[path: "spec", "selector"]) },
  ]

  static let replicas: [String: Cell] = [
    // `spec.replicas` defaults to 1.
    "Desired": { object, _ in String(object.number("spec", "replicas", or: 1)) },
    "Current": { object, _ in String(object.number("status", "replicas")) },
    "Ready": { object, _ in String(object.number("status", "readyReplicas")) },
  ]

  static func readyOfDesired(_ object: Value) -> String {
    "\(object.number("status", "readyReplicas"))/\(object.number("spec", "replicas", or: 1))"
  }
}
