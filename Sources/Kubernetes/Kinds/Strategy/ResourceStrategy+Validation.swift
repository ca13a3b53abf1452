internal import APIMachinery
internal import Documents
internal import Primitives

extension ResourceStrategy {
  func forbiddenUpdate(
    _ field: any FieldName, _ detail: ByteString, changed: [ByteString] = []
  ) -> [FieldError] {
    let hint = changed.isEmpty ? "" : "; changed: \(changed.joined(separator: ", "))"
    return [
      FieldError(
        reason: .forbidden, field: field.fieldPath, message: "Forbidden: \(detail)", hint: hint)
    ]
  }

  /// Returns the sorted names of the members that differ between two objects, except the changeable ones.
  func changedFields(
    _ old: Value?, _ new: Value?, except changeable: Set<ByteString>
  ) -> [ByteString] {
    let names = Set(
      ((old?.object?.members ?? []) + (new?.object?.members ?? [])).map(\.name))
    return names.subtracting(changeable).filter { old?[$0] != new?[$0] }.sorted()
  }

}
