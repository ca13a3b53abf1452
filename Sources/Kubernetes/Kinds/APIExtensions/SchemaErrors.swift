internal import Documents
internal import APIMachinery

/// Collects the errors of a CRD's schema, up to `FieldError.countMax`.
struct SchemaErrors {
  private(set) var all: [FieldError] = []
  /// The errors that are ignored, because the stored CRD has them too.
  var inherited: Set<FieldError> = []

  var count: Int { all.count }

  mutating func add(_ error: @autoclosure () -> FieldError) {
    guard all.count < FieldError.countMax, !WorkBudget.isExceeded else { return }
    let error = error()
    if !inherited.contains(error) { all.append(error) }
  }

  mutating func add(all errors: [FieldError]) {
    for error in errors { add(error) }
  }
}
