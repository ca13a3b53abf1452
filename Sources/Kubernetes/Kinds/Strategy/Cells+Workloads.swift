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

  static func readyOfDesired(_ object: Value) -> String {
    "\(object.number("status", "readyReplicas"))/\(object.number("spec", "replicas", or: 1))"
  }
}
