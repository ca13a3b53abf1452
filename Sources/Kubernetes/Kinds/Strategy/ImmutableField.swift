internal import APIMachinery
internal import Documents
internal import Primitives

public struct ImmutableField: Sendable {
  var path: [ByteString]
  var reason = FieldError.Reason.invalid
  /// Whether an update may set the field while it is unset.
  var canBeSet = false

  init(_ path: ByteString, _ reason: FieldError.Reason = .invalid, canBeSet: Bool = false) {
    self.path = path.split(separator: ".").map(ByteString.init)
    self.reason = reason
    self.canBeSet = canBeSet
  }

  func error(_ value: Value?) -> FieldError {
    FieldError(
      reason: reason, field: path.joined(separator: "."),
      message: reason == .forbidden
        ? "Forbidden: may not be changed in an update."
        : "Invalid value: \(FieldError.text(value)): field is immutable")
  }

  func validate(from old: Value, to new: Value) -> FieldError? {
    let (before, after) = (old.value(at: path), new.value(at: path))
    return before == after || before == nil && canBeSet ? nil : error(after)
  }
}
