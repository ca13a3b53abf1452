internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The fields that an apply would change although other managers own them.
struct OwnershipConflicts {
  /// The conflicting fields of each manager. Never empty.
  private var fields: [(manager: ManagedFields.Manager, fields: FieldSet)] = []

  /// Finds the conflicts of an apply; nil if there are none.
  /// - Parameter otherVersions: the same change in the API versions that have different fields.
  init?(
    _ changes: FieldComparison, _ otherVersions: [ByteString: FieldComparison],
    of applier: ManagedFields.Manager, with managed: ManagedFields
  ) {
    let taken = changes.modified.union(changes.added)
    for entry in managed.entries where entry.manager != applier {
      let others = otherVersions[entry.apiVersion].map { $0.modified.union($0.added) }
      let common = entry.fields.intersection(others ?? taken)
      if !common.isEmpty { fields.append((entry.manager, common)) }
    }
    if fields.isEmpty { return nil }
  }

  /// Returns the conflicts outside the allowed fields; nil if none remain.
  func excluding(_ allowed: FieldSet) -> OwnershipConflicts? {
    var rest = self
    rest.fields = fields.map { ($0.manager, $0.fields.subtracting(allowed)) }
      .filter { !$0.1.isEmpty }
    return rest.fields.isEmpty ? nil : rest
  }

  /// The `Conflict` error, with kube-apiserver's message.
  var error: APIError {
    let conflicts =
      fields.sorted {
        $0.manager.key.lexicographicallyPrecedes($1.manager.key) { $0 < $1 }
      }
      .map { (title: $0.manager.title, paths: $0.fields.titles) }
    var details = APIError.Details()
    details.causes = conflicts.flatMap { title, paths in
      WorkBudget.spend(bytes: paths.count * title.utf8.count)
        ? paths.map { FieldError(.managerConflict, $0, "conflict with \(title)") } : []
    }
    if let limit = WorkBudget.exceeded { return APIError(exceeding: limit) }
    let count = details.causes.count
    let message =
      count == 1
      ? "1 conflict: conflict with \(conflicts[0].title): \(conflicts[0].paths[0])"
      : "\(count) conflicts: "
        + conflicts.map { title, paths in
          "conflicts with \(title):\n" + paths.map { "- \($0)" }.joined(separator: "\n")
        }.joined(separator: "\n")
    return APIError(409, "Conflict", "Apply failed with \(message)", details)
  }
}
