internal import Documents
internal import Primitives

extension Cells {
  /// The columns that describe a workload's pod template.
  static let template: [ByteString: Cell] = [
    "Containers": { object, _ in names(object.list("spec", "template", "spec", "containers")) },
    "Images": { object, _ in images(object.list("spec", "template", "spec", "containers")) },
    "Selector": { object, _ in selector(object[path: "spec", "selector"]) },
  ]

  static let replicas: [ByteString: Cell] = [
    // `spec.replicas` defaults to 1.
    "Desired": { object, _ in ByteString(object.number("spec", "replicas", or: 1)) },
    "Current": { object, _ in ByteString(object.number("status", "replicas")) },
    "Ready": { object, _ in ByteString(object.number("status", "readyReplicas")) },
  ]

  static func readyOfDesired(_ object: Value) -> ByteString {
    "\(object.number("status", "readyReplicas"))/\(object.number("spec", "replicas", or: 1))"
  }
}
