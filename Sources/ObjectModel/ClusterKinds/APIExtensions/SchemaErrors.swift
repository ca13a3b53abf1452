internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives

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

  mutating func required(_ node: SchemaNode, _ keyword: ByteString, _ detail: ByteString) {
    add(.required(node.field(keyword), detail))
  }

  /// Reports a keyword if it has an effect.
  mutating func forbid(_ node: SchemaNode, _ keyword: ByteString, _ detail: ByteString) {
    if node.has(keyword) { add(.forbidden(node.field(keyword), detail)) }
  }

  /// Reports the value of a keyword.
  mutating func invalid(_ node: SchemaNode, _ keyword: ByteString, _ detail: ByteString) {
    add(.invalid(node.field(keyword), node.value[keyword] ?? "", detail))
  }

  mutating func add(all errors: [FieldError]) {
    for error in errors { add(error) }
  }
}
