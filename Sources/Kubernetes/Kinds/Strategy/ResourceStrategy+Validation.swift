internal import APIMachinery
internal import Documents
internal import Primitives

extension ResourceStrategy {
  func forbiddenUpdate(
    _ field: ByteString, _ detail: ByteString, changed: [ByteString] = []
  ) -> [FieldError] {
    let hint = changed.isEmpty ? "" : "; changed: \(changed.joined(separator: ", "))"
    return [
      FieldError(reason: .forbidden, field: field, message: "Forbidden: \(detail)", hint: hint)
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

  /// Validates the status of a workload.
  /// - Parameter fields: its replica counts, none of which may exceed the first.
  func validateReplicaCounts(of object: Value, _ fields: [ByteString]) -> [FieldError] {
    func count(_ field: ByteString) -> Int64 { object.number("status", field) }
    func error(_ field: ByteString, _ rule: ByteString) -> FieldError {
      .invalid("status.\(field)", .integer(count(field)), rule)
    }
    var errors = (fields + ["unavailableReplicas", "observedGeneration"])
      .filter { count($0) < 0 }.map { error($0, "must be greater than or equal to 0") }
    for field in fields.dropFirst() where count(field) > count("replicas") {
      errors.append(error(field, "cannot be greater than status.replicas"))
    }
    if fields.contains("availableReplicas"), count("availableReplicas") > count("readyReplicas") {
      errors.append(error("availableReplicas", "cannot be greater than readyReplicas"))
    }
    return errors
  }

  func validateImmutableData(_ old: Value, _ new: Value) -> [FieldError] {
    guard old["immutable"] == true else { return [] }
    var errors: [FieldError] = []
    if new["immutable"] != true {
      errors += forbiddenUpdate("immutable", "field is immutable when `immutable` is set")
    }
    for field in ["data", "binaryData"] where old[field] != new[field] {
      errors += forbiddenUpdate(field, "field is immutable when `immutable` is set")
    }
    return errors
  }
}
