internal import Documents
internal import Primitives

extension ResourceStrategy {
  func setStatus(_ object: inout Value.Object, _ field: ByteString, _ value: Value) {
    var status = object["status"]?.object ?? Value.Object()
    status[field] = value
    object["status"] = .object(status)
  }

  /// Restores the old elements of a list in `spec` that match `isKept` and whose `key` the new list lacks.
  func keepSpecElements(
    _ object: inout Value.Object, _ field: ByteString, of old: Value, where isKept: (Value) -> Bool
  ) {
    guard case .object(var spec)? = object["spec"] else { return }
    let elements = spec[field]?.elements ?? []
    let keys = Set(elements.map { $0["key"] })
    let kept = old.list("spec", field).filter { isKept($0) && !keys.contains($0["key"]) }
    if kept.isEmpty { return }
    spec[field] = .array(elements + kept)
    object["spec"] = .object(spec)
  }

  func defaultRollingUpdate(_ strategy: inout Value.Object, _ fields: Value.Object) {
    guard strategy["type"] == "RollingUpdate" else { return }
    var update = strategy["rollingUpdate"]?.object ?? Value.Object()
    for field in fields.members where update[field.name] == nil { update[field.name] = field.value }
    strategy["rollingUpdate"] = .object(update)
  }
}
