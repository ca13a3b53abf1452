internal import APIMachinery
package import Documents
internal import Primitives

/// A field that an update cannot change.
package struct ImmutableField<Object: ObjectView>: Sendable {
  private let path: [ByteString]
  private let reason: FieldError.Reason
  /// Whether an update may set the field while it is unset.
  private let canBeSet: Bool

  init(
    _ field: PartialKeyPath<Object>, _ reason: FieldError.Reason = .invalid, canBeSet: Bool = false
  ) {
    (path, self.reason, self.canBeSet) = (field.fieldNames, reason, canBeSet)
  }

  init(_ other: ImmutableField<some ObjectView>) {
    (path, reason, canBeSet) = (other.path, other.reason, other.canBeSet)
  }

  func error(_ value: Value?) -> FieldError {
    FieldError(
      reason: reason, field: path.joined(separator: "."),
      message: reason == .forbidden
        ? "Forbidden: may not be changed in an update."
        : "Invalid value: \(FieldError.text(value)): field is immutable")
  }

  func validate(from old: Object, to new: Object) -> FieldError? {
    let (before, after) = (old.raw.value(at: path), new.raw.value(at: path))
    return before == after || before == nil && canBeSet ? nil : error(after)
  }
}
