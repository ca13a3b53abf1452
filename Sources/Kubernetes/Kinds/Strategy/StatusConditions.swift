public import Documents
public import Primitives

/// Edits `status.conditions`. A condition's `lastTransitionTime` changes only when its status does.
public struct StatusConditions {
  public private(set) var conditions: [Value]
  private let time: Value

  /// Reads an object's conditions. `time` is the current time, as a timestamp string.
  public init(of object: Value, time: Value) {
    conditions = object.list("status", "conditions")
    self.time = time
  }

  /// Updates a condition, or appends it if it is new.
  public mutating func set(
    _ type: ByteString, _ isTrue: Bool, _ reason: ByteString, _ message: ByteString
  ) {
    let status: Value = isTrue ? "True" : "False"
    let index = conditions.firstIndex { $0["type"]?.string == type }
    let old = index.map { conditions[$0] } ?? .emptyObject
    var condition = old.object ?? Value.Object()
    condition["type"] = .string(type)
    condition["status"] = status
    condition["reason"] = .string(reason)
    condition["message"] = .string(message)
    if old["status"] != status || Value.isMissing(old["lastTransitionTime"]) {
      condition["lastTransitionTime"] = time
    }
    if let index {
      conditions[index] = .object(condition)
    } else {
      conditions.append(.object(condition))
    }
  }

  public mutating func remove(_ type: ByteString) {
    conditions.removeAll { $0["type"]?.string == type }
  }

  public func isTrue(_ type: ByteString) -> Bool {
    conditions.contains { $0["type"]?.string == type && $0["status"] == "True" }
  }

  public func applied(to object: Value) -> Value {
    let status = (object["status"] ?? .emptyObject)
      .with("conditions", conditions.isEmpty ? nil : .array(conditions))
    return object.with("status", status)
  }
}
