internal import KeelsonAPITypes
public import KeelsonDocuments
public import KeelsonPrimitives

/// The effect of a DELETE request on an object.
public enum Deletion: Sendable {
  /// The object is removed. The response shows this last state.
  case immediate(Value)
  /// The object is stored as terminating, until its finalizers are gone or its grace period ends.
  case pending(Value)
  /// The object is terminating already, and the request does not shorten its grace period.
  case unchanged
}

/// The inputs of `DeletionStrategy.deletion` besides the object.
public struct DeletionContext: Sendable {
  package let key: Bytes
  /// The current time, in seconds since 1970.
  package let now: Int64
  package let gracePeriodSeconds: Int64?
  /// The object's finalizers, adjusted to the request's propagation policy.
  package let finalizers: [Value]

  public init(key: Bytes, now: Int64, gracePeriodSeconds: Int64?, finalizers: [Value]) {
    self.key = key
    self.now = now
    self.gracePeriodSeconds = gracePeriodSeconds
    self.finalizers = finalizers
  }

  package var time: Value { .string(Timestamp.text(now)) }

  /// Returns a future timestamp, capped at the end of the year 9999.
  package func time(after seconds: Int64) -> Value {
    .string(Timestamp.text(now + min(seconds, Timestamp.range.upperBound - now)))
  }

  package func withFinalizers<Object: FieldContent>(_ object: Object) -> Object {
    var raw = object.raw
    raw.metadata.finalizers.values = finalizers
    return Object(raw: raw)
  }

  /// Removes the object, or marks it as terminating without a grace period if it has finalizers.
  package func finalize(_ object: Value) -> Deletion {
    var object = withFinalizers(object)
    if finalizers.isEmpty { return .immediate(object) }
    if object.metadata.deletionTimestamp == nil {
      object.metadata.deletionTimestamp = time.string
      if object.metadata.generation != 0 { object.metadata.generation &+= 1 }
    }
    object.metadata.deletionGracePeriodSeconds = 0
    return .pending(object)
  }
}
