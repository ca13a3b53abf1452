internal import KeelsonAPITypes
public import KeelsonDocuments
public import KeelsonPrimitives

/// Edits `status.conditions`. A condition's `lastTransitionTime` changes only when its status does.
public struct StatusConditions {
  public private(set) var conditions: [Value]
  private let time: Value

  /// Reads an object's conditions. `time` is the current time, as a timestamp string.
  public init(of object: Value, time: Value) {
    conditions = GenericObject(object).conditions.values
    self.time = time
  }

  /// Updates a condition, or appends it if it is new.
  public mutating func set(
    _ type: ByteString, _ isTrue: Bool, _ reason: ByteString, _ message: ByteString
  ) {
    let status = isTrue ? "True" : "False"
    let index = conditions.firstIndex { Condition($0).type == type }
    var condition = index.map { Condition(conditions[$0]) } ?? Condition()
    if condition.status != status || condition.lastTransitionTime ?? "" == "" {
      condition.lastTransitionTime = time.string
    }
    (condition.type, condition.status) = (type, status)
    (condition.reason, condition.message) = (reason, message)
    if let index {
      conditions[index] = condition.raw
    } else {
      conditions.append(condition.raw)
    }
  }

  public mutating func remove(_ type: ByteString) {
    conditions.removeAll { Condition($0).type == type }
  }

  public func isTrue(_ type: ByteString) -> Bool {
    conditions.contains { Condition($0).type == type && Condition($0).status == "True" }
  }

  public func applied(to object: Value) -> Value {
    var object = GenericObject(object)
    object.status = object.status ?? .emptyObject
    object.conditions.values = conditions
    return object.raw
  }
}
