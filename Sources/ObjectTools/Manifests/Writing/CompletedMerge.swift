internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonFieldManager
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonSerialization

/// The planned update of a stored object.
struct CompletedMerge: Sendable {
  struct Overwrite {
    var field: OwnedField
    var isRemoved: Bool
  }

  enum Way {
    case merge
    /// The fields of other writers have had to give way, to make the result valid.
    case resolvedConflict
    case replacement
  }

  /// The stored object; nil if the update does not change it.
  let before: Value?
  let plan: WritePlan
  private let schema: SchemaType?
  let way: Way

  init(of former: StoredRecord, plan: WritePlan, _ schema: SchemaType?, _ way: Way) {
    before = plan.change == .none ? nil : StoredValue(former.value).object
    self.plan = plan
    self.schema = schema
    self.way = way
  }

  /// The object after the update.
  var object: Value { plan.response(at: .zero) }

  /// Returns the fields of some writers whose values the update changes.
  func overwritten(unrecorded: [Value] = [], _ isWanted: (OwnedField.Writer) -> Bool) -> [Overwrite]
  {
    guard let before else { return [] }
    let lost = OwnedField.overwritten(
      from: before.list("metadata", "managedFields") + unrecorded, to: plan.managedFields,
      of: isWanted)
    if lost.isEmpty { return [] }

    // The server puts some values back, such as a ClusterIP. Those only lose their manager.
    let after = object
    return lost.filter { $0.value(in: before, schema) != $0.value(in: after, schema) }
      .map { Overwrite(field: $0, isRemoved: $0.value(in: after, schema) == nil) }
  }
}
